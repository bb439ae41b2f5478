package fence

import (
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/seal"
)

var (
	//go:embed statements/advance_counter.sql
	advanceCounterSQL string
	//go:embed statements/bind_backup.sql
	bindBackupSQL string
)

// IdentityStore reads and writes the identity row, the only row of the table birth, which binds the database to one
// etcd cluster.
type IdentityStore struct {
	db      *database.Client
	lineage lineage
}

// OpenIdentityStore detects how the database can be identified, and returns its IdentityStore. It returns errors
// untranslated.
func OpenIdentityStore(ctx context.Context, db *database.Client) (*IdentityStore, error) {
	l, err := dialectOf(db).lineage(ctx, db)
	if err != nil {
		return nil, err
	}
	return &IdentityStore{db: db, lineage: l}, nil
}

// IdentityRecord is the identity row. It names the etcd cluster that the database belongs to (protocol rule 1).
type IdentityRecord struct {
	Identity     ownership.Identity
	Bootstrapped bool  // etcd has confirmed the identity once
	Revision     int64 // highest etcd revision seen

	Recorded, Current ownership.Lineage // the recorded and the actual identity of the database
	Copy              ownership.Copy

	Master     seal.MasterID // the master key that a node needs; empty if the database isn't encrypted
	MinVersion int           // the lowest compatibility version that a node needs
}

// ReadIdentity reads the identity row. It returns the zero IdentityRecord if there is none.
func (s *IdentityStore) ReadIdentity(ctx context.Context) (IdentityRecord, error) {
	var b IdentityRecord
	var countedAt, restoredAt int64
	err := s.db.QueryRow(database.Urgent(ctx), s.lineage.identity).Scan(&b.Identity.UUID, &b.Identity.Generation, &b.Bootstrapped, &b.Revision,
		&b.Recorded.System, &b.Recorded.Timeline, &b.Current.System, &b.Current.Timeline,
		&b.Copy.Counter, &countedAt, &b.Copy.Backup, &b.Master, &b.MinVersion, &restoredAt, &b.Copy.Restore.Suspended,
		&b.Recorded.Table, &b.Current.Table)
	b.Copy.Restore.At = database.FromMicros(restoredAt)
	b.Copy.At = database.FromMicros(countedAt)
	if errors.Is(err, sql.ErrNoRows) {
		return IdentityRecord{}, nil
	}
	return b, s.db.WrapError(err)
}

// PutIdentity stores an unconfirmed identity, unless the database already has an identity.
func (s *IdentityStore) PutIdentity(ctx context.Context, id ownership.Identity) error {
	_, err := s.db.Exec(ctx, `INSERT INTO birth (id, uuid, generation, bootstrapped, revision) VALUES (1, $1, $2, false, 0)
		ON CONFLICT (id) DO NOTHING`, id.UUID, id.Generation)
	return s.db.WrapError(err)
}

// MarkBootstrapped records that etcd has confirmed a generation. It does nothing if a command has started another one meanwhile.
func (s *IdentityStore) MarkBootstrapped(ctx context.Context, generation int64) error {
	_, err := s.db.Exec(ctx, "UPDATE birth SET bootstrapped = true WHERE id = 1 AND generation = $1", generation)
	return s.db.WrapError(err)
}

// RecordRevision records a revision of etcd, if it is higher than the recorded one.
func (s *IdentityStore) RecordRevision(ctx context.Context, revision int64) error {
	_, err := s.db.Exec(database.Urgent(ctx), "UPDATE birth SET revision = $1 WHERE id = 1 AND revision < $1", revision)
	return s.db.WrapError(err)
}

// NewGeneration starts a new generation of the cluster and returns its identity. Tokens of the new generation are
// greater than all older ones, so etcd's revisions may start over. Nodes bind etcd to the new identity automatically,
// and sessions under older tokens end. The current database is recorded as the cluster's database. NewGeneration fails
// if there is no identity row.
func (s *IdentityStore) NewGeneration(ctx context.Context) (ownership.Identity, error) {
	var id ownership.Identity
	err := s.db.QueryRow(ctx, s.lineage.newGeneration).Scan(&id.UUID, &id.Generation)
	if errors.Is(err, sql.ErrNoRows) {
		return id, errors.New("this database has never been used by a cluster, so it needs no new generation")
	}
	return id, s.db.WrapError(err)
}

// counterInterval is the minimum time between two increments of the counter.
const counterInterval = 10 * time.Second

// AdvanceCounter increments the counter, by which an outdated copy of the database is detected, and returns its new
// value. It returns 0 if the last increment was less than counterInterval ago.
func (s *IdentityStore) AdvanceCounter(ctx context.Context) (counter int64, err error) {
	err = s.db.QueryRow(database.Urgent(ctx), advanceCounterSQL, counterInterval.Microseconds()).Scan(&counter)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, nil
	}
	return counter, s.db.WrapError(err)
}

// BindBackup puts an accepted backup into service. It advances the backup's generation and counter so that they aren't
// behind the given ones from etcd.
func (s *IdentityStore) BindBackup(ctx context.Context, generation, counter int64) error {
	_, err := s.db.Exec(ctx, bindBackupSQL, generation, counter)
	return s.db.WrapError(err)
}
