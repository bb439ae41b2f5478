package measure

import (
	"fmt"
	"io"
	"os"
	"time"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/sys/unix"
)

// NewProgress returns a Progress for a run of count scenarios. It draws a progress bar if out is a terminal, and prints
// a line per step otherwise.
func NewProgress(out *os.File, count int) Progress {
	p := progress{out: out, count: count}
	if _, err := unix.IoctlGetWinsize(int(out.Fd()), unix.TIOCGWINSZ); err != nil {
		return &lineProgress{p}
	}
	return &barProgress{progress: p}
}

// progress is the state shared by both displays.
type progress struct {
	out     io.Writer
	count   int
	number  int // 1-based index of the current scenario
	current string
	start   time.Time
}

func (p *progress) Begin(scenario string) {
	p.number++
	p.current, p.start = fmt.Sprintf("%d/%d %s", p.number, p.count, scenario), time.Now()
}

func (p *progress) End(err error) {
	took := time.Since(p.start).Round(100 * time.Millisecond)
	if err != nil {
		fmt.Fprintf(p.out, "✘ %s failed after %v: %v\n", p.current, took, err)
		return
	}
	fmt.Fprintf(p.out, "✔ %s, %v\n", p.current, took)
}

// lineProgress prints a line per step, which suits log files.
type lineProgress struct{ progress }

func (l *lineProgress) Step(done, total int, what string) {
	fmt.Fprintf(l.out, "  %s, step %d of %d: %s\n", l.current, min(done+1, total), total, what)
}

// barProgress draws a bar for each scenario, and clears it when the scenario ends.
type barProgress struct {
	progress
	bar   *progressbar.ProgressBar
	total int
}

func (b *barProgress) Step(done, total int, what string) {
	if b.bar == nil {
		b.bar = progressbar.NewOptions(total, progressbar.OptionSetWriter(b.out), progressbar.OptionSetWidth(30),
			progressbar.OptionShowCount(), progressbar.OptionSetElapsedTime(true), progressbar.OptionSetPredictTime(true),
			progressbar.OptionThrottle(50*time.Millisecond), progressbar.OptionClearOnFinish())
		b.total = total
	}
	if total != b.total {
		b.bar.ChangeMax(total)
		b.total = total
	}
	b.bar.Describe(b.current + ": " + what)
	_ = b.bar.Set(done) // a failure to draw is harmless
}

func (b *barProgress) End(err error) {
	if b.bar != nil {
		_ = b.bar.Clear()
		b.bar = nil
	}
	b.progress.End(err)
}
