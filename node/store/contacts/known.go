package contacts

import (
	"context"
	"slices"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/store/database"
)

// whatsmeow_lid_map holds the pairs of LID and phone number of all accounts. A pair that one account could see only because another
// account stored it would disclose that account's contacts, so this file restricts every read to the pairs that the reader knows.

// isKnown is a condition on a row m of whatsmeow_lid_map: WhatsApp has disclosed the pair to account $1, whose device
// is $2. Naming a number, or saving it in the phone's address book, doesn't make its pair known: anyone can do that
// with any number.
//
// A pair without a row for account 0 is older than known_numbers, so there is no record of its disclosure. Such a pair
// is known to the accounts that have exchanged messages with the person, as shown by an identity key for the person's
// phone or a push name under the number.
const isKnown = `(EXISTS (SELECT 1 FROM known_numbers k WHERE k.cliente = $1::bigint AND k.lid = m.lid AND k.pn = m.pn)
	OR NOT EXISTS (SELECT 1 FROM known_numbers k WHERE k.cliente = 0 AND k.lid = m.lid AND k.pn = m.pn) AND (
		EXISTS (SELECT 1 FROM whatsmeow_identity_keys i WHERE i.our_jid = $2::text AND i.their_id = m.lid || '_1:0')
		OR EXISTS (SELECT 1 FROM whatsmeow_contacts c WHERE c.our_jid = $2::text AND c.their_jid = m.pn || '@s.whatsapp.net'
			AND c.push_name <> '')))`

const (
	// pairsByPhoneSQL reads the pairs that account $1 with device $2 knows for the phone numbers $3.
	pairsByPhoneSQL = "SELECT m.lid, m.pn FROM whatsmeow_lid_map m WHERE m.pn = ANY (ARRAY(SELECT unnest($3::text[]))) AND " + isKnown
	// pairsByLIDSQL reads the pairs that account $1 with device $2 knows for the LIDs $3.
	pairsByLIDSQL = "SELECT m.lid, m.pn FROM whatsmeow_lid_map m WHERE m.lid = ANY ($3::text[]) AND " + isKnown
	// knownPairsSQL reads the pairs that account $1 with device $2 knows for the phone numbers $3 and the LIDs $4.
	knownPairsSQL = pairsByPhoneSQL + " UNION SELECT m.lid, m.pn FROM whatsmeow_lid_map m WHERE m.lid = ANY ($4::text[]) AND " + isKnown
)

// MaxLookupBatch is the maximum number of phone numbers or LIDs in one query.
const MaxLookupBatch = 400

// GetManyLIDsForPNs returns the LIDs of those phone numbers whose LID the account knows.
func (s *LIDStore) GetManyLIDsForPNs(ctx context.Context, pns []types.JID) (map[types.JID]types.JID, error) {
	found := make(map[string]string, len(pns))
	err := s.read(ctx, pairsByPhoneSQL, uncached(&s.lids, pns, types.DefaultUserServer, found), func(lid, pn string) {
		found[pn] = lid
		s.cache(lid, pn)
	})
	return counterparts(pns, types.DefaultUserServer, types.HiddenUserServer, found), err
}

// GetManyPNsForLIDs returns the phone numbers of those LIDs whose number the account knows. It serves lists of group members, which may be
// thousands, and so it doesn't cache what it finds.
func (s *LIDStore) GetManyPNsForLIDs(ctx context.Context, lids []types.JID) (map[types.JID]types.JID, error) {
	found := make(map[string]string, len(lids))
	err := s.read(ctx, pairsByLIDSQL, uncached(&s.pns, lids, types.HiddenUserServer, found), func(lid, pn string) { found[lid] = pn })
	return counterparts(lids, types.HiddenUserServer, types.DefaultUserServer, found), err
}

// uncached copies the cached entries for the JIDs on a server into found, and returns the users that aren't cached.
func uncached(c *database.Cache[string, string], jids []types.JID, server string, found map[string]string) (missing []string) {
	for _, jid := range jids {
		if jid.Server != server {
			continue
		}
		if other, ok := c.Get(jid.User); ok {
			found[jid.User] = other
		} else {
			missing = append(missing, jid.User)
		}
	}
	return missing
}

// counterparts maps each JID on the server from to the same device on the server to. found maps the user parts.
func counterparts(jids []types.JID, from, to string, found map[string]string) map[types.JID]types.JID {
	result := make(map[types.JID]types.JID, len(found))
	for _, jid := range jids {
		if other, ok := found[jid.User]; ok && jid.Server == from {
			result[jid] = types.JID{User: other, Device: jid.Device, Server: to}
		}
	}
	return result
}

// read runs pairsByPhoneSQL or pairsByLIDSQL for users, in batches, and calls each with every pair.
func (s *LIDStore) read(ctx context.Context, query string, users []string, each func(lid, pn string)) error {
	for batch := range slices.Chunk(users, MaxLookupBatch) {
		if err := s.readBatch(ctx, query, batch, each); err != nil {
			return s.guard.Fail(ctx, err)
		}
	}
	return nil
}

func (s *LIDStore) readBatch(ctx context.Context, query string, users []string, each func(lid, pn string)) error {
	rows, err := s.guard.DB.Query(database.Typed(ctx), query, int64(s.guard.Hold.Cliente()), s.device, users)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		var lid, pn string
		if err := rows.Scan(&lid, &pn); err != nil {
			return err
		}
		each(lid, pn)
	}
	return rows.Err()
}
