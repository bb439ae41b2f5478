-- Returns a row for account 0 with the cluster's generation and whether this is still the cluster's database, and a row
-- for each account whose fence belongs to process $1.
SELECT 0, generation, system_id IN ('', (SELECT system_identifier::text FROM pg_control_system()))
	AND timeline IN (0, ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::bigint) FROM birth
UNION ALL SELECT cliente, generation, true FROM fences WHERE incarnation = $1
