// Package finder finds a person or a message across accounts.
//
// A search has two steps. probes.go looks for every address that the text may mean, with at most one index probe per account, table and
// address. This file then filters the hits of each account by the pairs of number and LID that it knows, so that a search never reveals
// a pair from another account.
package finder

import (
	"context"
	"slices"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/rejected"
)

// Finder searches across accounts. It only reads, and is safe for concurrent use.
type Finder struct {
	db       *database.Client
	contacts *contacts.Directory
	rejected *rejected.Store
}

// New returns a Finder for db.
func New(db *database.Client, directory *contacts.Directory, sends *rejected.Store) *Finder {
	return &Finder{db, directory, sends}
}

// candidate is an account that a search covers.
type candidate struct {
	cliente      ownership.Cliente
	label, phone string
	readings     []string // the JIDs that the text may mean in this account
	misdialed    []string // those of the readings that count only in rejected sends
}

// Find returns up to q.Limit findings, in the order of their accounts.
func (f *Finder) Find(ctx context.Context, q account.FindQuery) ([]account.Finding, error) {
	candidates, err := f.candidates(ctx, q)
	if err != nil {
		return nil, f.db.WrapError(err)
	}
	hits, err := f.probe(ctx, q.Text, candidates)
	if err != nil {
		return nil, f.db.WrapError(err)
	}

	var all []account.Finding
	for _, c := range candidates {
		if len(hits[c.cliente]) == 0 {
			continue
		}
		found, err := f.findIn(ctx, q, c, hits[c.cliente])
		if err != nil {
			return nil, err
		}
		if all = append(all, found...); len(all) >= q.Limit {
			return all[:q.Limit], nil
		}
	}
	return all, nil
}

func (f *Finder) candidates(ctx context.Context, q account.FindQuery) ([]candidate, error) {
	filter, args := database.AmongAccounts(q.Among)
	if q.SkipSuspended {
		filter += " AND cliente NOT IN (SELECT cliente FROM plans WHERE suspended_at > 0)"
	}
	rows, err := f.db.Query(ctx, `SELECT cliente, COALESCE(label, ''), COALESCE(NULLIF(jid, ''), last_device)
		FROM clientes LEFT JOIN settings USING (cliente) WHERE desired <> 'deleted' AND `+filter+" ORDER BY cliente", args...)

	byPrefix := make(map[string]candidate)
	return dbutil.NewRowIterWithError(rows, func(row dbutil.Scannable) (c candidate, err error) {
		var device string
		err = row.Scan(&c.cliente, &c.label, &device)
		c.phone = address.User(contacts.PlainJID(device))

		prefix := c.phone[:min(len(c.phone), maxCallingCode)]
		if _, ok := byPrefix[prefix]; !ok {
			people := readings(q.Text, prefix)
			misdialed := withoutCountryCode(people, prefix)
			byPrefix[prefix] = candidate{readings: slices.Concat(people, misdialed), misdialed: misdialed}
		}
		c.readings = byPrefix[prefix].readings
		c.misdialed = byPrefix[prefix].misdialed
		return c, err
	}, err).AsList()
}

// findIn turns an account's hits into findings.
func (f *Finder) findIn(ctx context.Context, q account.FindQuery, c candidate, hits []hit) (found []account.Finding, err error) {
	var allowed address.Chat
	if q.AllowedChats != nil {
		if allowed, err = q.AllowedChats(c.cliente); err != nil {
			return nil, err
		}
	}
	isAllowed := func(jid string) bool { return q.AllowedChats == nil || allowed.Has(jid) }

	add := func(jid, id string, hits []hit) error {
		person, err := f.contacts.Identify(ctx, c.cliente, address.Of(jid).WithForms())
		known := slices.Concat(person.Likeliest(), person.WithForms())
		shown := slices.IndexFunc(known, isAllowed)
		if err != nil || shown < 0 {
			return err
		}

		var kinds []account.DataKind
		for _, h := range hits {
			switch {
			case !known.Has(h.jid):
			case h.kind != account.InRejectedSends && slices.Contains(c.misdialed, jid):
			case h.kind == account.InOptOuts && q.AllowedChats != nil: // such a key can't read opt-outs
			case h.kind == account.InOutbox, isAllowed(h.jid): // the outbox has both national forms under one of them
				kinds = append(kinds, h.kind)
			}
		}
		if slices.Sort(kinds); kinds != nil {
			found = append(found, account.Finding{
				Cliente: c.cliente, Label: c.label, Phone: c.phone, Chat: known[shown], MessageID: id, Kinds: slices.Compact(kinds),
			})
		}
		return nil
	}

	for _, jid := range c.readings {
		if err := add(jid, "", hits); err != nil {
			return nil, err
		}
	}

	withID, err := f.chatsWithID(ctx, c.cliente, q.Text, hits)
	for i := 0; err == nil && i < len(withID); i++ {
		err = add(withID[i].jid, q.Text, withID[i:i+1])
	}
	return found, err
}
