-- +goose Up

-- Numbers that WhatsApp knows in another national form than people write them: Argentina's with the 9, Brazil's without the ninth
-- digit. All accounts share what one has found out.
CREATE TABLE number_forms (
	asked      TEXT   PRIMARY KEY,
	known      TEXT   NOT NULL, -- '': not known any more
	checked_at BIGINT NOT NULL
);
CREATE INDEX number_forms_checked ON number_forms (checked_at);
