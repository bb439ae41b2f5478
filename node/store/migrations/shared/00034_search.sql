-- +goose Up

-- The search index: see "Search" in DESIGN.md. A block of 512 sequence numbers has one row for each bucket, or none. The rows are never
-- updated, and go with the block's last message, whichever release deletes it.
CREATE TABLE search_terms (
	cliente       BIGINT NOT NULL,
	bucket        BIGINT NOT NULL,
	block         BIGINT NOT NULL, -- sequence / 512
	last_sequence BIGINT NOT NULL, -- the block's last row in messages
	oldest        BIGINT NOT NULL, -- with newest, the range of the positions of the messages that the block has or edits
	newest        BIGINT NOT NULL,
	postings      BYTEA  NOT NULL, -- see node/events/search/postings.go
	PRIMARY KEY (cliente, bucket, block),
	FOREIGN KEY (cliente, last_sequence) REFERENCES messages (cliente, sequence) ON DELETE CASCADE
);
CREATE INDEX search_terms_by_sequence ON search_terms (cliente, last_sequence);
