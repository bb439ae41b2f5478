-- +goose Up

-- Devices that were logged out, or whose account was deleted. Nobody uses their keys any more; what is stored of one may be long, and
-- goes bit by bit.
CREATE TABLE forgotten_devices (
	jid TEXT PRIMARY KEY
);
