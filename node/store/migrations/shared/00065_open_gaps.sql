-- +goose Up

-- Release 1.1 leaves these unchanged when it stores another gap. That makes first_linked_at too early, which only recovers less, and
-- messages_resume counts only if it follows messages_until.
ALTER TABLE gaps ADD COLUMN first_linked_at BIGINT NOT NULL DEFAULT 0;
ALTER TABLE gaps ADD COLUMN messages_resume BIGINT NOT NULL DEFAULT 0;

-- How the link of each of an account's former numbers ended (device.endedLink), so that its gap resumes when the number returns.
CREATE TABLE former_links (
	cliente     BIGINT NOT NULL REFERENCES settings (cliente) ON DELETE CASCADE,
	number_hash BYTEA  NOT NULL,
	device_hash BYTEA  NOT NULL, -- of clientes.last_device, unless an import or an earlier release has linked a device since
	unlinked_at BIGINT NOT NULL,
	link        TEXT   NOT NULL,
	PRIMARY KEY (cliente, number_hash)
);
