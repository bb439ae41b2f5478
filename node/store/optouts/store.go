package optouts

import (
	"cmp"
	"context"
	"strings"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
)

const (
	selectEntries = "SELECT phone, other_phone, lid, source, created_at FROM opt_outs WHERE cliente = $1 AND "
	// pageSQL reads up to $4 entries of account $1 after the one with phone number $2 and LID $3.
	pageSQL = selectEntries + "(phone, lid) > ($2::text, $3::text) ORDER BY phone, lid LIMIT $4"
	// matchesSQL reads the entries of account $1 with one of the phone numbers $2 or LIDs $3, oldest first. Each part of the union has
	// its own index.
	matchesSQL = selectEntries + "phone = ANY ($2::text[])\nUNION " + selectEntries + "other_phone = ANY ($2::text[])\nUNION " +
		selectEntries + "lid = ANY ($3::text[])\nUNION " + formerLIDsSQL + "\nORDER BY created_at, phone, lid"
	// formerLIDsSQL reads the entries that have only a LID, which has had one of the phone numbers $2. The number keeps its opt-out when it
	// registers again.
	formerLIDsSQL = `SELECT phone, pn AS other_phone, lid, source, created_at FROM (
			SELECT o.*, (SELECT k.pn FROM known_numbers k WHERE k.cliente = o.cliente AND k.lid = o.lid) AS pn
			FROM opt_outs o WHERE o.cliente = $1 AND o.phone = ''
		) AS hidden WHERE pn = ANY ($2::text[])`
)

// Store reads the opt-out list of any account.
type Store struct {
	db       *database.Client
	contacts *contacts.Directory
}

// NewStore returns the opt-out lists in db.
func NewStore(db *database.Client, directory *contacts.Directory) *Store {
	return &Store{db: db, contacts: directory}
}

// OptOuts returns up to limit entries, ordered by phone number. cursor is "" for the first page, and otherwise the previous result's
// next. next is "" after the last page.
func (s *Store) OptOuts(
	ctx context.Context, c ownership.Cliente, cursor string, limit int,
) (list []account.OptOut, next string, err error) {
	phone, lid, _ := strings.Cut(cursor, "-")
	entries, err := s.query(ctx, pageSQL, int64(c), phone, lid, limit+1) // the extra row shows whether there are more
	if err != nil {
		return nil, "", s.db.WrapError(err)
	}
	for _, e := range entries[:min(limit, len(entries))] {
		list = append(list, e.OptOut)
		if len(entries) > limit {
			next = e.Phone + "-" + e.LID
		}
	}
	return list, next, s.addLIDs(ctx, c, list)
}

// addLIDs completes the entries whose pair the account has learned since they were stored. find matches them in the same way.
func (s *Store) addLIDs(ctx context.Context, c ownership.Cliente, list []account.OptOut) error {
	chats := make([]address.Chat, len(list))
	for i, e := range list {
		chats[i] = address.Of(address.Phone(e.Phone)).WithForms()
	}

	people, err := s.contacts.IdentifyAll(ctx, c, chats)
	for i, e := range list {
		list[i].LID = cmp.Or(e.LID, people[i].LID)
	}
	return err
}

// Entries returns the oldest entry of each person, given their addresses. It is zero for a person who isn't listed.
func (s *Store) Entries(ctx context.Context, c ownership.Cliente, addresses []address.Chat) ([]account.OptOut, error) {
	list := make([]account.OptOut, len(addresses))
	hasEntries, err := s.db.Exists(ctx, "SELECT 1 FROM settings WHERE cliente = $1 AND has_opt_outs", c)
	if err != nil || !hasEntries {
		return list, s.db.WrapError(err)
	}

	people, entries, err := s.findAll(ctx, c, addresses)
	for i := range people {
		if e := firstMatch(entries, &people[i]); e != nil {
			list[i] = e.OptOut
			list[i].LID = cmp.Or(e.LID, people[i].LID)
		}
	}
	return list, s.db.WrapError(err)
}

// firstMatch returns the first of the entries that matches a person, or nil.
func firstMatch(entries []entry, p *contacts.Match) *entry {
	for i := range entries {
		if entries[i].matches(p) {
			return &entries[i]
		}
	}
	return nil
}

// find returns the person with these addresses, and the entries that match any address of theirs, oldest first.
func (s *Store) find(ctx context.Context, c ownership.Cliente, jids address.Chat) (contacts.Match, []entry, error) {
	people, entries, err := s.findAll(ctx, c, []address.Chat{jids})
	return people[0], entries, err
}

// findAll is like find for several people, and returns their entries in one list.
func (s *Store) findAll(ctx context.Context, c ownership.Cliente, addresses []address.Chat) ([]contacts.Match, []entry, error) {
	people, err := s.contacts.IdentifyAll(ctx, c, addresses)
	var phones, lids []string
	for _, p := range people {
		phones = append(phones, p.Phones()...)
		lids = append(lids, p.LIDs()...)
	}
	if err != nil || len(phones)+len(lids) == 0 {
		return people, nil, err
	}

	entries, err := s.query(ctx, matchesSQL, int64(c), phones, lids)
	return people, entries, err
}

func (s *Store) query(ctx context.Context, query string, args ...any) ([]entry, error) {
	rows, err := s.db.Query(database.Typed(ctx), query, args...)
	return dbutil.ConvertRowFn[entry](func(row dbutil.Scannable) (e entry, err error) {
		var createdAt int64
		err = row.Scan(&e.Phone, &e.otherPhone, &e.LID, &e.Source, &createdAt)
		e.CreatedAt = database.FromMicros(createdAt)
		return e, err
	}).NewRowIter(rows, err).AsList()
}
