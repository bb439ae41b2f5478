package fence

import (
	"context"
	_ "embed"
	"errors"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

var (
	//go:embed statements/read_identity.sql
	readIdentitySQL string
	//go:embed statements/new_generation.sql
	newGenerationSQL string
	//go:embed statements/put_lineage.sql
	putLineageSQL string
	//go:embed statements/poll.sql
	pollSQL string
)

// lineage holds the SQL statements that identify the current database by its system identifier and its timeline. If the
// database hides one of the two, the statements use the column of the identity row instead, so the value never appears
// to change.
type lineage struct{ identity, newGeneration, put, poll string }

const (
	currentSystemID = "(SELECT system_identifier::text FROM pg_control_system())"
	// currentTimeline comes from the WAL position. pg_control_checkpoint would show a promotion only after the next
	// checkpoint.
	currentTimeline = "('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::bigint"
)

// newLineage returns the statements for a database that reveals its system identifier, its timeline, both or neither.
func newLineage(system, timeline bool) lineage {
	var hidden []string
	if !system {
		hidden = append(hidden, currentSystemID, "system_id")
	}
	if !timeline {
		hidden = append(hidden, currentTimeline, "timeline")
	}
	replace := strings.NewReplacer(hidden...).Replace
	return lineage{
		identity:      replace(readIdentitySQL),
		newGeneration: replace(newGenerationSQL),
		put:           replace(putLineageSQL),
		poll:          replace(pollSQL),
	}
}

func (sqliteDialect) lineage(context.Context, *database.Client) (lineage, error) {
	return newLineage(false, false), nil
}

// lineage checks whether the server reveals its system identifier and its timeline. Managed servers may hide both.
func (postgresDialect) lineage(ctx context.Context, db *database.Client) (lineage, error) {
	reveals := func(what, query string) (bool, error) {
		var value any
		err := db.QueryRow(ctx, query).Scan(&value)
		if err != nil && isHidden(err) {
			db.Logger.Warn("cannot identify the database; a failover or a switch to another database will not be detected",
				"what", what, "err", err)
			return false, nil
		}
		return err == nil, err
	}
	system, err := reveals("system identifier", "SELECT "+currentSystemID)
	if err != nil {
		return lineage{}, err
	}
	timeline, err := reveals("timeline", "SELECT "+currentTimeline)
	return newLineage(system, timeline), err
}

// isHidden reports whether a query failed because this role lacks the privilege, or because the server doesn't support
// the function.
func isHidden(err error) bool {
	var e *pgconn.PgError
	return errors.As(err, &e) && slices.Contains([]string{
		"42501", // insufficient_privilege
		"42883", // undefined_function
		"0A000", // feature_not_supported
	}, e.Code)
}

// PutLineage records the lineage of the current database, provided that the identity row still holds recorded. If the
// timeline has changed, it also starts a new generation of the cluster (protocol rule 13).
func (s *IdentityStore) PutLineage(ctx context.Context, recorded ownership.Lineage) error {
	_, err := s.db.Exec(ctx, s.lineage.put, recorded.System, recorded.Timeline)
	return s.db.WrapError(err)
}
