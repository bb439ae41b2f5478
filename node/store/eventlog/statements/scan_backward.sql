-- Reads the chat events of account $1 with sequence numbers in [$2, $3), newest first: messages, changes to them, and
-- group subjects. The payload must match one of the LIKE patterns $4, $5 and $6. The result ends with the event whose
-- payload brings the total to $7 bytes.
--
-- A range takes the place of a LIMIT, because events that don't match are read too, and their number must be bounded.
-- The size is limited because a text may have 256 KB, and anyone can send many.
-- The length check skips events moved by move_legacy, which have no content. Their IDs are longer than a ULID.
SELECT sequence, event, payload FROM (
	SELECT sequence, event, payload, SUM(octet_length(payload)) OVER (ORDER BY sequence DESC) - octet_length(payload) AS before
	FROM events
	WHERE cliente = $1 AND sequence >= $2 AND sequence < $3 AND length(id) < 36
		AND event IN ('message', 'message.sent', 'message.edited', 'message.revoked', 'message.reaction', 'group.joined', 'group.update')
		AND (payload LIKE $4 OR payload LIKE $5 OR payload LIKE $6)
) AS found WHERE before < $7 ORDER BY sequence DESC
