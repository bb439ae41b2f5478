// Package transcribe turns voice notes into text through an OpenAI-compatible provider, within a daily limit for each account.
package transcribe

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/lib/fair"
	"session-manager/node/media/inspect"
)

// Limits on concurrent requests to the provider. Each holds its voice note in memory.
const maxRequests, maxRequestsPerAccount = 8, 4

var errTooLong = codes.MediaTooLarge.NewWithMessage("the voice note is too long", "The voice note exceeds 16 MiB or --transcribe-minutes")

// Config describes the provider.
type Config struct {
	URL    string // of the endpoint; "" turns transcription off
	Key    string // optional
	Model  string
	PerDay time.Duration // audio per account and UTC day
}

// Client transcribes for all accounts of a node. It is safe for concurrent use.
type Client struct {
	cfg      Config
	log      *slog.Logger
	requests *fair.Pool

	mu   sync.Mutex // guards the fields below
	day  time.Time
	used map[int64]time.Duration // on that day, by account
}

// New returns a Client, or nil if cfg has no URL.
func New(cfg Config, log *slog.Logger) *Client {
	if cfg.URL == "" {
		return nil
	}
	return &Client{cfg: cfg, log: log, requests: fair.NewPool(maxRequests).WithAccountLimit(maxRequestsPerAccount)}
}

// Text returns the words of a voice note, or "" for silence. language is a code or account.TranscriptionAuto. Callers may see its errors.
func (c *Client) Text(ctx context.Context, holder fair.Holder, audio *io.SectionReader, language string) (string, error) {
	length := inspect.VoiceLength(audio)
	switch {
	case length == 0:
		return "", fmt.Errorf("%w: only a voice note in Ogg Opus can be transcribed", account.ErrFileUnsupported)
	case length > c.cfg.PerDay, audio.Size() > inspect.MaxInlineSize:
		return "", errTooLong
	}

	refund, err := c.charge(holder.Account, length, time.Now())
	if err != nil {
		return "", err
	}
	if c.requests.Acquire(ctx, holder, 1) != nil {
		refund()
		return "", account.ErrMediaBusy
	}
	defer c.requests.Release(holder, 1)

	text, err := c.post(ctx, audio, language)
	if err != nil {
		if ctx.Err() == nil { // after a timeout, the provider may still do the work
			refund()
		}
		c.log.Warn("transcription failed", "cliente", holder.Account, "err", err)
		return "", fmt.Errorf("%w: the provider failed, and the node's log has the cause", account.ErrTranscriptionFailed)
	}
	return text, nil
}

// charge counts audio against an account's daily limit, and returns a function that undoes it.
func (c *Client) charge(id int64, length time.Duration, now time.Time) (refund func(), err error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if day := now.Truncate(24 * time.Hour); day.After(c.day) {
		c.day = day
		c.used = make(map[int64]time.Duration)
	}

	used := c.used // a refund after midnight must not count for the new day
	if used[id]+length > c.cfg.PerDay {
		return nil, account.ErrTranscriptionLimit
	}
	used[id] += length

	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		used[id] -= length
	}, nil
}
