-- Reads why cliente $1 has no device: a restriction, or a row that should be there; for how long it rests,
-- and why; the state that was told last; what an operator wants; what the last session has said
-- of itself; and what is set for it.
SELECT jid, restriction, restriction_reason, restricted_at,
	(SELECT rests_until - (extract(epoch FROM clock_timestamp()) * 1000000)::bigint FROM crashes x
		WHERE x.cliente = c.cliente AND rests_until > (extract(epoch FROM clock_timestamp()) * 1000000)::bigint),
	(SELECT cause FROM crashes x WHERE x.cliente = c.cliente),
	(SELECT s.payload FROM events s WHERE s.cliente = c.cliente AND s.event = 'session.status' ORDER BY s.sequence DESC LIMIT 1),
	desired,
	(SELECT snapshot FROM states l WHERE l.cliente = c.cliente),
	(SELECT json_build_array(t.settings, t.online::integer, t.watched) FROM settings t WHERE t.cliente = c.cliente)
FROM clientes c WHERE cliente = $1
