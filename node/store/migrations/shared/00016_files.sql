-- +goose Up

-- Where the files of messages are at WhatsApp, and their keys. WhatsApp keeps a file for some 30 days, longer than events last here.
CREATE TABLE files (
	cliente    BIGINT  NOT NULL,
	id         TEXT    NOT NULL, -- of the message; its sender chose it
	sender     TEXT    NOT NULL, -- JID without a device
	chat       TEXT    NOT NULL, -- JID
	mine       BOOLEAN NOT NULL, -- the account has sent it
	sent_at    BIGINT  NOT NULL,
	message    BYTEA   NOT NULL, -- the part that has the file, as protobuf
	created_at BIGINT  NOT NULL, -- by the database's clock
	PRIMARY KEY (cliente, id, sender)
);
CREATE INDEX files_created ON files (created_at);
