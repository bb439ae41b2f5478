package sessions

import (
	"fmt"
	"strings"

	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
)

func (i *Idle) record(into *report.Scenario, product, bare []testbed.Usage, emptyNode, emptyRival int64) {
	prefix := fmt.Sprintf("%d idle sessions: ", i.Sessions)
	into.AtMost(maxSessionMemory, prefix+"memory of each, against bare whatsmeow", "x",
		testbed.Ratios(perRound(product, testbed.Usage.PerSession), perRound(bare, testbed.Usage.PerSession))...)
	name := prefix + "memory of each"
	if i.Sessions >= minSessionsForKB {
		into.AtMost(maxSessionKB, name, "KB", perRound(product, testbed.Usage.PerSession)...)
	} else {
		into.Record(name, "KB", perRound(product, testbed.Usage.PerSession)...)
	}
	into.Record(prefix+"bare whatsmeow, memory of each", "KB", perRound(bare, testbed.Usage.PerSession)...)
	for _, side := range []struct {
		name   string
		empty  int64
		rounds []testbed.Usage
	}{{testbed.ProductName, emptyNode, product}, {testbed.RivalName, emptyRival, bare}} {
		into.Record(prefix+side.name+", without sessions", "MB", float64(side.empty)/(1<<20))
		into.Record(prefix+side.name+", goroutines of each", "", perRound(side.rounds,
			func(i testbed.Usage) float64 { return float64(i.Goroutines) / float64(i.Sessions) })...)
		into.Record(prefix+side.name+", CPU", "cores", perRound(side.rounds, func(i testbed.Usage) float64 { return i.Cores })...)
		into.Record(prefix+side.name+", from the start of the process until all are in", "s",
			perRound(side.rounds, func(i testbed.Usage) float64 { return i.StartTime.Seconds() })...)
	}
}

func (i *Idle) recordFullNode(into *report.Scenario, usage testbed.Usage) {
	prefix := fmt.Sprintf("%d sessions on one node: ", usage.Sessions)
	resident, cores := float64(usage.Resident)/1e9, usage.Cores
	if usage.Sessions >= minSessionsForNode {
		into.AtMost(maxResidentGB, prefix+"resident", "GB", resident)
		into.AtMost(maxIdleCores, prefix+"CPU while idle", "cores", cores)
	} else {
		into.Record(prefix+"resident", "GB", resident)
		into.Record(prefix+"CPU while idle", "cores", cores)
	}
	into.Record(prefix+"most resident while watched", "GB", float64(usage.Peak)/1e9)
	into.Record(prefix+"goroutines", "", float64(usage.Goroutines))
	into.Record(prefix+"from the start of the process until all are READY", "s", usage.StartTime.Seconds())
	into.Notes = append(into.Notes, strings.TrimSuffix(prefix, ": ")+": READY, and still so at the end.")
}
