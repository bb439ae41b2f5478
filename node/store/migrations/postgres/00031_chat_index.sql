-- +goose Up

-- The index of messages and chats: see "The index" in DESIGN.md. It has its own tables, so that this migration neither reads nor
-- rewrites events. The first statement takes the strongest lock on that table, because strengthening a lock later could deadlock.

-- True if the node that stored the event has also stored its row in messages, or knew that it needs none. Older nodes leave it NULL.
ALTER TABLE events ADD COLUMN indexed BOOLEAN;

-- One row for each message, for each reaction to, edit of or deletion of one, and for the start and the end of each call.
CREATE TABLE messages (
	cliente    BIGINT  NOT NULL,
	sequence   BIGINT  NOT NULL, -- of the event
	position   BIGINT  NOT NULL, -- orders a chat, before sequence: the time of storing, or an imported message's own time
	kind       INTEGER NOT NULL, -- chatindex.Kind: 0 is an incoming message, 1 an outgoing one, and the others are changes
	seen       BOOLEAN NOT NULL, -- the chat counts as read up to here, because the event is the account's own or was imported
	chat       TEXT    NOT NULL, -- a JID: for a person, the LID if the event has it; empty for a legacy message
	message_id TEXT    NOT NULL, -- for a change, the ID of its target
	PRIMARY KEY (cliente, sequence),
	FOREIGN KEY (cliente, sequence) REFERENCES events (cliente, sequence) ON DELETE CASCADE
);
CREATE INDEX messages_by_chat ON messages (cliente, chat, position, sequence) WHERE kind < 2;
CREATE INDEX messages_by_id ON messages (cliente, message_id, kind, sequence);

-- One row for each chat that has a message, except broadcast lists and statuses. A person may have a row under each address.
CREATE TABLE chats (
	cliente       BIGINT NOT NULL,
	last_sequence BIGINT NOT NULL, -- of the last message
	last_position BIGINT NOT NULL,
	last_incoming BIGINT NOT NULL, -- the position of the last incoming message, or 0
	read_position BIGINT NOT NULL, -- incoming messages with a higher position are unread
	chat          TEXT   NOT NULL,
	name          TEXT   NOT NULL DEFAULT '', -- a group's subject, if it is known
	PRIMARY KEY (cliente, chat)
);
CREATE INDEX chats_by_time ON chats (cliente, last_position, last_sequence);

-- Ranges of a log whose events may be missing from messages. The range that begins at 1 is the log as this migration found it. All
-- others begin at a multiple of 256, and have events that older nodes have stored since.
CREATE TABLE unindexed_events (
	cliente        BIGINT NOT NULL,
	first_sequence BIGINT NOT NULL,
	last_sequence  BIGINT NOT NULL,
	PRIMARY KEY (cliente, first_sequence)
);
INSERT INTO unindexed_events (cliente, first_sequence, last_sequence) SELECT cliente, 1, 9223372036854775807 FROM clientes;

-- +goose StatementBegin
CREATE FUNCTION queue_unindexed_event() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	IF NEW.event IN ('message', 'message.sent', 'message.edited', 'message.revoked', 'message.reaction', 'call.received', 'call.ended') THEN
		INSERT INTO unindexed_events AS u (cliente, first_sequence, last_sequence)
		VALUES (NEW.cliente, NEW.sequence - NEW.sequence % 256, NEW.sequence)
		ON CONFLICT (cliente, first_sequence) DO UPDATE SET last_sequence = GREATEST(u.last_sequence, excluded.last_sequence);
	END IF;
	RETURN NULL;
END
$$;
-- +goose StatementEnd
-- Postgres compiles the condition for each statement, so the list of names is in the function.
CREATE TRIGGER events_unindexed AFTER INSERT ON events FOR EACH ROW WHEN (NEW.indexed IS NULL) EXECUTE FUNCTION queue_unindexed_event();

-- +goose StatementBegin
CREATE FUNCTION forget_unindexed_events() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	DELETE FROM unindexed_events WHERE cliente = OLD.cliente;
	RETURN NULL;
END
$$;
-- +goose StatementEnd
-- A foreign key would reject the events of an account that has no row in clientes.
CREATE TRIGGER clientes_unindexed AFTER DELETE ON clientes FOR EACH ROW EXECUTE FUNCTION forget_unindexed_events();

-- Messages may be inserted in any order.
-- +goose StatementBegin
CREATE FUNCTION add_to_chat() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	IF NEW.kind < 2 AND NEW.chat <> '' AND NEW.chat NOT LIKE '%@broadcast' THEN
		INSERT INTO chats AS c (cliente, chat, last_sequence, last_position, last_incoming, read_position)
		VALUES (NEW.cliente, NEW.chat, NEW.sequence, NEW.position,
			CASE WHEN NEW.kind = 0 THEN NEW.position ELSE 0 END, CASE WHEN NEW.seen THEN NEW.position ELSE 0 END)
		ON CONFLICT (cliente, chat) DO UPDATE SET
			last_sequence = CASE WHEN (excluded.last_position, excluded.last_sequence) > (c.last_position, c.last_sequence)
				THEN excluded.last_sequence ELSE c.last_sequence END,
			last_position = GREATEST(c.last_position, excluded.last_position),
			last_incoming = GREATEST(c.last_incoming, excluded.last_incoming),
			read_position = GREATEST(c.read_position, excluded.read_position)
		WHERE excluded.last_position >= c.last_position OR excluded.last_incoming > c.last_incoming
			OR excluded.read_position > c.read_position;
	ELSIF NEW.seen THEN
		UPDATE chats SET read_position = NEW.position WHERE cliente = NEW.cliente AND chat = NEW.chat AND read_position < NEW.position;
	END IF;
	RETURN NULL;
END
$$;
-- +goose StatementEnd
CREATE TRIGGER messages_inserted AFTER INSERT ON messages FOR EACH ROW EXECUTE FUNCTION add_to_chat();

-- The chat is locked only if its row refers to the deleted message, so retention doesn't delay active chats. An insert locks it too, and
-- each statement here has a new snapshot, so no message is missed. The replacements are locked, because a transaction that is deleting
-- one of them doesn't see that the chat now refers to it.
-- +goose StatementBegin
CREATE FUNCTION remove_from_chat() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
	c chats%ROWTYPE;
BEGIN
	SELECT * INTO c FROM chats
	WHERE cliente = OLD.cliente AND chat = OLD.chat AND (last_sequence = OLD.sequence OR last_incoming = OLD.position) FOR UPDATE;
	IF NOT FOUND THEN
		RETURN NULL;
	END IF;
	IF c.last_sequence = OLD.sequence THEN
		SELECT sequence, position INTO c.last_sequence, c.last_position FROM messages
		WHERE cliente = OLD.cliente AND chat = OLD.chat AND kind < 2 ORDER BY position DESC, sequence DESC LIMIT 1 FOR KEY SHARE;
		IF NOT FOUND THEN
			DELETE FROM chats WHERE cliente = OLD.cliente AND chat = OLD.chat;
			RETURN NULL;
		END IF;
	END IF;
	IF c.last_incoming = OLD.position THEN
		SELECT position INTO c.last_incoming FROM messages
		WHERE cliente = OLD.cliente AND chat = OLD.chat AND kind < 2 AND kind <> 1 AND position <= OLD.position
		ORDER BY position DESC LIMIT 1 FOR KEY SHARE;
	END IF;
	UPDATE chats SET last_sequence = c.last_sequence, last_position = c.last_position, last_incoming = COALESCE(c.last_incoming, 0)
	WHERE cliente = OLD.cliente AND chat = OLD.chat;
	RETURN NULL;
END
$$;
-- +goose StatementEnd
CREATE TRIGGER messages_deleted AFTER DELETE ON messages FOR EACH ROW WHEN (OLD.kind < 2) EXECUTE FUNCTION remove_from_chat();
