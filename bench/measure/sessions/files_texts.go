package sessions

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/upload"
)

const maxFilesTextsSlowdown = 1.5 // relative to the p99 of texts without uploads

// FilesTexts measures how long an account's texts take while it uploads documents to slow media hosts.
type FilesTexts struct {
	Uploads int    `default:"4" help:"Number of concurrent document uploads."`
	Size    int64  `default:"10000000" help:"Document size in bytes."`
	Speed   int64  `default:"1000000" help:"Speed limit of the media hosts, in bytes per second per upload."`
	Rate    int    `default:"50" help:"Text messages per second."`
	Form    string `default:"multipart" enum:"multipart,json" help:"Request encoding for documents: ${enum}."`
}

// Name implements [measure.Scenario].
func (f *FilesTexts) Name() string { return "files-texts" }

// About implements [measure.Scenario].
func (f *FilesTexts) About() string {
	return "Latency of an account's text messages while it uploads documents to slow media hosts, compared with no uploads."
}

// Run implements [measure.Scenario].
func (f *FilesTexts) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	o := *f
	if env.Quick {
		o.Size = min(o.Size, 4*o.Speed)
	}
	env.Step(0, env.Rounds+1, "creating an account")
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: cluster.Postgres, Nodes: 1})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	a, err := tb.NewAccounts(ctx, 1)
	if err != nil {
		return err
	}
	s := newSenders(a, o.Size, upload.Form(o.Form))
	defer s.client.Close()
	slow := fault.Fault{Kind: fault.Media, Method: http.MethodPost, Effect: fault.Slow, Rate: o.Speed}
	if err := tb.Emulator.SetFault(ctx, slow); err != nil {
		return err
	}
	var loaded, unloaded testbed.Latencies
	for round := range env.Rounds {
		env.Step(1+round, env.Rounds+1, "sending text messages with and without uploads")
		err := testbed.Alternate(round,
			func() error { return o.textsWithUploads(ctx, s, &loaded) },
			func() error { return o.texts(ctx, a, &unloaded) })
		if err != nil {
			return err
		}
	}
	into.AtMost(maxFilesTextsSlowdown, "text messages during uploads: latency p99 relative to no uploads", "x",
		testbed.Ratios(loaded.P99, unloaded.P99)...)
	into.Record("text messages during uploads: latency p99 after the first second, relative to no uploads", "x",
		testbed.Ratios(loaded.LaterP99, unloaded.LaterP99)...)
	into.Record("text messages during uploads: median latency relative to no uploads", "x", testbed.Ratios(loaded.Median, unloaded.Median)...)
	for i, side := range []string{"text messages during uploads", "text messages without uploads"} {
		p := []testbed.Latencies{loaded, unloaded}[i]
		into.Record(side+": median latency", "ms", p.Median...)
		into.Record(side+": latency p99", "ms", p.P99...)
		into.Record(side+": latency p99 after the first second", "ms", p.LaterP99...)
	}
	into.Note("Latency is measured from each message's scheduled send time. Text messages are sent for the duration of one upload, %v. "+
		"During the first second, the node receives the documents at loopback speed and encrypts them, which saturates both cores.",
		o.uploadTime())
	if err := s.checkArrivals(ctx, into, ""); err != nil {
		return err
	}
	return tb.CheckReferee(ctx)
}

// uploadTime returns the minimum duration of an upload.
func (f *FilesTexts) uploadTime() time.Duration {
	return time.Duration(float64(f.Size) / float64(f.Speed) * float64(time.Second))
}

// textsWithUploads sends texts while all uploads are in flight.
func (f *FilesTexts) textsWithUploads(ctx context.Context, s *senders, into *testbed.Latencies) error {
	s.Batch++
	g, ctx := errgroup.WithContext(ctx)
	for i := range f.Uploads {
		name := fmt.Sprintf("slow%d-%d.bin", s.Batch, i)
		s.sent = append(s.sent, s.generator.Document(name))
		g.Go(func() error { return s.send(ctx, 0, name, s.FirstNode().URL()) })
	}
	g.Go(func() error { return f.texts(ctx, s.Accounts, into) })
	return g.Wait()
}

// texts has the account send texts in sequence, at a fixed rate.
func (f *FilesTexts) texts(ctx context.Context, a *testbed.Accounts, into *testbed.Latencies) error {
	return a.SendPaced(ctx, f.Rate, f.uploadTime(), func(int) int { return 0 }, into)
}
