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

// A process at rest gives memory back for some seconds after a collection, as Go's scavenger is
// told to go easy on the CPU.
const (
	restEvery  = time.Second
	restHasty  = 200 * time.Millisecond // where figures are for orientation
	restTimes  = 4                      // looks in a row that see no change
	restShare  = 0.01                   // of the memory: what counts as none
	restAtMost = 60 * time.Second
)

// SettledMemory has a process collect its garbage and returns its memory, in bytes, once that does not
// shrink any more. Both sides are treated alike: nothing is forced out of them but the garbage.
func (a *Testbed) SettledMemory(ctx context.Context, pid int, collect func(context.Context) error) (int64, error) {
	if err := collect(ctx); err != nil {
		return 0, err
	}
	every := restEvery
	if a.Env.Quick {
		every = restHasty
	}
	last, same := int64(0), 0
	for end := time.Now().Add(restAtMost); ; {
		now, err := process.Resident(pid)
		if err != nil {
			return 0, err
		}
		if change := float64(now-last) / float64(now); change > -restShare && change < restShare {
			same++
		} else {
			same = 0
		}
		if last = now; same >= restTimes || time.Now().After(end) {
			return now, nil
		}
		if err := testkit.Sleep(ctx, every); err != nil {
			return 0, err
		}
	}
}

// profiling matches the log line in which a node names its pprof address. The pattern is loose because other builds word it differently.
var profiling = regexp.MustCompile(`msg="[^"]*(?:profil|pprof)[^"]*" listen=(\S+)`)

// profiles returns the base URL of a node's profiles.
func profiles(n *cluster.Node) (string, error) {
	all := profiling.FindAllStringSubmatch(n.Log(), -1)
	if all == nil {
		return "", errors.New("the node's log does not say where its profiles are")
	}
	return "http://" + all[len(all)-1][1] + "/debug/pprof/", nil // the last start's
}

// CollectNode has a node collect its garbage, twice as the rival: finalizers run between.
func CollectNode(n *cluster.Node) func(context.Context) error {
	return func(ctx context.Context) error {
		base, err := profiles(n)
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
				return fmt.Errorf("profile: %s", resp.Status)
			}
		}
		return nil
	}
}

// SettleNodes waits until the memory of both nodes has settled, and returns it in MB. Their peaks count from then on.
func (w *Accounts) SettleNodes(ctx context.Context) (idle [2]float64, err error) {
	for i, n := range w.Nodes() {
		if _, err := w.SettledMemory(ctx, n.PID(), CollectNode(n)); err != nil {
			return idle, err
		}
		if idle[i], err = newPeak(n.PID()); err != nil {
			return idle, err
		}
	}
	return idle, nil
}

// newPeak has the kernel forget the most memory that a process has held, and returns what it holds, in MB.
func newPeak(pid int) (float64, error) {
	const forget = "5" // proc(5), clear_refs
	if err := os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", pid), []byte(forget), 0); err != nil {
		return 0, err
	}
	return PeakMemory(pid)
}

// PeakMemory returns the most memory that a process has held since newPeak, in MB.
func PeakMemory(pid int) (float64, error) {
	p, err := procfs.NewProc(pid)
	if err != nil {
		return 0, err
	}
	s, err := p.NewStatus()
	return float64(s.VmHWM) / 1e6, err
}
