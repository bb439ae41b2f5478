-- Reads the generation of the cluster, and whether this is still its database (as cliente 0); then each cliente whose
-- fence is process $1's.
SELECT 0, generation, system_id IN ('', (SELECT system_identifier::text FROM pg_control_system()))
	AND timeline IN (0, ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::bigint) FROM birth
UNION ALL SELECT cliente, generation, true FROM fences WHERE incarnation = $1
