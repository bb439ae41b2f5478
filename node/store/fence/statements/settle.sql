-- Lets the owner under token ($2, $3) start: cliente $1's former owner runs no more. $4: the caller knows that already.
-- why OR: else the store must know. The former owner has said that it stopped, in the fence or in its process's note; or that
--   process has not renewed its note for $5 microseconds, and so has ended its sessions by itself.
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
