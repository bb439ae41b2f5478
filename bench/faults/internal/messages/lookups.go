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
	textsOfOne  = 3  // texts that each number gets, and one more for some
	textsAtOnce = 64 // texts under way
	addAtOnce   = 16 // phones
	// lookupBackoff is what WhatsApp names in seconds; the real one names more.
	lookupBackoff = 1
)

// addressee is a number that callers write to.
type addressee struct {
	written string // by callers
	known   string // to WhatsApp; "": nobody has it
}

// addressees returns many of them. One in ten is written in another national form than WhatsApp knows, and one in twenty is nobody's.
func addressees(many int) []addressee {
	all := make([]addressee, many)
	for i := range all {
		number := fmt.Sprintf("54911%08d", 30_000_000+i)
		all[i] = addressee{number, number}
		switch {
		case i%10 == 3:
			all[i].written = "54" + number[3:]
		case i%20 == 7:
			all[i].known = ""
		}
	}
	return all
}

// lookups writes to numbers that nobody has written to, while WhatsApp throttles every third look-up.
func lookups(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	people := addressees(max(fx.Opts.Many*textsOfOne/10, 20))
	if err := addPhones(ctx, fx, people); err != nil {
		return err
	}
	if err := fx.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Lookup, Every: 3, Backoff: lookupBackoff}); err != nil {
		return err
	}
	config := fx.LoadConfig(0)
	config.Retry = honorRetryAfter
	l := workload.New(config)
	begun := time.Now()
	var all errgroup.Group
	all.SetLimit(textsAtOnce)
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
	took := time.Since(begun)
	if err := fx.Emulator.ClearFaults(ctx); err != nil {
		return err
	}
	r.Record("texts", float64(fx.Opts.Many), "")
	r.Record("numbers", float64(len(people)), "")
	r.Record("texts a second", float64(fx.Opts.Many)/took.Seconds(), "")
	if err := judgeLookups(ctx, fx, r, people, l.Outgoing()); err != nil {
		return err
	}
	return fx.Check(ctx, r, nil, 0)
}

// addPhones puts the people on WhatsApp. It knows the other form of every second number that is written in it.
func addPhones(ctx context.Context, fx *harness.Fixture, people []addressee) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(addAtOnce)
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
	var rejection *cluster.Refusal
	switch {
	case !errors.As(err, &rejection):
		return harness.RetryDelay, true
	case rejection.Status == http.StatusTooManyRequests:
		return max(harness.RetryDelay, rejection.RetryAfter), true
	}
	return harness.RetryDelay, rejection.Status >= 500 || rejection.Status == http.StatusConflict
}

// judgeLookups compares the responses that clients got with what the phones show.
func judgeLookups(ctx context.Context, fx *harness.Fixture, r *harness.Result, people []addressee, texts []workload.Message) error {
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
	lost, doubled := workload.Describe(found.Lost), workload.Describe(found.Duplicated)
	var absent, given []string
	toNobody, throttled := 0, 0
	for _, m := range texts {
		var rejection *cluster.Refusal
		for _, f := range m.Failures {
			if errors.As(f.Err, &rejection) && rejection.Status == http.StatusTooManyRequests {
				throttled++
			}
		}
		notOnWhatsApp := errors.As(m.Err, &rejection) && rejection.Code == "NOT_ON_WHATSAPP"
		description := fmt.Sprintf("to %s, known as %q: %v", m.To, m.Phone, m.Err)
		switch {
		case notOnWhatsApp && m.Phone == "":
			toNobody++
		case notOnWhatsApp:
			absent = append(absent, description)
		case m.Err != nil:
			given = append(given, description)
		}
	}
	r.Record("texts to nobody, refused", float64(toNobody), "")
	r.Record("requests that were put off", float64(throttled), "")
	r.RequireZero("404 for somebody who is there", len(absent))
	r.NoteAll("404: %s", absent)
	r.RequireZero("lost texts", len(lost))
	r.NoteAll("lost: %s", lost)
	r.RequireZero("doubled texts", len(doubled))
	r.NoteAll("doubled: %s", doubled)
	r.AtMost("texts never acknowledged", float64(len(given)), "", 0)
	r.NoteAll("given up: %s", given)
	events, err := fx.Emulator.Events(ctx, 0)
	asked, refused := 0, 0
	for _, e := range events {
		if e.Kind == referee.KindLookup {
			asked++
			if e.Code != 0 {
				refused++
			}
		}
	}
	r.Record("look-ups", float64(asked), "")
	r.Record("look-ups throttled", float64(refused), "")
	return err
}
