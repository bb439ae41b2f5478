package sessions

import (
	"fmt"
	"strings"

	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
)

func (i *Idle) record(into *report.Scenario, product, bare []testbed.Usage, emptyNode, emptyRival int64) {
	prefix := fmt.Sprintf("%d idle accounts: ", i.Sessions)
	into.AtMost(maxSessionMemory, prefix+"memory per account relative to plain whatsmeow", "x",
		testbed.Ratios(perRound(product, testbed.Usage.PerSession), perRound(bare, testbed.Usage.PerSession))...)
	name := prefix + "memory per account"
	if i.Sessions >= minSessionsForKB {
		into.AtMost(maxSessionKB, name, "KB", perRound(product, testbed.Usage.PerSession)...)
	} else {
		into.Record(name, "KB", perRound(product, testbed.Usage.PerSession)...)
	}
	into.Record(prefix+"plain whatsmeow, memory per account", "KB", perRound(bare, testbed.Usage.PerSession)...)
	for _, side := range []struct {
		name   string
		empty  int64
		rounds []testbed.Usage
	}{{testbed.ProductName, emptyNode, product}, {testbed.RivalName, emptyRival, bare}} {
		into.Record(prefix+side.name+", memory without accounts", "MB", float64(side.empty)/(1<<20))
		into.Record(prefix+side.name+", goroutines per account", "", perRound(side.rounds,
			func(i testbed.Usage) float64 { return float64(i.Goroutines) / float64(i.Sessions) })...)
		into.Record(prefix+side.name+", idle CPU usage", "cores", perRound(side.rounds, func(i testbed.Usage) float64 { return i.Cores })...)
		into.Record(prefix+side.name+", time from process start until all are connected", "s",
			perRound(side.rounds, func(i testbed.Usage) float64 { return i.StartTime.Seconds() })...)
	}
}

func (i *Idle) recordFullNode(into *report.Scenario, usage testbed.Usage) {
	prefix := fmt.Sprintf("%d accounts on one node: ", usage.Sessions)
	resident, cores := float64(usage.Resident)/1e9, usage.Cores
	if usage.Sessions >= minSessionsForNode {
		into.AtMost(maxResidentGB, prefix+"resident memory", "GB", resident)
		into.AtMost(maxIdleCores, prefix+"idle CPU usage", "cores", cores)
	} else {
		into.Record(prefix+"resident memory", "GB", resident)
		into.Record(prefix+"idle CPU usage", "cores", cores)
	}
	into.Record(prefix+"peak resident memory while idle", "GB", float64(usage.Peak)/1e9)
	into.Record(prefix+"goroutines", "", float64(usage.Goroutines))
	into.Record(prefix+"time from process start until all are READY", "s", usage.StartTime.Seconds())
	into.Notes = append(into.Notes, strings.TrimSuffix(prefix, ": ")+": all were READY before and after the measurement.")
}
