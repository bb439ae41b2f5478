package contacts

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"maps"
	"slices"
	"strings"

	"go.mau.fi/util/exslices"

	"go.mau.fi/util/dbutil"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// whatsmeow has a row for each address, so a person may have two. Address book names are stored under the phone number,
// and names that people have chosen for themselves under both addresses.

// Directory reads the people whom an account knows. Any node may use it, whoever owns the account.
type Directory struct{ db *database.Client }

// NewDirectory returns the directory in db.
func NewDirectory(db *database.Client) *Directory { return &Directory{db: db} }

const (
	// contactColumns reads the rows of device $1 that have a name.
	contactColumns = `SELECT their_jid, COALESCE(NULLIF(full_name, ''), first_name, ''), COALESCE(push_name, ''), COALESCE(business_name, '')
		FROM whatsmeow_contacts WHERE our_jid = $1::text AND COALESCE(NULLIF(full_name, ''), NULLIF(first_name, ''), NULLIF(push_name, ''),
			NULLIF(business_name, '')) IS NOT NULL AND `
	// contactsSQL reads up to $3 of them after address $2, in the order of the primary key.
	contactsSQL = contactColumns + "their_jid > $2::text ORDER BY their_jid LIMIT $3"
	// contactsAtSQL reads those at addresses $2.
	contactsAtSQL = contactColumns + "their_jid = ANY ($2::text[])"
	// ownAddressesSQL reads the two addresses of account $1, and whether its address book is too large.
	ownAddressesSQL = `SELECT COALESCE(c.jid, ''), COALESCE(d.lid, ''), c.address_book_too_large AND d.jid IS NOT NULL
		FROM clientes c LEFT JOIN whatsmeow_device d ON d.jid = c.jid WHERE c.cliente = $1`
)

const (
	// contactBatchSize is how many rows are read at once if few of them match the filter.
	contactBatchSize = 1000
	// maxRowsPerPage limits the rows that are read for one page. A page may therefore be short without being the last.
	maxRowsPerPage = 10_000
)

// contactRow is what is stored at one address of a person.
type contactRow struct{ address, name, push, business string }

// Contacts returns up to limit people that match the filter, starting after the given address. next is the address to
// pass for the next page, or "" if there are no more. The account itself is omitted.
func (d *Directory) Contacts(
	ctx context.Context, c ownership.Cliente, after string, limit int, match func(*account.KnownContact) bool,
) (list []account.KnownContact, next string, err error) {
	var device, lid string
	var isTooLarge bool
	err = d.db.QueryRow(ctx, ownAddressesSQL, int64(c)).Scan(&device, &lid, &isTooLarge)
	if errors.Is(err, sql.ErrNoRows) {
		return nil, "", nil
	}
	if err != nil {
		return nil, "", d.db.WrapError(err)
	}
	if isTooLarge {
		return nil, "", account.ErrAppStateTooLarge
	}

	own := []string{userOf(device), userOf(lid)}
	batch := limit + 1 // the extra row shows whether there are more
	for read := 0; read < maxRowsPerPage; read += batch {
		batch = max(batch, min(read, contactBatchSize))
		rows, err := d.contactRows(ctx, contactsSQL, device, after, batch)
		if err != nil {
			return nil, "", err
		}
		people, err := d.mergeRows(ctx, c, device, rows)
		if err != nil {
			return nil, "", err
		}
		for i, row := range rows {
			if p, ok := people[row.address]; ok && userOf(row.address) != own[0] && userOf(row.address) != own[1] && match(&p) {
				if len(list) == limit {
					return list, after, nil
				}
				list = append(list, p)
			}
			after = rows[i].address
		}
		if len(rows) < batch {
			return list, "", nil
		}
	}
	return list, after, nil
}

// ContactsAt returns those of the people with these JIDs whose name the account knows, in any order.
func (d *Directory) ContactsAt(ctx context.Context, c ownership.Cliente, jids []string) ([]account.KnownContact, error) {
	device, err := d.DeviceJID(ctx, c)
	if err != nil {
		return nil, d.db.WrapError(err)
	}
	jids = exslices.CastFunc(jids, PlainJID)
	pairs, err := d.pairsOf(ctx, c, device, jids)
	if err != nil {
		return nil, err
	}

	rows, err := d.contactRows(ctx, contactsAtSQL, device, slices.AppendSeq(jids, maps.Keys(pairs)))
	if err != nil {
		return nil, err
	}
	people, err := d.mergeRows(ctx, c, device, rows)
	return slices.Collect(maps.Values(people)), err
}

// mergeRows returns the people that rows describe, by address. A person with two rows appears only under the phone
// number.
func (d *Directory) mergeRows(
	ctx context.Context, c ownership.Cliente, device string, rows []contactRow,
) (map[string]account.KnownContact, error) {
	phones, lids := []string{}, []string{}
	for _, row := range rows {
		switch user, server, _ := strings.Cut(row.address, "@"); server {
		case types.DefaultUserServer:
			phones = append(phones, user)
		case types.HiddenUserServer:
			lids = append(lids, user)
		}
	}
	pairs, err := d.queryPairs(ctx, knownPairsSQL, int64(c), device, phones, lids)
	if err != nil {
		return nil, err
	}
	other, addresses := make(map[string]string, 2*len(pairs)), make([]string, 0, 2*len(pairs))
	for _, pair := range pairs {
		lid, pn := pair[0]+address.LIDSuffix, pair[1]+address.PhoneSuffix
		other[lid], other[pn], addresses = pn, lid, append(addresses, lid, pn)
	}
	others, err := d.contactRows(ctx, contactsAtSQL, device, addresses)
	if err != nil {
		return nil, err
	}
	byAddress := make(map[string]contactRow, len(others))
	for _, row := range others {
		byAddress[row.address] = row
	}
	people := make(map[string]account.KnownContact, len(rows))
	for _, row := range rows {
		second, hasTwo := byAddress[other[row.address]]
		p := account.KnownContact{
			Name: cmp.Or(row.name, second.name), PushName: cmp.Or(row.push, second.push), BusinessName: cmp.Or(row.business, second.business),
		}
		switch _, server, _ := strings.Cut(row.address, "@"); {
		case server == types.DefaultUserServer:
			p.Phone, p.LID = userOf(row.address), other[row.address]
		case server == types.HiddenUserServer && !hasTwo:
			p.Phone, p.LID = userOf(other[row.address]), row.address
		default:
			continue
		}
		people[row.address] = p
	}
	return people, nil
}

func (d *Directory) contactRows(ctx context.Context, query string, args ...any) ([]contactRow, error) {
	rows, err := d.db.Query(database.Typed(ctx), query, args...)
	list, err := dbutil.ConvertRowFn[contactRow](func(row dbutil.Scannable) (r contactRow, err error) {
		err = row.Scan(&r.address, &r.name, &r.push, &r.business)
		return r, err
	}).NewRowIter(rows, err).AsList()
	return list, d.db.WrapError(err)
}

// userOf returns the user part of an address.
func userOf(address string) string {
	user, _, _ := strings.Cut(address, "@")
	user, _, _ = strings.Cut(user, ":") // strip the device
	return user
}

// People returns what an account knows about the people with these phone numbers (digits) and LIDs (JIDs), in that
// order.
func (d *Directory) People(ctx context.Context, c ownership.Cliente, phones, lids []string) ([]account.NamedPerson, error) {
	device, err := d.DeviceJID(ctx, c)
	if err != nil {
		return nil, d.db.WrapError(err)
	}
	other, err := d.pairsOf(ctx, c, device, append(exslices.CastFunc(phones, address.Phone), lids...))
	if err != nil {
		return nil, err
	}

	people := make([]account.NamedPerson, 0, len(phones)+len(lids))
	for _, phone := range phones {
		people = append(people, account.NamedPerson{Person: address.Person{Phone: phone, LID: other[phone+address.PhoneSuffix]}})
	}
	for _, lid := range lids {
		phone, _, _ := strings.Cut(other[lid], "@")
		people = append(people, account.NamedPerson{Person: address.Person{Phone: phone, LID: lid}})
	}
	jids := make([]string, 0, 2*len(people))
	for _, p := range people {
		jids = append(jids, p.Phone+address.PhoneSuffix, p.LID)
	}

	rows, err := d.contactRows(ctx, contactsAtSQL, device, jids)
	byAddress := make(map[string]contactRow, len(rows))
	for _, row := range rows {
		byAddress[row.address] = row
	}

	for i := range people {
		p := &people[i]
		pn := byAddress[p.Phone+address.PhoneSuffix]
		lid := byAddress[p.LID]
		p.Name = cmp.Or(pn.name, pn.business, pn.push, lid.name, lid.business, lid.push)
		p.PushName = cmp.Or(pn.push, lid.push)
		p.BusinessName = cmp.Or(pn.business, lid.business)
	}
	return people, err
}

// queryPairs runs a query whose rows have two text columns.
func (d *Directory) queryPairs(ctx context.Context, query string, args ...any) ([][2]string, error) {
	rows, err := d.db.Query(database.Typed(ctx), query, args...)
	list, err := dbutil.ConvertRowFn[[2]string](func(row dbutil.Scannable) (pair [2]string, err error) {
		err = row.Scan(&pair[0], &pair[1])
		return pair, err
	}).NewRowIter(rows, err).AsList()
	return list, d.db.WrapError(err)
}

// DeviceJID returns the JID of an account's device, or "" if it has none.
func (d *Directory) DeviceJID(ctx context.Context, c ownership.Cliente) (device string, err error) {
	err = d.db.QueryRow(ctx, "SELECT COALESCE(jid, '') FROM clientes WHERE cliente = $1", int64(c)).Scan(&device)
	if errors.Is(err, sql.ErrNoRows) {
		err = nil
	}
	return device, err
}
