//go:build !race

package payload

import (
	"runtime"
	"slices"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow/proto/waE2E"
)

// The race detector would distort the result, because it keeps pools from reusing their buffers.
func TestCostlyMessagesNeedLittleMemory(t *testing.T) {
	card := func(lines int) *waE2E.ContactMessage {
		return &waE2E.ContactMessage{Vcard: new("BEGIN:VCARD\n" + strings.Repeat("N:\n", lines))}
	}
	section := &waE2E.ListMessage_Section{Title: new(strings.Repeat("\x01", 100)), Rows: make([]*waE2E.ListMessage_Row, 100_000)}

	for name, m := range map[string]*waE2E.Message{
		"a long card": {ContactMessage: card(100_000)},
		"many cards":  {ContactsArrayMessage: &waE2E.ContactsArrayMessage{Contacts: slices.Repeat([]*waE2E.ContactMessage{card(1000)}, 100)}},
		"many rows":   {ListMessage: &waE2E.ListMessage{Sections: []*waE2E.ListMessage_Section{section}}},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		var c Content
		c.read(m, People{})
		encode(c)
		runtime.ReadMemStats(&after)

		if allocated := after.TotalAlloc - before.TotalAlloc; allocated > 50<<20 {
			t.Errorf("%s: allocated %d MB", name, allocated>>20)
		}
	}
}
