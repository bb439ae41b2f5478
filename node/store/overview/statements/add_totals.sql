-- Adds the sent, failed and received messages $2, $3 and $4 to the cluster's hour $1, whose slot may still hold an earlier day.
INSERT INTO message_totals AS m (slot, hour, sent, failed, received) VALUES ($1::bigint % 24, $1::bigint, $2, $3, $4)
ON CONFLICT (slot) DO UPDATE SET hour = excluded.hour,
	sent = excluded.sent + CASE WHEN m.hour = excluded.hour THEN m.sent ELSE 0 END,
	failed = excluded.failed + CASE WHEN m.hour = excluded.hour THEN m.failed ELSE 0 END,
	received = excluded.received + CASE WHEN m.hour = excluded.hour THEN m.received ELSE 0 END
