package device

import (
	"cmp"
	"context"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

// contactStore implements whatsmeow's ContactStore and ChatSettingsStore.
type contactStore struct {
	*scope
	pushNames database.Cache[types.JID, string] // by sender, whose name comes with each message
}

func (s *contactStore) PutPushName(ctx context.Context, user types.JID, pushName string) (changed bool, before string, err error) {
	if s.pushNames.Contains(user, pushName) {
		return false, "", s.guard.Check()
	}
	err = s.guard.Transact(ctx, func(ctx context.Context) (err error) {
		changed, before, err = s.inner.PutPushName(ctx, user, pushName)
		return err
	})
	if err == nil {
		s.pushNames.Put(user, pushName)
	}
	return changed, before, database.IgnoreRejected(err)
}

func (s *contactStore) PutBusinessName(ctx context.Context, user types.JID, name string) (changed bool, before string, err error) {
	err = s.guard.Transact(ctx, func(ctx context.Context) (err error) {
		changed, before, err = s.inner.PutBusinessName(ctx, user, name)
		return err
	})
	return changed, before, database.IgnoreRejected(err)
}

func (s *contactStore) PutContactName(ctx context.Context, user types.JID, firstName, fullName string) error {
	return database.IgnoreRejected(s.guard.Transact(ctx, func(ctx context.Context) error {
		return s.inner.PutContactName(ctx, user, firstName, fullName)
	}))
}

func (s *contactStore) PutAllContactNames(ctx context.Context, contacts []wastore.ContactEntry) error {
	return database.PutSkippingRejected(contacts, func(batch []wastore.ContactEntry) error {
		return s.guard.Transact(ctx, func(ctx context.Context) error { return s.inner.PutAllContactNames(ctx, batch) })
	})
}

func (s *contactStore) PutManyRedactedPhones(ctx context.Context, entries []wastore.RedactedPhoneEntry) error {
	return database.PutSkippingRejected(entries, func(batch []wastore.RedactedPhoneEntry) error {
		return s.guard.Transact(ctx, func(ctx context.Context) error { return s.inner.PutManyRedactedPhones(ctx, batch) })
	})
}

func (s *contactStore) PutMutedUntil(ctx context.Context, chat types.JID, until time.Time) error {
	return database.IgnoreRejected(s.guard.Transact(ctx, func(ctx context.Context) error { return s.inner.PutMutedUntil(ctx, chat, until) }))
}

func (s *contactStore) PutPinned(ctx context.Context, chat types.JID, pinned bool) error {
	return database.IgnoreRejected(s.guard.Transact(ctx, func(ctx context.Context) error { return s.inner.PutPinned(ctx, chat, pinned) }))
}

func (s *contactStore) PutArchived(ctx context.Context, chat types.JID, archived bool) error {
	return database.IgnoreRejected(s.guard.Transact(ctx, func(ctx context.Context) error { return s.inner.PutArchived(ctx, chat, archived) }))
}

func (s *contactStore) GetChatSettings(ctx context.Context, chat types.JID) (types.LocalChatSettings, error) {
	return fence.Read(ctx, s.guard, func(ctx context.Context) (types.LocalChatSettings, error) {
		return s.inner.GetChatSettings(ctx, chat)
	})
}

// GetContact and GetAllContacts use a transaction to avoid a deadlock: whatsmeow's store locks its contacts and then
// takes a connection, and a fenced write does the reverse.
func (s *contactStore) GetContact(ctx context.Context, user types.JID) (contact types.ContactInfo, err error) {
	err = s.guard.ReadOnly(ctx, func(ctx context.Context) (err error) {
		contact, err = s.inner.GetContact(ctx, user)
		return err
	})
	return contact, err
}

func (s *contactStore) GetAllContacts(ctx context.Context) (all map[types.JID]types.ContactInfo, err error) {
	err = s.guard.ReadOnly(ctx, func(ctx context.Context) (err error) {
		all, err = s.inner.GetAllContacts(ctx)
		return err
	})
	return all, err
}

// putNames stores many push names in one statement. whatsmeow's own store takes two per person.
func (s *contactStore) putNames(ctx context.Context, people []types.JID, names map[types.JID]string) error {
	users, texts := make([]string, len(people)), make([]string, len(people))
	for i, person := range people {
		users[i], texts[i] = person.String(), names[person]
	}
	err := s.guard.Transact(ctx, func(ctx context.Context) error {
		_, err := s.guard.DB.Exec(database.Typed(ctx), `INSERT INTO whatsmeow_contacts (our_jid, their_jid, push_name)
			SELECT $1::text, who, name FROM unnest($2::text[], $3::text[]) AS v (who, name) WHERE true
			ON CONFLICT (our_jid, their_jid) DO UPDATE SET push_name = excluded.push_name`, s.inner.JID, users, texts)
		return err
	})
	if err == nil {
		for _, person := range people {
			s.pushNames.Put(person, names[person])
		}
	}
	return err
}

func compareJIDs(a, b types.JID) int { return cmp.Compare(a.String(), b.String()) }
