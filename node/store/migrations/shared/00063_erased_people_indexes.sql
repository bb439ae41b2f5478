-- +goose Up

-- Each start reads an account's latest mark, and may look for one that isn't cleared. Marks never expire.
CREATE INDEX erased_people_by_time ON erased_people (cliente, erased_at);
CREATE INDEX erased_people_uncleared ON erased_people (cliente) WHERE NOT cleared;
