-- +goose Up

-- Makes Postgres assume 100 rows per account, from the next ANALYZE on. If most accounts have only a row or two, it would otherwise
-- prefer any small index that begins with cliente, and read all rows of a busy account for each lookup.
ALTER TABLE events ALTER COLUMN cliente SET (n_distinct = -0.01);
ALTER TABLE messages ALTER COLUMN cliente SET (n_distinct = -0.01);
ALTER TABLE chats ALTER COLUMN cliente SET (n_distinct = -0.01);
