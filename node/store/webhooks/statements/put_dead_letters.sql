-- Stores dead letters of many accounts, each under its owner's token. An existing one is replaced, including its mark.
WITH f AS MATERIALIZED (
	SELECT l.*
	FROM unnest($1::bigint[], $2::bigint[], $3::bigint[], $4::text[], $5::bigint[], $6::bigint[], $7::text[], $8::bigint[], $9::bigint[],
			$10::text[], $11::boolean[], $12::bigint[], $13::bigint[], $14::text[], $15::bigint[])
		AS l (cliente, generation, revision, webhook, sequence, number, event_id, tries, status, reason, marked, attempts, first_attempt,
			members, chat_hash)
	JOIN fences ON fences.cliente = l.cliente AND fences.generation = l.generation AND fences.revision = l.revision
	FOR SHARE OF fences
)
INSERT INTO dead_letters (webhook, cliente, sequence, number, event_id, tries, status, reason, marked, attempts, first_attempt,
	members, chat_hash)
SELECT webhook, cliente, sequence, number, event_id, tries, status, reason, marked, attempts, first_attempt, members, chat_hash
FROM f WHERE EXISTS (SELECT 1 FROM webhooks w WHERE w.id = f.webhook)
ON CONFLICT (webhook, cliente, sequence) DO UPDATE SET number = excluded.number, event_id = excluded.event_id, tries = excluded.tries,
	status = excluded.status, reason = excluded.reason, marked = excluded.marked, attempts = excluded.attempts,
	first_attempt = excluded.first_attempt, members = excluded.members, chat_hash = excluded.chat_hash
