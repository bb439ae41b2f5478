package messages

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/upload"
	"session-manager/node/ownership"
)

const (
	uploadTime  = 3 * time.Second // time per upload, so that a fault hits many in flight
	fileTimeout = 5 * time.Minute // for all attempts of one send
)

// fileLoad sends documents at a fixed rate, without waiting for earlier sends. The accounts take turns.
type fileLoad struct {
	fixture   *harness.Fixture
	accounts  []ownership.Cliente
	generator *upload.Generator
	client    *upload.Client
	stop      context.CancelFunc
	done      sync.WaitGroup

	mu    sync.Mutex // guards sends and its elements
	sends []*sentFile
}

// sentFile tracks the sending of one document.
type sentFile struct {
	upload.Document
	started time.Time
	wait    time.Duration    // time until the final response; 0 while in flight
	failed  []upload.Failure // earlier attempts
	err     error            // set if the final response wasn't a 200
}

// startFiles slows down the media hosts and starts the load.
func startFiles(ctx context.Context, fx *harness.Fixture, accounts []ownership.Cliente) (*fileLoad, error) {
	err := fx.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Media, Method: http.MethodPost, Effect: fault.Slow,
		Rate: max(1, int64(float64(fx.Opts.Size)/uploadTime.Seconds()))})
	if err != nil {
		return nil, err
	}
	pace, stop := context.WithCancel(ctx)
	f := &fileLoad{fixture: fx, accounts: accounts, generator: upload.NewGenerator(fx.Opts.Size), client: upload.NewClient(0), stop: stop}
	f.done.Go(func() { f.generate(ctx, pace) })
	return f, nil
}

// generate starts sends until pace is done and at least Opts.Many have started.
func (f *fileLoad) generate(ctx, pace context.Context) {
	tick := time.NewTicker(time.Second / time.Duration(f.fixture.Opts.Rate))
	defer tick.Stop()
	for n := 0; n < f.fixture.Opts.Many || pace.Err() == nil; n++ {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		s := &sentFile{Document: f.generator.Document(fmt.Sprintf("file-%d.bin", n)), started: time.Now()}
		f.mu.Lock()
		f.sends = append(f.sends, s)
		f.mu.Unlock()
		f.done.Go(func() { f.send(ctx, s, f.accounts[n%len(f.accounts)]) })
	}
}

// send sends a document with retries, as a client would.
func (f *fileLoad) send(ctx context.Context, s *sentFile, c ownership.Cliente) {
	ctx, cancel := context.WithTimeout(ctx, fileTimeout)
	defer cancel()
	var failed []upload.Failure
	body, err := s.Body(f.fixture.Opts.Form, harness.FriendOf(c))
	if err == nil {
		_, failed, err = f.client.SendWithRetry(ctx, upload.Request{Cliente: c, Key: s.Name, Body: body}, f.fixture.Balancer.URLs)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	s.wait, s.failed, s.err = time.Since(s.started), failed, err
}

// await waits until n sends have started.
func (f *fileLoad) await(ctx context.Context, n int) error {
	for {
		f.mu.Lock()
		started := len(f.sends)
		f.mu.Unlock()
		if started >= n {
			return nil
		}
		if err := testkit.Sleep(ctx, harness.RetryDelay); err != nil {
			return err
		}
	}
}

// inFlight returns the number of sends without a final response.
func (f *fileLoad) inFlight() (n int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, s := range f.sends {
		if s.wait == 0 {
			n++
		}
	}
	return n
}

// close stops the load and waits for the sends in flight.
func (f *fileLoad) close() {
	f.stop()
	f.done.Wait()
	f.client.Close()
}

// finish stops the load and records what clients saw and what phones received. maxFailures is the threshold for failed
// requests, unless it is negative.
func (f *fileLoad) finish(ctx context.Context, r *harness.Result, maxFailures int) error {
	f.close()
	fx := f.fixture
	var waits []time.Duration
	var want []upload.Document
	var rejected []string
	failed, kinds := 0, make(map[string]int)
	for _, s := range f.sends {
		want, failed = append(want, s.Document), failed+len(s.failed)
		for _, attempt := range s.failed {
			kinds[harness.ErrorKind(attempt.Err)]++
		}
		if s.err == nil {
			waits = append(waits, s.wait)
			continue
		}
		rejected = append(rejected, fmt.Sprintf("%s after %v: %v", s.Name, s.wait.Round(time.Millisecond), s.err))
	}
	r.Record("files", float64(len(f.sends)), "")
	if maxFailures < 0 {
		r.Record("failed requests", float64(failed+len(rejected)), "")
	} else {
		r.AtMost("failed requests", float64(failed+len(rejected)), "", float64(maxFailures))
	}
	for _, kind := range harness.SortedKeys(kinds) {
		r.Notes = append(r.Notes, fmt.Sprintf("%d × %s", kinds[kind], kind))
	}
	r.AtMost("failed sends", float64(len(rejected)), "", 0)
	r.NoteAll("rejected: %s", rejected)
	r.RecordDurations("send latency", waits, 0, 0, 0)
	if err := errors.Join(fx.Emulator.ClearFaults(ctx), checkFiles(ctx, fx, r, want)); err != nil {
		return err
	}
	fx.AwaitReady(ctx, r)
	return fx.Check(ctx, r, nil, 0)
}

// checkFiles records the documents that are missing, duplicated or damaged on the phones.
func checkFiles(ctx context.Context, fx *harness.Fixture, r *harness.Result, want []upload.Document) error {
	for end := time.Now().Add(harness.ArrivalTimeout); ; {
		a, err := upload.Check(ctx, fx.Emulator, harness.FriendNumbers(), want)
		if err != nil {
			return err
		}
		if len(a.Missing) == 0 || time.Now().After(end) {
			r.RequireZero("files lost", len(a.Missing))
			r.NoteAll("not on the phone: %s", a.Missing)
			r.RequireZero("files duplicated", len(a.Duplicated))
			r.NoteAll("duplicated: %s", a.Duplicated)
			r.RequireZero("files damaged", len(a.Damaged))
			r.NoteAll("damaged: %s", a.Damaged)
			return nil
		}
		if err := testkit.Sleep(ctx, harness.PollInterval); err != nil {
			return err
		}
	}
}
