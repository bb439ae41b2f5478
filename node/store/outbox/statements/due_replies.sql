-- Reads the first $3 replies of account $1 that can be sent at time $2. A postponed reply blocks the later ones in its chat. A held
-- reply waits with the other held items, in due_items.sql.
SELECT i.id, i.state, i.recipient, i.chat, i.tag, i.created_at, i.send_at, i.expires_at, i.finished_at, i.message_id, i.error_code,
	i.error_message, i.reply, i.sent_by, i.waiting_for, i.phone, i.api_key, i.attempts, i.message
FROM outbox_items i
WHERE i.cliente = $1 AND i.reply AND i.state IN ('queued', 'sending') AND NOT i.paused AND i.deadline > $2 AND COALESCE((
	SELECT false FROM outbox_items p WHERE p.cliente + 0 = $1 AND p.chat = i.chat AND p.retry_at > 0
		AND p.reply AND (p.retry_at > $2 OR p.held) AND p.id <= i.id LIMIT 1
), true)
ORDER BY i.send_at, i.id LIMIT $3
