-- Deletes the plaintexts of the handled messages with ciphertext hashes $5 and devices $4, but keeps their rows as a
-- record. It serves many accounts, each under its owner's token.
--
-- The join with fences skips an entry whose fence holds another token.
WITH f AS MATERIALIZED (
	SELECT l.device, l.hash
	FROM unnest(ARRAY(SELECT unnest($1::bigint[])), $2::bigint[], $3::bigint[], $4::text[], $5::bytea[])
		AS l (cliente, generation, revision, device, hash)
	JOIN fences ON fences.cliente = l.cliente AND fences.generation = l.generation AND fences.revision = l.revision
	FOR SHARE OF fences
)
UPDATE whatsmeow_event_buffer SET plaintext = NULL FROM f WHERE our_jid = f.device AND ciphertext_hash = f.hash
