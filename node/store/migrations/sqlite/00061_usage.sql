-- +goose Up

-- Messages by account and day: see "Usage" in DESIGN.md. The tables have no foreign keys, because they outlive their accounts.
CREATE TABLE usage_days (
	cliente         BIGINT NOT NULL,
	day             BIGINT NOT NULL, -- days since 1970, in UTC
	deleted_at      BIGINT NOT NULL, -- when the account was deleted, or 0
	ends_at         BIGINT NOT NULL, -- the end of the day, for the retention; an index on day would mislead the plans of reports
	sent            BIGINT NOT NULL,
	sent_from_phone BIGINT NOT NULL,
	received        BIGINT NOT NULL,
	PRIMARY KEY (cliente, day, deleted_at)
);
CREATE INDEX usage_days_ends ON usage_days (ends_at);

-- The last counted event of each log. An update counts the events that it passes. An insert doesn't, so a row starts at 0.
CREATE TABLE usage_cursors (
	cliente  BIGINT PRIMARY KEY,
	sequence BIGINT NOT NULL
);

-- The provisional messages that were counted, so that their replacements aren't.
CREATE TABLE usage_placeholders (
	cliente    BIGINT NOT NULL,
	message_id TEXT   NOT NULL,
	created_at BIGINT NOT NULL,
	PRIMARY KEY (cliente, message_id)
);
CREATE INDEX usage_placeholders_created ON usage_placeholders (created_at);

CREATE TABLE usage_progress (
	id            INTEGER PRIMARY KEY CHECK (id = 1),
	counted_until BIGINT NOT NULL -- all events that were stored up to this time are counted
);

-- +goose StatementBegin
CREATE TRIGGER usage_cursors_moved AFTER UPDATE ON usage_cursors WHEN NEW.sequence > OLD.sequence BEGIN
	INSERT INTO usage_placeholders (cliente, message_id, created_at)
	SELECT cliente, substr(identity, instr(identity, '/') + 1), created_at FROM events
	WHERE cliente = NEW.cliente AND sequence > OLD.sequence AND sequence <= NEW.sequence
		AND event IN ('message', 'message.sent') AND substr(identity, 1, 1) = '?'
	ON CONFLICT DO NOTHING;

	INSERT INTO usage_days (cliente, day, deleted_at, ends_at, sent, sent_from_phone, received)
	SELECT NEW.cliente, day, 0, (day + 1) * 86400000000, SUM(sent), SUM(sent_from_phone), SUM(received) FROM (
		-- Messages. No text can imitate a field, because its quotes are escaped.
		SELECT created_at / 86400000000 AS day,
			CASE WHEN event = 'message.sent' AND identity LIKE 'sent:%' THEN 1 ELSE 0 END AS sent,
			CASE WHEN event = 'message.sent' AND identity NOT LIKE 'sent:%' THEN 1 ELSE 0 END AS sent_from_phone,
			CASE WHEN event = 'message' THEN 1 ELSE 0 END AS received
		FROM events e
		WHERE cliente = NEW.cliente AND sequence > OLD.sequence AND sequence <= NEW.sequence AND event IN ('message', 'message.sent')
			AND (payload NOT LIKE '%"history":true%' OR payload LIKE '%"missed":true%')
			AND (substr(identity, 1, 1) = '?' OR (SELECT 1 FROM usage_placeholders p
				WHERE p.cliente = e.cliente AND p.message_id = substr(e.identity, instr(e.identity, '/') + 1)) IS NULL)

		UNION ALL
		-- A rejection, 'ack:ID:-1', takes its message out of the day on which it was sent.
		SELECT (SELECT s.created_at / 86400000000 FROM events s WHERE s.cliente = e.cliente
			AND s.identity = 'sent:' || substr(e.identity, 5, length(e.identity) - 7) AND s.event = 'message.sent'), -1, 0, 0
		FROM events e
		WHERE cliente = NEW.cliente AND sequence > OLD.sequence AND sequence <= NEW.sequence AND event = 'message.ack' AND identity LIKE '%:-1'

		UNION ALL
		-- A retry has no event of its own, so the first receipt after a rejection counts the message again.
		SELECT created_at / 86400000000, 1, 0, 0 FROM (
			SELECT cliente, sequence, created_at, substr(rtrim(identity, '1234'), 5) AS id_colon FROM events
			WHERE cliente = NEW.cliente AND sequence > OLD.sequence AND sequence <= NEW.sequence AND event = 'message.ack'
		) AS a
		WHERE CASE WHEN (SELECT 1 FROM events r WHERE r.cliente = a.cliente AND r.identity = 'ack:' || id_colon || '-1') = 1 THEN
			(SELECT event FROM events s WHERE s.cliente = a.cliente AND s.identity = 'sent:' || rtrim(id_colon, ':')) = 'message.sent'
			AND a.sequence = COALESCE(
				(SELECT sequence FROM events r WHERE r.cliente = a.cliente AND r.identity = 'ack:' || id_colon || '1'),
				(SELECT sequence FROM events r WHERE r.cliente = a.cliente AND r.identity = 'ack:' || id_colon || '2'),
				(SELECT sequence FROM events r WHERE r.cliente = a.cliente AND r.identity = 'ack:' || id_colon || '3'),
				a.sequence)
		END
	) AS counts WHERE day IS NOT NULL GROUP BY day
	ON CONFLICT (cliente, day, deleted_at) DO UPDATE SET sent = usage_days.sent + excluded.sent,
		sent_from_phone = usage_days.sent_from_phone + excluded.sent_from_phone, received = usage_days.received + excluded.received;
END;
-- +goose StatementEnd

-- No event is deleted before it is counted, and no rejected message before its receipts are. Counting far ahead covers those receipts.
-- Other events count only a little ahead, to save updates, because one deletion may span a thousand accounts.
-- +goose StatementBegin
CREATE TRIGGER events_deleted BEFORE DELETE ON events WHEN OLD.event IN ('message', 'message.sent', 'message.ack') AND (
	OLD.sequence > COALESCE((SELECT sequence FROM usage_cursors WHERE cliente = OLD.cliente), 0) OR OLD.event = 'message.sent'
		AND (SELECT 1 FROM events WHERE cliente = OLD.cliente AND identity = 'ack:' || substr(OLD.identity, 6) || ':-1') = 1
) BEGIN
	INSERT INTO usage_cursors (cliente, sequence) VALUES (OLD.cliente, 0) ON CONFLICT DO NOTHING;
	UPDATE usage_cursors SET sequence = MAX(sequence, (
		SELECT e.sequence FROM events e WHERE e.cliente = OLD.cliente AND e.sequence <= OLD.sequence + COALESCE(
			(SELECT 1000 FROM events r WHERE r.cliente = OLD.cliente AND r.identity = 'ack:' || substr(OLD.identity, 6) || ':-1'), 16)
		ORDER BY e.sequence DESC LIMIT 1
	)) WHERE cliente = OLD.cliente;
END;
-- +goose StatementEnd

-- An account's events are deleted before its row, so its counts are complete here. The next account with its ID starts new rows.
-- +goose StatementBegin
CREATE TRIGGER clientes_usage AFTER DELETE ON clientes BEGIN
	DELETE FROM usage_placeholders WHERE cliente = OLD.cliente;
	UPDATE usage_days SET deleted_at = CAST(unixepoch('subsec') * 1000000 AS INTEGER) WHERE cliente = OLD.cliente AND deleted_at = 0;
END;
-- +goose StatementEnd
