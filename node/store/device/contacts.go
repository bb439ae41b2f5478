package device

import (
	"cmp"
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

//go:embed statements/fenced/put_name.sql
var putNameSQL string

const (
	pushNameSQL     = "SELECT COALESCE(push_name, '') FROM whatsmeow_contacts WHERE our_jid = $1 AND their_jid = $2"
	businessNameSQL = "SELECT COALESCE(business_name, '') FROM whatsmeow_contacts WHERE our_jid = $1 AND their_jid = $2"
)

// contactStore implements whatsmeow's ContactStore and ChatSettingsStore.
type contactStore struct {
	*scope
	names database.Cache[nameKey, string]
}

// nameKey identifies one of the names that come with a contact's messages.
type nameKey struct {
	user       types.JID
	isBusiness bool
}

func (s *contactStore) PutPushName(ctx context.Context, user types.JID, name string) (changed bool, before string, err error) {
	return s.putName(ctx, nameKey{user, false}, name)
}

func (s *contactStore) PutBusinessName(ctx context.Context, user types.JID, name string) (changed bool, before string, err error) {
	return s.putName(ctx, nameKey{user, true}, name)
}

// putName stores a name. It comes with every message and hardly ever changes, so it is written only if it differs from the stored one.
func (s *contactStore) putName(ctx context.Context, key nameKey, name string) (changed bool, before string, err error) {
	defer s.marks.BeginWrite()()
	if s.names.Contains(key, name) || s.stores.lids.IsWithheld(key.user.ToNonAD().String()) {
		return false, "", s.guard.Check()
	}

	query := pushNameSQL
	args := []any{s.inner.JID, key.user.String(), name, nil}
	if key.isBusiness {
		query = businessNameSQL
		args = []any{s.inner.JID, key.user.String(), nil, name}
	}

	generation := s.names.Generation()
	before, err = fence.Read(ctx, s.guard, func(ctx context.Context) (stored string, err error) {
		err = s.guard.DB.QueryRow(ctx, query, s.inner.JID, key.user.String()).Scan(&stored)
		if errors.Is(err, sql.ErrNoRows) {
			return "", nil
		}
		return stored, err
	})
	switch {
	case err != nil:
		return false, "", database.IgnoreRejected(err)
	case before == name:
		s.names.PutIfCurrent(generation, key, name)
		return false, "", s.guard.Check()
	}

	written, err := s.guard.ExecChecked(ctx, putNameSQL, args...)
	if err != nil {
		s.names.Delete(key) // either name may be stored
		return false, "", database.IgnoreRejected(err)
	}
	s.names.Put(key, name)
	return written > 0, before, nil
}

func (s *contactStore) PutContactName(ctx context.Context, user types.JID, firstName, fullName string) error {
	return database.IgnoreRejected(s.guard.Transact(ctx, func(ctx context.Context) error {
		return s.uncached().PutContactName(ctx, user, firstName, fullName)
	}))
}

func (s *contactStore) PutManyRedactedPhones(ctx context.Context, entries []wastore.RedactedPhoneEntry) error {
	return database.PutSkippingRejected(entries, func(batch []wastore.RedactedPhoneEntry) error {
		return s.guard.Transact(ctx, func(ctx context.Context) error { return s.inner.PutManyRedactedPhones(ctx, batch) })
	})
}

func (s *contactStore) PutMutedUntil(ctx context.Context, chat types.JID, until time.Time) error {
	return s.putChatSetting(ctx, chat, func(ctx context.Context) error { return s.inner.PutMutedUntil(ctx, chat, until) })
}

func (s *contactStore) PutPinned(ctx context.Context, chat types.JID, pinned bool) error {
	return s.putChatSetting(ctx, chat, func(ctx context.Context) error { return s.inner.PutPinned(ctx, chat, pinned) })
}

func (s *contactStore) PutArchived(ctx context.Context, chat types.JID, archived bool) error {
	return s.putChatSetting(ctx, chat, func(ctx context.Context) error { return s.inner.PutArchived(ctx, chat, archived) })
}

// putChatSetting runs put in a transaction, unless the chat was erased.
func (s *contactStore) putChatSetting(ctx context.Context, chat types.JID, put func(context.Context) error) error {
	defer s.marks.BeginWrite()()
	if absent, err := s.marks.Absent(ctx, chat.String()); err != nil || len(absent) > 0 {
		return err
	}
	return database.IgnoreRejected(s.guard.Transact(ctx, put))
}

func (s *contactStore) GetChatSettings(ctx context.Context, chat types.JID) (types.LocalChatSettings, error) {
	return fence.Read(ctx, s.guard, func(ctx context.Context) (types.LocalChatSettings, error) {
		return s.inner.GetChatSettings(ctx, chat)
	})
}

func (s *contactStore) GetContact(ctx context.Context, user types.JID) (types.ContactInfo, error) {
	return fence.Read(ctx, s.guard, func(ctx context.Context) (types.ContactInfo, error) { return s.uncached().GetContact(ctx, user) })
}

func (s *contactStore) GetAllContacts(ctx context.Context) (map[types.JID]types.ContactInfo, error) {
	return fence.Read(ctx, s.guard, s.uncached().GetAllContacts)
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
			s.names.Put(nameKey{person, false}, names[person])
		}
	}
	return err
}

func compareJIDs(a, b types.JID) int { return cmp.Compare(a.String(), b.String()) }
