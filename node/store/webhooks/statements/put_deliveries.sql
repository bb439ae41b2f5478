-- Stores deliveries of many accounts, each under its owner's token. An existing one is replaced.
WITH f AS MATERIALIZED (
	SELECT l.*
	FROM unnest($1::bigint[], $2::bigint[], $3::bigint[], $4::text[], $5::bigint[], $6::bigint[], $7::text[], $8::bigint[], $9::bigint[],
			$10::text[], $11::text[], $12::bigint[], $13::bigint[], $14::text[], $15::bigint[], $16::text[])
		AS l (cliente, generation, revision, webhook, sequence, number, event_id, tries, status, reason, state, attempts, first_attempt,
			events, chat, event)
	JOIN fences ON fences.cliente = l.cliente AND fences.generation = l.generation AND fences.revision = l.revision
	FOR SHARE OF fences
)
INSERT INTO webhook_deliveries (webhook, cliente, sequence, number, event_id, tries, status, reason, state, attempts, first_attempt,
	events, chat, event)
SELECT webhook, cliente, sequence, number, event_id, tries, status, reason, state, attempts, first_attempt, events, chat, event
FROM f WHERE EXISTS (SELECT 1 FROM webhooks w WHERE w.id = f.webhook)
ON CONFLICT (webhook, cliente, sequence) DO UPDATE SET number = excluded.number, event_id = excluded.event_id, tries = excluded.tries,
	status = excluded.status, reason = excluded.reason, state = excluded.state, attempts = excluded.attempts,
	first_attempt = excluded.first_attempt, events = excluded.events, chat = excluded.chat, event = excluded.event
