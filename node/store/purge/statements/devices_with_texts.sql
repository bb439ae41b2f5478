-- Returns the first $2 devices after $1 that have texts, in order. It takes one index lookup per device, however many texts there are.
WITH RECURSIVE devices (jid, n) AS (
	SELECT MIN(our_jid), 1 FROM whatsmeow_retry_buffer WHERE our_jid > $1::text
	UNION ALL
	SELECT (SELECT MIN(r.our_jid) FROM whatsmeow_retry_buffer r WHERE r.our_jid > devices.jid), n + 1 FROM devices
	WHERE jid IS NOT NULL AND n < $2::bigint
)
SELECT jid FROM devices WHERE jid IS NOT NULL ORDER BY n
