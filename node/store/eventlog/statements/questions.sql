-- Reads the $2 latest questions of account $1, in the same form as device.sql.
SELECT json_agg(json_build_array(chat, message, asked_at)) FROM (
	SELECT chat, message, asked_at FROM questions WHERE cliente = $1::bigint ORDER BY asked_at DESC LIMIT $2
) AS q
