package tenants

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"session-manager/bench/measure/report"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/quantile"
	"session-manager/node/codes"
)

// part identifies one measurable part of the overload.
type part int

const (
	// These are gauges.
	hangingCalls part = iota
	openURLs
	openUploads
	// These are counters.
	busyFiles
	tooMany
	tooLarge
	webhookLists
	webhookChanges
	sentTexts
	rejectedTexts
	receivedTexts

	firstCounter = busyFiles
)

var partNames = [...]string{
	hangingCalls: "hanging webhook calls", openURLs: "open slow URLs", openUploads: "open slow uploads",
	busyFiles: "files rejected with MEDIA_BUSY", tooMany: "webhooks rejected as too many", tooLarge: "webhooks rejected as too large",
	webhookLists: "lists of all webhooks of an account", webhookChanges: "changes of a webhook", sentTexts: "long texts sent",
	rejectedTexts: "long texts rejected with ACCOUNT_STORAGE_FULL", receivedTexts: "long texts received",
}

const (
	minHanging   = 200 // webhook calls; a node allows that many if it may open 16,000 files
	minTransfers = 4   // of each kind
	// rampTimeout is how long the overload may take to be in place.
	rampTimeout    = time.Minute
	sampleInterval = 100 * time.Millisecond
)

// loadLevels describes one overload. A gauge has the level that it held for nine tenths of the measurement, and a counter its total.
type loadLevels [len(partNames)]float64

// meter verifies that an overload is in place. Without it, a mistake in the scenario would look like perfect isolation.
type meter struct {
	counts  [len(partNames)]atomic.Int64
	lastErr atomic.Pointer[error] // the hostile tenant's last unexpected error
}

// count adds to a counter if err is a response with the given code. It returns any other error.
func (m *meter) count(err error, code *codes.Code, p part) error {
	if !hasCode(err, code.Name) {
		return err
	}
	m.counts[p].Add(1)
	return nil
}

// countSuccess adds to a counter if err is nil. It returns err.
func (m *meter) countSuccess(err error, p part) error {
	if err == nil {
		m.counts[p].Add(1)
	}
	return err
}

func (m *meter) read() (levels loadLevels) {
	for p := range levels {
		levels[p] = float64(m.counts[p].Load())
	}
	return levels
}

// watch waits until every part of the overload is in place, and then runs work. It fails if the overload didn't last that long.
// hanging is the number of webhook calls that must hang.
func (m *meter) watch(ctx context.Context, hanging int, work func() error) (loadLevels, error) {
	ramp, cancel := context.WithTimeout(ctx, rampTimeout)
	defer cancel()
	err := testkit.Await(ramp, "waiting for the hostile load", func(context.Context) (bool, string, error) {
		missing := m.missing(m.read(), hanging)
		return missing == "", missing, nil
	})
	if err != nil {
		return loadLevels{}, err
	}
	var samples [firstCounter][]float64
	var sampler sync.WaitGroup
	sampling, stop := context.WithCancel(ctx)
	sampler.Go(func() {
		for testkit.Sleep(sampling, sampleInterval) == nil {
			for p := range samples {
				samples[p] = append(samples[p], float64(m.counts[p].Load()))
			}
		}
	})
	before := m.read()
	err = work()
	stop()
	sampler.Wait()
	levels := m.read()
	for p := range samples {
		levels[p] = quantile.Of(samples[p], 0.1)
	}
	if err != nil {
		return levels, err
	}
	missing := m.missing(levels, hanging)
	if levels[receivedTexts] == before[receivedTexts] || levels[sentTexts]+levels[rejectedTexts] == before[sentTexts]+before[rejectedTexts] {
		missing = "the long texts stopped; " + missing
	}
	if missing != "" {
		return levels, fmt.Errorf("the hostile load didn't last: %s", missing)
	}
	return levels, nil
}

// missing describes the parts whose level is too low, or returns "" if there are none.
func (m *meter) missing(levels loadLevels, hanging int) string {
	least := map[part]int{hangingCalls: hanging, openURLs: minTransfers, openUploads: minTransfers}
	var low []string
	for p, level := range levels {
		if want := max(least[part(p)], 1); level < float64(want) {
			low = append(low, fmt.Sprintf("%.0f %s, want at least %d", level, partNames[p], want))
		}
	}
	if err := m.lastErr.Load(); err != nil && len(low) > 0 {
		low = append(low, fmt.Sprint("the last unexpected error was: ", *err))
	}
	return strings.Join(low, "; ")
}

// recordLevels records the overload of each round.
func recordLevels(rounds []loadLevels, into *report.Scenario) {
	for p, name := range partNames {
		var values []float64
		for _, levels := range rounds {
			values = append(values, levels[p])
		}
		into.Record("hostile tenant: "+name, "", values...)
	}
}
