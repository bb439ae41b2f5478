-- +goose Up

-- The value of read_position before it last rose. A rejected reply returns to it.
ALTER TABLE chats ADD COLUMN previous_read_position BIGINT NOT NULL DEFAULT 0;
-- How many of the messages that the phone counts as unread have yet to be imported.
ALTER TABLE chats ADD COLUMN missing_unread BIGINT NOT NULL DEFAULT 0;

-- +goose StatementBegin
CREATE FUNCTION note_chat_read() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	NEW.previous_read_position := OLD.read_position;
	NEW.missing_unread := 0;
	RETURN NEW;
END
$$;
-- +goose StatementEnd
CREATE TRIGGER chats_read BEFORE UPDATE OF read_position ON chats FOR EACH ROW WHEN (NEW.read_position > OLD.read_position)
EXECUTE FUNCTION note_chat_read();
