-- Marks the dead letters of webhook $1 and cliente $2 (0: all clientes) with a number above $3 and up to $4.
UPDATE dead_letters SET marked = true
WHERE webhook = $1 AND number > $3::bigint AND number <= $4::bigint AND NOT marked AND $2::bigint IN (0, cliente)
