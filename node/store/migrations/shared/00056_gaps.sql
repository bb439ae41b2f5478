-- +goose Up

ALTER TABLE settings ADD COLUMN no_recover_missed BOOLEAN NOT NULL DEFAULT false;

-- The time for which each account was last unlinked (account.Gap). Release 1.0 keeps the row when it links another device, so the row
-- counts only while device equals clientes.last_device.
CREATE TABLE gaps (
	cliente         BIGINT  PRIMARY KEY REFERENCES settings (cliente) ON DELETE CASCADE,
	device          TEXT    NOT NULL,
	state           TEXT    NOT NULL,
	messages        BIGINT  NOT NULL,
	has_loss        BOOLEAN NOT NULL,
	unlinked_at     BIGINT  NOT NULL,
	linked_at       BIGINT  NOT NULL,
	opt_outs_since  BIGINT  NOT NULL,
	messages_since  BIGINT  NOT NULL,
	messages_until  BIGINT  NOT NULL
);
