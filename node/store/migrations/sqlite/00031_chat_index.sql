-- +goose Up

-- The index of messages and chats: see "The index" in DESIGN.md. It has its own tables, so that this migration neither reads nor
-- rewrites events.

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
) WITHOUT ROWID;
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
) WITHOUT ROWID;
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
CREATE TRIGGER events_unindexed AFTER INSERT ON events WHEN NEW.indexed IS NULL
	AND NEW.event IN ('message', 'message.sent', 'message.edited', 'message.revoked', 'message.reaction', 'call.received', 'call.ended')
BEGIN
	INSERT INTO unindexed_events (cliente, first_sequence, last_sequence)
	VALUES (NEW.cliente, NEW.sequence - NEW.sequence % 256, NEW.sequence)
	ON CONFLICT (cliente, first_sequence) DO UPDATE SET last_sequence = max(last_sequence, excluded.last_sequence);
END;
-- +goose StatementEnd

-- A foreign key would reject the events of an account that has no row in clientes.
-- +goose StatementBegin
CREATE TRIGGER clientes_unindexed AFTER DELETE ON clientes BEGIN
	DELETE FROM unindexed_events WHERE cliente = OLD.cliente;
END;
-- +goose StatementEnd

-- Messages may be inserted in any order.
-- +goose StatementBegin
CREATE TRIGGER messages_inserted AFTER INSERT ON messages WHEN NEW.kind < 2 AND NEW.chat <> '' AND NEW.chat NOT GLOB '*@broadcast' BEGIN
	INSERT INTO chats (cliente, chat, last_sequence, last_position, last_incoming, read_position)
	VALUES (NEW.cliente, NEW.chat, NEW.sequence, NEW.position,
		CASE WHEN NEW.kind = 0 THEN NEW.position ELSE 0 END, CASE WHEN NEW.seen THEN NEW.position ELSE 0 END)
	ON CONFLICT (cliente, chat) DO UPDATE SET
		last_sequence = CASE WHEN (excluded.last_position, excluded.last_sequence) > (last_position, last_sequence)
			THEN excluded.last_sequence ELSE last_sequence END,
		last_position = max(last_position, excluded.last_position),
		last_incoming = max(last_incoming, excluded.last_incoming),
		read_position = max(read_position, excluded.read_position)
	WHERE excluded.last_position >= last_position OR excluded.last_incoming > last_incoming OR excluded.read_position > read_position;
END;
-- +goose StatementEnd

-- +goose StatementBegin
CREATE TRIGGER messages_changed AFTER INSERT ON messages WHEN NEW.kind >= 2 AND NEW.seen BEGIN
	UPDATE chats SET read_position = NEW.position WHERE cliente = NEW.cliente AND chat = NEW.chat AND read_position < NEW.position;
END;
-- +goose StatementEnd

-- +goose StatementBegin
CREATE TRIGGER messages_deleted AFTER DELETE ON messages WHEN OLD.kind < 2 AND EXISTS (
	SELECT 1 FROM chats WHERE cliente = OLD.cliente AND chat = OLD.chat AND (last_sequence = OLD.sequence OR last_incoming = OLD.position)
) BEGIN
	DELETE FROM chats WHERE cliente = OLD.cliente AND chat = OLD.chat
		AND NOT EXISTS (SELECT 1 FROM messages INDEXED BY messages_by_chat WHERE cliente = OLD.cliente AND chat = OLD.chat AND kind < 2);
	UPDATE chats SET
		(last_sequence, last_position) = (SELECT sequence, position FROM messages INDEXED BY messages_by_chat
			WHERE cliente = OLD.cliente AND chat = OLD.chat AND kind < 2 ORDER BY position DESC, sequence DESC LIMIT 1),
		last_incoming = COALESCE((SELECT position FROM messages INDEXED BY messages_by_chat
			WHERE cliente = OLD.cliente AND chat = OLD.chat AND kind < 2 AND kind <> 1 AND position <= chats.last_incoming
			ORDER BY position DESC LIMIT 1), 0)
	WHERE cliente = OLD.cliente AND chat = OLD.chat;
END;
-- +goose StatementEnd
