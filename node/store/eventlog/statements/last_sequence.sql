-- Reads the highest sequence number that the log of account $1 has ever had, even if its events have been deleted.
SELECT COALESCE(MAX(number), 0) FROM (
	SELECT MAX(sequence) AS number FROM events WHERE cliente = $1 UNION ALL SELECT sequence FROM expired WHERE cliente = $1
) AS numbers
