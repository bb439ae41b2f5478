package sessions

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/baseline"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/upload"
	"session-manager/node/ownership"
)

// The bars.
const (
	barFilesRate = 1   // × bare whatsmeow's documents a second
	barFilesCPU  = 1.3 // × its CPU, the store's included
)

const mostNamed = 5 // documents in a note: what is wrong is mostly alike

// Files measures documents a second, of many accounts at once, against bare whatsmeow.
type Files struct {
	Store    string `default:"postgres" enum:"sqlite,postgres" help:"Kind of store."`
	Clientes int    `default:"32" help:"How many send at once."`
	Each     int    `default:"16" help:"Documents that each of them sends in a round."`
	Size     int64  `default:"200000" help:"Bytes of a document."`
	Form     string `default:"multipart" enum:"multipart,json" help:"How a request has it: ${enum}."`
}

// Name returns files.
func (f *Files) Name() string { return "files" }

// About says what it measures.
func (f *Files) About() string {
	return "Documents a second through POST /send, with idempotency keys and fence, against whatsmeow's Upload and SendMessage without " +
		"either."
}

// Params returns the scenario's sizes.
func (f *Files) Params() map[string]string {
	return map[string]string{"store": f.Store, "clientes": fmt.Sprint(f.Clientes), "each": fmt.Sprint(f.Each), "size": fmt.Sprint(f.Size),
		"form": f.Form}
}

// Run measures.
func (f *Files) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	o := *f
	if env.Quick {
		o.Each = min(o.Each, 6)
	}
	env.Step(0, env.Rounds+1, "accounts")
	a, err := testbed.Start(ctx, env, testbed.Config{Store: o.Store, Nodes: 1})
	if err != nil {
		return err
	}
	defer func() { err = a.CloseAfter(err) }()
	w, err := a.NewAccounts(ctx, o.Clientes)
	if err != nil {
		return err
	}
	s := newSenders(w, o.Size, upload.Form(o.Form))
	defer s.caller.Close()
	var first, product, rival testbed.Samples
	for round := -1; round < env.Rounds; round++ { // the first is not counted: accounts ask for their media hosts in it
		env.Step(round+1, env.Rounds+1, "documents")
		each, both := o.Each, []*testbed.Samples{&product, &rival}
		if round < 0 {
			each, both = 1, []*testbed.Samples{&first, &first}
		}
		err := testbed.Alternate(max(round, 0),
			func() error { return s.product(ctx, each, both[0]) },
			func() error { return s.rival(ctx, each, both[1]) })
		if err != nil {
			return err
		}
	}
	into.AtLeast(barFilesRate, "documents a second, against bare whatsmeow", "x", testbed.Ratios(product.Rate, rival.Rate)...)
	into.AtMost(barFilesCPU, "CPU per document with the store's, against bare whatsmeow", "x",
		testbed.Ratios(testbed.TotalCPU(product), testbed.TotalCPU(rival))...)
	into.Tell("CPU per document without the store's, against bare whatsmeow", "x", testbed.Ratios(product.CPU, rival.CPU)...)
	for i, who := range []string{testbed.ProductName, testbed.RivalName} {
		s := []testbed.Samples{product, rival}[i]
		into.Tell(who+", documents a second", "1/s", s.Rate...)
		into.Tell(who+", median", "ms", s.Median...)
		into.Tell(who+", p99", "ms", s.P99...)
		into.Tell(who+", CPU per document", "ms", s.CPU...)
		if o.Store == cluster.Postgres {
			into.Tell(who+", Postgres's CPU per document", "ms", s.StoreCPU...)
		}
	}
	into.Tell("callers' CPU per document, not counted", "ms", product.CallerCPU...)
	into.Note("CPU is that of the node's process, and of the rival's. The rival makes its documents itself, by changing 32 bytes of a " +
		"buffer; those for the node are made, and sent over loopback, by the process of the measurement, which is not counted " +
		"but shares the machine.")
	if err := s.arrived(ctx, into, ""); err != nil {
		return err
	}
	return a.CheckReferee(ctx)
}

// senders are accounts that send documents of one size.
type senders struct {
	*testbed.Accounts
	caller *upload.Caller
	maker  *upload.Maker
	form   upload.Form
	sent   []upload.Document // by either side

	refused atomic.Int64 // requests that a caller had to repeat
}

func newSenders(w *testbed.Accounts, size int64, form upload.Form) *senders {
	return &senders{Accounts: w, caller: upload.NewCaller(w.Count), maker: upload.NewMaker(size), form: form}
}

// next names the documents of one more batch.
func (s *senders) next(each int) baseline.Files {
	s.Batch++
	f := baseline.Files{To: s.Friends, Each: each, Size: s.maker.Size(), Name: fmt.Sprintf("batch%d", s.Batch)}
	for i := range s.Count {
		f.From = append(f.From, testbed.RivalNumber(i+1))
		for n := range each {
			s.sent = append(s.sent, s.maker.Document(f.FileName(i, n)))
		}
	}
	return f
}

// product has all clientes send, each its documents one after the other.
func (s *senders) product(ctx context.Context, each int, into *testbed.Samples) error {
	f := s.next(each)
	return s.SendConcurrently(ctx, s.Count, each, into, func(ctx context.Context, i, n int) (time.Duration, error) {
		begun := time.Now()
		err := s.send(ctx, i, f.FileName(i, n), s.FirstNode().URL())
		return time.Since(begun), err
	})
}

// send has the i-th cliente send a document by a node.
func (s *senders) send(ctx context.Context, i int, name, node string) error {
	body, err := s.maker.Document(name).Body(s.form, s.Friends[i%len(s.Friends)])
	if err != nil {
		return err
	}
	ctx, cancel := testbed.WithTimeout(ctx)
	defer cancel()
	_, failed, err := s.caller.Insist(ctx, upload.Request{Cliente: ownership.Cliente(i + 1), Key: name, Body: body},
		func() []string { return []string{node} })
	s.refused.Add(int64(len(failed)))
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// rival has accounts of the rival do the same.
func (s *senders) rival(ctx context.Context, each int, into *testbed.Samples) error {
	f := s.next(each)
	var sent baseline.Sent
	cpu, store, err := s.MeasureCPU(ctx, s.Testbed.Rival.PID(), func() (err error) {
		sent, err = s.Testbed.Rival.SendFiles(ctx, f)
		return err
	})
	if err != nil {
		return err
	}
	into.Add(sent.Waits, sent.Seconds, cpu, store)
	return nil
}

// arrived tells how many documents the phones do not have as they were sent, and forgets them.
func (s *senders) arrived(ctx context.Context, into *report.Scenario, prefix string) error {
	a, err := upload.Look(ctx, s.Emulator, s.Friends, s.sent)
	if err != nil {
		return err
	}
	bad := append(append(a.Missing, a.Doubled...), a.Damaged...)
	into.AtMost(0, prefix+"documents lost, doubled or damaged", "", float64(len(bad)))
	if len(bad) > 0 {
		into.Note("%sof %d documents %d did not arrive as they should: %s", prefix, len(s.sent), len(bad),
			strings.Join(bad[:min(len(bad), mostNamed)], "; "))
	}
	into.Tell(prefix+"requests that were repeated, after 503 or a broken connection", "", float64(s.refused.Swap(0)))
	s.sent = nil
	return nil
}
