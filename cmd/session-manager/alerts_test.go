package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit/ca"
	"session-manager/node/lib/testwait"
)

// A node must export every series that deploy/alerts.yml uses from startup on, because an alert on a missing series
// never fires.
func TestAlertsUseExistingMetrics(t *testing.T) {
	rules, err := os.ReadFile(filepath.Join(top, "deploy/alerts.yml"))
	if err != nil {
		t.Fatal(err)
	}
	cert, key, trusted := filepath.Join(t.TempDir(), "cert"), filepath.Join(t.TempDir(), "key"), freeAddress(t)
	ca.New(t).Issue(cert, key, time.Hour)
	startNode(t, "--tls-cert-file", cert, "--tls-key-file", key, "--trusted-listen", trusted)
	var metrics string
	testwait.Eventually(t, "the metrics of a ready node", func() bool {
		metrics = getBody(t, "http://"+trusted+"/metrics")
		return strings.Contains(metrics, "\nsession_manager_ready 1\n")
	})
	wanted := regexp.MustCompile(`(session_manager_\w+)(?:{(\w+)=~?"(.+?)"})?`).FindAllStringSubmatch(string(rules), -1)
	if len(wanted) == 0 {
		t.Error("the rules use no metrics")
	}
	for _, m := range wanted {
		if strings.Count(string(rules), m[0]+") or 0") == strings.Count(string(rules), m[0]) {
			continue // the rules have a default for it
		}
		name, label, values := m[1], m[2], m[3]
		for value := range strings.SplitSeq(values, "|") {
			series := `(?m)^` + name + `[ {]`
			if label != "" {
				series = `(?m)^` + name + `{.*\b` + label + `="` + value + `"`
			}
			if !regexp.MustCompile(series).MatchString(metrics) {
				t.Errorf("%s: /metrics has no such series", series)
			}
		}
	}
}
