package demo

import (
	"fmt"
	"io"
	"strings"
	"time"

	"session-manager/bench/testkit/quantile"
)

// report prints a line for each step, followed by the step's figures.
type report struct{ out io.Writer }

// figures holds the detail lines printed under a step.
type figures []string

func (f *figures) add(format string, args ...any) { *f = append(*f, fmt.Sprintf(format, args...)) }

func (r *report) step(title string, took time.Duration, f figures, err error) {
	mark := "✔"
	if err != nil {
		mark = "✘"
	}
	fmt.Fprintf(r.out, "%s %-68s %8s\n", mark, title, ms(took))
	for _, line := range f {
		fmt.Fprintf(r.out, "    %s\n", line)
	}
	if err != nil {
		fmt.Fprintf(r.out, "    %s\n", strings.ReplaceAll(err.Error(), "\n", "\n    "))
	}
}

func (r *report) line(format string, args ...any) { fmt.Fprintf(r.out, format+"\n", args...) }

func ms(d time.Duration) string { return fmt.Sprintf("%d ms", d.Milliseconds()) }

// summarize formats the median and the maximum of the durations.
func summarize(all []time.Duration) string {
	if len(all) == 0 {
		return "none"
	}
	return fmt.Sprintf("median %.0f ms, longest %.0f ms", quantile.Ms(all, 0.5), quantile.Ms(all, 1))
}

// count formats a number with a noun, such as "1 node" or "3 nodes".
func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
