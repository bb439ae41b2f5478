package newchats

import (
	"context"

	"session-manager/node/address"
	"session-manager/node/store/contacts"
	"session-manager/node/store/fence"
)

// hasWrittenSQL reads whether the log of account $1 has an incoming private message from the sender $2, which is LID@lid or PHONE@pn.
// $3 is $2 with its last letter replaced by the next one in the alphabet.
//
// An identity begins with the sender, after a '?' if the message is undecryptable or provisional. LIKE can't use the
// index under most Postgres collations, so a range finds the identities. Its bounds differ in a letter, because a
// collation may ignore punctuation or sort it in any order. The range may include other senders, which substr removes.
// The text of a message can't imitate a field of the payload, because its quotes are escaped.
// The lookup is a scalar subquery for the reason given in put_event.sql.
const hasWrittenSQL = `SELECT EXISTS (SELECT 1 FROM (SELECT '' AS mark UNION ALL SELECT '?') AS marks WHERE (
	SELECT 1 FROM events e WHERE e.cliente = $1 AND e.identity > mark || $2::text AND e.identity < mark || $3::text
		AND substr(e.identity, 1, length(mark || $2::text) + 1) = mark || $2::text || '/'
		AND e.event IN ('message', 'message.undecryptable') AND e.payload LIKE '%"is_group":false%'
		AND e.payload NOT LIKE '%"is_group":true%' AND ` + contacts.OfLinkedNumber + `
	ORDER BY e.identity LIMIT 1
) IS NOT NULL)`

// HasWritten reports whether the account's log has an incoming private message from a person, readable or not. Messages in groups don't
// count, nor do those to a previous number.
func (n *Counter) HasWritten(ctx context.Context, jids address.Chat) (bool, error) {
	return fence.Read(ctx, n.guard, func(ctx context.Context) (found bool, err error) {
		c := n.guard.Hold.Cliente()
		p, err := n.contacts.Identify(ctx, c, jids)
		if err != nil {
			return false, err
		}
		var ranges [][2]string // see hasWrittenSQL
		for _, lid := range p.LIDs() {
			ranges = append(ranges, [2]string{lid + address.LIDSuffix, lid + "@lie"})
		}
		for _, phone := range p.Phones() {
			ranges = append(ranges, [2]string{phone + "@pn", phone + "@po"})
		}
		for _, r := range ranges {
			if err := n.guard.DB.QueryRow(ctx, hasWrittenSQL, int64(c), r[0], r[1]).Scan(&found); err != nil || found {
				return found, err
			}
		}
		return false, nil
	})
}
