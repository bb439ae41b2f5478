-- +goose Up

-- The tokens of the hosted linking page. The table refers to settings, so its rows also go when an older node deletes the account.
CREATE TABLE link_tokens (
	hash          TEXT    PRIMARY KEY, -- SHA-256 of the token, in hex
	cliente       BIGINT  NOT NULL REFERENCES settings ON DELETE CASCADE,
	request       TEXT    NOT NULL, -- a hash of the creating request's API key and idempotency key
	salt          TEXT    NOT NULL, -- lets a retry of that request compute the same token
	api_key       TEXT    NOT NULL, -- refers to the caller's API key; '' if none was required
	seconds       BIGINT  NOT NULL, -- the lifetime that the caller asked for
	created_at    BIGINT  NOT NULL,
	expires_at    BIGINT  NOT NULL,
	pairing_codes INTEGER NOT NULL DEFAULT 0 -- how many were requested with the token
);
CREATE INDEX link_tokens_cliente ON link_tokens (cliente);

-- A token is unusable while its account has a jid, and a logout must not revive it. A trigger deletes it, because older nodes and their
-- commands don't know the table.
-- +goose StatementBegin
CREATE FUNCTION delete_link_tokens() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	DELETE FROM link_tokens WHERE cliente = NEW.cliente;
	RETURN NULL;
END
$$;
-- +goose StatementEnd
CREATE TRIGGER clientes_unlinked AFTER UPDATE OF jid, desired ON clientes FOR EACH ROW
	WHEN (OLD.jid IS NOT NULL AND NEW.jid IS NULL OR NEW.desired = 'deleted') EXECUTE FUNCTION delete_link_tokens();
