-- Deletes the pairs of LIDs $1 that no account knows. Only the row for account 0 proves that known_numbers lists all who know a pair.
--
-- The condition cliente <> 0 selects the index known_numbers_lid.
DELETE FROM whatsmeow_lid_map WHERE lid = ANY ($1::text[])
	AND pn = (SELECT z.pn FROM known_numbers z WHERE z.cliente = 0 AND z.lid = whatsmeow_lid_map.lid)
	AND (SELECT 1 FROM known_numbers k WHERE k.cliente <> 0 AND k.lid = whatsmeow_lid_map.lid AND k.pn = whatsmeow_lid_map.pn LIMIT 1) IS NULL
