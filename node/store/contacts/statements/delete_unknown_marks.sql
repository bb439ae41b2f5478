-- Deletes the rows for account 0 of those LIDs $1 whose pair is gone, because it was deleted or replaced.
DELETE FROM known_numbers WHERE cliente = 0 AND lid = ANY ($1::text[])
	AND (SELECT 1 FROM whatsmeow_lid_map m WHERE m.lid = known_numbers.lid AND m.pn = known_numbers.pn) IS NULL
