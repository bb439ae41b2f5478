-- +goose Up

-- The people and groups that a Chatwoot bridge has made contacts for.
CREATE TABLE chatwoot_contacts (
	webhook    TEXT   NOT NULL REFERENCES webhooks ON DELETE CASCADE,
	source_id  TEXT   NOT NULL, -- random, because it lets anyone read the conversation who also knows the inbox's identifier
	cliente    BIGINT NOT NULL,
	chat       TEXT   NOT NULL, -- a JID: the number's if it is known
	lid        TEXT   NOT NULL, -- a JID, or ''
	contact_id BIGINT NOT NULL, -- Chatwoot's ID; 0 until it has responded
	PRIMARY KEY (webhook, source_id)
);
CREATE INDEX chatwoot_contacts_chat ON chatwoot_contacts (cliente, chat);
CREATE INDEX chatwoot_contacts_lid ON chatwoot_contacts (cliente, lid);
CREATE INDEX chatwoot_contacts_id ON chatwoot_contacts (webhook, contact_id);

-- The WhatsApp messages behind Chatwoot's messages. account.ChatwootMessage describes the columns.
CREATE TABLE chatwoot_messages (
	webhook      TEXT    NOT NULL REFERENCES webhooks ON DELETE CASCADE,
	key          TEXT    NOT NULL,
	cliente      BIGINT  NOT NULL,
	chat         TEXT    NOT NULL,
	whatsapp_id  TEXT    NOT NULL,
	conversation BIGINT  NOT NULL,
	message_id   BIGINT  NOT NULL,
	after_id     BIGINT  NOT NULL,
	unsure_until BIGINT  NOT NULL,
	part         INTEGER NOT NULL,
	attempt      INTEGER NOT NULL,
	ack          INTEGER NOT NULL,
	restored     BOOLEAN NOT NULL,
	created_at   BIGINT  NOT NULL,
	PRIMARY KEY (webhook, key)
);
CREATE INDEX chatwoot_messages_id ON chatwoot_messages (webhook, conversation, message_id);
CREATE INDEX chatwoot_messages_whatsapp ON chatwoot_messages (webhook, whatsapp_id);
CREATE INDEX chatwoot_messages_chat ON chatwoot_messages (cliente, chat);
CREATE INDEX chatwoot_messages_created ON chatwoot_messages (created_at);
