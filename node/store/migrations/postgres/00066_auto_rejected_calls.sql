-- +goose Up

-- A call that the setting reject_calls has rejected counts as missed, because nobody could answer it.
-- +goose StatementBegin
CREATE OR REPLACE FUNCTION add_missed_call() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
	e record;
BEGIN
	SELECT indexed, payload, happened_at INTO e FROM events WHERE cliente = NEW.cliente AND sequence >= NEW.sequence ORDER BY sequence LIMIT 1;
	IF e.indexed AND (e.payload LIKE '%"missed":true%' OR e.payload LIKE '%"auto_rejected":true%') AND NEW.chat NOT LIKE '%@g.us' THEN
		UPDATE missed_calls SET is_last = NULL WHERE cliente = NEW.cliente AND chat = NEW.chat AND is_last IS NOT NULL;
		INSERT INTO missed_calls (cliente, sequence, position, ended_at, chat)
		VALUES (NEW.cliente, NEW.sequence, NEW.position, e.happened_at, NEW.chat);
	END IF;
	RETURN NULL;
END
$$;
-- +goose StatementEnd
