-- Adds rows to the index of account $1, in the order of the lists. It skips events that another node has indexed, or that were deleted
-- meanwhile. The subquery locks the event, because the foreign key would otherwise reject the whole statement.
INSERT INTO messages (cliente, sequence, chat, message_id, kind, seen, position)
SELECT $1::bigint, v.sequence, v.chat, v.message_id, v.kind, v.seen, v.position
FROM unnest($2::bigint[], $3::text[], $4::text[], $5::bigint[], $6::boolean[], $7::bigint[])
	AS v (sequence, chat, message_id, kind, seen, position)
WHERE (SELECT 1 FROM events e WHERE e.cliente = $1::bigint AND e.sequence = v.sequence FOR SHARE) IS NOT NULL
ON CONFLICT (cliente, sequence) DO NOTHING
