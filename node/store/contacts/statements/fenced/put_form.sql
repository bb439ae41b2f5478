-- Stores that WhatsApp knows number $4 as $5, as checked at time $6.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
INSERT INTO number_forms (asked, known, checked_at) SELECT $4::text, $5::text, $6::bigint FROM f WHERE true
ON CONFLICT (asked) DO UPDATE SET known = excluded.known, checked_at = excluded.checked_at
