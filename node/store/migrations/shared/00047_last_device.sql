-- +goose Up

-- Like jid, but it stays after an unlink, so that the next link can tell whether the number has changed.
ALTER TABLE clientes ADD COLUMN last_device TEXT NOT NULL DEFAULT '';
UPDATE clientes SET last_device = jid WHERE jid IS NOT NULL;
