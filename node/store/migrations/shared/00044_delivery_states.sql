-- +goose Up

ALTER TABLE deliveries RENAME TO webhook_cursors;

-- The events that a webhook's cursor has passed, and that its endpoint hasn't accepted (account.Delivery).
CREATE TABLE webhook_deliveries (
	webhook       TEXT    NOT NULL,
	cliente       BIGINT  NOT NULL,
	sequence      BIGINT  NOT NULL,            -- of the first event
	events        TEXT    NOT NULL,            -- the sequence numbers of all events, as a JSON array
	event         TEXT    NOT NULL DEFAULT '', -- the name that the endpoint gets
	event_id      TEXT    NOT NULL,
	chat          BIGINT  NOT NULL DEFAULT 0,  -- a hash that is equal for deliveries that keep their order; 0: none
	state         TEXT    NOT NULL,            -- waiting, retrying or dead
	number        BIGINT  NOT NULL,            -- when its owner last stored it, in nanoseconds since 1970
	tries         INTEGER NOT NULL,
	attempts      INTEGER NOT NULL DEFAULT 0,
	first_attempt BIGINT  NOT NULL DEFAULT 0,
	status        INTEGER NOT NULL,            -- of the last response; 0: there was none
	reason        TEXT    NOT NULL,
	PRIMARY KEY (webhook, cliente, sequence)
);

INSERT INTO webhook_deliveries
SELECT webhook, cliente, sequence,
	'[' || CASE WHEN members = '' THEN CAST(sequence AS TEXT) ELSE replace(members, ' ', ',') END || ']',
	CASE WHEN members <> '' THEN 'message.burst'
		ELSE COALESCE((SELECT e.event FROM events e WHERE e.cliente = l.cliente AND e.sequence = l.sequence), '') END,
	event_id, chat_hash, CASE WHEN NOT marked THEN 'dead' WHEN tries = 0 THEN 'waiting' ELSE 'retrying' END,
	number, tries, attempts, first_attempt, status, reason
FROM dead_letters l;
DROP TABLE dead_letters;

CREATE INDEX webhook_deliveries_number ON webhook_deliveries (webhook, number);
CREATE INDEX webhook_deliveries_pending ON webhook_deliveries (cliente) WHERE state <> 'dead';
