-- Stores the ratchets $6 of the addresses $5 for device $4. The addresses are sorted, so all statements lock rows in
-- the same order.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
INSERT INTO whatsmeow_sessions (our_jid, their_id, session)
SELECT $4::text, address, ratchet FROM f, unnest($5::text[], $6::bytea[]) AS v (address, ratchet) WHERE true
ON CONFLICT (our_jid, their_id) DO UPDATE SET session = excluded.session
