package main

import (
	"io"
	"log"
	"log/slog"
	"os"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/grpclog"
)

// output carries what a running node prints: its log and its "ready" line. A stalled or closed stream neither blocks
// nor kills the node.
type output struct {
	log      *slog.Logger
	err, out *asyncWriter
}

// newOutput takes over the streams until Close is called.
func (c *serveCmd) newOutput(s streams) *output {
	ignoreSIGPIPE()
	o := &output{}
	o.err = newAsyncWriter(unblockIfFile(s.err), func(n uint64) {
		o.log.Warn("dropped log lines because the reader was too slow", "lines", n)
	})
	o.out = newAsyncWriter(unblockIfFile(s.out), func(uint64) {})
	o.log = c.logger(o.err)
	// Redirect the libraries that would write to standard error directly.
	log.SetFlags(0)
	log.SetOutput(libraryLog{o.log})
	grpclog.SetLoggerV2(grpclog.NewLoggerV2(io.Discard, io.Discard, libraryLog{o.log}))
	return o
}

// unblockIfFile applies unblock to w if it is a file.
func unblockIfFile(w io.Writer) io.Writer {
	if f, ok := w.(*os.File); ok {
		return unblock(f)
	}
	return w
}

// Close flushes the remaining output.
func (o *output) Close() {
	log.SetOutput(io.Discard)
	o.out.Close()
	o.err.Close()
}

// metric returns the counter of dropped lines.
func (o *output) metric() prometheus.Collector {
	return prometheus.NewCounterFunc(prometheus.CounterOpts{
		Name: "session_manager_log_lines_dropped_total",
		Help: "Log lines dropped because the reader was too slow or the write failed.",
	}, func() float64 { return float64(o.err.Dropped() + o.out.Dropped()) })
}

func (c *serveCmd) logger(w io.Writer) *slog.Logger {
	options := &slog.HandlerOptions{Level: c.LogLevel}
	if c.LogFormat == "json" {
		return slog.New(slog.NewJSONHandler(w, options))
	}
	return slog.New(slog.NewTextHandler(w, options))
}

// libraryLog turns each line that a library prints into a log record.
type libraryLog struct{ log *slog.Logger }

func (p libraryLog) Write(line []byte) (int, error) {
	p.log.Warn("library output", "text", strings.Join(strings.Fields(string(line)), " "))
	return len(line), nil
}
