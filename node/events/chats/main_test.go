package chats

import (
	"context"
	"encoding/json"
	"slices"
	"testing"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/message"
	"session-manager/node/ownership"
)

// fakeLog is the in-memory log of one account, with the methods that Reader.Load needs. Package store tests the lists on real databases.
type fakeLog struct {
	Log
	rows   []account.Event // in sequence order
	acks   map[string]account.Ack
	people []account.NamedPerson
}

func (l *fakeLog) put(name string, payload map[string]any) {
	text, err := json.Marshal(payload)
	if err != nil {
		panic(err)
	}
	l.rows = append(l.rows, account.Event{Sequence: int64(len(l.rows)) + 1, Name: name, Payload: text})
}

func (l *fakeLog) MessagesAt(_ context.Context, _ ownership.Cliente, sequences []int64) (list []account.IndexedMessage, err error) {
	all := message.ParseAll(l.rows)
	for _, e := range all {
		n := e.Entry.Sequence
		if !slices.Contains(sequences, n) || !e.IsMessage() {
			continue
		}
		m := account.IndexedMessage{Place: account.Place{Sequence: n}, Size: len(e.Entry.Payload)}
		for _, o := range slices.Backward(all) {
			if o.IsMessage() && o.ID == e.ID && o.Entry.Sequence > n || o.RefersTo != nil && o.RefersTo.ID == e.ID {
				kind := slices.Index(account.EventNames, o.Entry.Name)
				m.Related = append(m.Related, account.RelatedEvent{Sequence: o.Entry.Sequence, Kind: kind, Size: len(o.Entry.Payload)})
			}
		}
		list = append(list, m)
	}
	return list, nil
}

// load returns all messages, newest first.
func (l *fakeLog) load(t *testing.T) []Message {
	t.Helper()
	var sequences []int64
	for _, e := range slices.Backward(l.rows) {
		sequences = append(sequences, e.Sequence)
	}
	list, covered, err := Reader{l}.Load(t.Context(), 51, sequences)
	if err != nil || covered != len(sequences) {
		t.Fatalf("covered %d of %d events: %v", covered, len(sequences), err)
	}
	return list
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

func (l *fakeLog) KnownPairs(context.Context, ownership.Cliente, []string) (address.Pairs, error) {
	pairs := address.Pairs{}
	for _, p := range l.people {
		pairs[p.LID] = address.Phone(p.Phone)
		pairs[address.Phone(p.Phone)] = p.LID
	}
	return pairs, nil
}

func (l *fakeLog) People(_ context.Context, _ ownership.Cliente, phones, lids []string) (list []account.NamedPerson, err error) {
	find := func(person account.NamedPerson, is func(account.NamedPerson) bool) {
		if i := slices.IndexFunc(l.people, is); i >= 0 {
			person = l.people[i]
		}
		list = append(list, person)
	}
	for _, phone := range phones {
		find(account.NamedPerson{Person: address.Person{Phone: phone}}, func(p account.NamedPerson) bool { return p.Phone == phone })
	}
	for _, lid := range lids {
		find(account.NamedPerson{Person: address.Person{LID: lid}}, func(p account.NamedPerson) bool { return p.LID == lid })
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
		p["phone"], p["chat"], p["from"] = phone, phone+address.PhoneSuffix, phone+address.PhoneSuffix
	}
	for key, value := range more {
		p[key] = value
	}
	return p
}

// to returns the payload of an outgoing message.
func to(id, phone, lid string, more map[string]any) map[string]any {
	p := from(id, phone, lid, map[string]any{"from_me": true, "from": "me" + address.PhoneSuffix, "name": nil, "source": "api"})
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

// expectStates compares each message's ID, sender, edited text, deletion and reactions with want, newest first.
func expectStates(t *testing.T, l *fakeLog, want ...string) {
	t.Helper()
	var got []string
	for _, loaded := range l.load(t) {
		var m struct {
			ID, From string
			stateFields
		}
		if err := json.Unmarshal(loaded.JSON, &m); err != nil {
			t.Fatal(err)
		}
		line := m.ID + " " + m.From
		if m.Edited != nil {
			line += " " + *m.Edited.Text
		}
		if m.Revoked != nil {
			line += " deleted"
		}
		for _, r := range m.Reactions {
			line += " " + r.Emoji
		}
		got = append(got, line)
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func (*fakeLog) LinkedNumber(context.Context, ownership.Cliente) (string, error) { return "", nil }
