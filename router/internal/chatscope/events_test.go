package chatscope

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
)

// newFilter returns a filter for a key that covers a person and a group of account 51, and nothing of other accounts.
func newFilter() (*eventFilter, *strings.Builder) {
	out := new(strings.Builder)
	return &eventFilter{to: out, lastWrite: time.Now(), lookUp: func(c ownership.Cliente) ([]string, error) {
		if c != 51 {
			return []string{}, nil
		}
		return []string{"10@g.us", "111@s.whatsapp.net"}, nil
	}}, out
}

func block(id, name string, c int, payload string) string {
	return fmt.Sprintf("id: %s\nevent: %s\ndata: {\"event\":%[2]q,\"cliente_id\":%d,\"payload\":%s}\n\n", id, name, c, payload)
}

func write(t *testing.T, f *eventFilter, text string) {
	t.Helper()
	if n, err := f.Write([]byte(text)); n != len(text) || err != nil {
		t.Fatalf("wrote %d of %d bytes: %v", n, len(text), err)
	}
}

func TestStreamHasOnlyEventsOfTheKeysChats(t *testing.T) {
	for _, c := range []struct {
		name    string
		cliente int
		payload string
		visible bool
	}{
		{"message", 51, `{"chat":"111@s.whatsapp.net","phone":null}`, true},
		{"message", 51, `{"chat":"7@lid","phone":"111","lid":"7@lid"}`, true},
		{"message", 51, `{"chat":"10@g.us","phone":"222"}`, true},
		{"message", 51, `{"chat":"20@g.us","phone":"111"}`, false},
		{"message", 51, `{"chat":"status@broadcast","phone":"111"}`, false},
		{"message", 51, `{"chat":"222@s.whatsapp.net","phone":"222","text":"\n\nid: 9"}`, false},
		{"message", 51, `{"phone":"111"}`, false},
		{"message", 51, `[]`, false},
		{"message", 52, `{"chat":"111@s.whatsapp.net"}`, false},
		{"contact.opted_out", 51, `{"phone":"111"}`, true},
		{"contact.opted_out", 51, `{"phone":"222"}`, false},
		{"contact.update", 51, `{"phone":"111"}`, true},
		{"contact.update", 51, `{"phone":"222"}`, false},
		{"chat.label", 51, `{"chat":"10@g.us","label_id":"1"}`, true},
		{"message.starred", 51, `{"chat":"20@g.us","sender":"111@s.whatsapp.net"}`, false},
		{"label.update", 51, `{"id":"1"}`, false},
		{"session.status", 51, `{"state":"READY"}`, true},
		{"chat.history", 51, `{"chat":"10@g.us","phone":null}`, true},
		{"chat.history", 51, `{"chat":"222@s.whatsapp.net","phone":"222"}`, false},
		{"session.qr", 51, `{"qr":"code"}`, false},
		{"from.newer_release", 51, `{"chat":"10@g.us"}`, false},
	} {
		bubble.Test(t, func(t *testing.T) {
			const start = "retry: 250\nid: 0\n\n"
			event, want := block("1", c.name, c.cliente, c.payload), start
			if c.visible {
				want += event
			}
			for _, size := range []int{1, 7, len(start + event)} { // a relayed stream is cut anywhere
				f, out := newFilter()
				for rest := start + event; rest != ""; rest = rest[min(size, len(rest)):] {
					write(t, f, rest[:min(size, len(rest))])
				}
				if out.String() != want {
					t.Errorf("%s %s in parts of %d bytes: got %q, want %q", c.name, c.payload, size, out, want)
				}
			}
		})
	}
}

func TestKeepAlivesAdvancePastHiddenEvents(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f, out := newFilter()
		hidden := func(id string) string { return block(id, "message", 51, `{"chat":"20@g.us"}`) }
		visible := block("6", "message", 51, `{"chat":"10@g.us"}`)
		for _, step := range []struct {
			pause    time.Duration
			in, want string
		}{
			{0, hidden("1"), ""},
			{0, ":\n\n", ":\nid: 1\n\n"},
			{0, ":\n\n", ":\n\n"},
			{maxSilence, hidden("2"), ":\nid: 2\n\n"},
			{0, hidden("3") + ":\nid: 4\n\n:\n\n", ":\nid: 4\n\n:\n\n"},
			{0, hidden("5") + visible + ":\n\n", visible + ":\n\n"},
		} {
			time.Sleep(step.pause)
			out.Reset()
			if write(t, f, step.in); out.String() != step.want {
				t.Errorf("%q: got %q, want %q", step.in, out, step.want)
			}
		}
	})
}

func TestStreamEndsInsteadOfSkippingAnEventWhenTheStoreFails(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f, out := newFilter()
		write(t, f, block("1", "message", 51, `{"chat":"20@g.us"}`))
		down := errors.New("the database is down")
		f.lookUp = func(ownership.Cliente) ([]string, error) { return nil, down }
		time.Sleep(maxSilence)
		if _, err := f.Write([]byte(block("2", "message", 51, `{"chat":"10@g.us"}`))); !errors.Is(err, down) || out.Len() > 0 {
			t.Errorf("got %q and the error %v, want nothing and %v", out, err, down)
		}
	})
}
