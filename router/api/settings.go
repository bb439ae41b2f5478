package api

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
)

// ReadSettings has the owner's session read its settings, which the node that was asked has stored.
func (h *Handler) ReadSettings(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	switch err := s.Do(ctx, &account.ReadSettings{}); {
	case err == nil:
		return call.NoContent
	case rowOf(err).code == nil:
		return RefuseError(q, err)
	}
	return q.Refuse(codes.StoreUnavailable)
}

// Settings answers with what is set for an account. The proxy's password is shown to nobody.
func Settings(set account.Settings) call.Answer {
	body := struct {
		Proxy       *string `json:"proxy"`
		DeviceName  *string `json:"device_name"`
		RejectCalls bool    `json:"reject_calls"`
		RejectText  string  `json:"reject_calls_text"`
		MarkRead    bool    `json:"mark_read"`
		SendPace    int     `json:"send_pace_ms"`
		History     string  `json:"history"`
	}{orNull(account.ShownProxy(set.Proxy)), orNull(set.DeviceName), set.RejectCalls, set.RejectCallsText, set.MarkRead,
		set.SendPace, account.HistoryNone}
	if set.History != "" {
		body.History = set.History
	}
	return call.JSON(http.StatusOK, body)
}

// ErrInvalidSettings means that a request to change settings is none.
var ErrInvalidSettings = fmt.Errorf("%w: the body is a JSON object of proxy, device_name, reject_calls, reject_calls_text, mark_read, "+
	"send_pace_ms, history", account.ErrInvalidSetting)

// ParseSettings reads a change to an account's settings: null stands for what the node does by itself, and what is not there stays.
// The proxy as Settings shows it keeps its password.
func ParseSettings(body []byte) (func(*account.Settings) error, error) {
	in, err := jsonbody.Object(body)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", account.ErrInvalidSetting, err)
	}
	return func(set *account.Settings) error {
		proxy := set.Proxy
		fields := map[string]any{
			"proxy": &set.Proxy, "device_name": &set.DeviceName, "reject_calls": &set.RejectCalls,
			"reject_calls_text": &set.RejectCallsText, "mark_read": &set.MarkRead, "send_pace_ms": &set.SendPace, "history": &set.History,
		}
		for name, value := range in {
			field, known := fields[name]
			if !known {
				return fmt.Errorf("%w: there is no %q", ErrInvalidSettings, name)
			}
			if err := setField(field, value); err != nil {
				return fmt.Errorf("%w: %s cannot be %s", account.ErrInvalidSetting, name, value)
			}
		}
		if set.Proxy != "" && set.Proxy == account.ShownProxy(proxy) {
			set.Proxy = proxy
		}
		return set.Check()
	}, nil
}

// setField sets a field to a value, or to its zero value where that is null.
func setField(field any, value json.RawMessage) error {
	isNull := string(value) == "null"
	switch f := field.(type) {
	case *string:
		if *f = ""; isNull {
			return nil
		}
	case *bool:
		if *f = false; isNull {
			return nil
		}
	case *int:
		var number float64 // 1000.0 is 1000
		err := json.Unmarshal(value, &number)
		if err == nil && number != math.Trunc(number) {
			err = errors.New("no integer")
		}
		*f = int(max(-1, min(number, math.MaxInt32)))
		return err
	}
	return json.Unmarshal(value, field)
}
