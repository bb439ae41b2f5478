package chatlimit

import (
	"context"
	"encoding/json"
	"errors"
	"testing"
	"time"

	"session-manager/node/account"
)

func stubQuerier(data string, err error) Querier {
	return func(context.Context, string, any) (json.RawMessage, error) { return json.RawMessage(data), err }
}

func TestQuotaIsReadInAllItsForms(t *testing.T) {
	end := time.Unix(1800000000, 0)
	for _, c := range []struct {
		info      string
		want      account.Quota
		exhausted bool
	}{
		{`{"total_quota":9,"used_quota":9,"cycle_end_timestamp":1800000000,"capping_status":"CAPPED"}`,
			account.Quota{Total: 9, Used: 9, CycleEnd: end, Status: "CAPPED"}, true},
		{`{"total_quota":"9","used_quota":"9","cycle_end_timestamp":"1800000000"}`,
			account.Quota{Total: 9, Used: 9, CycleEnd: end}, true},
		{`{"total_quota":9,"used_quota":8,"capping_status":"SECOND_WARNING"}`,
			account.Quota{Total: 9, Used: 8, Status: "SECOND_WARNING"}, false},
		{`{"total_quota":null,"cycle_end_timestamp":"0"}`, account.Quota{Total: -1}, false},
		{`{}`, account.Quota{Total: -1}, false},
	} {
		got, err := QueryQuota(t.Context(), stubQuerier(`{"xwa2_message_capping_info":`+c.info+`}`, nil))
		if err != nil || got != c.want || got.Exhausted() != c.exhausted {
			t.Errorf("%s: got %+v (%v), want %+v", c.info, got, err, c.want)
		}
	}
}

func TestResponseCountsOnlyIfItHasTheField(t *testing.T) {
	partial := errors.New("graphql error")
	lock, err := QueryLock(t.Context(), stubQuerier(`{"xwa2_fetch_account_reachout_timelock":{"is_active":true}}`, partial))
	if err != nil || lock != (account.Lock{Active: true}) {
		t.Errorf("data with an error: %+v, %v", lock, err)
	}
	for _, data := range []string{``, `null`, `{}`, `{"xwa2_fetch_account_reachout_timelock":null}`,
		`{"xwa2_fetch_account_reachout_timelock":{"time_enforcement_ends":"soon"}}`} {
		if lock, err := QueryLock(t.Context(), stubQuerier(data, nil)); err == nil {
			t.Errorf("%q was read as %+v", data, lock)
		}
	}
}
