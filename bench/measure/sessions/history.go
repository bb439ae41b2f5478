package sessions

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
)

// An import of historyFactor times as many messages may cost this much more.
const (
	historyFactor    = 10
	maxHistoryCPU    = 12
	maxHistoryMemory = 2
)

// History measures how the cost of importing a phone's full history grows with its size.
type History struct {
	Stores   []string `default:"sqlite,postgres" help:"Databases to test."`
	Messages int      `default:"5000" help:"Number of messages in the small import. The large one has ten times as many."`
}

// Name implements [measure.Scenario].
func (h *History) Name() string { return "history" }

// About implements [measure.Scenario].
func (h *History) About() string {
	return "CPU and peak memory of importing a phone's full history, for two sizes, each on a new node."
}

// importCosts has one value per round.
type importCosts struct{ cpuSeconds, peakMB []float64 }

// Run implements [measure.Scenario].
func (h *History) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	sizes := [2]int{h.Messages, historyFactor * h.Messages}
	for n, store := range h.Stores {
		name := testbed.DatabaseName(store)
		var costs [2]importCosts
		for round := range env.Rounds {
			env.Step(n*env.Rounds+round, len(h.Stores)*env.Rounds, fmt.Sprintf("%s, round %d", name, round+1))
			for i, size := range sizes {
				if err := importHistory(ctx, env, store, size, &costs[i]); err != nil {
					return err
				}
			}
		}

		prefix := fmt.Sprintf("%s, %d messages relative to %d: ", name, sizes[1], sizes[0])
		into.AtMost(maxHistoryCPU, prefix+"CPU including the database", "x", testbed.Ratios(costs[1].cpuSeconds, costs[0].cpuSeconds)...)
		into.AtMost(maxHistoryMemory, prefix+"peak memory", "x", testbed.Ratios(costs[1].peakMB, costs[0].peakMB)...)
		for i, size := range sizes {
			into.Record(fmt.Sprintf("%s, %d messages: CPU including the database", name, size), "s", costs[i].cpuSeconds...)
			into.Record(fmt.Sprintf("%s, %d messages: peak memory", name, size), "MB", costs[i].peakMB...)
		}
	}
	return nil
}

// importHistory links an account whose phone has that many old messages, and adds a round to into.
func importHistory(ctx context.Context, env measure.Env, store string, messages int, into *importCosts) (err error) {
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: store, Nodes: 1, Standalone: true, AllPrekeys: true})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	if err := prepareHistory(ctx, tb, messages); err != nil {
		return err
	}

	ctx, cancel := testbed.WithTimeout(ctx)
	defer cancel()
	if _, err := tb.Pair(ctx, 1, testbed.ProductNumber(1)); err != nil {
		return err
	}
	nodeMS, storeMS, err := testbed.CPUDuring([]int{tb.FirstNode().PID()}, tb.PostgresPIDs(), func() error {
		return awaitImport(ctx, tb, messages)
	})
	if err != nil {
		return err
	}

	peak, err := testbed.PeakMemory(tb.FirstNode().PID())
	into.cpuSeconds = append(into.cpuSeconds, (nodeMS+storeMS)/1000)
	into.peakMB = append(into.peakMB, peak)
	return err
}

// prepareHistory spreads old messages over the chats of account 1, and turns on their import.
func prepareHistory(ctx context.Context, tb *testbed.Testbed, messages int) error {
	own := testbed.ProductNumber(1)
	if _, err := tb.Emulator.AddPhone(ctx, own, "Shop"); err != nil {
		return err
	}
	friends, err := tb.AddFriends(ctx)
	if err != nil {
		return err
	}

	for i, friend := range friends {
		if _, err := tb.Emulator.AddOldMessages(ctx, own, phone.OldChat{Chat: friend, Count: (messages + i) / len(friends)}); err != nil {
			return err
		}
	}
	return tb.Client().PatchSettings(ctx, 1, map[string]any{"history": "full"})
}

func awaitImport(ctx context.Context, tb *testbed.Testbed, messages int) error {
	return testkit.AwaitEvery(ctx, time.Second, "waiting for the import", func(context.Context) (bool, string, error) {
		var details struct{ History struct{ Imported int } }
		body, err := tb.FirstClient().Do(http.MethodGet, "/session", 1, "", nil)
		if err == nil {
			err = json.Unmarshal(body, &details)
		}
		return details.History.Imported == messages, string(body), err
	})
}
