-- Reads the delivery levels that the log of account $1 has for the sent message $2. The send itself is level 0.
SELECT CASE WHEN identity = 'sent:' || $2::text THEN '0' ELSE substr(identity, length('ack:' || $2::text || ':') + 1) END, happened_at
FROM events WHERE cliente = $1 AND identity IN ('sent:' || $2::text, 'ack:' || $2::text || ':-1', 'ack:' || $2::text || ':1',
	'ack:' || $2::text || ':2', 'ack:' || $2::text || ':3', 'ack:' || $2::text || ':4')
