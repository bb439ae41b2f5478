package purge

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/node/lib/numberform"
	"session-manager/node/ownership"
	"session-manager/node/store/redact"
	"session-manager/node/store/rejected"
)

// A page of a person's data ends early at either of these limits, because a log may be long and its events large.
const (
	maxPageReads = 40
	maxPageBytes = 4 << 20
)

var errCursor = codes.InvalidRequest.New("cursor must be the next_cursor of a previous response")

// record has the fields of one row or event in a person's data.
type record = map[string]any

// dataCursor is a position in a person's data.
type dataCursor struct {
	Table     string   `json:"table"`
	OtherForm bool     `json:"other_form,omitempty"`
	Sequence  int64    `json:"sequence,omitempty"` // of the last event that was searched
	Key       [][]byte `json:"key,omitempty"`      // of the last row that was read
}

// dataSource is the part of a person's data that is in one table.
type dataSource struct {
	table     string
	otherForm bool // the data is stored under the other national form of the person's number
	read      readRecords
}

// readRecords returns up to limit records that follow a cursor, and advances the cursor.
type readRecords func(ctx context.Context, at *dataCursor, limit int) (records []record, more bool, err error)

// PersonData returns a page of what Account.ErasePerson would delete, without secrets and other people's messages. Any node may call it.
// cursor is "" for the first page, and next is "" on the last one. A page may be short or empty even if more follow.
func (e *Eraser) PersonData(
	ctx context.Context, c ownership.Cliente, jids address.Chat, cursor string, limit int,
) (page []json.RawMessage, next string, err error) {
	sources, err := e.dataSources(ctx, c, jids)
	if err != nil {
		return nil, "", err
	}
	sources, at, err := resumeAt(sources, cursor)
	if err != nil {
		return nil, "", err
	}

	page = []json.RawMessage{}
	size := 0
	for reads := 0; reads < maxPageReads && size < maxPageBytes && len(page) < limit; reads++ {
		records, more, err := sources[0].read(ctx, &at, min(limit-len(page), PersonBatchSize))
		if err != nil {
			return nil, "", err
		}
		for _, r := range records {
			encoded, err := json.Marshal(map[string]any{"source": at.Table, "data": r})
			if err != nil {
				return nil, "", err
			}
			page = append(page, encoded)
			size += len(encoded)
		}

		if more {
			continue
		}
		if sources = sources[1:]; len(sources) == 0 {
			return page, "", nil
		}
		at = dataCursor{Table: sources[0].table, OtherForm: sources[0].otherForm}
	}

	encoded, err := json.Marshal(at)
	return page, base64.RawURLEncoding.EncodeToString(encoded), err
}

// resumeAt parses a cursor, and skips the sources that precede it.
func resumeAt(sources []dataSource, cursor string) (rest []dataSource, at dataCursor, err error) {
	if cursor == "" {
		return sources, dataCursor{Table: sources[0].table}, nil
	}

	encoded, err := base64.RawURLEncoding.DecodeString(cursor)
	if err != nil || json.Unmarshal(encoded, &at) != nil {
		return nil, at, errCursor
	}
	i := slices.IndexFunc(sources, func(s dataSource) bool { return s.table == at.Table && s.otherForm == at.OtherForm })
	if i < 0 {
		return nil, at, errCursor
	}
	return sources[i:], at, nil
}

// dataSources returns a source for each step of Account.ErasePerson. TestPersonDataIsWhatAnErasureDeletes compares the two.
func (e *Eraser) dataSources(ctx context.Context, c ownership.Cliente, jids address.Chat) ([]dataSource, error) {
	known, err := e.contacts.Identify(ctx, c, jids)
	if err != nil {
		return nil, e.db.WrapError(err)
	}
	if err := e.rejectOwn(ctx, c, known.Chat); err != nil {
		return nil, err
	}
	device, err := e.contacts.DeviceJID(ctx, c)
	if err != nil {
		return nil, e.db.WrapError(err)
	}

	p := address.PersonAt(known.Likeliest()...)
	all := address.Of(slices.Concat(jids, p.Chat())...).WithForms()
	sources := append([]dataSource{
		e.eventSource(c, redact.New(p.Phone, address.User(p.LID)), allEvents),
		e.rowSource("outbox_items", "cliente + 0 = $1::bigint AND chat <> '' AND chat = ANY ($2::text[])", int64(c), []string(all)),
		e.rowSource("files", filesOfPerson, int64(c), p.LID, address.Phone(p.Phone)),
		e.rowSource("known_numbers", pairOfPerson, int64(c), address.User(p.LID), p.Phone),
		e.rowSource("rejected_sends", rejected.OfRecipient, int64(c), e.rejected.Hashes(all)),
		e.watchedSource(c, all),
	}, e.declaredSources(c, device, p.LID, address.Phone(p.Phone))...)

	otherForm := numberform.Other(p.Phone)
	if otherForm == "" {
		return sources, nil
	}
	sources = append(sources, e.eventSource(c, redact.New(otherForm, ""), eventsOfEitherForm))

	jid := address.Phone(otherForm)
	other, err := e.contacts.Identify(ctx, c, address.Of(jid))
	if err != nil || other.LID != "" { // a form with a LID of its own is another person's
		return sources, e.db.WrapError(err)
	}
	for _, source := range e.declaredSources(c, device, jid, jid) {
		source.otherForm = true
		sources = append(sources, source)
	}
	return sources, nil
}

// rejectOwn returns account.ErrInvalidRecipient for the account's own addresses, which would select its messages to everyone.
func (e *Eraser) rejectOwn(ctx context.Context, c ownership.Cliente, jids address.Chat) error {
	for _, jid := range jids {
		var isOwn bool
		anyDevice := strings.Replace(jid, "@", ":%@", 1)
		err := e.db.QueryRow(ctx, `SELECT EXISTS (SELECT 1 FROM clientes c LEFT JOIN whatsmeow_device d ON d.jid = c.jid
			WHERE c.cliente = $1 AND (COALESCE(c.jid, c.last_device) LIKE $2 OR d.lid LIKE $2))`, int64(c), anyDevice).Scan(&isOwn)
		if err != nil {
			return e.db.WrapError(err)
		}
		if isOwn {
			return fmt.Errorf("%w: this is the account's own number", account.ErrInvalidRecipient)
		}
	}
	return nil
}

// watchedSource reports whether the account has subscribed to a person's presence.
func (e *Eraser) watchedSource(c ownership.Cliente, jids address.Chat) dataSource {
	return dataSource{table: "settings", read: func(ctx context.Context, _ *dataCursor, _ int) ([]record, bool, error) {
		set, err := e.settings.Settings(ctx, c)
		if err != nil || !jids.Is(strings.Fields(set.Watched)) {
			return nil, false, err
		}
		return []record{{"presence_subscription": true}}, false, nil
	}}
}
