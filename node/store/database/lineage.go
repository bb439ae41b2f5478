package database

import (
	"context"
	"errors"
	"slices"
	"strconv"

	"github.com/jackc/pgx/v5/pgconn"

	"session-manager/node/ownership"
)

// These expressions give the two parts of a Postgres primary's ownership.Lineage.
const (
	SystemIDSQL = "(SELECT system_identifier::text FROM pg_control_system())"
	// TimelineSQL uses the WAL position. pg_control_checkpoint would show a promotion only after the next checkpoint.
	TimelineSQL = "('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::bigint"
)

// ErrStandby means that a Postgres server is in recovery.
var ErrStandby = errors.New("the server is a standby, not the primary")

// Lineage returns the lineage of the Postgres server in use, or ErrStandby. The parts that a managed server hides are zero.
func (d *DB) Lineage(ctx context.Context) (lineage ownership.Lineage, err error) {
	conn, err := d.pool.Acquire(ctx)
	if err != nil {
		return lineage, err
	}
	defer conn.Release()

	return readLineage(ctx, conn.Conn().PgConn())
}

func readLineage(ctx context.Context, conn *pgconn.PgConn) (lineage ownership.Lineage, err error) {
	// A standby fails with the same code as a server that hides its timeline, so this check comes first.
	recovery, err := queryRow(ctx, conn, "SELECT pg_is_in_recovery()")
	if err != nil {
		return lineage, err
	}
	if recovery[0] == "t" {
		return lineage, ErrStandby
	}

	if lineage.System, err = readUnlessHidden(ctx, conn, SystemIDSQL); err != nil {
		return lineage, err
	}

	timeline, err := readUnlessHidden(ctx, conn, TimelineSQL)
	if err != nil || timeline == "" {
		return lineage, err
	}
	lineage.Timeline, err = strconv.ParseInt(timeline, 10, 64)
	return lineage, err
}

// readUnlessHidden returns the value of an expression, or "" if the server hides it.
func readUnlessHidden(ctx context.Context, conn *pgconn.PgConn, expression string) (string, error) {
	row, err := queryRow(ctx, conn, "SELECT "+expression)
	if isHidden(err) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	return row[0], nil
}

// isHidden reports whether a query on a primary failed because this role lacks the privilege, or because the server doesn't support the
// function.
func isHidden(err error) bool {
	var e *pgconn.PgError
	return errors.As(err, &e) && slices.Contains([]string{
		"42501", // insufficient_privilege
		"42883", // undefined_function
		"0A000", // feature_not_supported
		"55000", // object_not_in_prerequisite_state: Aurora has no WAL position
	}, e.Code)
}
