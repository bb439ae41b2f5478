package workload

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/testkit"
	"session-manager/node/ownership"
)

const (
	minInboxPoll  = 10 * time.Millisecond
	maxInboxPoll  = 500 * time.Millisecond // large inboxes are expensive to read
	maxInboxReads = 16                     // concurrent
	maxExamples   = 5                      // messages of each kind that Findings.Err names
)

// Arrival is one appearance of a message at its destination.
type Arrival struct {
	Phone string // the message's Phone, as seen at the destination
	Text  string
}

// Findings is the result of comparing messages with their arrivals.
type Findings struct {
	// Lost messages were accepted, but didn't arrive at the right phone.
	Lost []Message
	// Duplicated messages arrived more than once, whether or not they were accepted.
	Duplicated []Message
	// Reordered messages were overtaken by a message of the same conversation that started after they had been accepted. That is
	// legitimate if a phone had to ask for the message again, so each caller decides whether it is a failure.
	Reordered []Message
	// Copies counts the arrivals of each text, including texts that belong to none of the messages.
	Copies map[string]int
}

// Err returns an error that describes the lost and duplicated messages, or nil if there are none.
func (f Findings) Err() error {
	var errs []error
	add := func(kind string, messages []Message) {
		for _, m := range messages[:min(len(messages), maxExamples)] {
			errs = append(errs, fmt.Errorf("%s: %s arrived %d times", kind, m, f.Copies[m.Text]))
		}
		if len(messages) > maxExamples {
			errs = append(errs, fmt.Errorf("%s: %d more", kind, len(messages)-maxExamples))
		}
	}
	add("lost", f.Lost)
	add("duplicated", f.Duplicated)
	return errors.Join(errs...)
}

// Compare matches messages with arrivals by their text. The arrivals of each conversation must be listed in the order in which they
// happened.
func Compare(messages []Message, arrivals []Arrival) Findings {
	f := Findings{Copies: make(map[string]int)}
	position := make(map[Arrival]int) // of the first copy
	for i, a := range arrivals {
		f.Copies[a.Text]++
		if _, seen := position[a]; !seen {
			position[a] = i
		}
	}
	byPosition := make([]*Message, len(arrivals))
	for _, m := range messages {
		if i, arrived := position[Arrival{m.Phone, m.Text}]; arrived {
			byPosition[i] = &m
		} else if m.IsAccepted() {
			f.Lost = append(f.Lost, m)
		}
		if f.Copies[m.Text] > 1 {
			f.Duplicated = append(f.Duplicated, m)
		}
	}
	f.Reordered = overtaken(byPosition)
	return f
}

// overtaken returns the reordered messages in a list that is sorted by arrival and may contain nil. Messages that were in flight at the
// same time have no defined order.
func overtaken(arrived []*Message) (late []Message) {
	type conversation struct {
		account   ownership.Cliente
		phone, to string
	}
	latestStart := make(map[conversation]time.Time)
	for _, m := range arrived {
		if m == nil {
			continue
		}
		c := conversation{m.Account, m.Phone, m.To}
		if !m.Accepted.IsZero() && !m.Accepted.After(latestStart[c]) {
			late = append(late, *m)
		}
		if m.Started.After(latestStart[c]) {
			latestStart[c] = m.Started
		}
	}
	return late
}

// CheckPhones compares outgoing messages with the inboxes of the phones with the given numbers, which must be distinct. While messages are
// missing, it polls for up to the timeout, because WhatsApp accepts a message before the phone finds out that it must ask for it again.
func CheckPhones(ctx context.Context, phones Phones, numbers []string, outgoing []Message, timeout time.Duration) (Findings, error) {
	deadline := time.Now().Add(timeout)
	for pause := minInboxPoll; ; pause = min(2*pause, maxInboxPoll) {
		arrivals, err := readInboxes(ctx, phones, numbers)
		if err != nil {
			return Findings{}, err
		}
		if f := Compare(outgoing, arrivals); len(f.Lost) == 0 || !time.Now().Before(deadline) {
			return f, nil
		}
		if err := testkit.Sleep(ctx, pause); err != nil {
			return Findings{}, err
		}
	}
}

func readInboxes(ctx context.Context, phones Phones, numbers []string) ([]Arrival, error) {
	inboxes := make([][]Arrival, len(numbers))
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(maxInboxReads)
	for i, number := range numbers {
		g.Go(func() error {
			inbox, err := phones.Inbox(ctx, number)
			if err != nil {
				return fmt.Errorf("reading the inbox of phone %s: %w", number, err)
			}
			for _, m := range inbox {
				inboxes[i] = append(inboxes[i], Arrival{number, m.Text})
			}
			return nil
		})
	}
	err := g.Wait()
	return slices.Concat(inboxes...), err
}
