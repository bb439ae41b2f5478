-- +goose Up

-- 0 unless the chat waits for a person. The rows of one person have the same value, and aren't pruned while it is set.
ALTER TABLE bot_pauses ADD COLUMN needs_person_since BIGINT NOT NULL DEFAULT 0;
CREATE INDEX bot_pauses_waiting ON bot_pauses (cliente, needs_person_since) WHERE needs_person_since > 0;

DROP INDEX bot_pauses_end;
CREATE INDEX bot_pauses_end ON bot_pauses (ends_at) WHERE needs_person_since = 0;
