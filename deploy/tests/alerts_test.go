package tests_test

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"session-manager/bench/testkit/testbin"

	"gopkg.in/yaml.v3"
)

// The alerting rules must be valid and pass their promtool unit tests.
func TestAlerts(t *testing.T) {
	t.Parallel()
	testbin.Require(t, "promtool", "promtool")
	testbin.DependOn(t, "../alerts.yml", "testdata/alerts.yml")
	for _, args := range [][]string{{"check", "rules", "../alerts.yml"}, {"test", "rules", "testdata/alerts.yml"}} {
		if out, err := exec.Command("promtool", args...).CombinedOutput(); err != nil {
			t.Errorf("promtool %s: %v\n%s", strings.Join(args, " "), err, out)
		}
	}
}

// Every alert must name a row of docs/troubleshooting.md, and have a promtool test.
func TestAlertsAreDocumentedAndTested(t *testing.T) {
	var file struct {
		Groups []struct {
			Rules []struct {
				Alert       string
				Annotations struct{ Row string }
			}
		}
	}
	if err := yaml.Unmarshal([]byte(read(t, "../alerts.yml")), &file); err != nil {
		t.Fatal(err)
	}
	page := read(t, "../docs/troubleshooting.md")
	tests, count := read(t, "testdata/alerts.yml"), 0
	for _, g := range file.Groups {
		for _, r := range g.Rules {
			count++
			row := regexp.MustCompile(`(?m)^\| [^|]*` + regexp.QuoteMeta(r.Annotations.Row) + `[^|]* \|`)
			if r.Annotations.Row == "" || !row.MatchString(page) {
				t.Errorf("%s: troubleshooting.md has no row about %q", r.Alert, r.Annotations.Row)
			}
			if !strings.Contains(tests, "alertname: "+r.Alert+"\n") {
				t.Errorf("%s has no test", r.Alert)
			}
		}
	}
	if count == 0 {
		t.Error("alerts.yml defines no alerts")
	}
}
