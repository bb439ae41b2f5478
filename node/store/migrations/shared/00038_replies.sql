-- +goose Up

-- A person's reply, which goes ahead of the other items. Older nodes send it like any other item.
ALTER TABLE outbox_items ADD COLUMN reply BOOLEAN NOT NULL DEFAULT false;
CREATE INDEX outbox_items_replies ON outbox_items (cliente, send_at, id) WHERE reply AND state IN ('queued', 'sending');

-- Read receipts were sent for the incoming messages up to this position. Older nodes don't raise it, which only repeats receipts.
ALTER TABLE chats ADD COLUMN receipt_position BIGINT NOT NULL DEFAULT 0;
