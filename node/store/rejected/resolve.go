package rejected

import (
	"context"
	"maps"
	"slices"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// A retry may reach any node, which doesn't know that it is one. So a node collects its accepted sends, and checks them together. That
// usually takes one read, which finds that none of their accounts has an unresolved entry.

const (
	resolveDelay = 2 * time.Second
	// settleTime is how long an accepted send is checked, because another node may not have written its rejection yet.
	settleTime = 3 * writeDelay
	// recoveryTime is how long after a failure of the database the nodes may still be writing its rejections.
	recoveryTime = time.Minute
	// maxAccepted limits the accepted sends that wait on a node, to 2 MB.
	maxAccepted = 20_000
)

type acceptance struct {
	account.SendIdentity
	cliente ownership.Cliente
	at      time.Time
}

// Accept records that a send has just succeeded, which resolves the rejections of its earlier attempts. It doesn't block.
func (s *Store) Accept(c ownership.Cliente, id account.SendIdentity) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if len(s.accepted) < maxAccepted {
		s.accepted = append(s.accepted, acceptance{id, c, time.Now()})
		s.resolver.Schedule()
	}
}

func (s *Store) noteFailure() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.failedAt = time.Now()
}

// resolve checks the accepted sends, and forgets those that have settled.
func (s *Store) resolve() {
	start := time.Now()
	byAccount := make(map[ownership.Cliente][]acceptance)
	s.mu.Lock()
	for _, a := range s.accepted {
		byAccount[a.cliente] = append(byAccount[a.cliente], a)
	}
	isBehind := make(map[ownership.Cliente]bool)
	for c, entries := range s.pending {
		for _, e := range entries {
			isBehind[c] = isBehind[c] || start.Sub(e.FirstAt) >= settleTime
		}
	}
	s.mu.Unlock()
	if len(byAccount) == 0 {
		return
	}

	unchecked := s.resolveAccounts(byAccount)

	s.mu.Lock()
	defer s.mu.Unlock()
	s.accepted = slices.DeleteFunc(s.accepted, func(a acceptance) bool {
		return start.Sub(a.at) >= settleTime && !unchecked[a.cliente] && !isBehind[a.cliente] && start.Sub(s.failedAt) >= recoveryTime
	})
	if len(s.accepted) > 0 {
		s.resolver.Schedule()
	}
}

// resolveAccounts returns the accounts whose check has failed.
func (s *Store) resolveAccounts(byAccount map[ownership.Cliente][]acceptance) (unchecked map[ownership.Cliente]bool) {
	ctx, cancel := context.WithTimeout(context.Background(), writeTimeout)
	defer cancel()

	all := slices.Collect(maps.Keys(byAccount))
	rows, err := s.db.Query(ctx, `SELECT cliente FROM clientes c WHERE cliente = ANY ($1::bigint[])
		AND EXISTS (SELECT 1 FROM rejected_sends r WHERE r.cliente = c.cliente AND resolved_at = 0)`, database.ClienteList(all))
	affected, err := dbutil.NewRowIterWithError(rows, dbutil.ScanSingleColumn[ownership.Cliente], err).AsList()
	if err != nil {
		affected = all
	}

	unchecked = make(map[ownership.Cliente]bool)
	for _, c := range affected {
		if err == nil {
			err = s.resolveAccount(ctx, c, byAccount[c])
		}
		unchecked[c] = err != nil
	}
	return unchecked
}

func (s *Store) resolveAccount(ctx context.Context, c ownership.Cliente, accepted []acceptance) error {
	times := make(map[string]int64) // by hash
	for _, key := range s.keys() {
		for _, a := range accepted {
			times[hash(key, a.Request[:])] = database.Micros(a.at)
			times[hash(key, a.Key[:])] = database.Micros(a.at)
		}
	}

	rows, err := s.db.Query(ctx, `SELECT request, retry_key FROM rejected_sends
			WHERE cliente = $1::bigint AND request = ANY ($2::text[]) AND resolved_at + 0 = 0
		UNION SELECT request, retry_key FROM rejected_sends WHERE cliente = $1::bigint AND retry_key = ANY ($2::text[]) AND resolved_at = 0`,
		int64(c), slices.Collect(maps.Keys(times)))
	found, err := dbutil.NewRowIterWithError(rows, func(row dbutil.Scannable) (hashes [2]string, err error) {
		err = row.Scan(&hashes[0], &hashes[1])
		return hashes, err
	}, err).AsList()

	for i := 0; err == nil && i < len(found); i++ {
		request, retryKey := found[i][0], found[i][1]
		_, err = s.db.Exec(ctx, "UPDATE rejected_sends SET resolved_at = $3 WHERE cliente = $1 AND request = $2 AND last_at + 0 <= $3",
			int64(c), request, max(times[request], times[retryKey]))
	}
	return err
}
