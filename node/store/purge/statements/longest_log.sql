-- Reads the account with the longest log that is growing, if that log spans more than $1 sequence numbers, and the sequence number up to
-- which it must be trimmed. The span leaves out the gaps of restores, which have $2 numbers each.
--
-- A log is growing if it has one of the latest 5,000 events, so the cost doesn't depend on the number of accounts. The faster a log grows,
-- the more often it is among them.
WITH growing AS MATERIALIZED (
	SELECT cliente, MAX(sequence) AS highest FROM (
		SELECT cliente, sequence FROM events ORDER BY created_at DESC LIMIT 5000
	) AS latest WHERE sequence > $1::bigint GROUP BY cliente
), logs AS MATERIALIZED (
	SELECT cliente, (SELECT MIN(sequence) FROM events e WHERE e.cliente = growing.cliente) AS lowest, highest FROM growing
)
SELECT cliente, lowest + (highest - lowest) % $2::bigint - $1::bigint FROM logs
WHERE (highest - lowest) % $2::bigint >= $1::bigint ORDER BY (highest - lowest) % $2::bigint DESC LIMIT 1
