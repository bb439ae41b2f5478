-- Reads whether the log of account $1 has an incoming private message from the sender $2, which is LID@lid or PHONE@pn.
-- $3 is $2 with its last letter replaced by the next one in the alphabet.
--
-- An identity begins with the sender, after a '?' if the message is undecryptable or provisional. LIKE can't use the
-- index under most Postgres collations, so a range finds the identities. Its bounds differ in a letter, because a
-- collation may ignore punctuation or sort it in any order. The range may include other senders, which substr removes.
-- The text of a message can't imitate a field of the payload, because its quotes are escaped.
-- The lookup is a scalar subquery for the reason given in put_event.sql.
SELECT EXISTS (SELECT 1 FROM (SELECT '' AS mark UNION ALL SELECT '?') AS marks WHERE (
	SELECT 1 FROM events e WHERE e.cliente = $1 AND e.identity > mark || $2::text AND e.identity < mark || $3::text
		AND substr(e.identity, 1, length(mark || $2::text) + 1) = mark || $2::text || '/'
		AND e.event IN ('message', 'message.undecryptable') AND e.payload LIKE '%"is_group":false%'
		AND e.payload NOT LIKE '%"is_group":true%'
	ORDER BY e.identity LIMIT 1
) IS NOT NULL)
