package fence

import (
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

var (
	//go:embed statements/count.sql
	countSQL string
	//go:embed statements/bind_backup.sql
	bindBackupSQL string
)

// IdentityStore reads and writes the birth row, which binds the database to one etcd cluster.
type IdentityStore struct {
	db      *database.Client
	lineage lineage
}

// OpenIdentityStore finds out how the database identifies itself. It returns errors untranslated.
func OpenIdentityStore(ctx context.Context, db *database.Client) (*IdentityStore, error) {
	l, err := dialectOf(db).lineage(ctx, db)
	if err != nil {
		return nil, err
	}
	return &IdentityStore{db: db, lineage: l}, nil
}

// Birth identifies the etcd that the store belongs to (protocol rule 1).
type Birth struct {
	Identity ownership.Identity
	Born     bool  // etcd has confirmed the identity once
	Revision int64 // highest etcd revision seen

	Was, Is ownership.Lineage // the database's identity, as recorded and as it is now
	Copy    ownership.Copy
}

// Birth reads the birth row. It returns the zero Birth if there is none.
func (s *IdentityStore) Birth(ctx context.Context) (Birth, error) {
	var b Birth
	var counted int64
	err := s.db.QueryRow(ctx, s.lineage.birth).Scan(&b.Identity.UUID, &b.Identity.Generation, &b.Born, &b.Revision,
		&b.Was.System, &b.Was.Timeline, &b.Is.System, &b.Is.Timeline,
		&b.Copy.Counter, &counted, &b.Copy.Backup)
	b.Copy.At = database.FromMicros(counted)
	if errors.Is(err, sql.ErrNoRows) {
		return Birth{}, nil
	}
	return b, s.db.WrapError(err)
}

// PutBirth stores an unconfirmed birth, unless there is one.
func (s *IdentityStore) PutBirth(ctx context.Context, id ownership.Identity) error {
	_, err := s.db.Exec(ctx, `INSERT INTO birth (id, uuid, generation, born, revision) VALUES (1, $1, $2, false, 0)
		ON CONFLICT (id) DO NOTHING`, id.UUID, id.Generation)
	return s.db.WrapError(err)
}

// MarkBorn marks the birth as confirmed.
func (s *IdentityStore) MarkBorn(ctx context.Context) error {
	_, err := s.db.Exec(ctx, "UPDATE birth SET born = true WHERE id = 1")
	return s.db.WrapError(err)
}

// SawRevision records a revision of etcd, if it is higher than the recorded one.
func (s *IdentityStore) SawRevision(ctx context.Context, revision int64) error {
	_, err := s.db.Exec(ctx, "UPDATE birth SET revision = $1 WHERE id = 1 AND revision < $1", revision)
	return s.db.WrapError(err)
}

// NewGeneration starts a new generation of the cluster and returns its new identity. Tokens of the new generation are
// greater than all older ones, so etcd's revisions may start over. Nodes bind etcd to the new identity by themselves,
// and sessions under older tokens end. The current database becomes the cluster's, whichever it is. NewGeneration fails
// if there is no birth.
func (s *IdentityStore) NewGeneration(ctx context.Context) (ownership.Identity, error) {
	var id ownership.Identity
	err := s.db.QueryRow(ctx, s.lineage.newGeneration).Scan(&id.UUID, &id.Generation)
	if errors.Is(err, sql.ErrNoRows) {
		return id, errors.New("this store has never been used by a cluster: there is no generation to follow")
	}
	return id, s.db.WrapError(err)
}

// countEvery is the time between two advances of the counter.
const countEvery = 10 * time.Second

// Count advances the counter if that is due, and returns its new value, or 0.
func (s *IdentityStore) Count(ctx context.Context) (counter int64, err error) {
	err = s.db.QueryRow(ctx, countSQL, countEvery.Microseconds()).Scan(&counter)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, nil
	}
	return counter, s.db.WrapError(err)
}

// BindBackup takes an accepted backup into use. Its generation and counter will not be behind those found in etcd.
func (s *IdentityStore) BindBackup(ctx context.Context, generation, counter int64) error {
	_, err := s.db.Exec(ctx, bindBackupSQL, generation, counter)
	return s.db.WrapError(err)
}
