-- Reads the highest number that the log of cliente $1 has had, also where the events are deleted by now.
SELECT COALESCE(MAX(number), 0) FROM (
	SELECT MAX(sequence) AS number FROM events WHERE cliente = $1 UNION ALL SELECT sequence FROM expired WHERE cliente = $1
) AS numbers
