// Package stories stores the recipients of the statuses that an account has posted. The owner needs them to delete a status, to respond to
// receipts, and to limit how many contacts the account reaches in a day.
package stories

import (
	"context"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
	"session-manager/node/store/settings"
)

const (
	// storySQL reads the recipients of status $2 of account $1.
	storySQL = "SELECT lid, deleted FROM story_recipients WHERE cliente = $1 AND story = $2"
	// reachedSQL reads when each contact of account $1 last got a status, if that was after $2.
	reachedSQL = `SELECT person, max(posted_at) FROM story_recipients WHERE cliente = $1
		GROUP BY person HAVING max(posted_at) > $2 ORDER BY 2`
	// savedSQL reads those of the JIDs $2 that have a name in the address book of device $1.
	savedSQL = `SELECT their_jid FROM whatsmeow_contacts
		WHERE our_jid = $1::text AND their_jid = ANY ($2::text[]) AND (full_name <> '' OR first_name <> '')`
)

// Recipients stores the recipients of one account's statuses, for its owner. A story is a key that the caller chooses, and LIDs are JIDs
// without devices.
type Recipients struct{ guard *fence.Guard }

// NewRecipients returns the recipients of guard's account.
func NewRecipients(guard *fence.Guard) *Recipients { return &Recipients{guard: guard} }

func (r *Recipients) cliente() int64 { return int64(r.guard.Hold.Cliente()) }

// Story returns what is stored about a status.
func (r *Recipients) Story(ctx context.Context, story string) (account.StoredStory, error) {
	return fence.Read(ctx, r.guard, func(ctx context.Context) (stored account.StoredStory, err error) {
		rows, err := r.guard.DB.Query(ctx, storySQL, r.cliente(), story)
		if err != nil {
			return stored, err
		}
		defer rows.Close()
		for rows.Next() {
			var lid string
			var deleted bool
			if err := rows.Scan(&lid, &deleted); err != nil {
				return stored, err
			}
			stored.Found, stored.Deleted = true, stored.Deleted || deleted
			if lid != "" {
				stored.LIDs = append(stored.LIDs, lid)
			}
		}
		return stored, rows.Err()
	})
}

// ReachedContacts returns when a status last reached each contact after since, oldest first. It omits the contacts in except.
func (r *Recipients) ReachedContacts(ctx context.Context, since time.Time, except []string) ([]time.Time, error) {
	omitted := make(map[string]bool, len(except))
	for _, lid := range except {
		omitted[r.hash(lid)] = true
	}
	return fence.Read(ctx, r.guard, func(ctx context.Context) (times []time.Time, err error) {
		rows, err := r.guard.DB.Query(ctx, reachedSQL, r.cliente(), database.Micros(since))
		if err != nil {
			return nil, err
		}
		defer rows.Close()
		for rows.Next() {
			var person string
			var at int64
			if err := rows.Scan(&person, &at); err != nil {
				return nil, err
			}
			if !omitted[person] {
				times = append(times, database.FromMicros(at))
			}
		}
		return times, rows.Err()
	})
}

// SavedContacts returns those of the JIDs that have a name in the address book of the account's device.
func (r *Recipients) SavedContacts(ctx context.Context, device string, jids []string) ([]string, error) {
	return fence.Read(ctx, r.guard, func(ctx context.Context) ([]string, error) {
		rows, err := r.guard.DB.Query(database.Typed(ctx), savedSQL, device, jids)
		return dbutil.NewRowIterWithError(rows, dbutil.ScanSingleColumn[string], err).AsList()
	})
}

// PutStory adds recipients to a status. Those that it has already get the new time.
func (r *Recipients) PutStory(ctx context.Context, story string, lids []string, at time.Time) error {
	hashes := make([]string, len(lids))
	for i, lid := range lids {
		hashes[i] = r.hash(lid)
	}
	return r.guard.Transact(ctx, func(ctx context.Context) error {
		if err := settings.Lock(ctx, r.guard.DB, r.guard.Hold.Cliente()); err != nil { // creates the row that the table refers to
			return err
		}
		_, err := r.guard.DB.Exec(database.Typed(ctx), `INSERT INTO story_recipients (cliente, story, person, lid, posted_at)
			SELECT $1::bigint, $2::text, person, lid, $3::bigint FROM unnest($4::text[], $5::text[]) AS v (person, lid) WHERE true
			ON CONFLICT (cliente, story, person) DO UPDATE SET lid = excluded.lid, posted_at = excluded.posted_at`,
			r.cliente(), story, database.Micros(at), hashes, lids)
		return err
	})
}

// DiscardStory deletes the recipients of a status, so that they no longer count.
func (r *Recipients) DiscardStory(ctx context.Context, story string) error {
	return r.guard.Transact(ctx, func(ctx context.Context) error {
		_, err := r.guard.DB.Exec(ctx, "DELETE FROM story_recipients WHERE cliente = $1 AND story = $2", r.cliente(), story)
		return err
	})
}

// MarkStoryDeleted records that a status is being deleted. Its recipients still count.
func (r *Recipients) MarkStoryDeleted(ctx context.Context, story string) error {
	return r.guard.Transact(ctx, func(ctx context.Context) error {
		_, err := r.guard.DB.Exec(ctx, "UPDATE story_recipients SET deleted = true WHERE cliente = $1 AND story = $2", r.cliente(), story)
		return err
	})
}

// hash returns the stored form of a LID. It includes the account, so that rows of two accounts can't be matched up.
func (r *Recipients) hash(lid string) string {
	return contacts.Hash(r.guard.Hold.Cliente(), lid)
}
