package contacts

import (
	"context"
	"strings"

	"session-manager/node/address"
	"session-manager/node/ownership"
)

// Callers see the pairs of phone number and LID that WhatsApp has disclosed to their account. Pairs from before
// migration 13 have no record of that (known.go), so these legacy pairs are found through the account's contacts.

const (
	// disclosedPairsSQL reads up to $3 pairs that were disclosed to account $1, with LIDs above $2.
	disclosedPairsSQL = `SELECT k.lid, k.pn FROM known_numbers k WHERE k.cliente = $1 AND k.lid > $2
		AND (SELECT m.pn FROM whatsmeow_lid_map m WHERE m.lid = k.lid) = k.pn ORDER BY k.lid LIMIT $3`
	// legacyPairsSQL reads up to $4 further pairs that account $1 with device $2 knows through its contacts, with JIDs
	// above $3.
	legacyPairsSQL = `SELECT m.lid, m.pn FROM (
			SELECT c.their_jid, replace(c.their_jid, '@s.whatsapp.net', '') AS pn,
				(SELECT l.lid FROM whatsmeow_lid_map l WHERE l.pn = replace(c.their_jid, '@s.whatsapp.net', '')) AS lid
			FROM whatsmeow_contacts c WHERE c.our_jid = $2::text AND c.their_jid > $3::text AND c.their_jid LIKE '%@s.whatsapp.net'
		) AS m WHERE m.lid IS NOT NULL AND ` + isKnown + `
			AND NOT EXISTS (SELECT 1 FROM known_numbers k WHERE k.cliente = $1::bigint AND k.lid = m.lid AND k.pn = m.pn)
		ORDER BY m.their_jid LIMIT $4`
)

// A cursor of Pairs is one of these prefixes, followed by the last LID or, once the disclosed pairs are exhausted, the
// last phone number.
const (
	afterLID   = "l"
	afterPhone = "p"
)

// Pairs returns up to limit pairs of phone number and LID that an account knows. from is "" for the first page, and
// otherwise the previous result's next. next is "" after the last page.
func (d *Directory) Pairs(
	ctx context.Context, c ownership.Cliente, from string, limit int,
) (list []address.Person, next string, err error) {
	after, inLegacy := strings.CutPrefix(from, afterPhone)
	if !inLegacy {
		list, err = d.people(ctx, disclosedPairsSQL, int64(c), strings.TrimPrefix(from, afterLID), limit)
		if err != nil || len(list) == limit {
			return list, afterLID + lastOf(list).LID, err
		}
		after = ""
	}
	device, err := d.DeviceJID(ctx, c)
	if err != nil {
		return nil, "", d.db.WrapError(err)
	}
	if after != "" {
		after += address.PhoneSuffix
	}
	legacy, err := d.people(ctx, legacyPairsSQL, int64(c), device, after, limit-len(list))
	if list = append(list, legacy...); len(list) == limit {
		next = afterPhone + lastOf(list).Phone
	}
	return list, next, err
}

func lastOf(list []address.Person) (last address.Person) {
	if len(list) > 0 {
		last = list[len(list)-1]
	}
	last.LID = strings.TrimSuffix(last.LID, address.LIDSuffix)
	return last
}

// Pair returns the phone number and the LID of a person. ok is false unless the account knows that they belong together.
func (d *Directory) Pair(ctx context.Context, c ownership.Cliente, chat address.Chat) (_ address.Person, ok bool, err error) {
	pairs, err := d.KnownPairs(ctx, c, chat)
	lid, phone := likeliest(chat, pairs)
	if pairs[address.LID(lid)] == "" {
		return address.Person{}, false, err
	}
	return address.Person{Phone: phone, LID: address.LID(lid)}, true, err
}

// people runs a query whose rows are a LID and a phone number.
func (d *Directory) people(ctx context.Context, query string, args ...any) ([]address.Person, error) {
	rows, err := d.queryPairs(ctx, query, args...)
	list := make([]address.Person, len(rows))
	for i, row := range rows {
		list[i] = address.Person{LID: row[0] + address.LIDSuffix, Phone: row[1]}
	}
	return list, err
}

// ScanPairs calls visit with all pairs that an account knows, at most limit at a time. device is the JID of the account's
// device, which need not be assigned to the account any more. A page may be empty.
func (d *Directory) ScanPairs(
	ctx context.Context, c ownership.Cliente, device string, limit int, visit func([]address.Person) error,
) error {
	for after := ""; ; {
		disclosed, err := d.people(ctx, disclosedPairsSQL, int64(c), after, limit)
		if err == nil {
			err = visit(disclosed)
		}
		if err != nil {
			return err
		}
		if after = lastOf(disclosed).LID; len(disclosed) < limit {
			break
		}
	}
	for after := ""; ; {
		legacy, err := d.people(ctx, legacyPairsSQL, int64(c), device, after, limit)
		if err == nil {
			err = visit(legacy)
		}
		if err != nil || len(legacy) < limit {
			return err
		}
		after = lastOf(legacy).Phone + address.PhoneSuffix
	}
}
