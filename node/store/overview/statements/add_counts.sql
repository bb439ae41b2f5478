-- Adds the sent, failed and received messages $3, $4 and $5 of the accounts $2 to hour $1, whose slot may still hold an earlier day.
--
-- The join skips accounts that were deleted meanwhile. The order prevents deadlocks between nodes.
INSERT INTO message_counts AS m (cliente, slot, hour, sent, failed, received)
SELECT l.cliente, $1::bigint % 24, $1::bigint, l.sent, l.failed, l.received
FROM unnest($2::bigint[], $3::bigint[], $4::bigint[], $5::bigint[]) AS l (cliente, sent, failed, received)
JOIN clientes c ON c.cliente = l.cliente WHERE true ORDER BY l.cliente
ON CONFLICT (cliente, slot) DO UPDATE SET hour = excluded.hour,
	sent = excluded.sent + CASE WHEN m.hour = excluded.hour THEN m.sent ELSE 0 END,
	failed = excluded.failed + CASE WHEN m.hour = excluded.hour THEN m.failed ELSE 0 END,
	received = excluded.received + CASE WHEN m.hour = excluded.hour THEN m.received ELSE 0 END
