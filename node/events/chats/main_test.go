package chats

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// fakeLog is the in-memory log of one account. It counts how much is scanned.
type fakeLog struct {
	rows    []account.Event // in sequence order
	acks    map[string]account.Ack
	people  []account.Person
	read    int64 // sequence numbers scanned
	maxScan int64 // limit of sequence numbers per scan; 0: none
}

func (l *fakeLog) put(name string, payload map[string]any) {
	text, err := json.Marshal(payload)
	if err != nil {
		panic(err)
	}
	l.rows = append(l.rows, account.Event{Sequence: int64(len(l.rows)) + 1, Name: name, Payload: text})
}

// skip appends n events that concern no chat.
func (l *fakeLog) skip(n int) {
	l.rows = append(l.rows, make([]account.Event, n)...)
}

func (l *fakeLog) SequenceRange(context.Context, ownership.Cliente) (first, last int64, err error) {
	return min(1, int64(len(l.rows))), int64(len(l.rows)), nil
}

func (l *fakeLog) ScanBackward(
	_ context.Context, _ ownership.Cliente, first, before int64, words []string,
) (list []account.Event, end int64, err error) {
	if l.maxScan > 0 {
		first = max(first, before-l.maxScan)
	}
	l.read += before - first
	for _, e := range slices.Backward(l.rows[first-1 : before-1]) {
		has := func(word string) bool { return strings.Contains(string(e.Payload), word) }
		if e.Name != "" && (len(words) == 0 || slices.ContainsFunc(words, has)) {
			list = append(list, e)
		}
	}
	return list, first, nil
}

func (l *fakeLog) EventsAt(_ context.Context, _ ownership.Cliente, sequences []int64) (list []account.Event, err error) {
	for _, e := range slices.Backward(l.rows) {
		if slices.Contains(sequences, e.Sequence) {
			list = append(list, e)
		}
	}
	return list, nil
}

func (l *fakeLog) Acks(context.Context, ownership.Cliente, []string) (map[string]account.Ack, error) {
	return l.acks, nil
}

func (l *fakeLog) People(_ context.Context, _ ownership.Cliente, phones, lids []string) (list []account.Person, err error) {
	find := func(person account.Person, is func(account.Person) bool) {
		if i := slices.IndexFunc(l.people, is); i >= 0 {
			person = l.people[i]
		}
		list = append(list, person)
	}
	for _, phone := range phones {
		find(account.Person{Phone: phone}, func(p account.Person) bool { return p.Phone == phone })
	}
	for _, lid := range lids {
		find(account.Person{LID: lid}, func(p account.Person) bool { return p.LID == lid })
	}
	return list, nil
}

const group = "120363@g.us"

// from returns the payload of an incoming message, with the fields of more added.
func from(id, phone, lid string, more map[string]any) map[string]any {
	p := map[string]any{"id": id, "phone": nil, "lid": nil, "name": "by " + lid, "from_me": false, "timestamp": "at " + id, "text": id}
	if lid != "" {
		p["lid"], p["chat"], p["from"] = lid, lid, lid
	}
	if phone != "" {
		p["phone"], p["chat"], p["from"] = phone, phone+phoneSuffix, phone+phoneSuffix
	}
	for key, value := range more {
		p[key] = value
	}
	return p
}

// to returns the payload of an outgoing message.
func to(id, phone, lid string, more map[string]any) map[string]any {
	p := from(id, phone, lid, map[string]any{"from_me": true, "from": "me" + phoneSuffix, "name": nil, "source": "api"})
	for key, value := range more {
		p[key] = value
	}
	return p
}

// about returns a payload that refers to the message with the given ID. more holds key-value pairs.
func about(id string, more ...any) map[string]any {
	p := map[string]any{"refers_to": map[string]any{"id": id}}
	for i := 0; i < len(more); i += 2 {
		p[more[i].(string)] = more[i+1]
	}
	return p
}

// summarize formats each chat as its address, name, last message ID and unread count.
func summarize(list []Chat) (all []string) {
	for _, c := range list {
		var last struct{ ID string }
		_ = json.Unmarshal(c.Last, &last)
		name := "-"
		if c.Name != nil {
			name = *c.Name
		}
		all = append(all, fmt.Sprintf("%s %s %s %d", c.Chat, name, last.ID, c.Unread))
	}
	return all
}

// ids returns the IDs of messages.
func ids(t *testing.T, list []json.RawMessage) (all []string) {
	t.Helper()
	for _, m := range list {
		var one struct{ ID string }
		if err := json.Unmarshal(m, &one); err != nil {
			t.Fatalf("%s: %v", m, err)
		}
		all = append(all, one.ID)
	}
	return all
}
