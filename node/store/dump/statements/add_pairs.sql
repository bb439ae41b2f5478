-- Adds the pairs of LIDs $1 and phone numbers $2 of an imported account. Existing pairs stay, because they may be more
-- recent.
--
-- The row for account 0 restricts a new pair to the accounts that know it. put_pairs.sql in package contacts explains
-- that row and the ORDER BY.
WITH known AS (
	INSERT INTO known_numbers (cliente, lid, pn)
	SELECT 0, v.lid, v.pn FROM unnest($1::text[], $2::text[]) AS v (lid, pn)
	WHERE NOT EXISTS (SELECT 1 FROM whatsmeow_lid_map m WHERE m.lid = v.lid OR m.pn = v.pn)
	ORDER BY v.lid
	ON CONFLICT (cliente, lid) DO UPDATE SET pn = excluded.pn
)
INSERT INTO whatsmeow_lid_map (lid, pn)
SELECT v.lid, v.pn FROM unnest($1::text[], $2::text[]) AS v (lid, pn) WHERE true
ORDER BY v.pn
ON CONFLICT DO NOTHING
