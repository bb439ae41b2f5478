package device

import (
	"context"
	_ "embed"
	"slices"
	"sync"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/store/database"
	"session-manager/node/store/fence"
	"session-manager/node/store/seal"
)

//go:embed statements/fenced/prune_privacy_tokens.sql
var prunePrivacyTokensSQL string

// tokenStore implements whatsmeow's PrivacyTokenStore and NCTSaltStore.
type tokenStore struct {
	*scope
	byUser database.Cache[types.JID, *wastore.PrivacyToken]
	salt   database.Cache[struct{}, *[]byte]

	mu      sync.Mutex // guards pruneAt
	pruneAt time.Time  // when expired privacy tokens are next deleted
}

// GetPrivacyToken returns the privacy token of a user. whatsmeow calls it for each message to a person, at the latest
// between encrypting the message and sending it.
func (s *tokenStore) GetPrivacyToken(ctx context.Context, user types.JID) (*wastore.PrivacyToken, error) {
	if sending := sendingOf(ctx); sending != nil {
		sending.cancelIfUnencrypted()
	}
	if token, ok := s.byUser.Get(user.ToNonAD()); ok {
		return token, s.guard.Check()
	}
	generation := s.byUser.Generation()
	token, err := fence.Read(ctx, s.guard, func(ctx context.Context) (*wastore.PrivacyToken, error) {
		stored, err := s.inner.GetPrivacyToken(ctx, user)
		if err != nil {
			return nil, err
		}
		return s.open(ctx, stored)
	})
	if err == nil {
		s.byUser.PutIfCurrent(generation, user.ToNonAD(), token)
	}
	return token, err
}

// open returns a copy of a stored token with its plaintext, or nil if stored is nil. It returns errors untranslated.
func (s *tokenStore) open(ctx context.Context, stored *wastore.PrivacyToken) (_ *wastore.PrivacyToken, err error) {
	if stored == nil {
		return nil, nil
	}
	token := *stored
	if token.Token, err = s.guard.Sealer.Open(ctx, tokenColumn, stored.Token); err != nil {
		return nil, err
	}
	return &token, nil
}

// GetNCTSalt returns the account's salt. whatsmeow calls it for each send without a privacy token.
func (s *tokenStore) GetNCTSalt(ctx context.Context) ([]byte, error) {
	if salt, ok := s.salt.Get(struct{}{}); ok {
		return *salt, s.guard.Check()
	}
	generation := s.salt.Generation()
	salt, err := readSecret(ctx, s.guard, saltColumn, s.inner.GetNCTSalt)
	if err == nil {
		s.salt.PutIfCurrent(generation, struct{}{}, &salt)
	}
	return salt, err
}

func (s *tokenStore) PutPrivacyTokens(ctx context.Context, tokens ...wastore.PrivacyToken) error {
	defer s.forget(ctx, tokens)
	return database.PutSkippingRejected(tokens, func(batch []wastore.PrivacyToken) error {
		return transactSealing(ctx, s.guard, func(ctx context.Context, w seal.Write) error {
			stored := slices.Clone(batch)
			for i := range stored {
				stored[i].Token = w.Seal(tokenColumn, stored[i].Token)
			}
			return s.inner.PutPrivacyTokens(ctx, stored...)
		})
	})
}

// forget drops the cached tokens that a write may have replaced. A person's token is found under both of their addresses.
func (s *tokenStore) forget(ctx context.Context, written []wastore.PrivacyToken) {
	if len(written) == 1 { // several come only from a history import
		user := written[0].User.ToNonAD()
		if other, err := s.stores.device.Load().GetAltJID(ctx, user); err == nil && !other.IsEmpty() {
			s.byUser.Delete(user, other)
			return
		}
	}
	s.byUser.Clear()
}

func (s *tokenStore) PutNCTSalt(ctx context.Context, salt []byte) error {
	defer s.salt.Clear()
	return transactSealing(ctx, s.guard, func(ctx context.Context, w seal.Write) error {
		return s.inner.PutNCTSalt(ctx, w.Seal(saltColumn, salt))
	})
}

func (s *tokenStore) DeleteNCTSalt(ctx context.Context) error {
	defer s.salt.Clear()
	return s.guard.Transact(ctx, s.inner.DeleteNCTSalt)
}

// DeleteExpiredPrivacyTokens deletes expired tokens once per Store.PruneInterval, and otherwise does nothing. whatsmeow
// calls it with each login, and there may be thousands of logins at once.
func (s *tokenStore) DeleteExpiredPrivacyTokens(ctx context.Context, cutoff time.Time) (n int64, err error) {
	if !s.due(&s.pruneAt) {
		return 0, s.guard.Check()
	}

	// whatsmeow derives cutoff from this node's clock, which may be ahead.
	now, err := fence.Read(ctx, s.guard, s.guard.DB.Now)
	if err != nil {
		return 0, err
	}
	cutoff = cutoff.Add(-max(time.Since(now), 0).Truncate(time.Minute))

	defer s.byUser.Clear()
	return s.guard.ExecChecked(ctx, prunePrivacyTokensSQL, s.inner.JID, cutoff.Unix())
}

// due reports whether the time at has come, and if so, sets the next one.
func (s *tokenStore) due(at *time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	if now.Before(*at) {
		return false
	}
	*at = now.Add(s.container.store.PruneInterval)
	return true
}

const defaultPruneInterval = 12 * time.Hour
