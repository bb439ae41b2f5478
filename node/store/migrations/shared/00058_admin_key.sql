-- +goose Up

ALTER TABLE birth ADD COLUMN admin_key TEXT NOT NULL DEFAULT ''; -- refers to the key in --admin-key-file; '' if there is none
