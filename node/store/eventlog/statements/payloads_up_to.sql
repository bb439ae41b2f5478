-- Reads the events of account $1 with the sequence numbers $2, newest first. The result ends with the event whose payload brings the
-- total to $3 bytes, because a text may have 256 KB, and anyone can send many.
SELECT sequence, event, payload FROM (
	SELECT sequence, event, payload, SUM(octet_length(payload)) OVER (ORDER BY sequence DESC) - octet_length(payload) AS before
	FROM (SELECT DISTINCT unnest($2::bigint[])) AS wanted (key),
	LATERAL (SELECT * FROM events WHERE cliente = $1::bigint AND sequence >= key ORDER BY sequence LIMIT 1) AS e WHERE sequence = key
) AS found WHERE before < $3::bigint ORDER BY sequence DESC
