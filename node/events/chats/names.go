package chats

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"slices"

	"go.mau.fi/util/ptr"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/lib/phonenumber"
	"session-manager/node/message"
	"session-manager/node/ownership"
	"session-manager/node/payload"
)

// maxNamedMentions limits the people who are looked up for one message, whose sender may list any number.
const maxNamedMentions = 100

type nameFilterKey struct{}

// WithNameFilter returns a context in which a Reader names a mentioned person only if allows accepts one of their JIDs. Without it, a
// caller who is limited to some chats could learn anyone's name by mentioning them.
func WithNameFilter(ctx context.Context, allows func(jid string) bool) context.Context {
	return context.WithValue(ctx, nameFilterKey{}, allows)
}

// completePeople adds what the account has learned since an event was stored: the number of a group's member, and the addresses and the
// profile name in an imported message. Phones send those separately, and after the latest messages.
func (r Reader) completePeople(ctx context.Context, c ownership.Cliente, list []*message.Stored) error {
	incomplete := make(map[string][]*message.Stored)
	for _, m := range list {
		if m.History || m.Group && m.Phone == nil {
			jid := m.From
			if m.FromMe {
				jid = m.Chat
			}
			incomplete[jid] = append(incomplete[jid], m)
		}
	}

	people, err := r.people(ctx, c, slices.Collect(maps.Keys(incomplete)))
	for jid, known := range people {
		for _, m := range incomplete[jid] {
			stored := m.Person
			m.Complete(known.Person)
			fillField(m, "phone", stored.Phone, m.Phone)
			fillField(m, "lid", stored.LID, m.LID)
			if !m.FromMe {
				fillField(m, "name", m.Name, ptr.NonZero(known.PushName))
			}
		}
	}
	return err
}

// fillField sets a field of a message's JSON if its stored value is null. The field precedes nested ones of the same name, and a text can't
// imitate it, because its quotes are escaped.
func fillField(m *message.Stored, name string, stored, value *string) {
	if stored != nil || value == nil {
		return
	}

	key := `"` + name + `":`
	encoded, _ := json.Marshal(value) // never fails for a string
	m.Entry.Payload = bytes.Replace(m.Entry.Payload, []byte(key+"null"), append([]byte(key), encoded...), 1)
}

// findMentioned sets Mentioned of messages, and of those that they quote.
func (r Reader) findMentioned(ctx context.Context, c ownership.Cliente, displays []*payload.Display) error {
	all := slices.Clone(displays)
	for _, d := range displays {
		if d.Quoted != nil {
			all = append(all, d.Quoted)
		}
	}

	var jids []string
	for _, d := range all {
		jids = append(jids, d.Mentions[:min(len(d.Mentions), maxNamedMentions)]...)
	}
	jids = slices.DeleteFunc(jids, func(jid string) bool { return !phonenumber.IsDigits(address.User(jid)) }) // a sender can list any text
	slices.Sort(jids)
	people, err := r.people(ctx, c, slices.Compact(jids))

	if allows, ok := ctx.Value(nameFilterKey{}).(func(string) bool); ok {
		for jid, p := range people {
			if !slices.ContainsFunc(p.Chat(), allows) {
				people[jid] = account.NamedPerson{Person: p.Person}
			}
		}
	}

	for _, d := range all {
		d.Mentioned = people
	}
	return err
}
