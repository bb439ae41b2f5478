-- +goose Up

-- The phone numbers behind LIDs that each account knows. whatsmeow_lid_map has the pairs of all accounts.
CREATE TABLE known_numbers (
	cliente BIGINT NOT NULL, -- 0: the pair was stored since this migration, so only accounts with a row of their own are shown it
	lid     TEXT   NOT NULL, -- without its server, as pn is
	pn      TEXT   NOT NULL,
	PRIMARY KEY (cliente, lid)
);
