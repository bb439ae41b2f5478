-- Reads the events of cliente $1 from number $2 up to before number $3 that concern a chat, the newest first: messages, what has changed
-- them, and the subjects of groups. $4, $5 and $6 are patterns of LIKE; the payload matches one of them. It ends with the event whose
-- payload makes $7 bytes full.
-- why two numbers and no LIMIT: events that do not match are read too, and their number is to be bounded.
-- why bytes: a text may have 256 KB, and anybody can write many.
-- why length: what came from the outbox (move_outbox) has no content. Its IDs are longer than a ULID's.
SELECT sequence, event, payload FROM (
	SELECT sequence, event, payload, SUM(octet_length(payload)) OVER (ORDER BY sequence DESC) - octet_length(payload) AS before
	FROM events
	WHERE cliente = $1 AND sequence >= $2 AND sequence < $3 AND length(id) < 36
		AND event IN ('message', 'message.sent', 'message.edited', 'message.revoked', 'message.reaction', 'group.joined', 'group.update')
		AND (payload LIKE $4 OR payload LIKE $5 OR payload LIKE $6)
) AS found WHERE before < $7 ORDER BY sequence DESC
