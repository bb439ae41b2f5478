-- Queues the dead letters of webhook $1 and account $2 (0: all accounts) with a number in ($3, $4] again.
UPDATE webhook_deliveries SET state = 'waiting'
WHERE webhook = $1 AND number > $3::bigint AND number <= $4::bigint AND state = 'dead' AND $2::bigint IN (0, cliente)
