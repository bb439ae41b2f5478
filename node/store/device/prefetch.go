package device

import (
	"context"
	"database/sql"
	_ "embed"
	"fmt"
	"strings"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

//go:embed statements/prefetch.sql
var prefetchSQL string

// For the first message to a contact, whatsmeow reads one thing after another: ratchets, the identity key of each
// device, a privacy token, a salt. Each read costs a round trip to the database, or two if the connection hasn't
// prepared the statement yet. So the first of them, the read of the ratchets, fetches everything at once.

// maxPrefetch is the maximum number of devices to prefetch for. That covers a contact's devices and the account's own,
// but not those of a group.
const maxPrefetch = 16

// PrefetchTokens caches the privacy tokens of many people with one query. users maps their LIDs to their phone numbers.
func (s *tokenStore) PrefetchTokens(ctx context.Context, users map[types.JID]types.JID) error {
	_, err := s.stores.sessions.prefetch(ctx, []string{}, users)
	return err
}

// prefetch returns the ratchets of addresses, and caches what else a message to them and their users needs. The caller holds the lock,
// unless there are no addresses.
func (s *sessionStore) prefetch(ctx context.Context, addresses []string, users map[types.JID]types.JID) (map[string][]byte, error) {
	identities, tokens, salts := s.stores.identities.keys.Generation(), s.stores.tokens.byUser.Generation(), s.stores.tokens.salt.Generation()
	people := make([]string, 0, 2*len(users))
	for lid, pn := range users {
		people = append(people, lid.String(), pn.String())
	}
	read, err := fence.Read(ctx, s.guard, func(ctx context.Context) (*prefetched, error) {
		rows, err := s.guard.DB.Query(database.Typed(ctx), prefetchSQL, s.inner.JID, addresses, people)
		if err != nil {
			return nil, err
		}
		defer rows.Close()
		p := &prefetched{sessions: map[string][]byte{}, identities: map[string][]byte{}, tokens: map[string]*wastore.PrivacyToken{}}
		for rows.Next() {
			if err := p.scan(rows.Scan); err != nil {
				return nil, err
			}
		}
		if err := rows.Err(); err != nil {
			return nil, err
		}
		return p, s.openRatchets(ctx, p.sessions) // the last call of Next has closed the rows
	})
	if err != nil {
		return nil, err
	}
	for address, key := range read.identities {
		if len(key) == 32 {
			s.stores.identities.keys.PutIfCurrent(identities, address, [32]byte(key))
		}
	}
	// A message can do without a token or the salt. If one doesn't open, it isn't cached, and its own read reports the error.
	ctx, cancel := context.WithTimeout(ctx, s.guard.DB.Timeout)
	defer cancel()
	for lid, pn := range users {
		token := newer(read.tokens[lid.String()], read.tokens[pn.String()])
		if token, err = s.stores.tokens.open(ctx, token); err != nil {
			continue
		}
		for _, user := range []types.JID{lid, pn} {
			s.stores.tokens.byUser.PutIfCurrent(tokens, user, withUser(token, user))
		}
	}
	if salt, err := s.guard.Sealer.Open(ctx, saltColumn, read.salt); err == nil {
		s.stores.tokens.salt.PutIfCurrent(salts, struct{}{}, &salt)
	}
	return read.sessions, nil
}

// usersOf returns the users of these devices, as a map from LID to phone number. A privacy token may be stored under
// either. It omits users whose phone number isn't cached.
func (s *sessionStore) usersOf(addresses []string) map[types.JID]types.JID {
	users := make(map[types.JID]types.JID)
	for _, address := range addresses {
		lid, isLID := strings.CutSuffix(signalUser(address), "_1") // types.JID.SignalAddressUser
		if !isLID {
			continue
		}
		if pn, known := s.stores.lids.CachedPhone(lid); known {
			users[types.NewJID(lid, types.HiddenUserServer)] = types.NewJID(pn, types.DefaultUserServer)
		}
	}
	return users
}

// prefetched is the result of prefetch.sql.
type prefetched struct {
	sessions, identities map[string][]byte
	tokens               map[string]*wastore.PrivacyToken // by JID
	salt                 []byte
}

func (p *prefetched) scan(scan func(...any) error) error {
	var kind, key string
	var value []byte
	var at, senderAt sql.NullInt64
	if err := scan(&kind, &key, &value, &at, &senderAt); err != nil {
		return err
	}
	switch kind {
	case "s":
		p.sessions[key] = value
	case "i":
		p.identities[key] = value
	case "n":
		p.salt = value
	case "t":
		token := &wastore.PrivacyToken{Token: value, Timestamp: time.Unix(at.Int64, 0)}
		if senderAt.Valid {
			token.SenderTimestamp = time.Unix(senderAt.Int64, 0)
		}
		p.tokens[key] = token
	default:
		return fmt.Errorf("unknown row kind %q", kind)
	}
	return nil
}

// newer returns the later of two tokens. Either may be nil.
func newer(a, b *wastore.PrivacyToken) *wastore.PrivacyToken {
	if a == nil || b != nil && b.Timestamp.After(a.Timestamp) {
		return b
	}
	return a
}

// withUser returns a copy of token for user, as whatsmeow expects it, or nil if there is no token.
func withUser(token *wastore.PrivacyToken, user types.JID) *wastore.PrivacyToken {
	if token == nil {
		return nil
	}
	clone := *token
	clone.User = user
	return &clone
}
