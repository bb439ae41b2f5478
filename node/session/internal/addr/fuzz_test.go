package addr

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// ParseRecipient returns an error, or the JID of a person or a group that survives a round trip. `go test` runs only
// the seeds.
func FuzzRecipient(f *testing.F) {
	for _, text := range []string{
		"5491100000002", "+54 9 11 0000-0002", "(54) 911\u00a00000 0002\u200e", "5491100000002@c.us", "5491100000002@S.WhatsApp.net",
		"120363000000000001@g.us", "5491100000002-1600000000@g.us", "0911000000", "1@lid", "status@broadcast", "a@b@c", "", "５４９１１",
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		jid, err := ParseRecipient(text)
		if err != nil {
			if !errors.Is(err, account.ErrInvalidRecipient) {
				t.Errorf("%q: %v", text, err)
			}
			return
		}
		servers := []string{types.DefaultUserServer, types.GroupServer, types.HiddenUserServer}
		if !slices.Contains(servers, jid.Server) || strings.Trim(jid.User, "0123456789-") != "" {
			t.Errorf("%q parsed as the invalid JID %v", text, jid)
		}
		if again, err := ParseRecipient(jid.String()); err != nil || again != jid {
			t.Errorf("%q parsed as %v, which parses as %v, %v", text, jid, again, err)
		}
	})
}
