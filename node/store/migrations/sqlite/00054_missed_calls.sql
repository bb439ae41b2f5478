-- +goose Up

-- One row for each call from a person that nobody answered: see "The index" in DESIGN.md.
CREATE TABLE missed_calls (
	cliente  BIGINT  NOT NULL,
	sequence BIGINT  NOT NULL, -- of the event call.ended
	position BIGINT  NOT NULL, -- as in messages
	ended_at BIGINT  NOT NULL,
	is_last  BOOLEAN DEFAULT true, -- NULL after the chat's next missed call; with false, Postgres would expect few rows and sort them
	seen     BOOLEAN NOT NULL DEFAULT false, -- a read mark has covered the call
	chat     TEXT    NOT NULL, -- as in messages
	PRIMARY KEY (cliente, sequence),
	FOREIGN KEY (cliente, sequence) REFERENCES messages (cliente, sequence) ON DELETE CASCADE
) WITHOUT ROWID;
CREATE INDEX missed_calls_by_chat ON missed_calls (cliente, chat, position, sequence);
CREATE UNIQUE INDEX missed_calls_last ON missed_calls (cliente, chat) WHERE is_last IS NOT NULL;
CREATE INDEX missed_calls_by_time ON missed_calls (cliente, position, sequence) WHERE is_last IS NOT NULL;

-- The trigger skips what the backfill indexes, so calls arrive in order. No text can imitate the field, because its quotes are escaped.
-- +goose StatementBegin
CREATE TRIGGER messages_call AFTER INSERT ON messages WHEN NEW.kind = 5 AND NEW.chat NOT GLOB '*@g.us' AND EXISTS (
	SELECT 1 FROM events e WHERE cliente = NEW.cliente AND sequence = NEW.sequence AND e.indexed AND payload GLOB '*"missed":true*'
) BEGIN
	UPDATE missed_calls SET is_last = NULL WHERE cliente = NEW.cliente AND chat = NEW.chat AND is_last IS NOT NULL;
	INSERT INTO missed_calls (cliente, sequence, position, ended_at, chat)
	SELECT cliente, sequence, NEW.position, happened_at, NEW.chat FROM events WHERE cliente = NEW.cliente AND sequence = NEW.sequence;
END;
-- +goose StatementEnd
