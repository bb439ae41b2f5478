package channels

import (
	"context"
	"encoding/json"
	"time"

	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/keyed"
)

// progress is what a keyed request stores for its retries, which may run on another node.
type progress struct {
	// These fields are stored before the first attempt.
	StartedAt time.Time `json:"started_at,omitzero"` // of a post
	Namesakes []string  `json:"namesakes,omitempty"` // the account's channels that already had the name of a new one

	// These fields are the result.
	Channel  string    `json:"channel,omitempty"`
	ServerID int       `json:"server_id,omitempty"`
	SentAt   time.Time `json:"sent_at,omitzero"`
}

// progressOf returns what earlier attempts have stored. It is zero for a first attempt.
func progressOf(request *keyed.Request) (p progress, err error) {
	if request.Duplicate {
		err = json.Unmarshal([]byte(request.MessageID), &p)
	}
	return p, err
}

// begin stores the request with p, unless an earlier attempt has stored it.
func (p progress) begin(ctx context.Context, request *keyed.Request) error {
	request.MessageID = p.encode()
	return request.Put(ctx)
}

// finish stores the result of a request that WhatsApp has applied.
func (p progress) finish(ctx context.Context, request *keyed.Request) error {
	return conn.UnknownOutcome(request.PutResult(ctx, p.encode()))
}

func (p progress) encode() string {
	text, _ := json.Marshal(p) // can't fail for these fields
	return string(text)
}
