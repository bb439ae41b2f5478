// Package transcribe turns voice notes into text through an OpenAI-compatible provider, within a daily limit for each account.
package transcribe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/lib/fair"
	"session-manager/node/media/inspect"
)

// Limits on concurrent requests to the provider. Each holds its voice note in memory.
const maxRequests, maxRequestsPerAccount = 8, 4

var errTooLong = codes.MediaTooLarge.NewWithMessage("the voice note is too long", "The voice note exceeds 16 MiB or a whole day's minutes")

// Config describes the provider.
type Config struct {
	URL    string // of the endpoint; "" turns transcription off
	Key    string // optional
	Model  string
	PerDay time.Duration // audio per account and UTC day, unless the account's plan has a limit
}

// Meter keeps the cluster's count of each account's audio by day.
type Meter interface {
	// ChargeTranscription returns account.ErrTranscriptionLimit if the day's seconds would exceed limit.
	ChargeTranscription(ctx context.Context, cliente int64, at time.Time, seconds, limit int64) error
	RefundTranscription(ctx context.Context, cliente int64, at time.Time, seconds int64) error
}

// Client transcribes for all accounts of a node. It is safe for concurrent use.
type Client struct {
	cfg      Config
	log      *slog.Logger
	requests *fair.Pool
	meter    Meter
}

// New returns a Client, or nil if cfg has no URL.
func New(cfg Config, meter Meter, log *slog.Logger) *Client {
	if cfg.URL == "" {
		return nil
	}
	return &Client{cfg: cfg, meter: meter, log: log, requests: fair.NewPool(maxRequests).WithAccountLimit(maxRequestsPerAccount)}
}

// Text returns the words of a voice note, or "" for silence. Its errors are those of the Meter, and others that callers may see.
func (c *Client) Text(ctx context.Context, holder fair.Holder, audio *io.SectionReader, settings account.Settings) (string, error) {
	seconds := int64(math.Ceil(inspect.VoiceLength(audio).Seconds()))
	limit := cmp.Or(60*settings.Plan.TranscribeMinutes, int64(c.cfg.PerDay.Seconds()))
	switch {
	case seconds == 0:
		return "", fmt.Errorf("%w: only a voice note in Ogg Opus can be transcribed", account.ErrFileUnsupported)
	case seconds > limit, audio.Size() > inspect.MaxInlineSize:
		return "", errTooLong
	}

	if c.requests.Acquire(ctx, holder, 1) != nil {
		return "", account.ErrMediaBusy
	}
	defer c.requests.Release(holder, 1)

	chargedAt := time.Now()
	if err := c.meter.ChargeTranscription(ctx, holder.Account, chargedAt, seconds, limit); err != nil {
		return "", err
	}

	text, err := c.post(ctx, audio, settings.Transcription)
	if err == nil {
		return text, nil
	}
	c.log.Warn("transcription failed", "cliente", holder.Account, "err", err)

	if ctx.Err() == nil { // after a timeout, the provider may still do the work
		if err := c.meter.RefundTranscription(ctx, holder.Account, chargedAt, seconds); err != nil {
			c.log.Warn("refunding a failed transcription failed", "cliente", holder.Account, "seconds", seconds, "err", err)
		}
	}
	if errors.Is(err, account.ErrTranscriptRejected) {
		return "", err
	}
	return "", fmt.Errorf("%w: the provider failed, and the node's log has the cause", account.ErrTranscriptionFailed)
}
