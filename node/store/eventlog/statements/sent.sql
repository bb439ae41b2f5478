-- Reads what the log of cliente $1 has of message $2, which was sent from here: that it was (0), and how far it has got.
SELECT CASE WHEN identity = 'sent:' || $2::text THEN '0' ELSE substr(identity, length('ack:' || $2::text || ':') + 1) END, happened_at
FROM events WHERE cliente = $1 AND identity IN ('sent:' || $2::text, 'ack:' || $2::text || ':-1', 'ack:' || $2::text || ':1',
	'ack:' || $2::text || ':2', 'ack:' || $2::text || ':3', 'ack:' || $2::text || ':4')
