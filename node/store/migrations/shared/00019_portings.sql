-- +goose Up

-- Accounts that came from another gateway, or are on their way from or to one, with how far that has come (package porting).
CREATE TABLE portings (
	jid          TEXT   PRIMARY KEY,
	cliente      BIGINT NOT NULL,
	stage        TEXT   NOT NULL, -- copying, stored, started; exporting, exported
	place        TEXT   NOT NULL, -- the other gateway's database, without a password
	run          TEXT   NOT NULL, -- the command that is moving it; an earlier one fails
	generation   BIGINT NOT NULL, -- with revision, the fence when the account was let run here; a greater one: a node has taken it
	revision     BIGINT NOT NULL,
	shared_until BIGINT NOT NULL  -- until then the other gateway may still have the keys; 0: it has none
);
