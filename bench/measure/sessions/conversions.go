package sessions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/ffmpeg"
	"session-manager/bench/testkit/process"
	"session-manager/bench/testkit/upload"
)

const (
	maxConversionsSlowdown = 2 // relative to the p99 of texts without conversions
	textSenders            = 4 // accounts that send texts and no videos
	memoryInterval         = 250 * time.Millisecond
)

// Conversions measures how long other accounts' texts take, and how much memory a node needs, while videos wait for conversion.
type Conversions struct {
	Videos int           `default:"20" help:"Number of videos sent concurrently, each by its own account."`
	Length time.Duration `default:"3s" help:"Length of each video."`
	Rate   int           `default:"50" help:"Text messages per second."`
	For    time.Duration `default:"15s" help:"Duration of the text messages. The conversions must take longer."`
}

// Name implements [measure.Scenario].
func (c *Conversions) Name() string { return "conversions" }

// About implements [measure.Scenario].
func (c *Conversions) About() string {
	return "Latency of other accounts' text messages, and peak memory of the node and its converters, while videos are queued for " +
		"conversion, compared with no conversions."
}

// conversionRounds holds the results with or without conversions, one value per round.
type conversionRounds struct {
	testbed.Latencies
	peak   []float64 // MB
	unsent []float64 // videos that were still queued or being converted when the texts ended
	took   []float64 // seconds until all videos were sent
}

// Run implements [measure.Scenario].
func (c *Conversions) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	o := *c
	if env.Quick {
		env.Rounds, o.Videos, o.Length, o.For = 1, min(o.Videos, 10), min(o.Length, time.Second), min(o.For, 2*time.Second)
	}
	env.Step(0, env.Rounds+1, "creating a video and accounts")
	video, err := ffmpeg.Generate(ctx, "video.mov", fmt.Sprintf("-f lavfi -i testsrc2=size=1920x1080:rate=30 -f lavfi -i sine -t %f "+
		"-c:v libx265 -preset ultrafast -b:v 8M -tag:v hvc1 -c:a aac", o.Length.Seconds()))
	if err != nil {
		return err
	}
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: cluster.Postgres, Nodes: 1, Standalone: true})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	a, err := tb.NewReceivers(ctx, textSenders+o.Videos)
	if err != nil {
		return err
	}
	if err := a.SendTexts(ctx, a.Count, 2, new(testbed.Samples)); err != nil { // an account's first text costs more
		return err
	}
	s := &senders{Accounts: a, client: upload.NewClient(0)}
	var loaded, unloaded conversionRounds
	for round := range env.Rounds {
		env.Step(1+round, env.Rounds+1, "sending text messages with and without conversions")
		err := testbed.Alternate(round,
			func() error {
				return loaded.watchMemory(ctx, tb, func() error { return o.textsWithVideos(ctx, s, video, &loaded) })
			},
			func() error { return unloaded.watchMemory(ctx, tb, func() error { return o.texts(ctx, a, &unloaded) }) })
		if err != nil {
			return err
		}
	}
	const during = "text messages during conversions"
	into.AtMost(maxConversionsSlowdown, during+": latency p99 relative to no conversions", "x", testbed.Ratios(loaded.P99, unloaded.P99)...)
	into.Record(during+": latency p99 after the first second, relative to no conversions", "x",
		testbed.Ratios(loaded.LaterP99, unloaded.LaterP99)...)
	for i, side := range []string{"during conversions", "without conversions"} {
		r := []conversionRounds{loaded, unloaded}[i]
		into.Record("text messages "+side+": median latency", "ms", r.Median...)
		into.Record("text messages "+side+": latency p99", "ms", r.P99...)
		into.Record("peak memory of the node and its child processes "+side, "MB", r.peak...)
	}
	into.AtLeast(1, "videos not yet sent when the text messages ended", "", loaded.unsent...) // otherwise the latencies are too good
	into.Record("time to convert and send all videos", "s", loaded.took...)
	into.Note("Each video is a MOV of %.1f MB with 1080p HEVC, as iPhones record it. Latency is measured from each message's scheduled "+
		"send time. During the first second, the node also receives all videos at loopback speed. Memory is resident memory, sampled "+
		"every %v; shared pages count once per process.", float64(len(video))/1e6, memoryInterval)
	if err := s.CheckShown(ctx, "video", env.Rounds*o.Videos); err != nil {
		return err
	}
	return tb.CheckReferee(ctx)
}

// textsWithVideos sends all videos at once, and texts while they are converted.
func (c *Conversions) textsWithVideos(ctx context.Context, s *senders, video []byte, into *conversionRounds) error {
	var sent atomic.Int64
	start := time.Now()
	g, ctx := errgroup.WithContext(ctx)
	for i := range c.Videos {
		key := fmt.Sprintf("video%d-%d.mov", len(into.took), i)
		// A box that players skip makes each file distinct, so that no conversion is reused.
		content := slices.Concat(video, []byte{0, 0, 0, byte(8 + len(key))}, []byte("free"+key))
		g.Go(func() error {
			defer sent.Add(1)
			return s.SendMedia(ctx, s.client, textSenders+i, key, "video", content)
		})
	}
	g.Go(func() error {
		err := c.texts(ctx, s.Accounts, into)
		into.unsent = append(into.unsent, float64(int64(c.Videos)-sent.Load()))
		return err
	})
	err := g.Wait()
	into.took = append(into.took, time.Since(start).Seconds())
	return err
}

// texts has the first accounts take turns in sending texts at a fixed rate.
func (c *Conversions) texts(ctx context.Context, a *testbed.Accounts, into *conversionRounds) error {
	return a.SendPaced(ctx, c.Rate, c.For, func(n int) int { return n % textSenders }, &into.Latencies)
}

// watchMemory runs work, and appends the peak memory of the node and its descendants. The kernel's own record of the peak doesn't include
// child processes.
func (r *conversionRounds) watchMemory(ctx context.Context, tb *testbed.Testbed, work func() error) error {
	ctx, stop := context.WithCancel(ctx)
	var g errgroup.Group
	var peak int64
	g.Go(func() error {
		for testkit.Sleep(ctx, memoryInterval) == nil {
			now, err := process.Resident(tb.FirstNode().PID())
			if err != nil {
				return err
			}
			peak = max(peak, now)
		}
		return nil
	})
	err := work()
	stop()
	err = errors.Join(err, g.Wait())
	r.peak = append(r.peak, float64(peak)/1e6)
	return err
}
