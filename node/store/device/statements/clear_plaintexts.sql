-- Deletes the texts of handled messages whose ciphertexts have hashes $5, and keeps that they were handled: those of many clientes at
-- once, each under the token of its own owner. $4: their devices.
-- why JOIN fences: an entry whose fence holds another token writes nothing.
WITH f AS MATERIALIZED (
	SELECT l.device, l.hash
	FROM unnest($1::bigint[], $2::bigint[], $3::bigint[], $4::text[], $5::bytea[]) AS l (cliente, generation, revision, device, hash)
	JOIN fences ON fences.cliente = l.cliente AND fences.generation = l.generation AND fences.revision = l.revision
	FOR SHARE OF fences
)
UPDATE whatsmeow_event_buffer SET plaintext = NULL FROM f WHERE our_jid = f.device AND ciphertext_hash = f.hash
