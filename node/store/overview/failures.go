package overview

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// These statements return each account's ID, label, number of failures, last hour and last error, from hour $1 on. %s filters the accounts.
const (
	failedAccount = "SELECT cliente, COALESCE((SELECT label FROM settings s WHERE s.cliente = m.cliente), ''), "

	// countedSQL reads what the account's owners have counted. That lacks the requests that never reached a session.
	countedSQL = failedAccount + `failures, last_hour,
			(SELECT last_error FROM message_counts l WHERE l.cliente = m.cliente AND l.slot = m.last_hour %% 24)
		FROM (SELECT cliente, SUM(failed)::bigint AS failures, MAX(hour) AS last_hour FROM message_counts
			WHERE hour >= $1 AND failed > 0 AND %s GROUP BY cliente) AS m`

	// listedSQL counts the unresolved rejections and the failed outbox items of the accounts that have such rejections.
	listedSQL = failedAccount + `failures + (SELECT COUNT(*) FROM outbox_items i
				WHERE i.cliente = m.cliente AND state IN ('failed', 'expired') AND finished_at >= $1::bigint * 3600000000),
			latest / 3600000000, (SELECT MIN(code) FROM rejected_sends l WHERE l.cliente = m.cliente AND l.last_at = m.latest)
		FROM (SELECT cliente, COUNT(*) AS failures, MAX(last_at) AS latest FROM rejected_sends
			WHERE last_at >= $1::bigint * 3600000000 AND resolved_at = 0 AND code <> 'BOT_PAUSED' AND %s GROUP BY cliente) AS m`
)

type recentFailures struct {
	account.Failures
	lastHour int64
}

// Failures returns those of the given accounts, or of all for nil, that have failed messages in the hours that Hourly covers. The latest
// failures come first. The counts and the lists overlap, and each lacks some failures, so an account gets the higher number.
func (c *Counters) Failures(ctx context.Context, among []ownership.Cliente) ([]account.Failures, error) {
	last, err := c.currentHour(ctx)
	if err != nil {
		return nil, err
	}

	filter, args := database.AmongAccounts(among, last-account.OverviewHours+1)
	byAccount := make(map[int64]recentFailures)
	for _, statement := range []string{countedSQL, listedSQL} {
		rows, err := c.db.Query(ctx, fmt.Sprintf(statement, filter), args...)
		found, err := dbutil.NewRowIterWithError(rows, scanFailures, err).AsList()
		if err != nil {
			return nil, c.db.WrapError(err)
		}
		for _, f := range found {
			if f.Count > byAccount[f.Cliente].Count {
				byAccount[f.Cliente] = f
			}
		}
	}

	var all []account.Failures
	for _, f := range slices.SortedFunc(maps.Values(byAccount), latestFirst) {
		all = append(all, f.Failures)
	}
	return all, nil
}

func scanFailures(row dbutil.Scannable) (f recentFailures, err error) {
	err = row.Scan(&f.Cliente, &f.Label, &f.Count, &f.lastHour, &f.LastError)
	return f, err
}

func latestFirst(a, b recentFailures) int {
	return cmp.Or(cmp.Compare(b.lastHour, a.lastHour), cmp.Compare(b.Count, a.Count), cmp.Compare(a.Cliente, b.Cliente))
}
