package sse

import (
	"context"
	"errors"
	"io"
	"strconv"
	"strings"
	"time"

	"session-manager/node/events"
	"session-manager/node/ownership"
)

// Source writes a stream to a client. It returns when the stream is complete, when ctx ends, or with the error of a failed write.
type Source func(ctx context.Context, to io.Writer) error

// retryDelay is the pause after a failed read of a log.
const retryDelay = 500 * time.Millisecond

// ID returns the ID of an event in the stream of its account.
func ID(sequence int64, epoch string) string { return strconv.FormatInt(sequence, 10) + "-" + epoch }

// ParseID reads an ID. The IDs of release 700ff08 have no epoch, for which it returns the zero Token.
func ParseID(id string) (sequence int64, epoch ownership.Token, err error) {
	number, rest, hasEpoch := strings.Cut(id, "-")
	if sequence, err = strconv.ParseInt(number, 10, 64); err == nil && hasEpoch {
		epoch, err = ownership.ParseToken(rest)
	}
	return sequence, epoch, err
}

// Follow returns a stream of the account's events with a sequence number above after. It ends when this node no longer owns the
// account.
func (m *Metrics) Follow(feed *events.Feed, after int64, types Types) Source {
	return func(ctx context.Context, to io.Writer) error {
		reader := feed.Read(after) // attach before the client sees the stream start, so that it gets all transient events from then on
		defer reader.Close()
		out := writer{to: to, types: types, sent: m.sent}
		out.writeStart(ID(after, feed.Hold().Token().String()))
		m.follow(reader)
		defer m.leave(reader)
		for out.err == nil {
			waiting, cancel := context.WithDeadline(ctx, out.due)
			list, err := reader.Next(waiting)
			late := waiting.Err() != nil
			cancel()
			switch {
			case errors.Is(err, events.ErrMoved), ctx.Err() != nil:
				return nil
			case err != nil && !late: // the log is unavailable
				pause(ctx, retryDelay)
			}
			items := make([]item, len(list))
			for i := range list {
				items[i] = item{cliente: feed.Hold().Cliente(), event: &list[i]}
				if !list[i].IsTransient() {
					items[i].id = ID(list[i].Sequence, list[i].Epoch)
				}
			}
			out.writeEvents(items)
			out.keepAlive()
		}
		return out.err
	}
}

// pause sleeps for d or until ctx ends.
func pause(ctx context.Context, d time.Duration) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
}
