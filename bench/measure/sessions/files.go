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

// Thresholds, relative to bare whatsmeow.
const (
	minFilesRate = 1   // documents per second
	maxFilesCPU  = 1.3 // CPU, including the store's
)

const maxListed = 5 // documents listed in a note; their problems are mostly alike

// Files compares the document throughput of many concurrent accounts with bare whatsmeow's.
type Files struct {
	Store    string `default:"postgres" enum:"sqlite,postgres" help:"Database to test."`
	Clientes int    `default:"32" help:"Number of concurrent senders."`
	Each     int    `default:"16" help:"Documents per sender per round."`
	Size     int64  `default:"200000" help:"Document size in bytes."`
	Form     string `default:"multipart" enum:"multipart,json" help:"Request encoding: ${enum}."`
}

// Name implements [measure.Scenario].
func (f *Files) Name() string { return "files" }

// About implements [measure.Scenario].
func (f *Files) About() string {
	return "Document throughput of POST /send, with idempotency keys and fencing, compared with plain whatsmeow's Upload and " +
		"SendMessage, which have neither."
}

// Run implements [measure.Scenario].
func (f *Files) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	o := *f
	if env.Quick {
		o.Each = min(o.Each, 6)
	}
	env.Step(0, env.Rounds+1, "creating accounts")
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: o.Store, Nodes: 1})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	a, err := tb.NewAccounts(ctx, o.Clientes)
	if err != nil {
		return err
	}
	s := newSenders(a, o.Size, upload.Form(o.Form))
	defer s.client.Close()
	var warmUp, product, rival testbed.Samples
	for round := -1; round < env.Rounds; round++ { // round -1 is a warm-up, in which the accounts fetch their media hosts
		env.Step(round+1, env.Rounds+1, "sending documents")
		each, both := o.Each, []*testbed.Samples{&product, &rival}
		if round < 0 {
			each, both = 1, []*testbed.Samples{&warmUp, &warmUp}
		}
		err := testbed.Alternate(max(round, 0),
			func() error { return s.product(ctx, each, both[0]) },
			func() error { return s.rival(ctx, each, both[1]) })
		if err != nil {
			return err
		}
	}
	into.AtLeast(minFilesRate, "document throughput relative to plain whatsmeow", "x", testbed.Ratios(product.Rate, rival.Rate)...)
	into.AtMost(maxFilesCPU, "CPU per document including the database, relative to plain whatsmeow", "x",
		testbed.Ratios(testbed.TotalCPU(product), testbed.TotalCPU(rival))...)
	into.Record("CPU per document excluding the database, relative to plain whatsmeow", "x", testbed.Ratios(product.CPU, rival.CPU)...)
	for i, side := range []string{testbed.ProductName, testbed.RivalName} {
		s := []testbed.Samples{product, rival}[i]
		into.Record(side+", document throughput", "1/s", s.Rate...)
		into.Record(side+", median latency", "ms", s.Median...)
		into.Record(side+", latency p99", "ms", s.P99...)
		into.Record(side+", CPU per document", "ms", s.CPU...)
		if o.Store == cluster.Postgres {
			into.Record(side+", database CPU per document", "ms", s.StoreCPU...)
		}
	}
	into.Record("load generator CPU per document (excluded from the ratios)", "ms", product.ClientCPU...)
	into.Note("CPU is measured for the node process and the plain whatsmeow process. Plain whatsmeow generates its own documents by " +
		"changing 32 bytes of a buffer. The load generator creates the node's documents and sends them over loopback; its CPU is " +
		"not counted, but it shares the machine.")
	if err := s.checkArrivals(ctx, into, ""); err != nil {
		return err
	}
	return tb.CheckReferee(ctx)
}

// senders is a set of accounts that send documents of one size.
type senders struct {
	*testbed.Accounts
	client    *upload.Client
	generator *upload.Generator
	form      upload.Form
	sent      []upload.Document // by the product and the rival

	retries atomic.Int64 // number of retried requests
}

func newSenders(a *testbed.Accounts, size int64, form upload.Form) *senders {
	return &senders{Accounts: a, client: upload.NewClient(a.Count), generator: upload.NewGenerator(size), form: form}
}

// nextBatch describes the next batch of documents, and records them as sent.
func (s *senders) nextBatch(each int) baseline.Files {
	s.Batch++
	f := baseline.Files{To: s.Friends, Each: each, Size: s.generator.Size(), Name: fmt.Sprintf("batch%d", s.Batch)}
	for i := range s.Count {
		f.From = append(f.From, testbed.RivalNumber(i+1))
		for n := range each {
			s.sent = append(s.sent, s.generator.Document(f.FileName(i, n)))
		}
	}
	return f
}

// product has the product's accounts send concurrently, each its documents in sequence.
func (s *senders) product(ctx context.Context, each int, into *testbed.Samples) error {
	f := s.nextBatch(each)
	return s.SendConcurrently(ctx, s.Count, each, into, func(ctx context.Context, i, n int) (time.Duration, error) {
		start := time.Now()
		err := s.send(ctx, i, f.FileName(i, n), s.FirstNode().URL())
		return time.Since(start), err
	})
}

// send has the i-th account send a document through the given node.
func (s *senders) send(ctx context.Context, i int, name, node string) error {
	body, err := s.generator.Document(name).Body(s.form, s.Friends[i%len(s.Friends)])
	if err != nil {
		return err
	}
	ctx, cancel := testbed.WithTimeout(ctx)
	defer cancel()
	_, failed, err := s.client.SendWithRetry(ctx, upload.Request{Cliente: ownership.Cliente(i + 1), Key: name, Body: body},
		func() []string { return []string{node} })
	s.retries.Add(int64(len(failed)))
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// rival is like product, for the rival's accounts.
func (s *senders) rival(ctx context.Context, each int, into *testbed.Samples) error {
	f := s.nextBatch(each)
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

// checkArrivals records how many documents are lost, duplicated or damaged, and resets the list of sent documents.
func (s *senders) checkArrivals(ctx context.Context, into *report.Scenario, prefix string) error {
	found, err := upload.Check(ctx, s.Emulator, s.Friends, s.sent)
	if err != nil {
		return err
	}
	bad := append(append(found.Missing, found.Duplicated...), found.Damaged...)
	into.AtMost(0, prefix+"lost, duplicated or corrupted documents", "", float64(len(bad)))
	if len(bad) > 0 {
		into.Note("%s%d of %d documents were lost, duplicated or corrupted: %s", prefix, len(bad), len(s.sent),
			strings.Join(bad[:min(len(bad), maxListed)], "; "))
	}
	into.Record(prefix+"requests retried after a 502, 503, 504 or connection error", "", float64(s.retries.Swap(0)))
	s.sent = nil
	return nil
}
