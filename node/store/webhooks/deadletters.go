package webhooks

import (
	"context"
	_ "embed"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

var (
	//go:embed statements/redrive.sql
	redriveSQL string
	//go:embed statements/put_dead_letters.sql
	putDeadLettersSQL string
	//go:embed statements/delete_dead_letters.sql
	deleteDeadLettersSQL string
)

const deadLetterColumns = `SELECT number, webhook, cliente, sequence, event_id, tries, status, reason, marked, attempts, first_attempt,
	members, chat_hash FROM dead_letters `

func scanDeadLetter(row dbutil.Scannable) (l account.DeadLetter, err error) {
	var first int64
	err = row.Scan(&l.Number, &l.Webhook, &l.Cliente, &l.Sequence, &l.EventID, &l.Tries, &l.Status, &l.Reason, &l.Marked, &l.Attempts, &first,
		&l.Members, &l.ChatHash)
	l.At, l.FirstAttempt = time.Unix(0, l.Number).UTC(), database.FromMicros(first)
	return l, err
}

// DeadLetters returns up to limit dead letters of a webhook that aren't marked for redelivery, latest first. If before
// isn't 0, it returns only those with a smaller number. Account 0 means all accounts.
func (d *Deliveries) DeadLetters(ctx context.Context, webhook string, cliente, before int64, limit int) ([]account.DeadLetter, error) {
	rows, err := d.db.Query(ctx, deadLetterColumns+`WHERE webhook = $1 AND NOT marked AND $2::bigint IN (0, cliente)
		AND ($3::bigint = 0 OR number < $3::bigint) ORDER BY number DESC LIMIT $4`, webhook, cliente, before, limit)
	list, err := dbutil.ConvertRowFn[account.DeadLetter](scanDeadLetter).NewRowIter(rows, err).AsList()
	return list, d.db.WrapError(err)
}

// redriveBatchSize is how many dead letters are marked per statement, which takes some 20 ms.
const redriveBatchSize = 1000

// LastDeadLetter returns the highest number of a webhook's dead letters, or 0 if it has none.
func (d *Deliveries) LastDeadLetter(ctx context.Context, webhook string) (number int64, err error) {
	err = d.db.QueryRow(ctx, "SELECT COALESCE(MAX(number), 0) FROM dead_letters WHERE webhook = $1", webhook).Scan(&number)
	return number, d.db.WrapError(err)
}

// Redrive marks dead letters of a webhook for redelivery: the first redriveBatchSize with a number in (after, upTo].
// Account 0 means all accounts. It returns how many there are, including those already marked, and the number of the
// last one. If n is 0, there are no more.
func (d *Deliveries) Redrive(ctx context.Context, webhook string, cliente, after, upTo int64) (n int, last int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, d.db.Timeout)
	defer cancel()
	err = d.db.QueryRow(ctx, `SELECT count(*), COALESCE(MAX(number), 0) FROM (SELECT number FROM dead_letters
		WHERE webhook = $1 AND number > $3::bigint AND number <= $4::bigint AND $2::bigint IN (0, cliente) ORDER BY number LIMIT $5) AS next`,
		webhook, cliente, after, upTo, redriveBatchSize).Scan(&n, &last)
	if err == nil && n > 0 {
		_, err = d.db.Exec(ctx, redriveSQL, webhook, cliente, after, last)
	}
	return n, last, d.db.WrapError(err)
}

const markedSQL = "SELECT DISTINCT cliente, webhook FROM dead_letters WHERE marked AND cliente = ANY ($1::bigint[])"

// Marked returns, for each of the given accounts, the webhooks that have dead letters marked for redelivery.
func (d *Deliveries) Marked(ctx context.Context, clientes []ownership.Cliente) (map[ownership.Cliente][]string, error) {
	type entry struct {
		cliente ownership.Cliente
		webhook string
	}
	rows, err := d.db.Query(ctx, markedSQL, database.ClienteList(clientes))
	list, err := dbutil.ConvertRowFn[entry](func(row dbutil.Scannable) (e entry, err error) {
		return e, row.Scan(&e.cliente, &e.webhook)
	}).NewRowIter(rows, err).AsList()
	found := make(map[ownership.Cliente][]string)
	for _, e := range list {
		found[e.cliente] = append(found[e.cliente], e.webhook)
	}
	return found, d.db.WrapError(err)
}

// nextMarkedSQL uses CASE to make Postgres read in the order of the primary key, and stop at the limit. Just after a redrive, its
// statistics say that hardly any rows are marked, so it would read and sort all marked rows each time.
const nextMarkedSQL = deadLetterColumns + `WHERE webhook = $1 AND cliente = $2 AND sequence > $3 AND CASE WHEN marked THEN 1 ELSE 0 END <> 0
	ORDER BY sequence LIMIT $4`

// NextMarked returns up to limit marked dead letters of one webhook and account with a sequence above after, in order.
func (d *Deliveries) NextMarked(
	ctx context.Context, c ownership.Cliente, webhook string, after int64, limit int,
) ([]account.DeadLetter, error) {
	rows, err := d.db.Query(ctx, nextMarkedSQL, webhook, int64(c), after, limit)
	list, err := dbutil.ConvertRowFn[account.DeadLetter](scanDeadLetter).NewRowIter(rows, err).AsList()
	return list, d.db.WrapError(err)
}

func (d *Deliveries) putDeadLetters(ctx context.Context, owners []fence.Owner, letters map[*ownership.Hold][]account.DeadLetter) error {
	var e entries
	var number, tries, status, attempts, first, chats []int64
	var ids, reasons, members []string
	var marked []bool
	now := time.Now().UnixNano()
	for _, o := range owners {
		for _, l := range letters[o.Hold] {
			e.add(o, l.Webhook, l.Sequence)
			number = append(number, now+int64(len(number)))
			tries = append(tries, int64(l.Tries))
			status = append(status, int64(l.Status))
			ids = append(ids, l.EventID)
			reasons = append(reasons, l.Reason)
			marked = append(marked, l.Marked)
			attempts = append(attempts, int64(l.Attempts))
			first = append(first, database.Micros(l.FirstAttempt))
			members = append(members, string(l.Members))
			chats = append(chats, l.ChatHash)
		}
	}
	return d.putEntries(ctx, putDeadLettersSQL, e, number, ids, tries, status, reasons, marked, attempts, first, members, chats)
}

func (d *Deliveries) deleteDeadLetters(ctx context.Context, owners []fence.Owner, letters map[*ownership.Hold][]account.DeadLetter) error {
	var e entries
	for _, o := range owners {
		for _, l := range letters[o.Hold] {
			e.add(o, l.Webhook, l.Sequence)
		}
	}
	return d.putEntries(ctx, deleteDeadLettersSQL, e)
}
