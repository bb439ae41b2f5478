package cluster

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/datadriven"

	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
)

// The transcripts in testdata show how a cluster of three nodes with accounts 1 to 5 behaves under faults. A sixth,
// unpaired account is left out of the output. Each command injects a fault and then lets the given time pass, and its
// output is what happened meanwhile.
//
//	wait 5s                        only let time pass
//	cut n1 [etcd|store|others]...  cut n1 off from these, or from all three if none is given
//	cut n1 whatsapp                cut n1 off from WhatsApp
//	heal                           restore all connections
//	impair n1 [disk|memory|...]    give n1 one of the impairments, or repair it if none is given
//	kill n1 [unseen]               kill its process; unseen: no peer notices, as after a power loss
//	boot n1 [paced]                start a new process of the node; paced: it starts one account per second
//	boot n1 crashes=3              the same after that many crashes in a row
//	send n1 cliente=3              a send for the account reaches the node
//	poll n1 cliente=3              a status request does
//	accuse n1                      revoke its lease, as a peer that wrongly takes it for dead
//	etcd [down|up|wiped]           change etcd for all nodes
func TestTranscripts(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		s := newSimulation(1, "")
		s.scripted = true
		bubble.Test(t, func(t *testing.T) {
			defer s.start()()
			incarnations := 0
			datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
				s.jitter()
				var pass time.Duration
				for _, arg := range d.CmdArgs {
					if d, err := time.ParseDuration(arg.Key); err == nil {
						pass = d
					}
				}
				incarnations++
				if err := s.command(t, d, incarnations); err != nil {
					d.Fatalf(t, "%v", err)
				}
				time.Sleep(pass)
				synctest.Wait()
				return s.trace.since()
			})
		})
		for _, violation := range append(s.overlaps, s.store.stale...) {
			t.Error(violation)
		}
	})
}

func (s *simulation) command(t *testing.T, d *datadriven.TestData, incarnation int) error {
	var n *simNode
	rest := make(map[string]bool)
	for _, arg := range d.CmdArgs {
		rest[arg.Key] = true
		for _, node := range s.nodes {
			if node.name == arg.Key {
				n = node
			}
		}
	}
	switch d.Cmd {
	case "wait":
	case "heal":
		s.heal()
	case "cut":
		n.setWhatsAppCut(rest["whatsapp"])
		all := !rest["etcd"] && !rest["store"] && !rest["others"] && !rest["whatsapp"]
		for place, links := range map[string][]*link{"etcd": {n.toEtcd, n.fromEtcd}, "store": {n.toStore, n.fromStore}} {
			for _, l := range links {
				if all || rest[place] {
					l.set(true, 0)
				}
			}
		}
		if all || rest["others"] {
			n.setGossipCut(true)
		}
	case "impair":
		n.impair("")
		for _, i := range impairments {
			if rest[string(i)] {
				n.impair(i)
			}
		}
	case "kill":
		n.end(!rest["unseen"])
	case "boot":
		if rest["paced"] {
			n.startRate = 1
		}
		d.MaybeScanArgs(t, "crashes", &n.crashes)
		n.boot(incarnation)
	case "send", "poll":
		var c int
		d.ScanArgs(t, "cliente", &c)
		n.request(ownership.Cliente(c), map[string]ownership.Priority{"send": ownership.Urgent, "poll": ownership.Polled}[d.Cmd])
	case "accuse":
		s.etcd.revokePeer(n.name)
	case "etcd":
		if rest["wiped"] {
			s.etcd.wipe()
		} else {
			s.etcd.setDown(rest["down"], rest["up"])
		}
	default:
		return fmt.Errorf("unknown command %q", d.Cmd)
	}
	return nil
}

// since returns the events since its last call, with their times in seconds from the start.
func (t *trace) since() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	var b strings.Builder
	for _, line := range sorted(t.lines[t.consumed:]) {
		if strings.Contains(line, "cliente "+simUnpaired.String()) {
			continue
		}
		at, what, _ := strings.Cut(strings.TrimSpace(line), " ")
		whole, part, _ := strings.Cut(at, ".")
		fmt.Fprintf(&b, "%3s.%s  %s\n", whole, part[:2], what)
	}
	t.consumed = len(t.lines)
	if b.Len() == 0 {
		return "nothing"
	}
	return b.String()
}
