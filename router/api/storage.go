package api

import (
	"session-manager/node/account"
	"session-manager/router/internal/rest"
)

// storageBody is the JSON form of what an account stores.
type storageBody struct {
	Used       *int64  `json:"used_bytes"`  // nil until it has been measured
	Limit      *int64  `json:"limit_bytes"` // nil if there is none
	Full       bool    `json:"full"`
	MeasuredAt *string `json:"measured_at"`
}

func storageOf(s account.Storage) storageBody {
	b := storageBody{Full: s.Full, MeasuredAt: rest.TimeOrNull(s.MeasuredAt)}
	if b.MeasuredAt != nil {
		b.Used = &s.Used
	}
	if s.Limit > 0 {
		b.Limit = &s.Limit
	}
	return b
}
