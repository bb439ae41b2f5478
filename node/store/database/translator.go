package database

import (
	"regexp"
	"strings"
	"sync"
)

// translator translates statements from Postgres to SQLite:
//
//	Postgres                                         | SQLite
//	-------------------------------------------------|------------------------------------------------------------
//	$4::text                                         | $4
//	MATERIALIZED, FOR SHARE                          | nothing: no other write comes between BEGIN IMMEDIATE and COMMIT
//	(extract(epoch FROM clock_timestamp()) * 1000000)| CAST(unixepoch('subsec') * 1000000 AS INTEGER)
//	json_agg, json_build_array, encode(x, 'hex')     | json_group_array, json_array, hex(x)
//	ARRAY(SELECT unnest($2::text[]))                 | as $2::text[]
//	= ANY ($2::text[])                               | IN (SELECT value FROM json_each($2))
//	unnest($5::text[], $6::bytea[]) AS v (a, b)      | (SELECT $5 AS a, $6 AS b) AS v, once for each element
//	WITH c AS (INSERT ...) that nothing reads        | a statement of its own, before the rest
//	a lookup by keys (see below)                     | FROM t AS a WHERE cliente = $1 AND k IN (SELECT value FROM json_each($2))
//
// Postgres reuses a statement's plan only if that looks no costlier than a plan for the actual parameters. It assumes ten elements in a
// list, so it plans a statement with a shorter list again for every call. ARRAY(SELECT unnest(...)) hides the length from the planner.
//
// With = ANY, Postgres reads all rows of an account if it estimates that there are few, as it does for a busy account among many quiet
// ones. A lookup by keys takes one step in the primary key (cliente, k) for each key, whatever the statistics say:
//
//	FROM (SELECT DISTINCT unnest($2::text[])) AS wanted (key),
//	LATERAL (SELECT * FROM t WHERE cliente = $1::bigint AND k >= key ORDER BY k LIMIT 1) AS a WHERE k = key
//
// If a key can have several rows, the lookup has the order of an index on (cliente, k, b). That keeps Postgres from turning the subquery
// into a join, and SQLite from preferring the primary key:
//
//	LATERAL (SELECT * FROM t WHERE cliente = $1::bigint AND k = key AND b < 2 ORDER BY k, b) AS a
//
// Everything else is the same in both. whatsmeow has its own statements for each database.
type translator struct {
	words                       *strings.Replacer
	comment, cast, member, rows *regexp.Regexp
	hiddenLength                *regexp.Regexp
	comma, writes               *regexp.Regexp
	lookup, lookupAll           *regexp.Regexp
	cache                       sync.Map // translations by Postgres text; unbounded, because our statements are constants
}

// statement is a translated statement.
type statement struct {
	before string // runs first, unless empty
	text   string
	each   bool // run it once for each element of its list parameters
}

func newTranslator() *translator {
	const byKeys = `\(SELECT DISTINCT unnest\((\S+)\)\) AS wanted \(key\),\s+LATERAL \(SELECT \* FROM (\w+) WHERE (cliente = \S+ AND \w+) `
	return &translator{
		words: strings.NewReplacer(" MATERIALIZED", "", "FOR SHARE OF fences", "", "FOR SHARE", "",
			"(extract(epoch FROM clock_timestamp()) * 1000000)", "CAST(unixepoch('subsec') * 1000000 AS INTEGER)",
			"json_agg(", "json_group_array(", "json_build_array(", "json_array(", "encode(body_hash, 'hex')", "hex(body_hash)"),
		comment:      regexp.MustCompile(`(?m)^--.*\n`),
		hiddenLength: regexp.MustCompile(`ARRAY\(SELECT unnest\(([^()]*)\)\)`),
		member:       regexp.MustCompile(`= ANY \(([$?]\d+)::\w+\[\]\)`),
		rows:         regexp.MustCompile(`unnest\(([^()]*)\)\s+AS (\w+) \(([^()]*)\)`),
		cast:         regexp.MustCompile(`::\w+(\[\])?`),
		comma:        regexp.MustCompile(`,\s+`),
		lookup:       regexp.MustCompile(byKeys + `>= key ORDER BY \w+ LIMIT 1\) AS (\w+) WHERE \w+ = key`),
		lookupAll:    regexp.MustCompile(byKeys + `= key ([^()]+)\)`),
		// The body of a CTE is indented, and its closing parenthesis starts a line.
		writes: regexp.MustCompile(`(?s)(?:WITH |, )\w+ AS \(\n\t((?:INSERT|DELETE) .*?)\n\)`),
	}
}

// translate returns the SQLite form of a statement.
func (t *translator) translate(query string) statement {
	if !strings.Contains(query, "::") && !strings.Contains(query, "FOR SHARE") {
		return statement{text: query}
	}
	if cached, ok := t.cache.Load(query); ok {
		return cached.(statement)
	}
	text := t.words.Replace(t.comment.ReplaceAllString(query, ""))
	text = t.hiddenLength.ReplaceAllString(text, "$1")
	text = t.lookup.ReplaceAllString(text, "$2 AS $4 WHERE $3 = ANY ($1)")
	text = t.lookupAll.ReplaceAllString(text, "(SELECT * FROM $2 WHERE $3 = ANY ($1) $4)")
	text = t.member.ReplaceAllString(text, "IN (SELECT value FROM json_each($1))")
	each := t.rows.MatchString(text)
	text = t.rows.ReplaceAllStringFunc(text, func(rows string) string {
		parts := t.rows.FindStringSubmatch(rows)
		columns := t.comma.Split(parts[3], -1)
		for i, parameter := range t.comma.Split(parts[1], -1) {
			columns[i] = parameter + " AS " + columns[i]
		}
		return "(SELECT " + strings.Join(columns, ", ") + ") AS " + parts[2]
	})
	stmt := statement{text: t.cast.ReplaceAllString(text, ""), each: each}
	if match := t.writes.FindStringSubmatchIndex(stmt.text); match != nil {
		stmt.before = stmt.text[:match[0]] + "\n" + stmt.text[match[2]:match[3]]
		stmt.text = stmt.text[:match[0]] + stmt.text[match[1]:]
	}
	t.cache.Store(query, stmt)
	return stmt
}

// TranslateToSQLite returns what SQLite runs for query: before, unless it is empty, and then text. If each is true, they run
// once for each element of the list parameters. Connections translate automatically; this function is for inspection.
func TranslateToSQLite(query string) (before, text string, each bool) {
	s := newTranslator().translate(query)
	return s.before, s.text, s.each
}
