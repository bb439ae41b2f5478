-- Records that account $1 crashed process $2 on node $3, with cause $4, $6 microseconds ago, and returns the remaining
-- time of its quarantine. The first quarantine lasts $5 microseconds, and each further crash doubles it, up to $7. A
-- crash at least $8 after the end of a quarantine counts as a first one.
--
-- The WHERE clause ignores a second report for the same process, and a crash older than the recorded one.
-- The first WHEN keeps the length during a quarantine, because another process has then died of the same cause.
-- The statement isn't fenced: see quarantine.go.
INSERT INTO crashes (cliente, incarnation, node, cause, crashed_at, rest, rests_until)
SELECT $1, $2, $3, $4, died, $5::bigint, died + $5::bigint
FROM (SELECT (extract(epoch FROM clock_timestamp()) * 1000000)::bigint - $6::bigint AS died) AS clock WHERE true
ON CONFLICT (cliente) DO UPDATE SET incarnation = excluded.incarnation, node = excluded.node, cause = excluded.cause,
	crashed_at = excluded.crashed_at,
	(rest, rests_until) = (SELECT next, excluded.crashed_at + next FROM (SELECT CASE
		WHEN excluded.crashed_at < crashes.rests_until THEN crashes.rest
		WHEN excluded.crashed_at >= crashes.rests_until + $8::bigint THEN excluded.rest
		WHEN crashes.rest * 2 > $7::bigint THEN $7::bigint
		ELSE crashes.rest * 2 END AS next) AS further)
WHERE crashes.incarnation <> excluded.incarnation AND crashes.crashed_at <= excluded.crashed_at
RETURNING rests_until - (extract(epoch FROM clock_timestamp()) * 1000000)::bigint
