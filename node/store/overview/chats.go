package overview

import (
	"context"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// WaitingChats returns those of the given accounts, or of all for nil, whose chats need a person, the longest wait first. Like the
// list of chats, it leaves out a chat without stored messages.
func (p *Problems) WaitingChats(ctx context.Context, among []ownership.Cliente) ([]account.Problem, error) {
	// A person has a row for each address. The time identifies the chat, because an account stores one call at a time.
	filter, args := database.AmongAccounts(among)
	rows, err := p.db.Query(ctx, `SELECT cliente, (SELECT label FROM settings s WHERE s.cliente = b.cliente),
		COUNT(DISTINCT needs_person_since), MIN(needs_person_since) AS since FROM bot_pauses b WHERE needs_person_since > 0
		AND EXISTS (SELECT 1 FROM chats c WHERE c.cliente = b.cliente AND c.chat = b.chat)
		AND `+filter+` GROUP BY cliente ORDER BY since, cliente`, args...)

	all, err := dbutil.ConvertRowFn[account.Problem](func(row dbutil.Scannable) (found account.Problem, err error) {
		var since int64
		err = row.Scan(&found.Cliente, &found.Label, &found.Waiting, &since)
		found.Since = database.FromMicros(since)
		return found, err
	}).NewRowIter(rows, err).AsList()
	return all, p.db.WrapError(err)
}
