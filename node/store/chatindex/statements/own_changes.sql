-- Reads the position of the last change, such as a reaction, that account $1 has made to each chat's messages with the IDs $2.
SELECT chat, MAX(position) FROM messages WHERE cliente = $1::bigint AND message_id = ANY ($2::text[]) AND kind >= 2 AND seen GROUP BY chat
