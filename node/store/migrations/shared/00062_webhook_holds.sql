-- +goose Up

-- The accounts whose events got a 410 from a webhook for all accounts, and haven't been accepted since.
CREATE TABLE webhook_holds (
	webhook  TEXT    NOT NULL REFERENCES webhooks ON DELETE CASCADE,
	cliente  BIGINT  NOT NULL REFERENCES clientes ON DELETE CASCADE,
	in_a_row BOOLEAN NOT NULL, -- the endpoint has accepted no account's event since this hold began
	PRIMARY KEY (webhook, cliente)
);

CREATE INDEX webhook_holds_by_account ON webhook_holds (cliente);
