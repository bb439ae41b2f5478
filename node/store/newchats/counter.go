package newchats

import (
	"cmp"
	"context"
	"slices"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
	"session-manager/node/store/settings"
)

const (
	selectChats = "SELECT phone, other_phone, lid, started_at FROM new_chats WHERE cliente = $1 AND "
	// matchesSQL reads the chats of account $1 with one of the phone numbers $2 or LIDs $3, oldest first. Each part of the union has its
	// own index.
	matchesSQL = selectChats + "phone = ANY ($2::text[])\nUNION " + selectChats + "other_phone = ANY ($2::text[])\nUNION " +
		selectChats + "lid = ANY ($3::text[])\nORDER BY started_at"
	// startsSQL reads the times after $2 at which account $1 has started chats.
	startsSQL = "SELECT started_at FROM new_chats WHERE cliente = $1 AND started_at > $2 ORDER BY started_at"
)

// Counter records the new chats of one account, for its owner. Its methods take the addresses of one person as the caller knows them,
// the likeliest first: both national forms of the number, the LID, or all three.
type Counter struct {
	guard    *fence.Guard
	contacts *contacts.Directory
}

// NewCounter returns the counter of guard's account.
func NewCounter(guard *fence.Guard, directory *contacts.Directory) *Counter {
	return &Counter{guard: guard, contacts: directory}
}

// chat is a row of new_chats.
type chat struct {
	phone, otherPhone, lid string // hashes; "" if the address is unknown
	startedAt              int64
}

// windowStart returns the time after which a chat must have started to count at now.
func windowStart(now time.Time) int64 { return database.Micros(now.Add(-account.NewChatWindow)) }

// NewChats returns the times at which the account has started chats within account.NewChatWindow before now, oldest first.
func (n *Counter) NewChats(ctx context.Context, now time.Time) (startedAt []time.Time, err error) {
	return fence.Read(ctx, n.guard, func(ctx context.Context) ([]time.Time, error) {
		rows, err := n.guard.DB.Query(ctx, startsSQL, int64(n.guard.Hold.Cliente()), windowStart(now))
		return dbutil.ConvertRowFn[time.Time](func(row dbutil.Scannable) (time.Time, error) {
			var at int64
			err := row.Scan(&at)
			return database.FromMicros(at), err
		}).NewRowIter(rows, err).AsList()
	})
}

// HasNewChat reports whether the chat with a person is one of those that NewChats counts.
func (n *Counter) HasNewChat(ctx context.Context, jids address.Chat, now time.Time) (bool, error) {
	return fence.Read(ctx, n.guard, func(ctx context.Context) (bool, error) {
		_, stored, err := n.find(ctx, jids)
		return slices.ContainsFunc(stored, func(c chat) bool { return c.startedAt > windowStart(now) }), err
	})
}

// PutNewChat records that the account has started a chat with a person. If that chat already counts, it keeps its time.
func (n *Counter) PutNewChat(ctx context.Context, jids address.Chat, now time.Time) error {
	return n.guard.Transact(ctx, func(ctx context.Context) error {
		p, deleted, err := n.take(ctx, jids)
		if err != nil || p.IsEmpty() {
			return err
		}
		merged := chat{phone: n.hash(p.Phone), otherPhone: n.hash(p.OtherPhone), lid: n.hash(p.LID), startedAt: database.Micros(now)}
		for _, c := range deleted {
			if c.startedAt > windowStart(now) {
				merged.phone, merged.lid = cmp.Or(merged.phone, c.phone), cmp.Or(merged.lid, c.lid)
				merged.otherPhone = contacts.OtherThan(merged.phone, merged.otherPhone, c.phone, c.otherPhone)
				merged.startedAt = min(merged.startedAt, c.startedAt)
			}
		}
		_, err = n.guard.DB.Exec(ctx, `INSERT INTO new_chats (cliente, phone, other_phone, lid, started_at) VALUES ($1, $2, $3, $4, $5)
			ON CONFLICT DO NOTHING`, int64(n.guard.Hold.Cliente()), merged.phone, merged.otherPhone, merged.lid, merged.startedAt)
		return err
	})
}

// DeleteNewChat stops counting the chat with a person.
func (n *Counter) DeleteNewChat(ctx context.Context, jids address.Chat) error {
	_, _, err := n.take(ctx, jids)
	return err
}

// take deletes a person's rows and returns them. The account's rows stay locked until the end of the caller's transaction, if there is
// one, so that concurrent calls under different addresses don't add a row each.
func (n *Counter) take(ctx context.Context, jids address.Chat) (p contacts.Match, deleted []chat, err error) {
	db, cliente := n.guard.DB, n.guard.Hold.Cliente()
	err = n.guard.Transact(ctx, func(ctx context.Context) (err error) {
		if err := settings.Lock(ctx, db, cliente); err != nil {
			return err
		}
		if p, deleted, err = n.find(ctx, jids); err != nil {
			return err
		}
		for _, c := range deleted {
			_, err := db.Exec(ctx, "DELETE FROM new_chats WHERE cliente = $1 AND phone = $2 AND lid = $3", int64(cliente), c.phone, c.lid)
			if err != nil {
				return err
			}
		}
		return nil
	})
	return p, deleted, err
}

// find returns the person with these addresses, and the rows that match any address of theirs.
func (n *Counter) find(ctx context.Context, jids address.Chat) (contacts.Match, []chat, error) {
	p, err := n.contacts.Identify(ctx, n.guard.Hold.Cliente(), jids)
	if err != nil || p.IsEmpty() {
		return p, nil, err
	}
	rows, err := n.guard.DB.Query(database.Typed(ctx), matchesSQL, int64(n.guard.Hold.Cliente()), n.hashAll(p.Phones()), n.hashAll(p.LIDs()))
	stored, err := dbutil.ConvertRowFn[chat](func(row dbutil.Scannable) (c chat, err error) {
		err = row.Scan(&c.phone, &c.otherPhone, &c.lid, &c.startedAt)
		return c, err
	}).NewRowIter(rows, err).AsList()
	return p, stored, err
}

// hash returns the stored form of a phone number or LID. It includes the account, so that rows of two accounts can't be matched up.
func (n *Counter) hash(digits string) string {
	if digits == "" {
		return ""
	}
	return contacts.Hash(n.guard.Hold.Cliente(), digits)
}

func (n *Counter) hashAll(addresses []string) []string {
	hashes := make([]string, len(addresses))
	for i, digits := range addresses {
		hashes[i] = n.hash(digits)
	}
	return hashes
}
