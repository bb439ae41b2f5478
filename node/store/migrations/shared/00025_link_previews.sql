-- +goose Up

-- Whether Cloud API texts get link previews. It isn't part of the JSON, because older nodes drop unknown fields when they rewrite that.
ALTER TABLE settings ADD COLUMN link_previews BOOLEAN NOT NULL DEFAULT false;
