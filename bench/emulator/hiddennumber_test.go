package emulator

import (
	"testing"

	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
)

// A person with a hidden number appears only by LID in messages and member lists, except to the allowed accounts.
func TestHiddenNumberIsVisibleOnlyToAllowedAccounts(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto, caro)
	allowed, denied := pair(t, e, beto), pair(t, e, caro)
	if err := e.HideNumber(ana, []string{beto}); err != nil {
		t.Fatal(err)
	}
	name, err := e.AddGroup("los tres", []string{ana, beto, caro})
	if err != nil {
		t.Fatal(err)
	}
	g, _ := types.ParseJID(name)
	for _, c := range []struct {
		*client
		number string
		pn     types.JID
		masked string
	}{{allowed, beto, userJID(ana), ""}, {denied, caro, types.EmptyJID, "+54∙∙∙∙∙∙∙∙∙" + ana[len(ana)-2:]}} {
		id, err := e.SendMessage(ana, c.number, "hola")
		if err != nil {
			t.Fatal(err)
		}
		if m := awaitID(c.client, id); m.Info.Sender.ToNonAD() != lidJID(ana) || m.Info.SenderAlt.ToNonAD() != c.pn {
			t.Errorf("%s has a message from %s, %s", c.number, m.Info.Sender, m.Info.SenderAlt)
		}
		joined := await(c.client, func(j *events.JoinedGroup) bool { return j.JID == g })
		queried, err := c.GetGroupInfo(t.Context(), g)
		if err != nil {
			t.Fatal(err)
		}
		for source, roster := range map[string][]types.GroupParticipant{"notified": joined.Participants, "queried": queried.Participants} {
			if p := roster[0]; p.LID != lidJID(ana) || p.PhoneNumber != c.pn || p.DisplayName != c.masked {
				t.Errorf("member list of %s (%s): %+v", c.number, source, p)
			}
		}
	}
}
