package session

import (
	"strings"
	"sync/atomic"
	"testing"

	"session-manager/bench/emulator/phone"
)

func TestContactsStatusIsNotDecrypted(t *testing.T) {
	t.Parallel()
	r := newReader(t)
	watch := r.watchStatements()
	r.link()
	post := func() {
		_, err := r.emu.PostStatus(friend, phone.StatusRequest{To: []string{mine}, Text: "hello"})
		r.must(err)
		r.eventually("the acknowledgement", func() bool { d := r.emu.Devices()[0]; return !d.Fresh && d.Queued == 0 })
	}
	post() // the first also starts a session

	var decryptions atomic.Int32
	watch.seen.Store(new(func(query string) {
		if strings.Contains(query, "INTO whatsmeow_event_buffer") {
			decryptions.Add(1)
		}
	}))
	post()
	watch.seen.Store(nil)
	if got := decryptions.Load(); got != 1 {
		t.Errorf("a status stored %d decryptions, want only that of the sender key that comes with it", got)
	}
}
