package messages

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/workload"
)

const (
	textsPerNumber  = 3  // texts per number; some numbers get one more
	sendConcurrency = 64 // texts in flight
	addConcurrency  = 16 // phones added concurrently
	// lookupBackoff is the backoff in seconds that the emulator asks for. The real WhatsApp asks for more.
	lookupBackoff = 1
)

// recipient is a phone number that clients send to.
type recipient struct {
	written string // as clients write it
	known   string // as WhatsApp knows it; empty if it isn't registered
}

// recipients returns count numbers. One in ten is written in a different national form than WhatsApp knows, and one in
// twenty isn't registered.
func recipients(count int) []recipient {
	all := make([]recipient, count)
	for i := range all {
		number := fmt.Sprintf("54911%08d", 30_000_000+i)
		all[i] = recipient{number, number}
		switch {
		case i%10 == 3:
			all[i].written = "54" + number[3:]
		case i%20 == 7:
			all[i].known = ""
		}
	}
	return all
}

// lookups sends to new numbers while WhatsApp throttles every third lookup.
func lookups(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	people := recipients(max(fx.Opts.Many*textsPerNumber/10, 20))
	if err := addPhones(ctx, fx, people); err != nil {
		return err
	}
	if err := fx.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Lookup, Every: 3, Backoff: lookupBackoff}); err != nil {
		return err
	}
	config := fx.LoadConfig(0)
	config.Retry = honorRetryAfter
	l := workload.New(config)
	start := time.Now()
	var all errgroup.Group
	all.SetLimit(sendConcurrency)
	for i := range fx.Opts.Many {
		to := people[i%len(people)]
		all.Go(func() error {
			l.Send(ctx, workload.Message{Account: fx.Accounts[i%len(fx.Accounts)], Phone: to.known, To: to.written, Text: fmt.Sprint("look-up-", i)})
			return ctx.Err()
		})
	}
	if err := all.Wait(); err != nil {
		return err
	}
	took := time.Since(start)
	if err := fx.Emulator.ClearFaults(ctx); err != nil {
		return err
	}
	r.Record("messages", float64(fx.Opts.Many), "")
	r.Record("recipient numbers", float64(len(people)), "")
	r.Record("messages/s", float64(fx.Opts.Many)/took.Seconds(), "")
	if err := checkLookups(ctx, fx, r, people, l.Outgoing()); err != nil {
		return err
	}
	return fx.Check(ctx, r, nil, 0)
}

// addPhones registers the recipients. Of the numbers that are written in a different form, WhatsApp recognizes that
// form for every second one.
func addPhones(ctx context.Context, fx *harness.Fixture, people []recipient) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(addConcurrency)
	for i, p := range people {
		if p.known == "" {
			continue
		}
		var forms []string
		if p.written != p.known && i%4 == 1 {
			forms = append(forms, p.written)
		}
		g.Go(func() error {
			_, err := fx.Emulator.AddPhone(ctx, p.known, p.known, forms...)
			return err
		})
	}
	return g.Wait()
}

// honorRetryAfter is a retry policy that waits as long as a 429 asks for, and gives up on other client errors except 409.
func honorRetryAfter(err error) (delay time.Duration, retry bool) {
	var rejection *cluster.APIError
	switch {
	case !errors.As(err, &rejection):
		return harness.RetryDelay, true
	case rejection.Status == http.StatusTooManyRequests:
		return max(harness.RetryDelay, rejection.RetryAfter), true
	}
	return harness.RetryDelay, rejection.Status >= 500 || rejection.Status == http.StatusConflict
}

// checkLookups compares the responses that clients got with what the phones show.
func checkLookups(ctx context.Context, fx *harness.Fixture, r *harness.Result, people []recipient, texts []workload.Message) error {
	var numbers []string
	for _, p := range people {
		if p.known != "" {
			numbers = append(numbers, p.known)
		}
	}
	found, err := workload.CheckPhones(ctx, fx.Emulator, numbers, texts, harness.ArrivalTimeout)
	if err != nil {
		return err
	}
	lost, duplicated := workload.Describe(found.Lost), workload.Describe(found.Duplicated)
	var wrong404s, abandoned []string
	unregistered, throttled := 0, 0
	for _, m := range texts {
		var rejection *cluster.APIError
		for _, f := range m.Failures {
			if errors.As(f.Err, &rejection) && rejection.Status == http.StatusTooManyRequests {
				throttled++
			}
		}
		notOnWhatsApp := errors.As(m.Err, &rejection) && rejection.Code == "NOT_ON_WHATSAPP"
		description := fmt.Sprintf("to %s, known as %q: %v", m.To, m.Phone, m.Err)
		switch {
		case notOnWhatsApp && m.Phone == "":
			unregistered++
		case notOnWhatsApp:
			wrong404s = append(wrong404s, description)
		case m.Err != nil:
			abandoned = append(abandoned, description)
		}
	}
	r.Record("messages to unregistered numbers rejected", float64(unregistered), "")
	r.Record("requests throttled with 429", float64(throttled), "")
	r.RequireZero("404s for registered numbers", len(wrong404s))
	r.NoteAll("404: %s", wrong404s)
	r.RequireZero("lost messages", len(lost))
	r.NoteAll("lost: %s", lost)
	r.RequireZero("duplicated messages", len(duplicated))
	r.NoteAll("duplicated: %s", duplicated)
	r.AtMost("messages never acknowledged", float64(len(abandoned)), "", 0)
	r.NoteAll("abandoned: %s", abandoned)
	events, err := fx.Emulator.Events(ctx, 0)
	queries, throttledQueries := 0, 0
	for _, e := range events {
		if e.Kind == referee.KindLookup {
			queries++
			if e.Code != 0 {
				throttledQueries++
			}
		}
	}
	r.Record("lookups", float64(queries), "")
	r.Record("lookups throttled", float64(throttledQueries), "")
	return err
}
