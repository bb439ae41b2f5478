-- +goose Up

-- A call that the setting reject_calls has rejected counts as missed, because nobody could answer it.
DROP TRIGGER messages_call;
-- +goose StatementBegin
CREATE TRIGGER messages_call AFTER INSERT ON messages WHEN NEW.kind = 5 AND NEW.chat NOT GLOB '*@g.us' AND EXISTS (
	SELECT 1 FROM events e WHERE cliente = NEW.cliente AND sequence = NEW.sequence AND e.indexed
		AND (payload GLOB '*"missed":true*' OR payload GLOB '*"auto_rejected":true*')
) BEGIN
	UPDATE missed_calls SET is_last = NULL WHERE cliente = NEW.cliente AND chat = NEW.chat AND is_last IS NOT NULL;
	INSERT INTO missed_calls (cliente, sequence, position, ended_at, chat)
	SELECT cliente, sequence, NEW.position, happened_at, NEW.chat FROM events WHERE cliente = NEW.cliente AND sequence = NEW.sequence;
END;
-- +goose StatementEnd
