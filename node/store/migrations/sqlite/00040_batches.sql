-- +goose Up

-- A paused item is scheduled for its own deadline. So nodes of any release never send it, let later items pass, and expire it on time.
ALTER TABLE outbox_items ADD COLUMN paused_send_at BIGINT NOT NULL DEFAULT 0; -- the real send_at of a paused item; 0 for any other
-- The message of an item that has failed or expired. Older nodes would take a value in the column message for an unfinished item.
ALTER TABLE outbox_items ADD COLUMN failed_message BLOB;
CREATE INDEX outbox_items_chat ON outbox_items (chat, cliente, id) WHERE chat <> '';

CREATE TABLE paused_batches (
	cliente   BIGINT NOT NULL REFERENCES outbox_queues ON DELETE CASCADE,
	tag       TEXT   NOT NULL,
	paused_at BIGINT NOT NULL,
	PRIMARY KEY (cliente, tag)
);

-- A pause covers the items that are added later. A trigger applies it, because older nodes don't know the table.
-- +goose StatementBegin
CREATE TRIGGER outbox_items_added AFTER INSERT ON outbox_items
WHEN NEW.tag <> '' AND NEW.state = 'queued' AND NEW.paused_send_at = 0
	AND EXISTS (SELECT 1 FROM paused_batches WHERE cliente = NEW.cliente AND tag = NEW.tag) BEGIN
	UPDATE outbox_items SET paused_send_at = send_at, send_at = deadline WHERE cliente = NEW.cliente AND id = NEW.id;
END;
-- +goose StatementEnd

-- The error code of the hour's last failed message; '' if it is unknown.
ALTER TABLE message_counts ADD COLUMN last_error TEXT NOT NULL DEFAULT '';

-- The name that the linking page gives the sender of the link; '' for none.
ALTER TABLE link_tokens ADD COLUMN business_name TEXT NOT NULL DEFAULT '';
