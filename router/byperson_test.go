package router

import (
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
)

const byPerson = `"message":"a","by_person":true`

func TestByPersonSetsTheOriginAndMakesReplies(t *testing.T) {
	t.Parallel()
	url, w := startOutbox(t, nil)
	for i, c := range []struct {
		fields  string
		origin  account.Origin
		isReply bool
		ignored string
	}{
		{`"message":"a"`, "", false, ""},
		{byPerson, account.OriginPerson, true, ""},
		{`"message":"a","by_person":false`, "", false, ""},
		{`"message":"a","by_person":"Ana"`, "", false, "by_person"},
		{byPerson + `,"tag":"offers"`, account.OriginPerson, false, ""},
		{byPerson + `,"to":"5491100000009"`, account.OriginPerson, false, ""},
		{byPerson + `,"send_at":"` + fromNow(time.Hour) + `"`, "", false, ""},
	} {
		got := fetch(t, "POST", url, sendBody(c.fields), cliente)
		expect(t, c.fields, got, 202)
		r := w.outbox.accepted()[i]
		if r.Message.Origin != c.origin || r.IsReply != c.isReply || got.header.Get("X-Ignored-Fields") != c.ignored {
			t.Errorf("%s: got %q, %t and the headers %v", c.fields, r.Message.Origin, r.IsReply, got.header)
		}
	}
	if all := w.outbox.accepted(); all[0].Message.BodyHash != all[1].Message.BodyHash || all[1].Message.IncludeChat {
		t.Error("by_person changes the hash or the response")
	}

	for value, want := range map[string]int{"true": 202, "7": 400} {
		upload, multipart := form(samplePNG(), "to=5491100000002", "type=image", "by_person="+value)
		expect(t, "a form with "+value, fetch(t, "POST", url, upload, cliente, multipart), want)
	}
}

func TestOutboxAcceptsAReplyAfterAnOptOutOnlyWithTheSetting(t *testing.T) {
	t.Parallel()
	url, w := startOutbox(t, nil)
	w.outbox.with(func() { w.outbox.optOuts = []account.OptOut{{Phone: "5491100000002"}} })
	rejected := codes.RecipientOptedOut.Status
	expect(t, "by default", fetch(t, "POST", url, sendBody(byPerson), cliente), rejected)

	settings := strings.TrimSuffix(url, "/outbox") + "/session/settings"
	expect(t, "the setting", fetch(t, "PATCH", settings, `{"reply_after_opt_out":true}`, cliente), 200)
	expect(t, "a reply", fetch(t, "POST", url, sendBody(byPerson), cliente), 202)
	expect(t, "a bot", fetch(t, "POST", url, sendBody(`"message":"a"`), cliente), rejected)
}
