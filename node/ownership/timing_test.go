package ownership

import (
	"testing"
	"time"
)

func TestTimingValidate(t *testing.T) {
	if err := DefaultTiming().Validate(); err != nil {
		t.Fatal(err)
	}
	for name, broken := range map[string]func(*Timing){
		"no renewals":                      func(t *Timing) { t.Renew = 0 },
		"TTL below etcd's minimum":         func(t *Timing) { t.TTL = time.Second },
		"TTL not in seconds":               func(t *Timing) { t.TTL += time.Millisecond },
		"renewals overlap":                 func(t *Timing) { t.RenewTimeout = t.Renew },
		"one lost renewal loses the lease": func(t *Timing) { t.TTL = 3 * time.Second },
		"heartbeats never stop":            func(t *Timing) { t.HeartbeatLead = 2500 * time.Millisecond },
		"no time for a heartbeat":          func(t *Timing) { t.HeartbeatLead = t.RenewTimeout },
		"poll timeout as long as Vouch":    func(t *Timing) { t.PollTimeout = t.Vouch },
		"polls do not overlap":             func(t *Timing) { t.Poll = t.PollTimeout },
		"successor too early":              func(t *Timing) { t.TakeoverDelay = t.Vouch },
		"GraceMax below Grace":             func(t *Timing) { t.GraceMax = t.Grace / 2 },
		"exit before stop":                 func(t *Timing) { t.Exit = t.Stop },
		"sessions outlive the lease":       func(t *Timing) { t.Margin = t.Exit },
	} {
		timing := DefaultTiming()
		broken(&timing)
		if timing.Validate() == nil {
			t.Errorf("%s: accepted", name)
		}
	}
}
