package purge

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"

	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/node/store/redact"
)

// eventSource reads the events about a person.
func (e *Eraser) eventSource(c ownership.Cliente, p redact.Redactor, scope eventScope) dataSource {
	read := func(ctx context.Context, at *dataCursor, limit int) (records []record, more bool, err error) {
		search, err := e.searchEvents(ctx, c, p, scope, at.Sequence)
		if err != nil || search.isDone() {
			return nil, false, e.db.WrapError(err)
		}
		found, err := search.next(ctx, limit)
		if err != nil {
			return nil, false, e.db.WrapError(err)
		}

		for _, event := range found {
			if payload, ok := payloadFor(p, event.Payload); ok {
				records = append(records, record{"id": event.ID, "event": event.Name, "timestamp": event.At.UTC(), "payload": payload})
			}
		}
		at.Sequence = search.after
		return records, !search.isDone(), nil
	}
	return dataSource{table: "events", otherForm: scope == eventsOfEitherForm, read: read}
}

// payloadFor returns the part of an event's payload that belongs in a person's data. ok is false if the event is someone else's.
func payloadFor(p redact.Redactor, stored []byte) (payload record, ok bool) {
	decoder := json.NewDecoder(bytes.NewReader(stored))
	decoder.UseNumber()
	if _, about := p.RedactEvent(stored); !about || decoder.Decode(&payload) != nil {
		return nil, false
	}

	isPerson := func(value any) bool {
		jid, _ := value.(string)
		return slices.Contains(p.Digits(), address.User(jid))
	}
	parties := []any{payload["chat"], payload["from"], payload["phone"], payload["lid"]}
	if payload["refers_to"] != nil && !slices.ContainsFunc(parties, isPerson) { // another member's reaction or vote
		return nil, false
	}

	for _, field := range []string{"reply_to", "refers_to"} {
		if quote, ok := payload[field].(record); ok && !isPerson(quote["sender"]) {
			payload[field] = record{"id": quote["id"]}
			if payload["type"] != "product" { // the product was copied from the quoted message
				delete(payload, "product")
			}
		}
	}
	if by, ok := payload["by"].(record); ok && !isPerson(by["phone"]) && !isPerson(by["lid"]) {
		payload["by"] = nil
	}
	return payload, true
}
