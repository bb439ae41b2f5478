-- Reads the events of account $1 with sequence numbers from $2 to $3 that the index lacks, and those with a group's subject, newest first.
-- The last column tells whether move_legacy has stored the event: such IDs are longer than a ULID.
SELECT sequence, event, payload, happened_at, created_at, length(id) >= 36 FROM events e
WHERE cliente = $1::bigint AND sequence >= $2::bigint AND sequence <= $3::bigint
	AND event IN ('message', 'message.sent', 'message.edited', 'message.revoked', 'message.reaction', 'call.received', 'call.ended',
		'message.undecryptable', 'poll.vote', 'group.joined', 'group.update')
	AND (SELECT 1 FROM messages m WHERE m.cliente = e.cliente AND m.sequence = e.sequence) IS NULL
ORDER BY sequence DESC
