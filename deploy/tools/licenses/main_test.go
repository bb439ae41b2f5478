package main

import (
	"os"
	"slices"
	"strings"
	"testing"

	"session-manager/bench/testkit/testbin"

	"github.com/google/licensecheck"
)

func TestNoticesAreUpToDate(t *testing.T) {
	testbin.Full(t)
	t.Chdir("../../..")
	testbin.DependOn(t, ".") // go list reads the imports
	if err := run([]string{"--check"}); err != nil {
		t.Fatal(err)
	}
	out, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"go.mau.fi/libsignal", "go.mau.fi/whatsmeow", "GNU GENERAL PUBLIC LICENSE",
		"Mozilla Public License", "The Go Authors", "modernc.org/sqlite", "npmjs.com/package/preact"} {
		if !strings.Contains(string(out), want) {
			t.Errorf("the notices do not mention %s", want)
		}
	}
}

func TestUnreviewedLicensesAreRejected(t *testing.T) {
	for want, p := range map[string]dependency{
		"no recognized license":  {name: "a"},
		"under AGPL-3.0":         {name: "b", licenses: []string{"AGPL-3.0", "MIT"}},
		"under GPL-3.0":          {name: "c", licenses: []string{"GPL-3.0-or-later"}},
		"":                       {name: "d", licenses: []string{"MIT"}},
		"d v1 is under LGPL-3.0": {name: "d", version: "v1", licenses: []string{"LGPL-3.0"}},
	} {
		if err := checkLicenses([]dependency{p}); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("checkLicenses(%+v) = %v, want %q", p, err, want)
		}
	}
	if s := licensecheck.Scan([]byte("All rights reserved.")); slices.ContainsFunc(s.Match,
		func(m licensecheck.Match) bool { return !m.IsURL }) {
		t.Error("a bare copyright line was recognized as a license")
	}
}
