-- Stores block $2 of account $1. $3: its last sequence number in messages; $4, $5: its oldest and newest position; $6, $7: the buckets and
-- their postings; $8: their version. It replaces the rows of an earlier version.
-- If two nodes index a block at once, the second waits for the first at bucket 0, and then stores nothing.
INSERT INTO search_terms (cliente, bucket, block, last_sequence, oldest, newest, postings, version)
SELECT $1::bigint, v.bucket, $2::bigint, $3::bigint, $4::bigint, $5::bigint, v.postings, $8::bigint
FROM unnest($6::bigint[], $7::bytea[]) AS v (bucket, postings) WHERE true
ON CONFLICT (cliente, bucket, block) DO UPDATE
SET oldest = excluded.oldest, newest = excluded.newest, postings = excluded.postings, version = excluded.version
WHERE search_terms.version < excluded.version
