// Package chatlimit asks WhatsApp for its two limits on the new chats of an account: a temporary lock, and a quota per cycle.
// whatsmeow has no function for either query.
package chatlimit

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"session-manager/node/account"
)

// Querier sends a GraphQL query of the namespace w:mex, and returns the data of the response. It may return both data and an error.
type Querier func(ctx context.Context, queryID string, variables any) (json.RawMessage, error)

const lockQuery = "23983697327930364"

// quotaQueries are the query of WhatsApp Web and that of Baileys. WhatsApp may retire either.
var quotaQueries = []struct{ id, inputType string }{
	{"27910975521856601", "INDIVIDUAL_NEW_CHAT_THREAD"},
	{"24503548349331633", "INDIVIDUAL_NEW_CHAT_MSG"},
}

// QueryLock asks WhatsApp for the lock on new chats.
func QueryLock(ctx context.Context, query Querier) (account.Lock, error) {
	var lock struct {
		Active bool   `json:"is_active"`
		Ends   number `json:"time_enforcement_ends"`
		Type   string `json:"enforcement_type"`
	}
	if err := query.field(ctx, lockQuery, struct{}{}, "xwa2_fetch_account_reachout_timelock", &lock); err != nil {
		return account.Lock{}, err
	}
	return account.Lock{Active: lock.Active, Until: lock.Ends.time(), Type: lock.Type}, nil
}

// QueryQuota asks WhatsApp for the quota of new chats.
func QueryQuota(ctx context.Context, query Querier) (account.Quota, error) {
	var errs []error
	for _, q := range quotaQueries {
		info := struct {
			Total  number `json:"total_quota"`
			Used   number `json:"used_quota"`
			End    number `json:"cycle_end_timestamp"`
			Status string `json:"capping_status"`
		}{Total: -1}
		variables := map[string]any{"input": map[string]string{"type": q.inputType}}
		err := query.field(ctx, q.id, variables, "xwa2_message_capping_info", &info)
		if err == nil {
			return account.Quota{Total: int(info.Total), Used: int(info.Used), CycleEnd: info.End.time(), Status: info.Status}, nil
		}
		if errs = append(errs, err); ctx.Err() != nil {
			break
		}
	}
	return account.Quota{}, errors.Join(errs...)
}

// field sends a query, and decodes the named field of its data into result. It ignores an error that comes with that field.
func (query Querier) field(ctx context.Context, id string, variables any, name string, result any) error {
	data, err := query(ctx, id, variables)
	var fields map[string]json.RawMessage
	switch {
	case json.Unmarshal(data, &fields) == nil && fields[name] != nil && string(fields[name]) != "null":
		err = json.Unmarshal(fields[name], result)
	case err == nil:
		err = fmt.Errorf("the response has no %s", name)
	}
	if err != nil {
		return fmt.Errorf("query %s: %w", id, err)
	}
	return nil
}

// number is an integer that WhatsApp writes as a JSON number or as a string.
type number int64

// UnmarshalJSON leaves n unchanged for null and for an empty string.
func (n *number) UnmarshalJSON(raw []byte) error {
	text := strings.Trim(string(raw), `"`)
	if text == "" || text == "null" {
		return nil
	}
	value, err := strconv.ParseInt(text, 10, 64)
	*n = number(value)
	return err
}

// time returns the time of n seconds since 1970, or the zero time if n is not positive.
func (n number) time() time.Time {
	if n <= 0 {
		return time.Time{}
	}
	return time.Unix(int64(n), 0)
}
