-- +goose Up

-- Until when WhatsApp lets the account start no new chats, in microseconds since 1970; 0: no limit is known.
ALTER TABLE clientes ADD COLUMN chats_locked_until BIGINT NOT NULL DEFAULT 0; -- because of a lock
ALTER TABLE clientes ADD COLUMN chats_capped_until BIGINT NOT NULL DEFAULT 0; -- because the quota is used up
ALTER TABLE clientes ADD COLUMN chats_limited_jid TEXT NOT NULL DEFAULT '';   -- both apply only while this equals jid

-- The latest version of WhatsApp Web with which any node has logged in, such as 2.3000.1046691727.
ALTER TABLE birth ADD COLUMN web_version TEXT NOT NULL DEFAULT '';
