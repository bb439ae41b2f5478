-- Deletes up to $2 texts of the devices $3 that were sent before $1 (milliseconds since 1970). Which go first is no matter.
-- why the devices are given: the index is by device and time, and without them the whole table would be read.
DELETE FROM whatsmeow_retry_buffer WHERE (our_jid, chat_jid, message_id) IN (
	SELECT our_jid, chat_jid, message_id FROM whatsmeow_retry_buffer WHERE our_jid = ANY ($3::text[]) AND timestamp < $1 LIMIT $2
)
