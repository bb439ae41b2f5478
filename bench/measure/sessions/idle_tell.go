package sessions

import (
	"fmt"
	"strings"

	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
)

func (i *Idle) tell(into *report.Scenario, product, bare []testbed.Usage, emptyNode, emptyRival int64) {
	prefix := fmt.Sprintf("%d idle sessions: ", i.Sessions)
	into.AtMost(barSession, prefix+"memory of each, against bare whatsmeow", "x",
		testbed.Ratios(each(product, testbed.Usage.PerSession), each(bare, testbed.Usage.PerSession))...)
	name := prefix + "memory of each"
	if i.Sessions >= sessionsOfKB {
		into.AtMost(barSessionKB, name, "KB", each(product, testbed.Usage.PerSession)...)
	} else {
		into.Tell(name, "KB", each(product, testbed.Usage.PerSession)...)
	}
	into.Tell(prefix+"bare whatsmeow, memory of each", "KB", each(bare, testbed.Usage.PerSession)...)
	for _, who := range []struct {
		name   string
		empty  int64
		rounds []testbed.Usage
	}{{testbed.ProductName, emptyNode, product}, {testbed.RivalName, emptyRival, bare}} {
		into.Tell(prefix+who.name+", without sessions", "MB", float64(who.empty)/(1<<20))
		into.Tell(prefix+who.name+", goroutines of each", "", each(who.rounds,
			func(i testbed.Usage) float64 { return float64(i.Goroutines) / float64(i.Sessions) })...)
		into.Tell(prefix+who.name+", CPU", "cores", each(who.rounds, func(i testbed.Usage) float64 { return i.Cores })...)
		into.Tell(prefix+who.name+", from the start of the process until all are in", "s",
			each(who.rounds, func(i testbed.Usage) float64 { return i.StartTime.Seconds() })...)
	}
}

func (i *Idle) tellMany(into *report.Scenario, many testbed.Usage) {
	prefix := fmt.Sprintf("%d sessions on one node: ", many.Sessions)
	resident, cores := float64(many.Resident)/1e9, many.Cores
	if many.Sessions >= sessionsOfNode {
		into.AtMost(barResidentGB, prefix+"resident", "GB", resident)
		into.AtMost(barCores, prefix+"CPU while idle", "cores", cores)
	} else {
		into.Tell(prefix+"resident", "GB", resident)
		into.Tell(prefix+"CPU while idle", "cores", cores)
	}
	into.Tell(prefix+"most resident while watched", "GB", float64(many.Peak)/1e9)
	into.Tell(prefix+"goroutines", "", float64(many.Goroutines))
	into.Tell(prefix+"from the start of the process until all are READY", "s", many.StartTime.Seconds())
	into.Notes = append(into.Notes, strings.TrimSuffix(prefix, ": ")+": READY, and still so at the end.")
}
