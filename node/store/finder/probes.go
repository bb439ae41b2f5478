package finder

import (
	"context"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/rejected"
)

// These statements return those of the accounts $1 that have the value $2. Each reads the first index entry from the account and the value
// on. With a plain equality, Postgres expects few rows, and may read all of a busy account's through another index.
const (
	eachAccount = "SELECT cliente FROM clientes a WHERE cliente = ANY ($1::bigint[]) AND (SELECT cliente = a.cliente AND $2::text = "

	chatSQL        = eachAccount + "chat FROM chats WHERE (cliente, chat) >= (a.cliente, $2) ORDER BY cliente, chat LIMIT 1)"
	callerSQL      = eachAccount + "chat FROM missed_calls WHERE (cliente, chat) >= (a.cliente, $2) ORDER BY cliente, chat LIMIT 1)"
	optOutPhoneSQL = eachAccount + "phone FROM opt_outs WHERE (cliente, phone) >= (a.cliente, $2) ORDER BY cliente, phone LIMIT 1)"
	optOutLIDSQL   = eachAccount + "lid FROM opt_outs WHERE (cliente, lid) >= (a.cliente, $2) ORDER BY cliente, lid LIMIT 1)"
	itemSQL        = eachAccount + "id FROM outbox_items WHERE (cliente, id) >= (a.cliente, $2) ORDER BY cliente, id LIMIT 1)"
	messageSQL     = eachAccount + `message_id FROM messages WHERE (cliente, message_id) >= (a.cliente, $2)
		ORDER BY cliente, message_id LIMIT 1)`
)

// These statements have an index that spans all accounts.
const (
	recipientSQL = "SELECT DISTINCT cliente + 0 FROM outbox_items WHERE chat = $1::text AND chat <> ''"
	rejectedSQL  = "SELECT DISTINCT cliente + 0 FROM rejected_sends r WHERE recipient = ANY ($1::text[]) AND 0 = " + rejected.ResolvedAt
	pairedSQL    = `SELECT lid || '@lid' FROM whatsmeow_lid_map WHERE pn = ANY ($1::text[])
		UNION ALL SELECT pn || '@s.whatsapp.net' FROM whatsmeow_lid_map WHERE lid = ANY ($2::text[])`
)

// These statements return the chats in which account $1 has the ID $2. A sender chooses a message's ID, so several chats may have it.
const (
	chatOfItemSQL     = "SELECT chat FROM outbox_items WHERE cliente = $1::bigint AND id = $2::text"
	chatsOfMessageSQL = `SELECT chat FROM messages WHERE cliente = $1::bigint AND message_id = $2::text AND kind IN (0, 1)
		ORDER BY message_id, kind, sequence LIMIT 100`
)

// hit says that an account has a JID in one kind of data. Without a JID, it has the text as an ID.
type hit struct {
	kind account.DataKind
	jid  string
}

// lookup is a statement that returns the accounts with a hit.
type lookup struct {
	hit
	statement string
	args      []any
}

// probe returns the hits of the candidates, and possibly those of other accounts.
func (f *Finder) probe(ctx context.Context, text string, candidates []candidate) (map[ownership.Cliente][]hit, error) {
	var all []ownership.Cliente
	byReading := make(map[string][]ownership.Cliente)
	for _, c := range candidates {
		all = append(all, c.cliente)
		for _, jid := range c.readings {
			byReading[jid] = append(byReading[jid], c.cliente)
		}
	}

	asID := []any{database.ClienteList(all), text}
	lookups := []lookup{{hit{kind: account.InChats}, messageSQL, asID}, {hit{kind: account.InOutbox}, itemSQL, asID}}
	for reading, among := range byReading {
		forms := address.Of(reading).WithForms()
		paired, err := column[string](ctx, f.db, pairedSQL, forms.Phones(), forms.LIDs())
		if err != nil {
			return nil, err
		}
		for _, jid := range address.Of(append(paired, forms...)...).WithForms() {
			lookups = append(lookups, f.lookupsOf(jid, among)...)
		}
	}

	f.rejected.Flush(ctx)
	hits := make(map[ownership.Cliente][]hit)
	for _, l := range lookups {
		accounts, err := column[ownership.Cliente](ctx, f.db, l.statement, l.args...)
		if err != nil {
			return nil, err
		}
		for _, c := range accounts {
			hits[c] = append(hits[c], l.hit)
		}
	}
	return hits, nil
}

func (f *Finder) lookupsOf(jid string, among []ownership.Cliente) []lookup {
	optOutSQL := optOutPhoneSQL
	if address.IsLID(jid) {
		optOutSQL = optOutLIDSQL
	}

	accounts := database.ClienteList(among)
	return []lookup{
		{hit{account.InChats, jid}, chatSQL, []any{accounts, jid}},
		{hit{account.InChats, jid}, callerSQL, []any{accounts, jid}},
		{hit{account.InOptOuts, jid}, optOutSQL, []any{accounts, address.User(jid)}},
		{hit{account.InOutbox, jid}, recipientSQL, []any{jid}},
		{hit{account.InRejectedSends, jid}, rejectedSQL, []any{f.rejected.Hashes(address.Of(jid))}},
	}
}

// chatsWithID returns a hit for each chat behind an account's hits of an ID.
func (f *Finder) chatsWithID(ctx context.Context, c ownership.Cliente, id string, hits []hit) (chats []hit, _ error) {
	for _, h := range hits {
		if h.jid != "" {
			continue
		}
		statement := chatsOfMessageSQL
		if h.kind == account.InOutbox {
			statement = chatOfItemSQL
		}

		jids, err := column[string](ctx, f.db, statement, int64(c), id)
		if err != nil {
			return nil, f.db.WrapError(err)
		}
		for _, jid := range address.Of(jids...) {
			chats = append(chats, hit{h.kind, jid})
		}
	}
	return chats, nil
}

func column[T any](ctx context.Context, db *database.Client, statement string, args ...any) ([]T, error) {
	rows, err := db.Query(ctx, statement, args...)
	return dbutil.NewRowIterWithError(rows, dbutil.ScanSingleColumn[T], err).AsList()
}
