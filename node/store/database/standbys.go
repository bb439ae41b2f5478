package database

import (
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
)

// Replication is what a primary shows of its standbys.
type Replication struct {
	// Hidden means that the other fields are unknown. A managed service may replicate below Postgres, where no query can see it.
	Hidden bool
	// StatesHidden means that the role lacks pg_read_all_stats. The counts then include standbys that are still catching up.
	StatesHidden bool

	Standbys    int  // that are streaming
	Synchronous int  // those of the Standbys that may confirm a commit
	Required    int  // confirmations that a commit waits for; 0 if replication is asynchronous
	UnusedSlot  bool // a replication slot is waiting for its standby
}

// replicationSQL recognizes a managed service by its administrator role. Among the WAL senders, those of logical subscribers have a
// database, and those of backups replay nothing. Without pg_read_all_stats, only its name gives a backup away.
const replicationSQL = `SELECT
	EXISTS (SELECT FROM pg_roles
		WHERE rolname IN ('rds_superuser', 'cloudsqlsuperuser', 'alloydbsuperuser', 'azure_pg_admin', 'neon_superuser')),
	EXISTS (SELECT FROM pg_stat_replication WHERE state IS NULL),
	EXISTS (SELECT FROM pg_replication_slots WHERE slot_type = 'physical' AND NOT active),
	current_setting('synchronous_standby_names'),
	ARRAY (SELECT r.application_name FROM pg_stat_replication r JOIN pg_stat_activity a USING (pid) WHERE a.datid IS NULL AND CASE
		WHEN r.state IS NULL THEN r.application_name !~ '^(pg_basebackup|pg_receivewal|barman_)'
		ELSE r.state = 'streaming' AND r.replay_lsn IS NOT NULL END)`

func readReplication(ctx context.Context, conn *pgx.Conn) (r Replication, err error) {
	var setting string
	var standbys []string
	err = conn.QueryRow(ctx, replicationSQL).Scan(&r.Hidden, &r.StatesHidden, &r.UnusedSlot, &setting, &standbys)
	if r.Hidden || isHidden(err) {
		return Replication{Hidden: true}, nil
	}

	r.Standbys = len(standbys)
	r.Required, r.Synchronous = countSynchronous(setting, standbys)
	return r, err
}

var (
	// standbyCount matches the forms of synchronous_standby_names that have a number, such as ANY 1 (a, b).
	standbyCount = regexp.MustCompile(`(?is)^\s*(?:ANY|FIRST)?\s*(\d+)\s*\((.*)\)\s*$`)
	standbyName  = regexp.MustCompile(`"[^"]*"|[^\s,]+`)
)

// countSynchronous returns how many confirmations a value of synchronous_standby_names requires, and how many of standbys it names.
// Unlike pg_stat_replication.sync_state, the setting is visible to every role.
func countSynchronous(setting string, standbys []string) (required, named int) {
	if m := standbyCount.FindStringSubmatch(setting); m != nil {
		required, _ = strconv.Atoi(m[1])
		setting = m[2]
	} else if setting != "" {
		required = 1
	}

	var names []string
	for _, name := range standbyName.FindAllString(setting, -1) {
		names = append(names, strings.ToLower(strings.Trim(name, `"`)))
	}
	for _, standby := range standbys {
		if slices.Contains(names, "*") || slices.Contains(names, strings.ToLower(standby)) {
			named++
		}
	}
	return required, named
}

// isDetached reports whether a standby is known to receive no WAL.
func isDetached(ctx context.Context, conn *pgx.Conn) (detached bool, err error) {
	const query = "SELECT NOT EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status IS NULL OR status = 'streaming')"
	err = conn.QueryRow(ctx, query).Scan(&detached)
	if isHidden(err) {
		return false, nil
	}
	return detached, err
}
