package database

import "testing"

func TestTranslateEachDifference(t *testing.T) {
	for _, c := range []struct{ postgres, before, text string }{
		{"SELECT 1 FROM clientes WHERE cliente = $1", "", "SELECT 1 FROM clientes WHERE cliente = $1"},
		{"-- why: it must\nSELECT 1 FROM fences WHERE cliente = $1::bigint FOR SHARE", "", "SELECT 1 FROM fences WHERE cliente = $1 "},
		{"SELECT lid FROM m WHERE pn = ANY ($2::text[])", "", "SELECT lid FROM m WHERE pn IN (SELECT value FROM json_each($2))"},
		{"SELECT a FROM t WHERE a = ANY (ARRAY(SELECT unnest($1::text[])))", "", "SELECT a FROM t WHERE a IN (SELECT value FROM json_each($1))"},
		{"INSERT INTO s SELECT $4::text, a, b FROM f, unnest($5::text[], $6::bytea[]) AS v (a, b)", "",
			"INSERT INTO s SELECT $4, a, b FROM f, (SELECT $5 AS a, $6 AS b) AS v"},
		{"WITH c AS (\n\tINSERT INTO c (x) VALUES ($1::text)\n)\nINSERT INTO d (y) VALUES ($2)",
			"\nINSERT INTO c (x) VALUES ($1)", "\nINSERT INTO d (y) VALUES ($2)"},
		{"WITH f AS MATERIALIZED (\n\tSELECT ?1::text AS x\n), d AS (\n\tDELETE FROM e WHERE x IN (SELECT x FROM f)\n)\n" +
			"INSERT INTO e SELECT x FROM f",
			"WITH f AS (\n\tSELECT ?1 AS x\n)\nDELETE FROM e WHERE x IN (SELECT x FROM f)",
			"WITH f AS (\n\tSELECT ?1 AS x\n)\nINSERT INTO e SELECT x FROM f"},
	} {
		if got := newTranslator().translate(c.postgres); got.before != c.before || got.text != c.text {
			t.Errorf("translating %s\ngot %q and %q,\nwant %q and %q", c.postgres, got.before, got.text, c.before, c.text)
		}
	}
}
