-- Returns up to $2 devices that have a text sent before $1, in Unix milliseconds. It takes one index lookup per device.
SELECT jid FROM (
	SELECT d.jid, (SELECT MIN(r.timestamp) FROM whatsmeow_retry_buffer r WHERE r.our_jid = d.jid) AS oldest FROM whatsmeow_device d
) AS devices WHERE oldest < $1 LIMIT $2
