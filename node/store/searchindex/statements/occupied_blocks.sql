-- Reads the numbers of the blocks in which account $1 has a message or a change, newest first, with one index lookup for each. $2 is the
-- size of a block.
WITH RECURSIVE occupied (block) AS (
	SELECT (SELECT sequence FROM messages WHERE cliente = $1::bigint ORDER BY sequence DESC LIMIT 1) / $2::bigint
	UNION ALL
	SELECT (SELECT sequence FROM messages WHERE cliente = $1::bigint AND sequence < occupied.block * $2::bigint
		ORDER BY sequence DESC LIMIT 1) / $2::bigint
	FROM occupied WHERE block IS NOT NULL
)
SELECT block FROM occupied WHERE block IS NOT NULL ORDER BY block DESC
