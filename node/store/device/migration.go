package device

import (
	"context"
	_ "embed"
	"slices"

	"go.mau.fi/util/dbutil"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

//go:embed statements/unmigrated.sql
var unmigratedSQL string

// MigratePNToLID moves what is stored under a phone number to its LID. whatsmeow calls it for each message, though once is enough.
// A send calls it for each device and then loads the ratchets, so its migrations wait for that: see migrateRecipients.
func (s *sessionStore) MigratePNToLID(ctx context.Context, pn, lid types.JID) error {
	if s.migrated.Contains(pn.SignalAddressUser(), lid.SignalAddressUser()) {
		return s.guard.Check()
	}
	if sending := sendingOf(ctx); sending != nil {
		sending.migrations = append(sending.migrations, wastore.LIDMapping{PN: pn.ToNonAD(), LID: lid.ToNonAD()})
		return s.guard.Check()
	}
	return s.migrate(ctx, pn, lid)
}

func (s *sessionStore) migrate(ctx context.Context, pn, lid types.JID) error {
	from, to := pn.SignalAddressUser(), lid.SignalAddressUser()
	defer s.stores.identities.forgetUsers(from, to)

	err := s.changeRatchets(ctx, []string{from, to}, func(ctx context.Context) error {
		return s.uncached().MigratePNToLID(ctx, pn, lid) // inner would mark the migration as done before it commits
	})
	if err == nil {
		s.migrated.Put(from, to)
	}
	return err
}

// migrateRecipients runs the migrations of a send, which holds the lock. Few people have anything to move, and one query finds them.
func (s *sessionStore) migrateRecipients(ctx context.Context, sending *sending) error {
	pairs := slices.Compact(sending.migrations) // a person's devices are adjacent
	sending.migrations = nil
	if len(pairs) == 0 {
		return nil
	}

	users := make([]string, len(pairs))
	for i, pair := range pairs {
		users[i] = pair.PN.SignalAddressUser() + ":"
	}
	unmigrated, err := fence.Read(ctx, s.guard, func(ctx context.Context) ([]string, error) {
		rows, err := s.guard.DB.Query(database.Typed(ctx), unmigratedSQL, s.inner.JID, users)
		return dbutil.NewRowIterWithError(rows, dbutil.ScanSingleColumn[string], err).AsList()
	})
	if err != nil {
		return err
	}

	for i, pair := range pairs {
		if !slices.Contains(unmigrated, users[i]) {
			s.migrated.Put(pair.PN.SignalAddressUser(), pair.LID.SignalAddressUser())
		} else if err := s.migrate(ctx, pair.PN, pair.LID); err != nil {
			return err
		}
	}
	return nil
}
