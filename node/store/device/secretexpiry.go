package device

import (
	"context"
	_ "embed"
	"fmt"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/store/database"
)

// Message secrets expire by the column expires_at, which this package adds to whatsmeow's table. A row that is inserted without the
// column may belong to a poll, so it gets the longer lifetime. Such rows come from before the upgrade, from nodes of an earlier release,
// from an import, or from the phone's history.

//go:embed statements/fenced/extend_secret.sql
var extendSecretSQL string

const (
	// secretTTL is how long the secret of an ordinary message is kept. WhatsApp holds a message that refers to it for up to 30 days.
	secretTTL = 35 * 24 * time.Hour
	// PollSecretTTL is how long the secret of a poll or an event is kept, because people answer those much later.
	PollSecretTTL = 365 * 24 * time.Hour
)

// AddSecretExpiry adds the column expires_at if it is missing. This can't be one of our migrations: those run before whatsmeow creates
// the table, and they would not run again if whatsmeow rebuilt it. Neither database rewrites the table. The column has no index,
// because building one on a large table would block incoming messages on all nodes.
func AddSecretExpiry(ctx context.Context, db *database.Client) error {
	exists := "SELECT count(*) FROM pragma_table_info('whatsmeow_message_secrets') WHERE name = 'expires_at'"
	// SQLite allows only constant defaults here. purge.Pruner.Sweep replaces NULL.
	steps := []string{"ALTER TABLE whatsmeow_message_secrets ADD COLUMN expires_at BIGINT"}
	if db.Kind() == "postgres" {
		exists = "SELECT count(*) FROM pg_attribute WHERE attrelid = 'whatsmeow_message_secrets'::regclass AND attname = 'expires_at'"
		steps = []string{
			"SET LOCAL lock_timeout = '1s'", // incoming messages queue up behind a waiting ALTER TABLE; the node tries again
			// Postgres evaluates now() once for all existing rows.
			fmt.Sprintf("%s DEFAULT (extract(epoch FROM now()) * 1000000)::bigint + %d", steps[0], PollSecretTTL.Microseconds()),
		}
	}
	var found int
	if err := db.QueryRow(ctx, exists).Scan(&found); err != nil || found > 0 {
		return err
	}
	return db.DoTxn(ctx, nil, func(ctx context.Context) error {
		for _, step := range steps {
			if _, err := db.Exec(ctx, step); err != nil {
				return err
			}
		}
		return nil
	})
}

// isAnsweredLate reports whether a message is a poll or an event, whose secret needs PollSecretTTL. whatsmeow stores a secret without
// saying what kind of message it belongs to.
func isAnsweredLate(in account.Incoming) bool { return in.Kind == "poll" || in.Kind == "event" }

// extendSecret gives the stored secret of a received poll or event its longer lifetime, and does nothing for other messages.
func (ib *Inbox) extendSecret(ctx context.Context, in account.Incoming) error {
	if !isAnsweredLate(in) {
		return nil
	}
	s, err := ib.container.currentStores()
	if err != nil {
		return nil // without a device there are no secrets
	}
	_, err = ib.guard.ExecChecked(ctx, extendSecretSQL, s.inner.JID, withoutDevice(in.Chat), withoutDevice(in.Sender), in.MessageID,
		PollSecretTTL.Microseconds())
	return database.IgnoreRejected(err)
}

func withoutDevice(address string) string {
	jid, err := types.ParseJID(address)
	if err != nil {
		return address
	}
	return jid.ToNonAD().String()
}
