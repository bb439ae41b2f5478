-- Allows the owner of account $1 with token ($2, $3) to start, if the former owner has stopped.
--
-- If $4 is true, the caller knows that. Otherwise the database must confirm it. Either the former owner is recorded as
-- stopped, in the fence or in its process's heartbeat, or that process hasn't renewed its heartbeat for $5
-- microseconds, and so has ended its sessions on its own.
UPDATE fences SET settled = true
WHERE cliente = $1 AND generation = $2 AND revision = $3 AND (
	$4::boolean
	OR former_generation < stopped_generation OR former_generation = stopped_generation AND former_revision <= stopped_revision
	OR NOT EXISTS (
		SELECT 1 FROM notes
		WHERE incarnation = former_incarnation AND noted_at > (extract(epoch FROM clock_timestamp()) * 1000000)::bigint - $5::bigint
			AND (stopped_generation < former_generation OR stopped_generation = former_generation AND stopped_revision < former_revision)
	)
)
