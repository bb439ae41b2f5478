-- Stores that the LIDs $1 and the phone numbers $2 are one person each, as account $3 was told. The transaction holds its fence, and has
-- deleted other LIDs of these numbers.
-- why ORDER BY: concurrent writers store the rows of cliente 0 in the same order, so that they cannot deadlock.
-- why 0: it marks a pair for which known_numbers lists every account that was told. A pair that exists may be from before migration 13.
-- why one statement: if the account's row came later for a pair that exists, the delay would show that another account knows the person.
WITH known AS (
	INSERT INTO known_numbers (cliente, lid, pn)
	SELECT k.cliente, v.lid, v.pn FROM unnest($1::text[], $2::text[]) AS v (lid, pn)
	CROSS JOIN (SELECT 0 AS cliente UNION ALL SELECT $3::bigint) AS k
	WHERE (SELECT 1 FROM whatsmeow_lid_map m WHERE m.lid = v.lid AND m.pn = v.pn) IS NULL
		OR k.cliente <> 0 AND (SELECT 1 FROM known_numbers o WHERE o.cliente = $3::bigint AND o.lid = v.lid AND o.pn = v.pn) IS NULL
	ORDER BY k.cliente, v.lid
	ON CONFLICT (cliente, lid) DO UPDATE SET pn = excluded.pn
)
INSERT INTO whatsmeow_lid_map (lid, pn)
SELECT v.lid, v.pn FROM unnest($1::text[], $2::text[]) AS v (lid, pn) WHERE true
ON CONFLICT (lid) DO UPDATE SET pn = excluded.pn WHERE whatsmeow_lid_map.pn <> excluded.pn
