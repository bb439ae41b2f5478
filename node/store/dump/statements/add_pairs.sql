-- Adds the pairs of LIDs $1 and phone numbers $2 that an imported account brings. Pairs that are here stay: another account may have been
-- told later.
-- why 0: a pair that is new here is shown only to the accounts that know it (see put_pairs.sql).
-- why ORDER BY: see put_pairs.sql.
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
