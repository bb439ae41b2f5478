package device

import (
	"context"
	_ "embed"
	"maps"

	"go.mau.fi/whatsmeow/store/sqlstore"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/store/database"
	"session-manager/node/store/fence"
	"session-manager/node/store/internal/signalrecord"
)

//go:embed statements/fenced/put_ratchets.sql
var putRatchetsSQL string

// sessionStore implements whatsmeow's SessionStore and SenderKeyStore.
type sessionStore struct {
	*scope
	ratchets *ratchets
	migrated database.Cache[string, string] // LID by phone number, both as Signal users
}

// load returns the stored ratchets. The caller holds the turn.
func (s *sessionStore) load(ctx context.Context, addresses []string) (map[string][]byte, error) {
	found := make(map[string][]byte, len(addresses))
	var missing []string
	for _, address := range addresses {
		if ratchet, ok := s.ratchets.latest.Get(address); ok {
			found[address] = ratchet
		} else {
			missing = append(missing, address)
		}
	}
	if len(missing) == 0 {
		return found, nil
	}
	read, err := s.readSessions(ctx, missing)
	if err != nil {
		return nil, err
	}
	for _, address := range missing {
		found[address] = read[address]
		s.ratchets.latest.Add(address, read[address])
	}
	return found, nil
}

// readSessions reads ratchets from the database. For a send, it also prefetches everything else that the message needs.
func (s *sessionStore) readSessions(ctx context.Context, addresses []string) (map[string][]byte, error) {
	if sendingOf(ctx) != nil && len(addresses) <= maxPrefetch && s.guard.DB.HasWritableCTEs() {
		return s.prefetch(ctx, addresses)
	}
	return fence.Read(ctx, s.guard, func(ctx context.Context) (map[string][]byte, error) {
		return s.inner.GetManySessions(ctx, addresses)
	})
}

// GetManySessions loads the ratchets of a send, which then holds the turn.
func (s *sessionStore) GetManySessions(ctx context.Context, addresses []string) (map[string][]byte, error) {
	sending := sendingOf(ctx)
	if sending == nil {
		if err := s.ratchets.take(ctx); err != nil {
			return nil, err
		}
		defer s.ratchets.give()
	} else if err := sending.take(ctx, s.ratchets); err != nil {
		return nil, err
	}
	return s.load(ctx, addresses)
}

// GetSession loads one ratchet. Outside of a send or a decryption, it lends the turn to the PutSession that follows.
func (s *sessionStore) GetSession(ctx context.Context, address string) ([]byte, error) {
	alone := !s.hasTurn(ctx)
	if alone {
		if err := s.ratchets.take(ctx); err != nil {
			return nil, err
		}
	}
	found, err := s.load(ctx, []string{address})
	switch {
	case !alone:
	case err == nil:
		s.ratchets.lend(address)
	default:
		s.ratchets.give()
	}
	return found[address], err
}

// PutSession stores one ratchet: that of a decryption, or one that was loaded by itself.
func (s *sessionStore) PutSession(ctx context.Context, address string, ratchet []byte) error {
	if s.hasTurn(ctx) {
		return s.putSessions(ctx, map[string][]byte{address: signalrecord.RestoreSessions(s.ratchets.last(address), ratchet)})
	}
	if err := s.ratchets.claim(ctx, address); err != nil {
		return err
	}
	defer s.ratchets.give()
	stored, err := s.load(ctx, []string{address})
	if err != nil {
		return err
	}
	if !signalrecord.IsNextStep(stored[address], ratchet) {
		fence.ReportFailure(ctx, ErrRatchetMoved) // the unanswered retry receipt comes again with the next login
		return ErrRatchetMoved
	}
	return s.guard.RunUninterrupted(ctx, func(ctx context.Context) error { return s.putSessions(ctx, map[string][]byte{address: ratchet}) })
}

// stepping marks a context whose caller holds the turn.
type stepping struct{ ratchets *ratchets }

// hasTurn reports whether the caller holds the turn.
func (s *sessionStore) hasTurn(ctx context.Context) bool {
	if sending := sendingOf(ctx); sending != nil && sending.hasTurn() {
		return true
	}
	return ctx.Value(stepping{s.ratchets}) != nil
}

// step runs fn while holding the turn.
func (s *sessionStore) step(ctx context.Context, fn func(ctx context.Context) error) error {
	if s.hasTurn(ctx) {
		return fn(ctx)
	}
	if err := s.ratchets.take(ctx); err != nil {
		return err
	}
	defer s.ratchets.give()
	return fn(context.WithValue(ctx, stepping{s.ratchets}, true))
}

// putSessions stores ratchets in one statement. The caller holds the turn.
func (s *sessionStore) putSessions(ctx context.Context, sessions map[string][]byte) error {
	if d := decryptionOf(ctx, s.guard); d != nil {
		maps.Copy(d.ratchets, sessions)
		s.cacheRatchets(sessions)
		return s.guard.Check()
	}
	addresses, list := sortedRatchets(sessions)
	n, err := s.guard.Exec(ctx, putRatchetsSQL, s.inner.JID, addresses, list)
	if err == nil && n != int64(len(sessions)) {
		err = s.guard.MarkFenced()
	}
	if err != nil {
		s.ratchets.forget()
		return err
	}
	s.cacheRatchets(sessions)
	return nil
}

func (s *sessionStore) cacheRatchets(sessions map[string][]byte) {
	for address, ratchet := range sessions {
		s.ratchets.latest.Add(address, ratchet)
	}
}

func (s *sessionStore) DeleteAllSessions(ctx context.Context, phone string) error {
	return s.moveRatchets(ctx, func(ctx context.Context) error { return s.inner.DeleteAllSessions(ctx, phone) })
}

func (s *sessionStore) DeleteSession(ctx context.Context, address string) error {
	return s.moveRatchets(ctx, func(ctx context.Context) error { return s.inner.DeleteSession(ctx, address) })
}

// moveRatchets runs fn, which deletes or moves ratchets, in a transaction.
func (s *sessionStore) moveRatchets(ctx context.Context, fn func(ctx context.Context) error) error {
	return s.step(ctx, func(ctx context.Context) error {
		defer s.ratchets.forget()
		return s.guard.Transact(ctx, fn)
	})
}

// MigratePNToLID moves what is stored under a phone number to its LID. whatsmeow calls it for each message, though once
// is enough.
func (s *sessionStore) MigratePNToLID(ctx context.Context, pn, lid types.JID) error {
	from, to := pn.SignalAddressUser(), lid.SignalAddressUser()
	if s.migrated.Contains(from, to) {
		return s.guard.Check()
	}
	defer s.stores.identities.keys.Clear()
	err := s.moveRatchets(ctx, func(ctx context.Context) error {
		// whatsmeow's store marks a migration as done before it commits, and never retries it. Use a fresh store.
		return sqlstore.NewSQLStore(s.inner.Container, s.stores.jid).MigratePNToLID(ctx, pn, lid)
	})
	if err == nil {
		s.migrated.Put(from, to)
	}
	return err
}

func (s *sessionStore) HasSession(ctx context.Context, address string) (bool, error) {
	return fence.Read(ctx, s.guard, func(ctx context.Context) (bool, error) { return s.inner.HasSession(ctx, address) })
}

func (s *sessionStore) GetSenderKey(ctx context.Context, group, user string) ([]byte, error) {
	return fence.Read(ctx, s.guard, func(ctx context.Context) ([]byte, error) { return s.inner.GetSenderKey(ctx, group, user) })
}

// PutSenderKey stores the sender key of a group member.
func (s *sessionStore) PutSenderKey(ctx context.Context, group, user string, session []byte) error {
	if d := decryptionOf(ctx, s.guard); d != nil && d.chain == nil {
		d.chain = []any{group, user, session}
		return s.guard.Check()
	}
	_, err := s.guard.ExecChecked(ctx, putSenderKeySQL, s.inner.JID, group, user, session)
	return err
}
