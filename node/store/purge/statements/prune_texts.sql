-- Deletes up to $2 texts of the devices $3 that were sent before $1, in Unix milliseconds, in any order.
--
-- The index is by device and time, so without the list of devices the whole table would be scanned.
DELETE FROM whatsmeow_retry_buffer WHERE (our_jid, chat_jid, message_id) IN (
	SELECT our_jid, chat_jid, message_id FROM whatsmeow_retry_buffer WHERE our_jid = ANY ($3::text[]) AND timestamp < $1 LIMIT $2
)
