-- +goose Up

-- The value of read_position before it last rose. A rejected reply returns to it.
ALTER TABLE chats ADD COLUMN previous_read_position BIGINT NOT NULL DEFAULT 0;
-- How many of the messages that the phone counts as unread have yet to be imported.
ALTER TABLE chats ADD COLUMN missing_unread BIGINT NOT NULL DEFAULT 0;

-- +goose StatementBegin
CREATE TRIGGER chats_read AFTER UPDATE OF read_position ON chats WHEN NEW.read_position > OLD.read_position
BEGIN
	UPDATE chats SET previous_read_position = OLD.read_position, missing_unread = 0 WHERE cliente = NEW.cliente AND chat = NEW.chat;
END;
-- +goose StatementEnd
