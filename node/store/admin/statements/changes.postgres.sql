-- Reads the current snapshot, and up to $2 accounts whose last change the snapshot $1 didn't include. The account is NULL if there are
-- none. Transactions commit in any order, so neither a time nor a single transaction ID could serve as the cursor.
--
-- The upper bound skips IDs from another server, which a restored dump contains. ORDER BY makes the planner use the index even if the
-- table has no statistics.
SELECT s::text, c.cliente FROM txid_current_snapshot() s LEFT JOIN (
	SELECT cliente FROM clientes
	WHERE last_change >= txid_snapshot_xmin(NULLIF($1::text, '')::txid_snapshot) AND last_change < txid_snapshot_xmax(txid_current_snapshot())
		AND NOT txid_visible_in_snapshot(last_change, NULLIF($1::text, '')::txid_snapshot)
	ORDER BY last_change LIMIT $2
) c ON true
