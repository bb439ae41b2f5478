-- Ends up to $2 waits for a person that began before $1, in chats that have no message or missed call under either of their addresses.
-- The time is checked twice, because the owner may store a new wait in between.
UPDATE bot_pauses SET needs_person_since = 0 WHERE needs_person_since < $1::bigint AND (cliente, chat) IN (
	SELECT cliente, chat FROM (
		SELECT cliente, chat, COALESCE(
			(SELECT lid || '@lid' FROM whatsmeow_lid_map WHERE pn = replace(chat, '@s.whatsapp.net', '')),
			(SELECT pn || '@s.whatsapp.net' FROM whatsmeow_lid_map WHERE lid = replace(chat, '@lid', ''))) AS other
		FROM bot_pauses WHERE needs_person_since > 0 AND needs_person_since < $1::bigint
	) AS w
	WHERE NOT EXISTS (SELECT 1 FROM chats c WHERE c.cliente = w.cliente AND c.chat = w.chat)
		AND NOT EXISTS (SELECT 1 FROM chats c WHERE c.cliente = w.cliente AND c.chat = w.other)
		AND NOT EXISTS (SELECT 1 FROM missed_calls m WHERE m.cliente = w.cliente AND m.chat IN (w.chat, w.other))
	LIMIT $2::bigint
)
