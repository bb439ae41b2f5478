package retention

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"session-manager/node/cluster/etcd"
)

// membersWith returns n1, n2 and so on, each with one of the values for both flags. A node with "-" publishes no flags.
func membersWith(values string) (members []etcd.Member) {
	for i, value := range strings.Fields(values) {
		m := etcd.Member{Name: fmt.Sprint("n", i+1)}
		if value != "-" {
			m.Flags = map[string]string{EventsFlag: value, KeysFlag: value}
		}
		members = append(members, m)
	}
	return members
}

func TestDecide(t *testing.T) {
	const hour = time.Hour
	for name, c := range map[string]struct {
		current, want   time.Duration
		flags, obstacle string
		missing         []string
		isNew, isSingle bool
	}{
		"unchanged":                    {current: hour, flags: "1h 1h", isNew: true, want: hour},
		"unchanged beside 1.1":         {current: hour, flags: "1h -", missing: []string{"n3"}, want: hour},
		"longer":                       {current: hour, flags: "2h -", missing: []string{"n3"}, isNew: true, want: 2 * hour},
		"longer on another node":       {current: hour, flags: "1h 0s", isNew: true, want: forever, obstacle: "different"},
		"shorter on one node":          {flags: "1h 0s 0s", want: forever, obstacle: "different"},
		"shorter, but not the same":    {flags: "1h 2h", want: forever, obstacle: "different"},
		"shorter beside 1.1":           {flags: "1h -", want: forever, obstacle: "n2 runs a release"},
		"shorter beside no flag":       {flags: "168h unset", want: forever, obstacle: "n2 runs without"},
		"shorter with a missing node":  {flags: "1h 1h", missing: []string{"n3"}, want: forever, obstacle: "n3 is missing"},
		"shorter and briefly alone":    {flags: "1h", isNew: true, want: forever, obstacle: "10 minutes"},
		"shorter on all nodes":         {flags: "1h 60m", want: hour},
		"shorter without etcd":         {flags: "1h", isNew: true, isSingle: true, want: hour},
		"no flag after a long period":  {current: 720 * hour, flags: "unset unset", want: 720 * hour},
		"no flag after a short period": {current: hour, flags: "unset", want: defaultEvents},
	} {
		settled := settleTime
		if c.isNew {
			settled--
		}

		got := decide(EventsFlag, c.current, nodes{membersWith(c.flags), c.missing, c.isSingle}, settled)
		if got.value != c.want || !strings.Contains(got.obstacle, c.obstacle) || (got.obstacle == "") != (c.obstacle == "") {
			t.Errorf("%s: got %+v, want %v and the obstacle %q", name, got, c.want, c.obstacle)
		}
	}
}
