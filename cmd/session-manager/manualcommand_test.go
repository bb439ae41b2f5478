package main

import (
	"strings"
	"testing"
)

func TestManualCommandPrintsAPageOrNamesTheIndex(t *testing.T) {
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"manual", 0, "(/manual/sending)"},
		{"manual operator", 0, "(/manual/operator/backups)"},
		{"manual backups", 0, "\n## Recover\n"},
		{"manual docker", 0, "chown"},
		{"manual nothing", 1, `no page "nothing"`},
	} {
		var out strings.Builder
		if code := run(strings.Fields(c.args), &out, &out); code != c.code || !strings.Contains(out.String(), c.want) {
			t.Errorf("%s: exit code %d and %.100q, want %d and %q", c.args, code, out.String(), c.code, c.want)
		}
	}
}
