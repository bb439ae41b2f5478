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
	testwait.Eventually(t, "the metrics of a ready node", func() bool { return hasSeries(t, trusted, `session_manager_ready 1$`) })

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
			series := name + `[ {]`
			if label != "" {
				series = name + `{.*\b` + label + `="` + value + `"`
			}
			// Background jobs create their series when they start, which can be just after the node is ready.
			testwait.Eventually(t, "the series "+series, func() bool { return hasSeries(t, trusted, series) })
		}
	}
}

// hasSeries reports whether a line of a node's metrics starts with a pattern.
func hasSeries(t *testing.T, address, pattern string) bool {
	return regexp.MustCompile(`(?m)^` + pattern).MatchString(getBody(t, "http://"+address+"/metrics"))
}
