package retention

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/cluster/etcd"
	"session-manager/node/lib/bubble"
)

// fixture is the policy of n1, in a cluster that has kept events forever.
type fixture struct {
	*Policy
	t          *testing.T
	flags      string // see membersWith
	known      []account.NodeRecord
	remembered time.Duration
	errs       map[string]error
}

func (f *fixture) Retention(context.Context, time.Duration) (time.Duration, error) {
	return f.remembered, f.errs["read"]
}

func (f *fixture) ReplaceRetention(_ context.Context, _, retention time.Duration) error {
	if f.errs["write"] == nil {
		f.remembered = retention
	}
	return f.errs["write"]
}

func withPolicy(t *testing.T, own string, test func(f *fixture)) {
	bubble.Test(t, func(t *testing.T) {
		f := &fixture{t: t}
		f.Policy = NewPolicy(Config{
			Self: membersWith(own)[0], Store: f, Log: slog.New(slog.DiscardHandler),
			Members: func(context.Context) ([]etcd.Member, error) { return membersWith(f.flags), f.errs["etcd"] },
			Known:   func(context.Context) ([]account.NodeRecord, error) { return f.known, f.errs["nodes"] },
		})
		test(f)
	})
}

// run lets nodes with the flags run for d, and requires the retention want throughout.
func (f *fixture) run(flags string, d, want time.Duration) {
	f.t.Helper()
	f.flags = flags
	for range d / time.Minute {
		got, err := f.Refresh(f.t.Context())
		if err != nil || got != (Periods{want, want}) || f.Events() != want || f.remembered != want {
			f.t.Fatalf("flags %s: got %+v, %v, and %v in the database; want %v", flags, got, err, f.remembered, want)
		}
		time.Sleep(time.Minute)
	}
}

func TestRollingShorteningNeedsNoFurtherRestart(t *testing.T) {
	withPolicy(t, "1h", func(f *fixture) {
		f.run("1h", settleTime, forever) // n1 starts first
		f.run("1h 0s", time.Hour, forever)
		f.run("1h", settleTime, forever) // n2 reboots
		f.run("1h 0s", time.Minute, forever)

		f.known = []account.NodeRecord{{Name: "n1"}, {Name: "n2"}}
		f.run("1h", time.Hour, forever) // n2 has crashed
		if got := f.Notices(); len(got) != 2 {
			f.t.Errorf("got the notices %v, want one for each flag", got)
		}

		f.run("1h 1h", settleTime, forever)
		f.run("1h 1h", time.Hour, time.Hour)
		if got := f.Notices(); len(got) != 0 {
			f.t.Errorf("got the notices %v, want none", got)
		}

		f.run("1h 2h", time.Minute, 2*time.Hour)
	})
}

func TestFailureRestartsTheWait(t *testing.T) {
	for _, failing := range []string{"etcd", "nodes", "read", "write"} {
		withPolicy(t, "1h", func(f *fixture) {
			f.run("1h", settleTime, forever)

			f.errs = map[string]error{failing: errors.New("unavailable")}
			if got, err := f.Refresh(f.t.Context()); err == nil || f.Events() != forever {
				f.t.Fatalf("%s fails: got %+v, %v", failing, got, err)
			}

			f.errs = nil
			f.run("1h", settleTime, forever)
			f.run("1h", time.Minute, time.Hour)
		})
	}
}

func TestLongerValueOfAStartingNodeStays(t *testing.T) {
	withPolicy(t, "1h", func(f *fixture) {
		f.run("1h", settleTime, forever)
		f.run("1h", time.Hour, time.Hour)

		f.remembered = forever // etcd doesn't list that node yet
		if got, err := f.Refresh(f.t.Context()); err != nil || got.Events != forever {
			f.t.Errorf("got %+v, %v", got, err)
		}
	})
}

func TestNodeWithoutTheFlagRestoresWhatAnOldNodeOverwrote(t *testing.T) {
	withPolicy(t, unset, func(f *fixture) {
		f.run("unset", time.Minute, forever)
		f.remembered = time.Hour
		f.run("unset -", time.Minute, forever)
	})
}
