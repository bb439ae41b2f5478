-- +goose Up

-- The recipients of the statuses that an account has posted. The table refers to settings, so its rows also go when an older node deletes
-- the account.
CREATE TABLE story_recipients (
	cliente   BIGINT  NOT NULL REFERENCES settings ON DELETE CASCADE,
	story     TEXT    NOT NULL, -- the author's LID and the message ID
	person    TEXT    NOT NULL, -- a hash of the recipient's LID, because the daily count must outlast the deletion of a person's data
	lid       TEXT    NOT NULL, -- a JID; '' once the person's data is deleted
	posted_at BIGINT  NOT NULL,
	deleted   BOOLEAN NOT NULL DEFAULT false, -- the status is no longer sent again after a retry receipt
	PRIMARY KEY (cliente, story, person)
);
CREATE INDEX story_recipients_posted ON story_recipients (posted_at);
