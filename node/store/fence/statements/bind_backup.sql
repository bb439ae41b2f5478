-- Takes an accepted backup into use. $1: the generation in etcd; $2: the counter there.
-- why generation: nodes gave out tokens of generation $1, so those that follow must be greater.
-- why WHERE: nodes that start at the same moment begin one new generation, not one each.
UPDATE birth SET backup = '', born = false,
	generation = CASE WHEN generation > $1::bigint THEN generation ELSE $1::bigint + 1 END,
	counter = CASE WHEN counter > $2::bigint THEN counter ELSE $2::bigint END
WHERE id = 1 AND backup = 'accepted'
