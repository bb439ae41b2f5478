package emulator

import (
	"errors"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"session-manager/bench/emulator/control"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
)

func TestPhonesSendAnyMessageGivenAsJSON(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	ctl := control.Dial("http://" + e.Addr())
	defer ctl.Close()
	write := func(w phone.SendRequest) string {
		t.Helper()
		w.To = ana
		id, err := ctl.Write(t.Context(), beto, w)
		if err != nil {
			t.Fatal(err)
		}
		return id
	}

	pdf := random(1000)
	template := write(phone.SendRequest{
		Raw:   []byte(`{"templateMessage":{"hydratedTemplate":{"hydratedContentText":"Your bill","documentMessage":{"directPath":"bill"}}}}`),
		Files: map[string]phone.Attachment{"bill": {Data: pdf, Mimetype: "application/pdf", Filename: "bill.pdf"}},
	})
	got := awaitID(c, template).Message.GetTemplateMessage().GetHydratedTemplate()
	if got.GetHydratedContentText() != "Your bill" || got.GetDocumentMessage().GetFileName() != "bill.pdf" {
		t.Errorf("the template arrived as %v", got)
	}
	checkDownload(t, c, got.GetDocumentMessage(), pdf)

	newer := awaitID(c, write(phone.SendRequest{Raw: []byte(`{"ephemeralMessage":{"message":{}}}`), UnknownField: 9999}))
	if number, _, _ := protowire.ConsumeField(newer.Message.ProtoReflect().GetUnknown()); number != 9999 || !newer.IsEphemeral {
		t.Errorf("the unknown field has the number %d in %v", number, newer.RawMessage)
	}

	encrypted := awaitID(c, write(phone.SendRequest{Encrypted: true,
		Raw: []byte(`{"commentMessage":{"message":{"conversation":"Paid"},"targetMessageKey":{"fromMe":true,"ID":"` + template + `"}}}`)}))
	if comment, err := c.DecryptComment(t.Context(), encrypted); err != nil || comment.GetConversation() != "Paid" {
		t.Errorf("the comment is %v: %v", comment, err)
	}

	for name, w := range map[string]phone.SendRequest{
		"a misspelled field":  {Raw: []byte(`{"conversatoin":"a"}`)},
		"an unused file":      {Raw: []byte(`{"conversation":"a"}`), Files: map[string]phone.Attachment{"a": {}}},
		"a known field":       {UnknownField: 1},
		"a text beside raw":   {Raw: []byte(`{"conversation":"a"}`), Text: "b"},
		"sealing a bare text": {Raw: []byte(`{"conversation":"a"}`), Encrypted: true},
	} {
		w.To = ana
		if _, err := ctl.Write(t.Context(), beto, w); !errors.Is(err, server.ErrBadInput) {
			t.Errorf("%s: got %v, want a rejection", name, err)
		}
	}
}
