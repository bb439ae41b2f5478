-- +goose Up

-- Why an account's address book must be fetched in full. Both are cleared when the names of a full fetch are stored.
ALTER TABLE clientes ADD COLUMN address_book_partial BOOLEAN NOT NULL DEFAULT false;
ALTER TABLE clientes ADD COLUMN address_book_too_large BOOLEAN NOT NULL DEFAULT false;
