package emulator

import (
	"errors"
	"slices"
	"testing"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
)

func TestStatusPrivacyReportsTheDefaultList(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	person := server.NewPerson(beto, "")
	for _, want := range []struct {
		settings server.StatusSettings
		lists    int
		kind     types.StatusPrivacyType
		people   []types.JID
	}{
		{server.StatusSettings{}, 1, "contacts", nil}, // whatsmeow's default after a 404
		{server.StatusSettings{Privacy: "contacts"}, 3, "contacts", nil},
		{server.StatusSettings{Privacy: "whitelist", List: []string{beto}}, 3, "whitelist", []types.JID{person.PN}},
		{server.StatusSettings{Privacy: "blacklist", List: []string{beto}, ByLID: true}, 3, "blacklist", []types.JID{person.LID}},
	} {
		if err := e.SetStatusSettings(ana, want.settings); err != nil {
			t.Fatal(err)
		}
		got, err := c.GetStatusPrivacy(t.Context())
		if err != nil || len(got) != want.lists || got[0].Type != want.kind || !slices.Equal(got[0].List, want.people) {
			t.Errorf("%+v: got %+v, %v", want.settings, got, err)
		}
	}
	if err := e.SetStatusSettings(ana, server.StatusSettings{Privacy: "friends"}); !errors.Is(err, server.ErrBadInput) {
		t.Errorf("an unknown privacy: got %v", err)
	}
}

func TestOnlyARecipientCanViewAStatus(t *testing.T) {
	t.Parallel()
	const bystander = "5491154080001"
	e := start(t, Options{})
	addPhones(t, e, ana, beto, bystander)
	id, err := e.PostStatus(ana, phone.StatusRequest{To: []string{beto}, Text: "hello"})
	if err != nil {
		t.Fatal(err)
	}
	if err := e.ViewStatus(beto, id); err != nil {
		t.Errorf("the recipient: %v", err)
	}
	if err := e.ViewStatus(bystander, id); !errors.Is(err, server.ErrNotFound) {
		t.Errorf("another phone: got %v, want ErrNotFound", err)
	}
}
