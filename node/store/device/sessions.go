package device

import (
	"context"
	_ "embed"
	"maps"

	"session-manager/node/store/database"
	"session-manager/node/store/fence"
	"session-manager/node/store/internal/signalrecord"
	"session-manager/node/store/seal"
)

var (
	//go:embed statements/fenced/put_ratchets.sql
	putRatchetsSQL string
	//go:embed statements/fenced/put_sender_key.sql
	putSenderKeySQL string
)

// sessionStore implements whatsmeow's SessionStore and SenderKeyStore.
type sessionStore struct {
	*scope
	ratchets *ratchets
	migrated database.Cache[string, string] // LID by phone number, both as Signal users
}

// load returns the stored ratchets. The caller holds the lock.
func (s *sessionStore) load(ctx context.Context, addresses []string) (map[string][]byte, error) {
	found := make(map[string][]byte, len(addresses))
	var missing []string
	for _, address := range addresses {
		if ratchet, ok := s.ratchets.cache.Get(address); ok {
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
		s.ratchets.cache.Add(address, read[address])
	}
	return found, nil
}

// readSessions reads ratchets from the database. For a send, it also prefetches everything else that the message needs.
func (s *sessionStore) readSessions(ctx context.Context, addresses []string) (map[string][]byte, error) {
	if sendingOf(ctx) != nil && len(addresses) <= maxPrefetch && s.guard.DB.HasWritableCTEs() {
		return s.prefetch(ctx, addresses, s.usersOf(addresses))
	}
	return fence.Read(ctx, s.guard, func(ctx context.Context) (map[string][]byte, error) {
		sessions, err := s.inner.GetManySessions(ctx, addresses)
		if err != nil {
			return nil, err
		}
		return sessions, s.openRatchets(ctx, sessions)
	})
}

// openRatchets replaces stored ratchets with their plaintexts. It returns errors untranslated.
func (s *sessionStore) openRatchets(ctx context.Context, sessions map[string][]byte) (err error) {
	for address, stored := range sessions {
		if sessions[address], err = s.guard.Sealer.Open(ctx, sessionColumn, stored); err != nil {
			return err
		}
	}
	return nil
}

// GetManySessions loads ratchets. A send keeps the lock until it has stored them.
func (s *sessionStore) GetManySessions(ctx context.Context, addresses []string) (map[string][]byte, error) {
	if sending := sendingOf(ctx); sending != nil {
		return s.loadForSend(ctx, sending, addresses)
	}

	if err := s.ratchets.lock(ctx); err != nil {
		return nil, err
	}
	defer s.ratchets.unlock()
	return s.load(ctx, addresses)
}

// GetSession loads one ratchet. Outside of a send or a decryption, it lends the lock to the PutSession that follows.
func (s *sessionStore) GetSession(ctx context.Context, address string) ([]byte, error) {
	standalone := !s.holdsLock(ctx)
	if standalone {
		if err := s.ratchets.lock(ctx); err != nil {
			return nil, err
		}
	}
	found, err := s.load(ctx, []string{address})
	switch {
	case !standalone:
	case err == nil:
		s.ratchets.lend(address)
	default:
		s.ratchets.unlock()
	}
	return found[address], err
}

// PutSession stores one ratchet: that of a decryption, or one that GetSession loaded outside of a send.
func (s *sessionStore) PutSession(ctx context.Context, address string, ratchet []byte) error {
	if s.holdsLock(ctx) {
		return s.putSessions(ctx, map[string][]byte{address: signalrecord.RestoreSessions(s.ratchets.cached(address), ratchet)})
	}
	if err := s.ratchets.claim(ctx, address); err != nil {
		return err
	}
	defer s.ratchets.unlock()
	stored, err := s.load(ctx, []string{address})
	if err != nil {
		return err
	}
	if !signalrecord.IsNextStep(stored[address], ratchet) {
		fence.ReportFailure(ctx, ErrRatchetMoved) // the unanswered retry receipt is redelivered after the next login
		return ErrRatchetMoved
	}
	return s.guard.RunUninterrupted(ctx, func(ctx context.Context) error { return s.putSessions(ctx, map[string][]byte{address: ratchet}) })
}

// lockedKey is the context key that marks a caller holding the ratchet lock.
type lockedKey struct{ ratchets *ratchets }

// holdsLock reports whether the caller holds the lock.
func (s *sessionStore) holdsLock(ctx context.Context) bool {
	if sending := sendingOf(ctx); sending != nil && sending.holdsLock() {
		return true
	}
	return ctx.Value(lockedKey{s.ratchets}) != nil
}

// withLock runs fn while holding the ratchet lock.
func (s *sessionStore) withLock(ctx context.Context, fn func(ctx context.Context) error) error {
	if s.holdsLock(ctx) {
		return fn(ctx)
	}
	if err := s.ratchets.lock(ctx); err != nil {
		return err
	}
	defer s.ratchets.unlock()
	return fn(context.WithValue(ctx, lockedKey{s.ratchets}, true))
}

// putSessions stores ratchets in one statement. The caller holds the lock.
func (s *sessionStore) putSessions(ctx context.Context, sessions map[string][]byte) error {
	if d := decryptionOf(ctx, s.guard); d != nil {
		maps.Copy(d.ratchets, sessions)
		s.cacheRatchets(sessions)
		return s.guard.Check()
	}
	err := withSealing(ctx, s.guard, func(w seal.Write) error {
		addresses, list := sealRatchets(w, sessions)
		n, err := s.guard.Exec(ctx, putRatchetsSQL, s.inner.JID, addresses, list)
		if err == nil && n != int64(len(sessions)) {
			err = s.guard.MarkFenced()
		}
		return err
	})
	if err != nil {
		s.ratchets.forget(sessions)
		return err
	}
	s.cacheRatchets(sessions)
	return nil
}

func (s *sessionStore) cacheRatchets(sessions map[string][]byte) {
	for address, ratchet := range sessions {
		s.ratchets.cache.Add(address, ratchet)
	}
}

func (s *sessionStore) DeleteAllSessions(ctx context.Context, user string) error {
	return s.changeRatchets(ctx, []string{user}, func(ctx context.Context) error { return s.inner.DeleteAllSessions(ctx, user) })
}

func (s *sessionStore) DeleteSession(ctx context.Context, address string) error {
	return s.changeRatchets(ctx, []string{signalUser(address)}, func(ctx context.Context) error { return s.inner.DeleteSession(ctx, address) })
}

// changeRatchets runs fn, which deletes or moves ratchets of some Signal users, in a transaction.
func (s *sessionStore) changeRatchets(ctx context.Context, users []string, fn func(ctx context.Context) error) error {
	return s.withLock(ctx, func(ctx context.Context) error {
		defer s.ratchets.forgetUsers(users...)
		return s.guard.Transact(ctx, fn)
	})
}

// HasSession reports whether there is a ratchet for an address. A decryption loads that ratchet next, so it gets the answer from the cache.
func (s *sessionStore) HasSession(ctx context.Context, address string) (bool, error) {
	if s.holdsLock(ctx) {
		found, err := s.load(ctx, []string{address})
		return found[address] != nil, err
	}
	if err := s.ratchets.flush(ctx); err != nil {
		return false, err
	}
	return fence.Read(ctx, s.guard, func(ctx context.Context) (bool, error) { return s.inner.HasSession(ctx, address) })
}

func (s *sessionStore) GetSenderKey(ctx context.Context, group, user string) ([]byte, error) {
	if err := s.ratchets.flush(ctx); err != nil {
		return nil, err
	}
	return readSecret(ctx, s.guard, senderKeyColumn, func(ctx context.Context) ([]byte, error) {
		return s.inner.GetSenderKey(ctx, group, user)
	})
}

// PutSenderKey stores the sender key of a group member.
func (s *sessionStore) PutSenderKey(ctx context.Context, group, user string, session []byte) error {
	key := &senderKey{group, user, session}
	if d := decryptionOf(ctx, s.guard); d != nil && d.senderKey == nil {
		d.senderKey = key
		return s.guard.Check()
	}
	if err := s.ratchets.flush(ctx); err != nil {
		return err
	}
	return withSealing(ctx, s.guard, func(w seal.Write) error {
		_, err := s.guard.ExecChecked(ctx, putSenderKeySQL, append([]any{s.inner.JID}, key.args(w)...)...)
		return err
	})
}
