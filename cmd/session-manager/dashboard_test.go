package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/cmd/session-manager/internal/app"
)

// Every metric that the Grafana dashboard queries is registered by a node, and has the labels by which the query selects or groups.
func TestDashboardQueriesExistingMetrics(t *testing.T) {
	dashboard, err := os.ReadFile(filepath.Join(top, "deploy/grafana-dashboard.json"))
	if err != nil {
		t.Fatal(err)
	}
	registry := prometheus.NewRegistry()
	startNodeWith(t, func(o *app.Options) { o.Registry = registry })
	rows := metricRows(t, registry)
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	standard := []string{"up"} // Prometheus adds this metric
	for _, f := range families {
		standard = append(standard, f.GetName())
	}

	selectors := regexp.MustCompile(`(?:by \((\w+)\) \((?:rate\()?)?(\w+)\{(.*?)\}`).FindAllStringSubmatch(string(dashboard), -1)
	if len(selectors) < strings.Count(string(dashboard), `"expr"`) {
		t.Errorf("found only %d selectors; every query needs one", len(selectors))
	}
	for _, m := range selectors {
		name, isOurs := strings.CutPrefix(m[2], metricPrefix)
		if histogram := strings.TrimSuffix(name, "_bucket"); strings.Contains(rows[histogram], "| histogram |") {
			name = histogram
		}
		if isOurs && rows[name] == "" || !isOurs && !slices.Contains(standard, name) {
			t.Errorf("nodes have no metric %s", m[2])
			continue
		}
		labels := []string{m[1]}
		for _, matcher := range regexp.MustCompile(`(\w+)=`).FindAllStringSubmatch(m[3], -1) {
			labels = append(labels, matcher[1])
		}
		for _, label := range labels {
			if !slices.Contains([]string{"", "job", "instance", "le"}, label) && !strings.Contains(rows[name], "`"+label+"`") {
				t.Errorf("%s has no label %s", m[2], label)
			}
		}
	}
}
