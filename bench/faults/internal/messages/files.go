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
	fileLasts = 3 * time.Second // that the media hosts take for each file: a fault finds many on their way
	fileLimit = 5 * time.Minute // a caller's patience over all its tries
)

// files is a load of documents at a steady pace, whatever becomes of those before. Clientes take turns.
type files struct {
	fixture  *harness.Fixture
	clientes []ownership.Cliente
	maker    *upload.Maker
	caller   *upload.Caller
	stop     context.CancelFunc
	done     sync.WaitGroup

	mu    sync.Mutex // guards what follows, and what it leads to
	sends []*sentFile
}

// sentFile is a document that a caller wants sent.
type sentFile struct {
	upload.Document
	begun  time.Time
	wait   time.Duration    // until its caller had the last answer; 0: it waits
	failed []upload.Failure // tries before that
	err    error            // the last answer, where it was no 200
}

// startFiles begins to send. The media hosts are slow from now on.
func startFiles(ctx context.Context, fx *harness.Fixture, clientes []ownership.Cliente) (*files, error) {
	err := fx.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Media, Method: http.MethodPost, Effect: fault.Slow,
		Rate: max(1, int64(float64(fx.Opts.Size)/fileLasts.Seconds()))})
	if err != nil {
		return nil, err
	}
	pace, stop := context.WithCancel(ctx)
	f := &files{fixture: fx, clientes: clientes, maker: upload.NewMaker(fx.Opts.Size), caller: upload.NewCaller(0), stop: stop}
	f.done.Go(func() { f.begin(ctx, pace) })
	return f, nil
}

// begin begins sends until pace ends, but as many as the scenario wants at least.
func (f *files) begin(ctx, pace context.Context) {
	tick := time.NewTicker(time.Second / time.Duration(f.fixture.Opts.Rate))
	defer tick.Stop()
	for n := 0; n < f.fixture.Opts.Many || pace.Err() == nil; n++ {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		s := &sentFile{Document: f.maker.Document(fmt.Sprintf("file-%d.bin", n)), begun: time.Now()}
		f.mu.Lock()
		f.sends = append(f.sends, s)
		f.mu.Unlock()
		f.done.Go(func() { f.carry(ctx, s, f.clientes[n%len(f.clientes)]) })
	}
}

// carry sends a document as its caller does.
func (f *files) carry(ctx context.Context, s *sentFile, c ownership.Cliente) {
	ctx, cancel := context.WithTimeout(ctx, fileLimit)
	defer cancel()
	var failed []upload.Failure
	body, err := s.Body(f.fixture.Opts.Form, harness.FriendOf(c))
	if err == nil {
		_, failed, err = f.caller.Insist(ctx, upload.Request{Cliente: c, Key: s.Name, Body: body}, f.fixture.Balancer.URLs)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	s.wait, s.failed, s.err = time.Since(s.begun), failed, err
}

// await waits until so many sends have begun.
func (f *files) await(ctx context.Context, n int) error {
	for {
		f.mu.Lock()
		begun := len(f.sends)
		f.mu.Unlock()
		if begun >= n {
			return nil
		}
		if err := testkit.Sleep(ctx, harness.RetryDelay); err != nil {
			return err
		}
	}
}

// underWay returns how many sends have no answer yet.
func (f *files) underWay() (n int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, s := range f.sends {
		if s.wait == 0 {
			n++
		}
	}
	return n
}

// end returns once all sends have an answer.
func (f *files) end() {
	f.stop()
	f.done.Wait()
	f.caller.Close()
}

// finish ends the load and tells what callers saw and phones have. failures is the bar of failed requests where it isn't negative.
func (f *files) finish(ctx context.Context, r *harness.Result, failures int) error {
	f.end()
	fx := f.fixture
	var waits []time.Duration
	var want []upload.Document
	var refused []string
	failed, kinds := 0, make(map[string]int)
	for _, s := range f.sends {
		want, failed = append(want, s.Document), failed+len(s.failed)
		for _, try := range s.failed {
			kinds[harness.ErrorKind(try.Err)]++
		}
		if s.err == nil {
			waits = append(waits, s.wait)
			continue
		}
		refused = append(refused, fmt.Sprintf("%s after %v: %v", s.Name, s.wait.Round(time.Millisecond), s.err))
	}
	r.Record("files", float64(len(f.sends)), "")
	if failures < 0 {
		r.Record("failed requests", float64(failed+len(refused)), "")
	} else {
		r.AtMost("failed requests", float64(failed+len(refused)), "", float64(failures))
	}
	for _, kind := range harness.SortedKeys(kinds) {
		r.Notes = append(r.Notes, fmt.Sprintf("%d × %s", kinds[kind], kind))
	}
	r.AtMost("callers that ended with an error", float64(len(refused)), "", 0)
	r.NoteAll("refused: %s", refused)
	r.RecordDurations("send wait", waits, 0, 0, 0)
	if err := errors.Join(fx.Emulator.ClearFaults(ctx), checkFiles(ctx, fx, r, want)); err != nil {
		return err
	}
	fx.AwaitReady(ctx, r)
	return fx.Check(ctx, r, nil, 0)
}

// checkFiles tells which documents the phones do not have, each once and as it was sent.
func checkFiles(ctx context.Context, fx *harness.Fixture, r *harness.Result, want []upload.Document) error {
	for end := time.Now().Add(harness.ArrivalTimeout); ; {
		a, err := upload.Look(ctx, fx.Emulator, harness.FriendNumbers(), want)
		if err != nil {
			return err
		}
		if len(a.Missing) == 0 || time.Now().After(end) {
			r.RequireZero("files lost", len(a.Missing))
			r.NoteAll("not on the phone: %s", a.Missing)
			r.RequireZero("files doubled", len(a.Doubled))
			r.NoteAll("doubled: %s", a.Doubled)
			r.RequireZero("files damaged", len(a.Damaged))
			r.NoteAll("damaged: %s", a.Damaged)
			return nil
		}
		if err := testkit.Sleep(ctx, harness.PollInterval); err != nil {
			return err
		}
	}
}
