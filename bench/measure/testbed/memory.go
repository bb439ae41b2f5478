package testbed

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"time"

	"github.com/prometheus/procfs"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/process"
)

// An idle process keeps returning memory for several seconds after a collection, because Go's scavenger limits its CPU
// use.
const (
	settleInterval      = time.Second
	quickSettleInterval = 200 * time.Millisecond // for quick runs
	settleSamples       = 4                      // consecutive samples without a change
	settleTolerance     = 0.01                   // relative change that counts as none
	settleTimeout       = 60 * time.Second
)

// SettledMemory runs a garbage collection in a process, and returns its resident bytes once they have stopped changing.
// Both sides get the same treatment: neither is forced to release memory.
func (tb *Testbed) SettledMemory(ctx context.Context, pid int, collect func(context.Context) error) (int64, error) {
	if err := collect(ctx); err != nil {
		return 0, err
	}
	interval := settleInterval
	if tb.Env.Quick {
		interval = quickSettleInterval
	}
	last, same := int64(0), 0
	for end := time.Now().Add(settleTimeout); ; {
		now, err := process.Resident(pid)
		if err != nil {
			return 0, err
		}
		if change := float64(now-last) / float64(now); change > -settleTolerance && change < settleTolerance {
			same++
		} else {
			same = 0
		}
		if last = now; same >= settleSamples || time.Now().After(end) {
			return now, nil
		}
		if err := testkit.Sleep(ctx, interval); err != nil {
			return 0, err
		}
	}
}

// profiling matches the log line in which a node names its pprof address. The pattern is loose because other builds word it differently.
var profiling = regexp.MustCompile(`msg="[^"]*(?:profil|pprof)[^"]*" listen=(\S+)`)

// pprofURL returns the base URL of a node's pprof endpoints.
func pprofURL(n *cluster.Node) (string, error) {
	all := profiling.FindAllStringSubmatch(n.Log(), -1)
	if all == nil {
		return "", errors.New("no pprof address in the node's log")
	}
	return "http://" + all[len(all)-1][1] + "/debug/pprof/", nil // from the latest start
}

// CollectNode returns a function that runs two garbage collections in a node, like the rival's Collect. Finalizers run
// between the two.
func CollectNode(n *cluster.Node) func(context.Context) error {
	return func(ctx context.Context) error {
		base, err := pprofURL(n)
		if err != nil {
			return err
		}
		transport := &http.Transport{DisableKeepAlives: true}
		for range 2 {
			req, err := http.NewRequestWithContext(ctx, http.MethodGet, base+"heap?gc=1", nil)
			if err != nil {
				return err
			}
			resp, err := transport.RoundTrip(req)
			if err != nil {
				return err
			}
			_, err = io.Copy(io.Discard, resp.Body)
			if err := errors.Join(err, resp.Body.Close()); err != nil {
				return err
			}
			if resp.StatusCode != http.StatusOK {
				return fmt.Errorf("fetch heap profile: %s", resp.Status)
			}
		}
		return nil
	}
}

// SettleNodes waits until the memory of up to two nodes has settled, returns it in MB, and resets their peaks.
func (a *Accounts) SettleNodes(ctx context.Context) (idle [2]float64, err error) {
	for i, n := range a.Nodes() {
		if _, err := a.SettledMemory(ctx, n.PID(), CollectNode(n)); err != nil {
			return idle, err
		}
		if idle[i], err = resetPeak(n.PID()); err != nil {
			return idle, err
		}
	}
	return idle, nil
}

// resetPeak resets the kernel's record of a process's peak memory, and returns its current memory in MB.
func resetPeak(pid int) (float64, error) {
	const resetPeakRSS = "5" // see clear_refs in proc(5)
	if err := os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", pid), []byte(resetPeakRSS), 0); err != nil {
		return 0, err
	}
	return PeakMemory(pid)
}

// PeakMemory returns a process's peak memory in MB, since its start or the last SettleNodes.
func PeakMemory(pid int) (float64, error) {
	p, err := procfs.NewProc(pid)
	if err != nil {
		return 0, err
	}
	s, err := p.NewStatus()
	return float64(s.VmHWM) / 1e6, err
}
