-- +goose Up

-- The progress of the import that follows each account's last link (account.HistoryImport).
CREATE TABLE history_imports (
	cliente         BIGINT  PRIMARY KEY,
	state           TEXT    NOT NULL,
	imported        BIGINT  NOT NULL,
	skipped         BIGINT  NOT NULL,
	has_all_recent  BOOLEAN NOT NULL,
	has_full_chunk  BOOLEAN NOT NULL,
	has_lost_chunk  BOOLEAN NOT NULL,
	updated_at      BIGINT  NOT NULL
);
