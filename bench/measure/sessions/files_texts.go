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

const barFilesTexts = 1.5 // × the p99 of texts without uploads

// FilesTexts measures how long an account's texts take while it uploads documents to slow media hosts.
type FilesTexts struct {
	Uploads int    `default:"4" help:"Documents that the account sends at once."`
	Size    int64  `default:"10000000" help:"Bytes of a document."`
	Speed   int64  `default:"1000000" help:"Bytes a second that the media hosts take of each."`
	Rate    int    `default:"50" help:"Texts a second."`
	Form    string `default:"multipart" enum:"multipart,json" help:"How a request has a document: ${enum}."`
}

// Name returns files-texts.
func (f *FilesTexts) Name() string { return "files-texts" }

// About says what it measures.
func (f *FilesTexts) About() string {
	return "Texts of an account while it uploads documents to slow media hosts, against its texts without uploads."
}

// Params returns the scenario's sizes.
func (f *FilesTexts) Params() map[string]string {
	return map[string]string{"uploads": fmt.Sprint(f.Uploads), "size": fmt.Sprint(f.Size), "speed": fmt.Sprint(f.Speed),
		"rate": fmt.Sprint(f.Rate), "form": f.Form}
}

// Run measures.
func (f *FilesTexts) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	o := *f
	if env.Quick {
		o.Size = min(o.Size, 4*o.Speed)
	}
	env.Step(0, env.Rounds+1, "an account")
	a, err := testbed.Start(ctx, env, testbed.Config{Store: cluster.Postgres, Nodes: 1})
	if err != nil {
		return err
	}
	defer func() { err = a.CloseAfter(err) }()
	w, err := a.NewAccounts(ctx, 1)
	if err != nil {
		return err
	}
	s := newSenders(w, o.Size, upload.Form(o.Form))
	defer s.caller.Close()
	slow := fault.Fault{Kind: fault.Media, Method: http.MethodPost, Effect: fault.Slow, Rate: o.Speed}
	if err := a.Emulator.SetFault(ctx, slow); err != nil {
		return err
	}
	var beside, alone testbed.Latencies
	for round := range env.Rounds {
		env.Step(1+round, env.Rounds+1, "texts with and without uploads")
		err := testbed.Alternate(round,
			func() error { return o.beside(ctx, s, &beside) },
			func() error { return o.texts(ctx, w, &alone) })
		if err != nil {
			return err
		}
	}
	into.AtMost(barFilesTexts, "texts beside uploads, against without: p99", "x", testbed.Ratios(beside.P99, alone.P99)...)
	into.Tell("texts beside uploads, against without: p99 after the first second", "x", testbed.Ratios(beside.LaterP99, alone.LaterP99)...)
	into.Tell("texts beside uploads, against without: median", "x", testbed.Ratios(beside.Median, alone.Median)...)
	for i, who := range []string{"texts beside uploads", "texts without uploads"} {
		p := []testbed.Latencies{beside, alone}[i]
		into.Tell(who+", median", "ms", p.Median...)
		into.Tell(who+", p99", "ms", p.P99...)
		into.Tell(who+", p99 after the first second", "ms", p.LaterP99...)
	}
	into.Note("A text's time is counted from when it was due. The texts take as long as the media hosts need for one document, %v. In the "+
		"first second the documents come to the node as fast as loopback brings them, and are encrypted: that takes both cores.", o.lasts())
	if err := s.arrived(ctx, into, ""); err != nil {
		return err
	}
	return a.CheckReferee(ctx)
}

// lasts returns how long an upload takes at least.
func (f *FilesTexts) lasts() time.Duration {
	return time.Duration(float64(f.Size) / float64(f.Speed) * float64(time.Second))
}

// beside sends texts while all uploads are under way.
func (f *FilesTexts) beside(ctx context.Context, s *senders, into *testbed.Latencies) error {
	s.Batch++
	g, ctx := errgroup.WithContext(ctx)
	for i := range f.Uploads {
		name := fmt.Sprintf("slow%d-%d.bin", s.Batch, i)
		s.sent = append(s.sent, s.maker.Document(name))
		g.Go(func() error { return s.send(ctx, 0, name, s.FirstNode().URL()) })
	}
	g.Go(func() error { return f.texts(ctx, s.Accounts, into) })
	return g.Wait()
}

// texts has the account send texts, one after the other.
func (f *FilesTexts) texts(ctx context.Context, w *testbed.Accounts, into *testbed.Latencies) error {
	return w.SendPaced(ctx, f.Rate, f.lasts(), func(int) int { return 0 }, into)
}
