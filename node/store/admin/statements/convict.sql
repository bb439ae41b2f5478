-- Writes down a crash of process $2, on node $3, that cliente $1 is to blame for: of cause $4, $6 microseconds ago. It returns
-- for how long the cliente rests from now. A rest is $5 microseconds, doubled by each further crash up to $7; a crash that
-- comes $8 after a rest is the first again.
-- why WHERE: one process dies once, and an older crash than the one that stands says nothing.
-- why the first WHEN: while the cliente rests already, another process has died of the same.
-- why no fence: see crashes.go.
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
