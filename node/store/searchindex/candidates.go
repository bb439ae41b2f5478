package searchindex

import (
	"context"
	"maps"
	"slices"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/node/store/chatindex"
)

const (
	rowColumns = "sequence, position, chat, message_id, kind"
	// sourcesSQL reads the messages, and the changes of kind $3, among the sequence numbers $2 of account $1. The sum keeps the databases
	// from using messages_by_chat, which would read all of the account's messages.
	sourcesSQL = "SELECT " + rowColumns + fromMessagesAt + " AND (kind + 0 < 2 OR kind = $3) ORDER BY sequence"
	// targetsSQL reads the messages of account $1 with the IDs $2.
	targetsSQL = "SELECT " + rowColumns + ` FROM (SELECT DISTINCT unnest($2::text[])) AS wanted (key),
		LATERAL (SELECT * FROM messages WHERE cliente = $1::bigint AND message_id = key AND kind <= 1 ORDER BY message_id, kind) AS m`
)

// row is a row of the table messages.
type row struct {
	sequence, position int64
	chat, messageID    string
	kind               chatindex.Kind
}

// Candidates returns the messages at the given sequence numbers, and those that edits there refer to, whether the edit is valid or not. It
// omits messages that no chat shows: those of broadcast lists, statuses and legacy messages.
func (x *Index) Candidates(ctx context.Context, c ownership.Cliente, sequences []int64) ([]account.SearchCandidate, error) {
	if len(sequences) == 0 {
		return nil, nil
	}
	sources, err := x.readRows(ctx, sourcesSQL, int64(c), sequences, int64(chatindex.Edit))
	if err != nil {
		return nil, x.db.WrapError(err)
	}
	list := make([]account.SearchCandidate, 0, len(sources))
	add := func(event int64, m row) {
		if m.chat != "" && !address.IsBroadcast(m.chat) {
			place := account.Place{Position: m.position, Sequence: m.sequence}
			list = append(list, account.SearchCandidate{Place: place, Event: event, Chat: m.chat})
		}
	}
	edits := make(map[string][]int64) // by the ID of their target
	for _, r := range sources {
		if r.kind == chatindex.Edit {
			edits[r.messageID] = append(edits[r.messageID], r.sequence)
		} else {
			add(r.sequence, r)
		}
	}
	if len(edits) == 0 {
		return list, nil
	}
	targets, err := x.readRows(ctx, targetsSQL, int64(c), slices.Collect(maps.Keys(edits)))
	for _, m := range targets {
		for _, edit := range edits[m.messageID] {
			add(edit, m)
		}
	}
	return list, x.db.WrapError(err)
}

func (x *Index) readRows(ctx context.Context, query string, args ...any) ([]row, error) {
	rows, err := x.db.Query(ctx, query, args...)
	list, err := dbutil.NewRowIterWithError(rows, func(from dbutil.Scannable) (r row, err error) {
		err = from.Scan(&r.sequence, &r.position, &r.chat, &r.messageID, &r.kind)
		return r, err
	}, err).AsList()
	return list, err
}
