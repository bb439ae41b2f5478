-- Records that account $3 knows the pairs of LIDs $1 and phone numbers $2, if they match the stored pairs.
INSERT INTO known_numbers (cliente, lid, pn)
SELECT $3::bigint, v.lid, v.pn FROM unnest($1::text[], $2::text[]) AS v (lid, pn)
WHERE EXISTS (SELECT 1 FROM whatsmeow_lid_map m WHERE m.lid = v.lid AND m.pn = v.pn)
ORDER BY v.lid
ON CONFLICT (cliente, lid) DO UPDATE SET pn = excluded.pn
