package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/bench/testkit/ca"
	"session-manager/bench/testkit/docgen"
	"session-manager/cmd/session-manager/internal/app"
)

const metricPrefix = "session_manager_"

// The table in metrics.md lists every metric that a node registers. Run with -update to rewrite it.
func TestMetricsAreDocumented(t *testing.T) {
	cert, key := filepath.Join(t.TempDir(), "cert"), filepath.Join(t.TempDir(), "key")
	ca.New(t).Issue(cert, key, time.Hour)
	out := new(serveCmd).newOutput(streams{out: io.Discard, err: io.Discard})
	defer out.Close()
	registry := prometheus.NewRegistry()
	startNodeWith(t, func(o *app.Options) { o.Registry, o.Collectors = registry, append(o.Collectors, out.metric()) },
		"--tls-cert-file", cert, "--tls-key-file", key)

	rows := metricRows(t, registry)
	table := "| Metric | Type | Labels | Description |\n|---|---|---|---|\n"
	for _, name := range slices.Sorted(maps.Keys(rows)) {
		table += rows[name]
	}
	docgen.Section(t, filepath.Join(top, "deploy/docs/metrics.md"), "metrics", table)
}

// metricRows returns a table row for each of the product's metrics, by name without the prefix. It reads the descriptors,
// because Gather omits vectors that have no series yet. Descriptors expose their fields only through String.
func metricRows(t *testing.T, registry *prometheus.Registry) map[string]string {
	t.Helper()
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	types := make(map[string]string)
	for _, f := range families {
		types[f.GetName()] = strings.ToLower(f.GetType().String())
	}
	descriptors := make(chan *prometheus.Desc)
	go func() {
		registry.Describe(descriptors)
		close(descriptors)
	}()
	fields := regexp.MustCompile(`fqName: "` + metricPrefix + `(\w+)", help: (".*?"), ` +
		`(?:unit: ".*?", )?constLabels: {(.*)}, variableLabels: {(.*)}}`)
	labelName, flag := regexp.MustCompile(`(\w+)(?:="[^"]*")?`), regexp.MustCompile(`--[a-z-]+|/readyz|max\(\)`)
	rows := make(map[string]string)
	for d := range descriptors {
		m := fields.FindStringSubmatch(d.String())
		if m == nil {
			if strings.Contains(d.String(), metricPrefix) {
				t.Errorf("cannot parse %s", d)
			}
			continue
		}
		name := m[1]
		help, err := strconv.Unquote(m[2])
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
		var labels []string
		for _, label := range labelName.FindAllStringSubmatch(m[3]+","+m[4], -1) {
			labels = append(labels, "`"+label[1]+"`")
		}
		kind := "gauge" // for a vector without series, the type follows from the naming convention
		if strings.HasSuffix(name, "_total") {
			kind = "counter"
		}
		rows[name] = fmt.Sprintf("| `%s` | %s | %s | %s |\n", name, cmp.Or(types[metricPrefix+name], kind), strings.Join(labels, ", "),
			flag.ReplaceAllString(help, "`$0`"))
	}
	return rows
}
