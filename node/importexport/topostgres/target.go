package topostgres

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/migrations"
	"session-manager/node/store/schema"
)

// These statements block and unblock both kinds of database.
const (
	blockedBirth   = "birth_blocked_by_migration"
	hideBirthSQL   = "ALTER TABLE birth RENAME TO " + blockedBirth
	revealBirthSQL = "ALTER TABLE " + blockedBirth + " RENAME TO birth"

	blockSQL   = hideBirthSQL + "; CREATE TABLE " + database.MigrationTable + " (uuid TEXT, copy_id TEXT, target TEXT)"
	markSQL    = "INSERT INTO " + database.MigrationTable + " VALUES ($1, $2, $3)"
	unblockSQL = revealBirthSQL + "; DROP TABLE " + database.MigrationTable
)

// runLock is the advisory lock that lets one run at a time use a target. The number is arbitrary.
const runLock = 0x5e55_1048

// target is the Postgres database. The fields after conn describe it as it was found.
type target struct {
	db   *database.Client // creates the tables
	conn *pgx.Conn        // does everything else, and holds runLock

	blocked  bool
	copyID   string             // of a blocked target; empty until a copy is complete
	identity ownership.Identity // a blocked target has only the UUID of its source
}

func openTarget(ctx context.Context, m *Migration) (*target, error) {
	cfg := database.Config{URL: m.To, PasswordFile: m.PasswordFile, Process: operator, MaxConns: 2}
	db, err := connect(ctx, cfg)
	if err != nil {
		return nil, err
	}
	t := &target{db: db}
	if t.conn, err = database.ConnectBulk(ctx, cfg); err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w", db.Pool.Address, err), db.Close())
	}
	if err := t.lockAndRead(ctx, m); err != nil {
		t.close()
		return nil, fmt.Errorf("%s: %w", db.Pool.Address, database.Explain(err))
	}
	return t, nil
}

func (t *target) close() {
	_ = t.conn.Close(context.Background())
	_ = t.db.Close()
}

func (t *target) lockAndRead(ctx context.Context, m *Migration) error {
	if err := t.db.Pool.CheckVersion(ctx); err != nil {
		return err
	}
	// The last statement of a killed run may still be executing, and may even commit.
	var locked bool
	if err := t.conn.QueryRow(ctx, "SELECT pg_try_advisory_lock($1)", runLock).Scan(&locked); err != nil {
		return err
	}
	if !locked {
		m.report("Waiting for another run of migrate on this database to end.")
		if _, err := t.conn.Exec(ctx, "SELECT pg_advisory_lock($1)", runLock); err != nil {
			return err
		}
	}
	tables, err := t.tables(ctx)
	switch t.blocked = slices.Contains(tables, database.MigrationTable); {
	case t.blocked:
		err = t.conn.QueryRow(ctx, "SELECT uuid, copy_id FROM "+database.MigrationTable).Scan(&t.identity.UUID, &t.copyID)
	case slices.Contains(tables, "birth"):
		err = t.conn.QueryRow(ctx, "SELECT uuid, generation FROM birth").Scan(&t.identity.UUID, &t.identity.Generation)
		if errors.Is(err, pgx.ErrNoRows) {
			return nil
		}
	}
	return err
}

// tables returns the names of the tables in the store's schema, except those of extensions.
func (t *target) tables(ctx context.Context) ([]string, error) {
	rows, _ := t.conn.Query(ctx, `SELECT relname::text FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
		WHERE nspname = current_schema() AND relkind IN ('r', 'p')
		AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e') ORDER BY 1`)
	return pgx.CollectRows(rows, pgx.RowTo[string])
}

// checkFreeFor returns an error unless the target is empty, or is blocked by an earlier migration of the store with this UUID.
func (t *target) checkFreeFor(ctx context.Context, uuid string) error {
	switch {
	case t.blocked && t.identity.UUID == uuid:
		return nil
	case t.blocked:
		return fmt.Errorf("%w (it has an unfinished migration of another store)", ErrTargetNotEmpty)
	case t.identity.UUID != "":
		return fmt.Errorf("%w (a node has already used this database)", ErrTargetNotEmpty)
	}
	return t.checkEmpty(ctx)
}

// formerTables are created by one migration of the schema and removed by a later one. A run that is killed in between leaves them, beside
// birth, which the first migration creates.
var formerTables = []string{"deliveries", "dead_letters"}

// checkEmpty returns an error if the target has rows or foreign tables, or if a node is about to use it.
func (t *target) checkEmpty(ctx context.Context) error {
	tables, err := t.tables(ctx)
	if err != nil {
		return err
	}
	for _, name := range tables {
		_, isCurrent := schema.Find(name)
		isFormer := slices.Contains(formerTables, name) && slices.Contains(tables, "birth")
		if !isCurrent && !isFormer {
			return fmt.Errorf("%w (it has the table %s)", ErrTargetNotEmpty, name)
		}

		var hasRows bool
		if err := t.conn.QueryRow(ctx, "SELECT EXISTS (SELECT FROM "+quote(name)+")").Scan(&hasRows); err != nil {
			return err
		}
		if hasRows && !isVersionTable(name) && name != "encryption" { // these get their rows with the schema
			return fmt.Errorf("%w (its table %s has rows)", ErrTargetNotEmpty, name)
		}
	}
	nodes, err := t.db.Pool.OtherNodes(ctx)
	if err == nil && len(nodes) > 0 {
		return fmt.Errorf("nodes are connected to the target (%s): stop them until the migration is complete", strings.Join(nodes, ", "))
	}
	return err
}

func (t *target) createTables(ctx context.Context) error {
	if t.blocked {
		return nil
	}
	if err := migrations.Run(ctx, t.db, migrations.Options{}); err != nil {
		return fmt.Errorf("create the target's tables: %w", database.Explain(err))
	}
	return nil
}

// reserve blocks an empty target for the store with this UUID.
func (t *target) reserve(ctx context.Context, uuid string) error {
	if t.blocked {
		return nil
	}
	return t.inTransaction(ctx, func(ctx context.Context) error {
		if err := t.lockTables(ctx); err != nil {
			return err
		}
		if err := t.checkEmpty(ctx); err != nil { // a node may have started since the first check
			return err
		}
		return t.block(ctx, uuid, "")
	})
}

// replaceContents calls fill to replace the rows of a blocked target, and starts a new generation, all in one transaction. Within it,
// birth has its usual name.
func (t *target) replaceContents(ctx context.Context, copyID string, fill func(context.Context) error) error {
	return t.inTransaction(ctx, func(ctx context.Context) error {
		if _, err := t.conn.Exec(ctx, revealBirthSQL); err != nil {
			return err
		}
		if err := fill(ctx); err != nil {
			return err
		}
		// The tokens of an empty etcd start over, so they need a new generation to exceed the copied fences. The first node records the
		// database's lineage.
		_, err := t.conn.Exec(ctx, "UPDATE birth SET generation = generation + 1, bootstrapped = false, revision = 0; "+hideBirthSQL)
		if err == nil {
			_, err = t.conn.Exec(ctx, "UPDATE "+database.MigrationTable+" SET copy_id = $1", copyID)
		}
		return err
	})
}

// inTransaction runs do in a transaction on conn.
func (t *target) inTransaction(ctx context.Context, do func(context.Context) error) error {
	return pgx.BeginFunc(ctx, t.conn, func(pgx.Tx) error { return do(ctx) })
}

// lockTables keeps others from writing until the transaction ends.
func (t *target) lockTables(ctx context.Context) error {
	_, err := t.conn.Exec(ctx, "LOCK TABLE "+quoteAll(dataTables())+" IN EXCLUSIVE MODE")
	return err
}

func (t *target) block(ctx context.Context, uuid, copyID string) error {
	if _, err := t.conn.Exec(ctx, blockSQL); err != nil {
		return err
	}
	_, err := t.conn.Exec(ctx, markSQL, uuid, copyID, "")
	return err
}

func (t *target) unblock(ctx context.Context) error {
	_, err := t.conn.Exec(ctx, unblockSQL)
	return err
}
