package status

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// Names of the contenders in the report.
const (
	owner      = "owner node"
	bareServer = "bare fasthttp"
	express    = "Express"
	hop        = "forwarding node"
	nginx      = "nginx"
	haproxy    = "HAProxy"
	naive      = "minimal fasthttp proxy"
)

// contender is a server under test.
type contender struct {
	name       string
	address    string
	pid        int
	metricsURL string // base URL for /metrics; empty unless the contender is a node
	warmUp     time.Duration
	samples    []sample
}

// sample holds the measurements of one round.
type sample struct {
	perCPU    float64 // requests per second of the process's CPU time
	perSecond float64
	mallocs   float64 // allocations per request; 0 if unknown
	p50, p99  float64 // ms
}

// mallocs returns a node's total number of allocations, or 0 if the contender is not a node.
func (c *contender) mallocs(ctx context.Context) (float64, error) {
	if c.metricsURL == "" {
		return 0, nil
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.metricsURL+"/metrics", nil)
	if err != nil {
		return 0, err
	}
	req.Close = true
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()
	lines := bufio.NewScanner(resp.Body)
	for lines.Scan() {
		if value, ok := strings.CutPrefix(lines.Text(), "go_memstats_mallocs_total "); ok {
			return strconv.ParseFloat(value, 64)
		}
	}
	return 0, fmt.Errorf("%s/metrics: %w", c.metricsURL, errors.Join(errNoMallocs, lines.Err()))
}

var errNoMallocs = errors.New("go_memstats_mallocs_total is missing")

// perRound extracts one value from each round's sample.
func (c *contender) perRound(value func(sample) float64) []float64 {
	var all []float64
	for _, s := range c.samples {
		all = append(all, value(s))
	}
	return all
}

// ratioTo returns the ratio to a rival for each round.
func (c *contender) ratioTo(rival *contender, value func(sample) float64) []float64 {
	var all []float64
	for i := range min(len(c.samples), len(rival.samples)) {
		all = append(all, value(c.samples[i])/value(rival.samples[i]))
	}
	return all
}

func perCPU(s sample) float64    { return s.perCPU }
func cost(s sample) float64      { return 1e6 / s.perCPU } // µs
func perSecond(s sample) float64 { return s.perSecond }
func mallocs(s sample) float64   { return s.mallocs }
func p50(s sample) float64       { return s.p50 }
func p99(s sample) float64       { return s.p99 }
