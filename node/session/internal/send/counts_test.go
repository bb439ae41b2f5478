package send

import (
	"testing"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

func TestOverviewCountsAMessageOnce(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		outboxID string
		replayed bool
		err      error
		want     account.MessageCounts
	}{
		"sent":                   {want: account.MessageCounts{Sent: 1}},
		"sent from the outbox":   {outboxID: "out_1", want: account.MessageCounts{Sent: 1}},
		"replayed":               {replayed: true},
		"failed":                 {err: account.ErrNotOnWhatsApp, want: account.MessageCounts{Failed: 1}},
		"failed in the outbox":   {outboxID: "out_1", err: account.ErrNotOnWhatsApp},
		"overloaded":             {err: errOverloaded},
		"paced":                  {err: &account.PacedError{}},
		"left to the next owner": {err: ownership.ErrHandedOver},
		"fenced":                 {err: ownership.ErrFenced},
		"without a lease":        {err: ownership.ErrLeaseLost},
		"outcome unknown":        {err: ownership.ErrUnknownOutcome},
	} {
		p := pipeline{Job: Job{fromOutbox: c.outboxID != ""}, sent: Transmission{Replayed: c.replayed}}
		if got := p.counts(outcome(c.err)); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
