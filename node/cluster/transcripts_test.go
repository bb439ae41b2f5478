package cluster

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/datadriven"

	"session-manager/node/lib/bubble"
)

// Races of a whole cluster as texts: three nodes with clientes 1 to 5, and a sixth that nobody has paired, which comes and goes and is
// left out. Each command does something to the cluster, and then lets time pass; what follows is what happened meanwhile.
//
//	wait 5s                       nothing
//	cut n1 [etcd|store|others]…   n1 reaches none of these any more; without a place: nothing at all
//	cut n1 whatsapp               n1 reaches all but WhatsApp
//	heal                          all reach all again
//	kill n1 [unseen]              its process ends; unseen: nobody notices, as when its machine has lost its power
//	boot n1                       another process of the node begins
//	accuse n1                     somebody says wrongly that its process has ended
//	etcd [down|up|wiped]          to all
func TestTranscripts(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		s := newSimulation(1, "")
		s.scripted = true
		bubble.Test(t, func(t *testing.T) {
			defer s.begin()()
			lives := 0
			datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
				s.off()
				var pass time.Duration
				for _, arg := range d.CmdArgs {
					if d, err := time.ParseDuration(arg.Key); err == nil {
						pass = d
					}
				}
				lives++
				if err := s.command(d, lives); err != nil {
					d.Fatalf(t, "%v", err)
				}
				time.Sleep(pass)
				synctest.Wait()
				return s.trace.since()
			})
		})
		for _, wrong := range append(s.overlaps, s.store.stale...) {
			t.Error(wrong)
		}
	})
}

func (s *simulation) command(d *datadriven.TestData, life int) error {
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
		n.setMute(rest["whatsapp"])
		all := !rest["etcd"] && !rest["store"] && !rest["others"] && !rest["whatsapp"]
		for place, links := range map[string][]*link{"etcd": {n.toEtcd, n.fromEtcd}, "store": {n.toStore, n.fromStore}} {
			for _, l := range links {
				if all || rest[place] {
					l.set(true, 0)
				}
			}
		}
		if all || rest["others"] {
			n.setDeaf(true)
		}
	case "kill":
		n.end(!rest["unseen"])
	case "boot":
		n.boot(life)
	case "accuse":
		s.etcd.accuse(n.name)
	case "etcd":
		if rest["wiped"] {
			s.etcd.wipe()
		} else {
			s.etcd.away(rest["down"], rest["up"])
		}
	default:
		return fmt.Errorf("unknown command %q", d.Cmd)
	}
	return nil
}

// since returns what has happened since it was called last, with seconds since the beginning.
func (t *trace) since() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	var b strings.Builder
	for _, line := range sorted(t.lines[t.told:]) {
		if strings.Contains(line, "cliente "+simUnpaired.String()) {
			continue
		}
		at, what, _ := strings.Cut(strings.TrimSpace(line), " ")
		whole, part, _ := strings.Cut(at, ".")
		fmt.Fprintf(&b, "%3s.%s  %s\n", whole, part[:2], what)
	}
	t.told = len(t.lines)
	if b.Len() == 0 {
		return "nothing"
	}
	return b.String()
}
