-- Reads the chat of each message of account $1 with a sequence number from $2 to $3, and the position of the last change that the account
-- has made to it, such as a reaction, or NULL.
--
-- Each message is looked up separately. With a list or a join, Postgres would read all of the account's rows until it has statistics.
SELECT chat, (SELECT MAX(position) FROM messages c
	WHERE c.cliente = m.cliente AND c.message_id = m.message_id AND c.kind >= 2 AND c.seen AND c.chat = m.chat)
FROM messages m WHERE cliente = $1::bigint AND sequence >= $2::bigint AND sequence <= $3::bigint AND kind <= 1
