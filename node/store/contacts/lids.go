package contacts

import (
	"cmp"
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"fmt"
	"slices"

	"go.mau.fi/util/exmaps"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/address"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

//go:embed statements/put_pairs.sql
var putPairsSQL string

// LIDStore maps phone numbers to LIDs and back. All accounts share the table, but each reads only the pairs that it knows (known.go), and
// writes are fenced. It replaces whatsmeow's CachedLIDMap, which would deadlock: that holds its lock while it waits for a connection, and a
// fenced write holds a connection while it waits for that lock.
type LIDStore struct {
	guard  *fence.Guard
	device string                         // JID
	lids   database.Cache[string, string] // by phone number
	pns    database.Cache[string, string] // by LID

	withheld database.Cache[string, wastore.LIDMapping] // by both JIDs; see Withhold
}

var _ wastore.LIDStore = (*LIDStore)(nil)

// NewLIDStore returns the pairs that guard's account knows. device is the JID of its device.
func NewLIDStore(guard *fence.Guard, device string) *LIDStore {
	s := &LIDStore{guard: guard, device: device}
	s.withheld.KeepUnused = true // these pairs aren't stored
	return s
}

// CachedPhone returns the phone number of a LID if it is cached. Both are the user part of a JID.
func (s *LIDStore) CachedPhone(lid string) (string, bool) { return s.pns.Get(lid) }

// ClearCaches must be called after a rollback, and after pairs were deleted.
func (s *LIDStore) ClearCaches() {
	s.lids.Clear()
	s.pns.Clear()
}

func (s *LIDStore) cache(lid, pn string) {
	s.lids.Put(pn, lid)
	s.pns.Put(lid, pn)
}

// GetLIDForPN returns the zero JID if the account doesn't know the LID of the phone number.
func (s *LIDStore) GetLIDForPN(ctx context.Context, pn types.JID) (types.JID, error) {
	if pn.Server != types.DefaultUserServer {
		return types.JID{}, fmt.Errorf("%s is not a phone number", pn)
	}
	if lid, ok := s.lids.Get(pn.User); ok {
		return types.JID{User: lid, Device: pn.Device, Server: types.HiddenUserServer}, nil
	}
	found, err := s.GetManyLIDsForPNs(ctx, []types.JID{pn})
	return found[pn], err
}

// GetPNForLID returns the zero JID if the account doesn't know the phone number of the LID.
func (s *LIDStore) GetPNForLID(ctx context.Context, lid types.JID) (types.JID, error) {
	if lid.Server != types.HiddenUserServer {
		return types.JID{}, fmt.Errorf("%s is not a LID", lid)
	}
	pn, ok := s.pns.Get(lid.User)
	if !ok {
		err := s.guard.DB.QueryRow(database.Typed(ctx), "SELECT m.pn FROM whatsmeow_lid_map m WHERE m.lid = $3::text AND "+isKnown,
			int64(s.guard.Hold.Cliente()), s.device, lid.User).Scan(&pn)
		if errors.Is(err, sql.ErrNoRows) {
			if pair, ok := s.withheld.Get(address.LID(lid.User)); ok {
				return types.JID{User: pair.PN.User, Device: lid.Device, Server: types.DefaultUserServer}, nil
			}
			return types.JID{}, nil
		}
		if err != nil {
			return types.JID{}, s.guard.Fail(ctx, err)
		}
		s.cache(lid.User, pn)
	}
	return types.JID{User: pn, Device: lid.Device, Server: types.DefaultUserServer}, nil
}

// maxPairRetries is how often a write of pairs is retried when another account stores the same pairs.
const maxPairRetries = 10

// isDisclosedSQL reports whether LID $2 and phone number $3 are a current pair that was disclosed to account $1.
const isDisclosedSQL = `SELECT EXISTS (SELECT 1 FROM known_numbers k JOIN whatsmeow_lid_map m ON m.lid = k.lid AND m.pn = k.pn
	WHERE k.cliente = $1::bigint AND k.lid = $2::text AND k.pn = $3::text)`

// PutLIDMapping stores one pair. whatsmeow calls it for every message, so a pair that the account has stored before costs at most a read.
func (s *LIDStore) PutLIDMapping(ctx context.Context, lid, pn types.JID) error {
	if lid.Server != types.HiddenUserServer || pn.Server != types.DefaultUserServer {
		return fmt.Errorf("%s and %s are not a LID and a phone number", lid, pn)
	}
	if s.lids.Contains(pn.User, lid.User) {
		return s.guard.Check()
	}

	isDisclosed, err := fence.Read(ctx, s.guard, func(ctx context.Context) (found bool, err error) {
		err = s.guard.DB.QueryRow(database.Typed(ctx), isDisclosedSQL, int64(s.guard.Hold.Cliente()), lid.User, pn.User).Scan(&found)
		return found, err
	})
	switch {
	case err != nil:
		return database.IgnoreRejected(err)
	case isDisclosed:
		s.cache(lid.User, pn.User)
		return s.guard.Check()
	}
	return s.PutManyLIDMappings(ctx, []wastore.LIDMapping{{LID: lid, PN: pn}})
}

// PutManyLIDMappings stores pairs. It skips entries that aren't a LID with a phone number, and those that the database
// rejects.
func (s *LIDStore) PutManyLIDMappings(ctx context.Context, mappings []wastore.LIDMapping) error {
	for batch := range slices.Chunk(mappings, WriteBatchSize) {
		if err := database.PutSkippingRejected(batch, func(batch []wastore.LIDMapping) error { return s.putPairs(ctx, batch) }); err != nil {
			return err
		}
	}
	return nil
}

// deleteReplacedSQL deletes the pairs whose phone number is about to get another LID.
const deleteReplacedSQL = `DELETE FROM whatsmeow_lid_map WHERE lid IN (
	SELECT m.lid FROM unnest($1::text[], $2::text[]) AS v (lid, pn) JOIN whatsmeow_lid_map m ON m.pn = v.pn AND m.lid <> v.lid)`

// WhatsApp may notify many accounts at once that people have new LIDs. Each account deletes and inserts rows that the
// others need, so on Postgres they could deadlock. An account that changes existing pairs therefore takes an advisory
// lock first, and then locks the rows in the order in which new pairs are stored.
const (
	// advisoryLockSQL takes the advisory lock and returns a row, if the write changes existing pairs. The lock lasts until
	// the transaction ends.
	advisoryLockSQL = `SELECT pg_advisory_xact_lock('whatsmeow_lid_map'::regclass::bigint) WHERE EXISTS (
		SELECT 1 FROM unnest($1::text[], $2::text[]) AS v (lid, pn) JOIN whatsmeow_lid_map m ON m.pn = v.pn AND m.lid <> v.lid
		UNION ALL SELECT 1 FROM unnest($1::text[], $2::text[]) AS v (lid, pn) JOIN whatsmeow_lid_map m ON m.lid = v.lid AND m.pn <> v.pn)`
	lockPairsSQL = "SELECT 1 FROM whatsmeow_lid_map WHERE lid = ANY ($1::text[]) OR pn = ANY ($2::text[]) ORDER BY pn FOR UPDATE"
)

// deleteReplaced deletes the pairs that the new ones replace.
func (s *LIDStore) deleteReplaced(ctx context.Context, lids, pns []string) error {
	if s.guard.DB.HasWritableCTEs() {
		if n, err := database.RowsAffected(s.guard.DB.Exec(ctx, advisoryLockSQL, lids, pns)); err != nil || n == 0 {
			return err
		}
		if _, err := s.guard.DB.Exec(ctx, lockPairsSQL, lids, pns); err != nil {
			return err
		}
	}
	_, err := s.guard.DB.Exec(ctx, deleteReplacedSQL, lids, pns)
	return err
}

// dedupePairs drops pairs whose phone number or LID occurs again in a later pair.
func dedupePairs(pairs []wastore.LIDMapping) []wastore.LIDMapping {
	seen := make(map[types.JID]bool, 2*len(pairs))
	kept := make([]wastore.LIDMapping, 0, len(pairs))
	for _, m := range slices.Backward(pairs) {
		if lid, pn := m.LID.ToNonAD(), m.PN.ToNonAD(); !seen[lid] && !seen[pn] {
			kept = append(kept, m)
		}
		seen[m.LID.ToNonAD()], seen[m.PN.ToNonAD()] = true, true
	}
	slices.Reverse(kept)
	return kept
}

// maxSharedPairs is the longest list that joins a shared commit, whose time limit long lists would use up. A busy account looks up several
// recipients at once, and a commit for each such lookup would hold up all sends.
const maxSharedPairs = 16

func (s *LIDStore) putPairs(ctx context.Context, mappings []wastore.LIDMapping) error {
	var fresh []wastore.LIDMapping
	for _, m := range mappings {
		if m.LID.Server == types.HiddenUserServer && m.PN.Server == types.DefaultUserServer && !s.lids.Contains(m.PN.User, m.LID.User) {
			fresh = append(fresh, m)
		}
	}
	if len(fresh) == 0 {
		return s.guard.Check()
	}
	// Accounts share the rows. Sort, so that concurrent writers cannot deadlock.
	slices.SortFunc(fresh, func(a, b wastore.LIDMapping) int {
		return cmp.Or(cmp.Compare(a.PN.User, b.PN.User), cmp.Compare(a.LID.User, b.LID.User))
	})
	fresh = dedupePairs(fresh)
	lids, pns := make([]string, len(fresh)), make([]string, len(fresh))
	for i, m := range fresh {
		lids[i], pns[i] = m.LID.User, m.PN.User
	}
	put := func(ctx context.Context) error {
		ctx = database.Typed(ctx)
		if err := s.deleteReplaced(ctx, lids, pns); err != nil {
			return err
		}
		_, err := s.guard.DB.Exec(ctx, putPairsSQL, lids, pns, int64(s.guard.Hold.Cliente()))
		return err
	}

	transact := s.guard.TransactRaw
	if len(lids) <= maxSharedPairs {
		transact = s.guard.TransactShared
	}

	err := transact(ctx, put)
	// Another account may store the same pair at the same moment. The row has two unique keys, and ON CONFLICT covers
	// only one of them. On the next try the pair is already there.
	for range maxPairRetries {
		if !database.IsCode(err, "23505") || s.guard.InTransaction(ctx) { // unique_violation; an outer transaction can't be retried here
			break
		}
		err = transact(ctx, put)
	}
	if err := s.guard.Fail(ctx, err); err != nil {
		return err
	}
	s.replaceCached(lids, pns)
	return nil
}

// replaceCached caches pairs that were just stored, and drops the cached ones that they have replaced.
func (s *LIDStore) replaceCached(lids, pns []string) {
	newLIDs := exmaps.NewSetWithItems(lids)
	newPNs := exmaps.NewSetWithItems(pns)
	s.lids.DeleteFunc(func(_, lid string) bool { return newLIDs.Has(lid) })
	s.pns.DeleteFunc(func(_, pn string) bool { return newPNs.Has(pn) })

	for i := range lids {
		s.cache(lids[i], pns[i])
		s.withheld.Delete(address.LID(lids[i]), address.Phone(pns[i]))
	}
}

// WriteBatchSize is the number of rows per transaction. On SQLite, other accounts' sends wait for it, for some 10 ms.
const WriteBatchSize = 500
