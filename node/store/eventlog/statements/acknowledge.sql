-- Records when WhatsApp acknowledged sends ("at"; 0 if it hasn't), and whether their callers have received the
-- response. It serves many accounts, each under its owner's token.
--
-- The join with fences skips an entry whose fence holds another token.
WITH f AS MATERIALIZED (
	SELECT l.cliente, l.key, l.at, l.told
	FROM unnest(ARRAY(SELECT unnest($1::bigint[])), $2::text[], $3::bigint[], $4::bigint[], $5::bigint[], $6::boolean[])
		AS l (cliente, key, at, generation, revision, told)
	JOIN fences ON fences.cliente = l.cliente AND fences.generation = l.generation AND fences.revision = l.revision
	FOR SHARE OF fences
)
UPDATE sends SET done = sends.done OR f.at > 0, sent_at = CASE WHEN f.at > 0 THEN f.at ELSE sends.sent_at END, told = sends.told OR f.told
FROM f WHERE sends.cliente = f.cliente AND sends.key = f.key
