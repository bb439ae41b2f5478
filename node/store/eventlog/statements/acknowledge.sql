-- Writes down which sends WhatsApp has acknowledged, and when (at; 0: it has not), and whose callers have their answers:
-- those of many clientes at once, each under the token of its own owner.
-- why JOIN fences: an entry whose fence holds another token writes nothing.
WITH f AS MATERIALIZED (
	SELECT l.cliente, l.key, l.at, l.told
	FROM unnest($1::bigint[], $2::text[], $3::bigint[], $4::bigint[], $5::bigint[], $6::boolean[])
		AS l (cliente, key, at, generation, revision, told)
	JOIN fences ON fences.cliente = l.cliente AND fences.generation = l.generation AND fences.revision = l.revision
	FOR SHARE OF fences
)
UPDATE sends SET done = sends.done OR f.at > 0, sent_at = CASE WHEN f.at > 0 THEN f.at ELSE sends.sent_at END, told = sends.told OR f.told
FROM f WHERE sends.cliente = f.cliente AND sends.key = f.key
