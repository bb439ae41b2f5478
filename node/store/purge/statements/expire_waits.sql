-- Ends up to $2 waits for a person in chats that have no message or missed call under either of their addresses. At time $3, a wait must
-- be older than $1 microseconds, unless that is 0, or than the retention of its account's plan.
--
-- The update compares the time too, because the owner may store a new wait in between.
UPDATE bot_pauses SET needs_person_since = 0 WHERE (cliente, chat, needs_person_since) IN (
	SELECT cliente, chat, needs_person_since FROM (
		SELECT cliente, chat, needs_person_since, COALESCE(
			(SELECT lid || '@lid' FROM whatsmeow_lid_map WHERE pn = replace(chat, '@s.whatsapp.net', '')),
			(SELECT pn || '@s.whatsapp.net' FROM whatsmeow_lid_map WHERE lid = replace(chat, '@lid', ''))) AS other
		FROM bot_pauses b WHERE needs_person_since > 0 AND ($3::bigint - needs_person_since > NULLIF($1::bigint, 0)
			OR $3::bigint - needs_person_since > (SELECT NULLIF(retention_seconds, 0) * 1000000 FROM plans p WHERE p.cliente = b.cliente))
	) AS w
	WHERE NOT EXISTS (SELECT 1 FROM chats c WHERE c.cliente = w.cliente AND c.chat = w.chat)
		AND NOT EXISTS (SELECT 1 FROM chats c WHERE c.cliente = w.cliente AND c.chat = w.other)
		AND NOT EXISTS (SELECT 1 FROM missed_calls m WHERE m.cliente = w.cliente AND m.chat IN (w.chat, w.other))
	LIMIT $2::bigint
)
