package testbed

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"runtime"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"

	"session-manager/bench/testkit"
	"session-manager/node/account"
)

// Use is what an account has stored. The zero value is a new account.
type Use struct {
	Contacts, Chats, Groups, Messages, Hashes int
}

// Check returns an error unless u describes a used account.
func (u Use) Check() error {
	if u.Chats < 1 || u.Contacts < u.Chats || u.Messages < u.Chats+u.Groups || min(u.Groups, u.Hashes) < 0 {
		return errors.New("a used account needs a chat, a contact for each chat, a message for each chat and group, and no negative size")
	}
	return nil
}

// usedTables lists the tables whose rows are copied from the first account. The slowest come first, so that all cores stay busy.
var usedTables = []struct {
	name        string
	owner       string // the column that names the account or its device
	hasMessages bool
}{
	{"events", "cliente", true},
	{"messages", "cliente", true},
	{"whatsmeow_event_buffer", "our_jid", false},
	{"search_terms", "cliente", true},
	{"sends", "cliente", true},
	{"chats", "cliente", false},
	{"known_numbers", "cliente", false},
	{"whatsmeow_contacts", "our_jid", false},
	{"whatsmeow_identity_keys", "our_jid", false},
	{"whatsmeow_sessions", "our_jid", false},
	{"whatsmeow_sender_keys", "our_jid", false},
	{"whatsmeow_privacy_tokens", "our_jid", false},
}

// withoutTriggers also turns off the checks of foreign keys, for one connection.
const withoutTriggers = "SET session_replication_role = replica"

// SeedUsedAccounts seeds the accounts 1 to n in an empty Postgres database, while the nodes are stopped. A node indexes the messages of the
// first account, and Postgres copies the result to the others, so that no backfill is left.
func (tb *Testbed) SeedUsedAccounts(ctx context.Context, n int, use Use) error {
	conn, err := pgx.Connect(ctx, tb.store)
	if err != nil {
		return err
	}
	defer conn.Close(context.WithoutCancel(ctx))

	if err := tb.SeedAccounts(ctx, 1, 1); err != nil {
		return err
	}
	if err := use.write(ctx, conn); err != nil {
		return fmt.Errorf("writing the first account: %w", err)
	}
	if err := tb.indexFirstAccount(ctx, conn, use); err != nil {
		return err
	}
	if err := tb.SeedAccounts(ctx, 2, n-1); err != nil {
		return err
	}

	g, groupCtx := errgroup.WithContext(ctx)
	g.SetLimit(runtime.NumCPU())
	for _, t := range usedTables {
		g.Go(func() error { return tb.copyFirstAccount(groupCtx, t.name, t.owner) })
	}
	if err := g.Wait(); err != nil {
		return err
	}

	return tb.Exec(ctx, withoutTriggers, "DELETE FROM usage_cursors", "DELETE FROM usage_progress",
		"INSERT INTO usage_cursors SELECT cliente, (SELECT max(sequence) FROM events WHERE cliente = 1) FROM clientes",
		fmt.Sprintf("INSERT INTO usage_progress (id, counted_until) VALUES (1, %d)", time.Now().UnixMicro()))
}

// indexFirstAccount runs a node until it has built the first account's chat and search indexes.
func (tb *Testbed) indexFirstAccount(ctx context.Context, conn *pgx.Conn, use Use) error {
	ctx, cancel := WithTimeout(ctx)
	defer cancel()
	if err := tb.StartAgain(ctx); err != nil {
		return err
	}
	if err := tb.AwaitReadyAt(ctx, 1, tb.FirstClient()); err != nil {
		return err
	}

	err := testkit.AwaitEvery(ctx, time.Second, "waiting for the indexes", func(ctx context.Context) (bool, string, error) {
		_, searchErr := tb.FirstClient().Do(http.MethodGet, "/messages?q=text&limit=1", 1, "", nil) // speeds up the indexing

		var messages, blocks int
		const countSQL = "SELECT (SELECT count(*) FROM messages), (SELECT count(*) FROM search_terms WHERE bucket = 0)"
		err := conn.QueryRow(ctx, countSQL).Scan(&messages, &blocks)
		done := searchErr == nil && messages == use.Messages && blocks == use.Messages/account.SearchBlockSize
		return done, fmt.Sprintf("%d messages, %d blocks, search error %v", messages, blocks, searchErr), err
	})
	if err != nil {
		return err
	}
	return tb.Drain(ctx)
}

// copyFirstAccount gives every other account the first one's rows of a table. It finishes one account before the next, which keeps the
// index pages that it changes in Postgres's cache.
func (tb *Testbed) copyFirstAccount(ctx context.Context, table, owner string) error {
	key := map[string]string{"cliente": "cliente", "our_jid": "jid"}[owner]
	return tb.Exec(ctx, withoutTriggers, "SET temp_buffers = '256MB'", fmt.Sprintf(`DO $$ -- %[1]s
		DECLARE names text; target record;
		BEGIN
			CREATE TEMP TABLE original AS SELECT * FROM %[1]s WHERE %[2]s = (SELECT %[3]s FROM clientes WHERE cliente = 1);
			SELECT string_agg(quote_ident(attname), ', ') INTO names FROM pg_attribute
				WHERE attrelid = 'original'::regclass AND attnum > 0 AND attname <> '%[2]s';
			FOR target IN SELECT * FROM clientes WHERE cliente > 1 ORDER BY cliente LOOP
				EXECUTE 'INSERT INTO %[1]s (%[2]s, ' || names || ') SELECT $1, ' || names || ' FROM original' USING target.%[3]s;
			END LOOP;
		END $$`, table, owner, key), "VACUUM "+table)
}

// UsedSize returns the bytes of the tables that SeedUsedAccounts fills, including their indexes, with and without those of messages.
func (tb *Testbed) UsedSize(ctx context.Context) (all, withoutMessages int64, err error) {
	db, err := tb.OpenStore()
	if err != nil {
		return 0, 0, err
	}
	defer db.Close()

	for _, t := range usedTables {
		var size int64
		if err := db.QueryRowContext(ctx, "SELECT pg_total_relation_size($1::text)", t.name).Scan(&size); err != nil {
			return 0, 0, err
		}
		all += size
		if !t.hasMessages {
			withoutMessages += size
		}
	}
	return all, withoutMessages, nil
}
