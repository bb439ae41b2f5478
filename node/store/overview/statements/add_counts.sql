-- Adds the sent, failed and received messages $3, $4 and $5 of the accounts $2 to hour $1, whose slot may still hold an earlier day.
-- $6 are the codes of their last failures.
--
-- The join skips accounts that were deleted meanwhile. The order prevents deadlocks between nodes.
INSERT INTO message_counts AS m (cliente, slot, hour, sent, failed, received, last_error)
SELECT l.cliente, $1::bigint % 24, $1::bigint, l.sent, l.failed, l.received, l.last_error
FROM unnest($2::bigint[], $3::bigint[], $4::bigint[], $5::bigint[], $6::text[]) AS l (cliente, sent, failed, received, last_error)
JOIN clientes c ON c.cliente = l.cliente WHERE true ORDER BY l.cliente
ON CONFLICT (cliente, slot) DO UPDATE SET hour = excluded.hour,
	sent = excluded.sent + CASE WHEN m.hour = excluded.hour THEN m.sent ELSE 0 END,
	failed = excluded.failed + CASE WHEN m.hour = excluded.hour THEN m.failed ELSE 0 END,
	received = excluded.received + CASE WHEN m.hour = excluded.hour THEN m.received ELSE 0 END,
	last_error = CASE WHEN m.hour = excluded.hour AND excluded.failed = 0 THEN m.last_error ELSE excluded.last_error END
