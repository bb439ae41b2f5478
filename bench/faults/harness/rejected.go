package harness

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/workload"
	"session-manager/node/ownership"
)

// noteRetries remembers the rejected attempts of a keyed message that has arrived.
func (fx *Fixture) noteRetries(m workload.Message) {
	for _, f := range m.Failures {
		if rejection, ok := errors.AsType[*cluster.APIError](f.Err); ok && rejection.RequestID != "" {
			fx.retried.Store(rejection.RequestID, m.Account)
		}
	}
}

// wronglyRejected returns those attempts that are among their accounts' latest rejections, and unresolved.
func (fx *Fixture) wronglyRejected(ctx context.Context) (wrong []string) {
	accounts := make(map[ownership.Cliente]bool)
	for _, c := range fx.retried.Range {
		accounts[c.(ownership.Cliente)] = true
	}

	for c := range accounts {
		var page struct {
			Entries []struct {
				Code       string
				RequestID  string `json:"request_id"`
				ResolvedAt string `json:"resolved_at"`
			} `json:"rejected_sends"`
		}
		body, err := fx.Client().Do(ctx, "GET", "/rejected-sends?limit=500", c, nil)
		if err == nil {
			err = json.Unmarshal([]byte(body), &page)
		}
		if err != nil {
			wrong = append(wrong, err.Error())
		}

		for _, e := range page.Entries {
			if _, hasArrived := fx.retried.Load(e.RequestID); hasArrived && e.ResolvedAt == "" {
				wrong = append(wrong, fmt.Sprintf("account %s: %s, request %s", c, e.Code, e.RequestID))
			}
		}
	}
	return wrong
}
