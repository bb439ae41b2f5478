-- +goose Up

-- Settings that older nodes would drop from the JSON in the column settings.
ALTER TABLE settings ADD COLUMN sending_rules TEXT NOT NULL DEFAULT '{}';    -- JSON (account.SendingRules)
ALTER TABLE settings ADD COLUMN has_opt_outs BOOLEAN NOT NULL DEFAULT false; -- if false, sends don't read opt_outs

-- Until when the outbox starts no chat, because WhatsApp rejected one. It applies only while chats_limited_jid equals jid.
ALTER TABLE clientes ADD COLUMN chats_paused_until BIGINT NOT NULL DEFAULT 0;

-- The tables below refer to settings, so their rows also go when an older node deletes the account. They don't refer to clientes, whose
-- row is deleted when a first pairing is abandoned.

-- A row for each account that has used its outbox. Whoever changes several items locks this row first.
CREATE TABLE outbox_queues (
	cliente       BIGINT PRIMARY KEY REFERENCES settings ON DELETE CASCADE,
	due_at        BIGINT NOT NULL, -- when the owner must look at the items next; the largest BIGINT: never
	version       BIGINT NOT NULL, -- the time of the last change by a caller, raised if necessary so that it always grows
	paced_until   BIGINT NOT NULL, -- no item is sent before this time
	open_items    BIGINT NOT NULL, -- the number of unfinished items, kept here so that acceptance need not count them
	file_bytes    BIGINT NOT NULL DEFAULT 0 -- the total size of the account's rows in outbox_files, for the same reason
);
CREATE INDEX outbox_queues_due ON outbox_queues (due_at);

-- Messages that callers have added to the outbox. The table outbox is unrelated: it holds incoming messages of schema 4.
CREATE TABLE outbox_items (
	cliente       BIGINT NOT NULL REFERENCES outbox_queues ON DELETE CASCADE,
	id            TEXT   NOT NULL, -- made from the account and created_at, so it sorts in the order of acceptance
	key           TEXT   NOT NULL, -- the caller's idempotency key, or a generated one
	body_hash     BYTEA  NOT NULL,
	state         TEXT   NOT NULL, -- account.OutboxState
	recipient     TEXT   NOT NULL, -- as the caller wrote it
	chat          TEXT   NOT NULL, -- account.ChatKey
	tag           TEXT   NOT NULL,
	phone         TEXT   NOT NULL, -- the account's number at acceptance; '' if it never had one
	api_key       TEXT   NOT NULL, -- refers to the caller's API key; '' if none was required
	created_at    BIGINT NOT NULL,
	send_at       BIGINT NOT NULL,
	expires_at    BIGINT NOT NULL,
	deadline      BIGINT NOT NULL, -- when the item expires or is given up: expires_at, extended when its send is reserved
	message_id    TEXT    NOT NULL DEFAULT '',    -- set when the send is reserved
	attempts      INTEGER NOT NULL DEFAULT 0,     -- attempts that ended in a temporary error
	retry_at      BIGINT  NOT NULL DEFAULT 0,     -- no attempt before this time; 0 if none was postponed
	held          BOOLEAN NOT NULL DEFAULT false, -- it waits until the account may start chats again
	waiting_for   TEXT    NOT NULL DEFAULT '',    -- account.WaitReason
	error_code    TEXT    NOT NULL DEFAULT '',
	error_message TEXT    NOT NULL DEFAULT '',
	finished_at   BIGINT  NOT NULL DEFAULT 0,     -- 0 while the state is queued or sending
	unreported    BOOLEAN NOT NULL DEFAULT false, -- the owner has yet to store its event outbox.failed
	message       BYTEA, -- JSON; NULL once the item is finished
	PRIMARY KEY (cliente, id)
);
-- A planner that doesn't know how long an account's queue is takes any index that begins with cliente. So the indexes begin with another
-- column, or have different conditions even where they cover the same rows. A statement selects one by repeating its condition.
CREATE UNIQUE INDEX outbox_items_key ON outbox_items (key, cliente);
-- Unfinished items.
CREATE INDEX outbox_items_order ON outbox_items (cliente, held, send_at, id) WHERE finished_at = 0;
CREATE INDEX outbox_items_deadline ON outbox_items (cliente, deadline) WHERE message IS NOT NULL;
-- Postponed items.
CREATE INDEX outbox_items_postponed ON outbox_items (chat, cliente) WHERE retry_at > 0;
CREATE INDEX outbox_items_retry ON outbox_items (cliente, retry_at) WHERE waiting_for <> '';
-- Items in any state.
CREATE INDEX outbox_items_tag ON outbox_items (cliente, tag, id) WHERE tag <> '';
CREATE INDEX outbox_items_unreported ON outbox_items (cliente, id) WHERE unreported;
CREATE INDEX outbox_items_finished ON outbox_items (finished_at) WHERE finished_at > 0;

-- The uploaded files of unfinished items, once per account, in parts.
CREATE TABLE outbox_files (
	cliente BIGINT NOT NULL REFERENCES outbox_queues ON DELETE CASCADE,
	sha256  TEXT   NOT NULL, -- of the whole file, in hex
	part    BIGINT NOT NULL DEFAULT 0,
	size    BIGINT NOT NULL, -- of this part
	content BYTEA  NOT NULL,
	PRIMARY KEY (cliente, sha256, part)
);

-- Which unfinished item needs which file. A file is deleted with its last row here.
CREATE TABLE outbox_item_files (
	cliente BIGINT NOT NULL REFERENCES outbox_queues ON DELETE CASCADE,
	item    TEXT   NOT NULL,
	sha256  TEXT   NOT NULL,
	PRIMARY KEY (cliente, sha256, item)
);
CREATE INDEX outbox_item_files_item ON outbox_item_files (item);

-- People who must get no messages from an account. Addresses are digits, or '' if they are unknown.
CREATE TABLE opt_outs (
	cliente     BIGINT NOT NULL REFERENCES settings ON DELETE CASCADE,
	phone       TEXT   NOT NULL,
	other_phone TEXT   NOT NULL, -- the other national form of phone
	lid         TEXT   NOT NULL,
	source      TEXT   NOT NULL, -- account.OptOutSource
	created_at  BIGINT NOT NULL,
	PRIMARY KEY (cliente, phone, lid)
);
CREATE INDEX opt_outs_other_phone ON opt_outs (cliente, other_phone);
CREATE INDEX opt_outs_lid ON opt_outs (cliente, lid);

-- The chats that an account with the setting new_chats_per_day has started. Rows count for 24 hours. The addresses are those of
-- opt_outs, but hashed, because the count must outlast the deletion of a person's data.
CREATE TABLE new_chats (
	cliente     BIGINT NOT NULL REFERENCES settings ON DELETE CASCADE,
	phone       TEXT   NOT NULL,
	other_phone TEXT   NOT NULL,
	lid         TEXT   NOT NULL,
	started_at  BIGINT NOT NULL,
	PRIMARY KEY (cliente, phone, lid)
);
CREATE INDEX new_chats_other_phone ON new_chats (cliente, other_phone);
CREATE INDEX new_chats_lid ON new_chats (cliente, lid);
CREATE INDEX new_chats_started ON new_chats (started_at);
