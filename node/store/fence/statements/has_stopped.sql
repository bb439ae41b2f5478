-- Reports whether the former owner of account $1 is recorded as stopped, in the fence or in its process's heartbeat.
SELECT f.former_generation < f.stopped_generation OR f.former_generation = f.stopped_generation AND f.former_revision <= f.stopped_revision
	OR COALESCE(f.former_generation < n.stopped_generation
		OR f.former_generation = n.stopped_generation AND f.former_revision <= n.stopped_revision, false)
FROM fences f LEFT JOIN notes n ON n.incarnation = f.former_incarnation WHERE f.cliente = $1
