package store

import (
	"path/filepath"
	"strings"
	"testing"
)

// TestRule11WritesLookAtTheFence checks that each single-statement write of an account starts with the same check of
// the fence and writes only rows selected from it.
func TestRule11WritesLookAtTheFence(t *testing.T) {
	const fence = `WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)`
	n := 0
	for _, s := range allStatements() {
		if filepath.Base(filepath.Dir(s.file)) != "fenced" {
			continue
		}
		n++
		rest, ok := strings.CutPrefix(sqlComment.ReplaceAllString(s.text, ""), fence)
		if !ok || !strings.Contains(rest, "FROM f") {
			t.Errorf("%s does not begin with the look at the fence, or goes on without it", s.file)
		}
	}
	if n < 10 {
		t.Errorf("found only %d files", n)
	}
}
