package overview

import (
	"context"
	"fmt"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/rejected"
)

// failuresSQL reads the unresolved rejections and the failed outbox items from hour $1 on. %[1]s filters the accounts. The codes $2 count
// only if an account has at least $3 failures, and fewer messages were sent. A time has 16 digits, so MAX finds the latest code.
const failuresSQL = `SELECT cliente, COALESCE((SELECT label FROM settings s WHERE s.cliente = f.cliente), ''), COUNT(DISTINCT id),
		substr(MAX(failed_at || code), 17)
	FROM (
		SELECT cliente, retry_key AS id, code, last_at AS failed_at FROM rejected_sends r
		WHERE last_at >= $1::bigint * 3600000000 AND code <> 'BOT_PAUSED' AND %[1]s AND 0 = ` + rejected.ResolvedAt + `
		UNION ALL SELECT cliente, id, error_code, finished_at FROM outbox_items
		WHERE state IN ('failed', 'expired') AND finished_at >= $1::bigint * 3600000000 AND %[1]s
	) AS f GROUP BY cliente
	HAVING SUM(CASE WHEN code = ANY ($2::text[]) THEN 0 ELSE 1 END) > 0 OR COUNT(DISTINCT id) >= $3::bigint
		AND COUNT(DISTINCT id) > (SELECT COALESCE(SUM(sent), 0) FROM message_counts m WHERE m.cliente = f.cliente AND hour >= $1::bigint)
	ORDER BY MAX(failed_at) DESC, cliente`

// recipientOutcomes are failures that every list of customers has a few of, and that nobody needs to repair.
var recipientOutcomes = []string{
	codes.RecipientOptedOut.Name, codes.NotOnWhatsApp.Name, codes.RecipientRefused.Name, codes.InvalidRecipient.Name, codes.NewChatLimit.Name,
}

// minRecipientOutcomes keeps an account that has sent only a message or two from being listed.
const minRecipientOutcomes = 5

// Failures returns those of the given accounts, or of all for nil, whose failed messages in the hours that Hourly covers need attention.
// The latest failures come first.
func (c *Counters) Failures(ctx context.Context, among []ownership.Cliente) ([]account.Failures, error) {
	last, err := c.currentHour(ctx)
	if err != nil {
		return nil, err
	}

	filter, args := database.AmongAccounts(among, last-account.OverviewHours+1, recipientOutcomes, int64(minRecipientOutcomes))
	rows, err := c.db.Query(ctx, fmt.Sprintf(failuresSQL, filter), args...)
	all, err := dbutil.NewRowIterWithError(rows, func(row dbutil.Scannable) (f account.Failures, err error) {
		err = row.Scan(&f.Cliente, &f.Label, &f.Count, &f.LastError)
		return f, err
	}, err).AsList()
	return all, c.db.WrapError(err)
}
