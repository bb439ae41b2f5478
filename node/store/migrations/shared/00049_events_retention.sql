-- +goose Up

-- The last --events-retention that a node was given, in microseconds. 0 means forever, and NULL that no node has had the flag.
ALTER TABLE birth ADD COLUMN events_retention BIGINT;
