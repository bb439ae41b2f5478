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
);
CREATE INDEX missed_calls_by_chat ON missed_calls (cliente, chat, position, sequence);
CREATE UNIQUE INDEX missed_calls_last ON missed_calls (cliente, chat) WHERE is_last IS NOT NULL;
CREATE INDEX missed_calls_by_time ON missed_calls (cliente, position, sequence) WHERE is_last IS NOT NULL;

-- The trigger skips what the backfill indexes, so calls arrive in order. No text can imitate the field, because its quotes are escaped.
-- +goose StatementBegin
CREATE FUNCTION add_missed_call() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
	e record;
BEGIN
	SELECT indexed, payload, happened_at INTO e FROM events WHERE cliente = NEW.cliente AND sequence >= NEW.sequence ORDER BY sequence LIMIT 1;
	IF e.indexed AND e.payload LIKE '%"missed":true%' AND NEW.chat NOT LIKE '%@g.us' THEN
		UPDATE missed_calls SET is_last = NULL WHERE cliente = NEW.cliente AND chat = NEW.chat AND is_last IS NOT NULL;
		INSERT INTO missed_calls (cliente, sequence, position, ended_at, chat)
		VALUES (NEW.cliente, NEW.sequence, NEW.position, e.happened_at, NEW.chat);
	END IF;
	RETURN NULL;
END
$$;
-- +goose StatementEnd
CREATE TRIGGER messages_call AFTER INSERT ON messages FOR EACH ROW WHEN (NEW.kind = 5) EXECUTE FUNCTION add_missed_call();
