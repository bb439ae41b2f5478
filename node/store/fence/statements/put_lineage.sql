-- Writes down which database this is, where the row says that it was system $1 on timeline $2.
-- why WHERE: nodes that notice a failover at the same moment begin one new generation, not one each.
-- why CASE: on another timeline acknowledged writes may be missing, so that tokens must be above all that were given before.
UPDATE birth SET
	system_id = (SELECT system_identifier::text FROM pg_control_system()),
	timeline = ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::bigint,
	generation = generation
		+ CASE WHEN timeline IN (0, ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::bigint) THEN 0 ELSE 1 END,
	born = born AND timeline IN (0, ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::bigint)
WHERE id = 1 AND system_id = $1 AND timeline = $2 AND system_id IN ('', (SELECT system_identifier::text FROM pg_control_system()))
