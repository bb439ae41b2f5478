-- Stores the pairs of LIDs $1 and phone numbers $2, and records that they were disclosed to account $3. The transaction
-- holds that account's fence, and has deleted other LIDs of these numbers.
--
-- A row for account 0 marks a pair for which known_numbers lists every account that knows it. An existing pair gets no
-- such row, because it may predate migration 13.
-- ORDER BY makes concurrent writers store the rows for account 0 in the same order, so that they cannot deadlock.
-- The locking subquery doesn't see a pair that a concurrent deletion removes, so that pair gets its row for account 0 again.
-- This is one statement because a later write for an existing pair would reveal, by its timing, that another account
-- knows the person.
WITH known AS (
	INSERT INTO known_numbers (cliente, lid, pn)
	SELECT k.cliente, v.lid, v.pn FROM unnest($1::text[], $2::text[]) AS v (lid, pn)
	CROSS JOIN (SELECT 0 AS cliente UNION ALL SELECT $3::bigint) AS k
	WHERE (SELECT 1 FROM whatsmeow_lid_map m WHERE m.lid = v.lid AND m.pn = v.pn FOR SHARE) IS NULL
		OR k.cliente <> 0 AND (SELECT 1 FROM known_numbers o WHERE o.cliente = $3::bigint AND o.lid = v.lid AND o.pn = v.pn) IS NULL
	ORDER BY k.cliente, v.lid
	ON CONFLICT (cliente, lid) DO UPDATE SET pn = excluded.pn
)
INSERT INTO whatsmeow_lid_map (lid, pn)
SELECT v.lid, v.pn FROM unnest($1::text[], $2::text[]) AS v (lid, pn) WHERE true
ON CONFLICT (lid) DO UPDATE SET pn = excluded.pn WHERE whatsmeow_lid_map.pn <> excluded.pn
