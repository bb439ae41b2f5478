package rest

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"strings"
	"time"

	"session-manager/node/lib/fair"
	"session-manager/router/call"
)

const (
	// maxExports limits the files for which an Exporter reads the database at a time. They outlast the limit on their requests.
	maxExports = 4
	// exportTimeout limits the reading of one page.
	exportTimeout = time.Minute
)

// SeparatorArg parses the query parameter separator, and returns what separates the cells of a CSV row.
func SeparatorArg(req *call.Request) (string, error) {
	switch strings.ToLower(req.Arg("separator")) {
	case "", "comma":
		return ",", nil
	case "semicolon":
		return ";", nil
	}
	return "", InvalidError("separator must be comma or semicolon")
}

// PageWriter writes the next part of a file, and reports whether more follows. It is also called after the handler has returned.
type PageWriter func(ctx context.Context, to *bytes.Buffer) (hasMore bool, err error)

// Exporter generates files page by page, while they are sent.
type Exporter struct {
	slots *fair.Pool
	log   *slog.Logger
}

// NewExporter returns an Exporter.
func NewExporter(log *slog.Logger) *Exporter {
	return &Exporter{slots: fair.NewPool(maxExports), log: log}
}

// Start returns a file that begins with head. It writes the first page immediately, so that most errors get their status.
func (e *Exporter) Start(ctx context.Context, req *call.Request, filename, head string, write PageWriter) (*call.Export, error) {
	file := &pagedFile{Exporter: e, req: *req, write: write}
	file.unread.WriteString(head)
	return &call.Export{Reader: file, Filename: filename}, file.addPage(ctx)
}

// pagedFile adds the next page whenever its reader has consumed the previous one.
type pagedFile struct {
	*Exporter
	req   call.Request
	write PageWriter

	unread  bytes.Buffer
	hasMore bool
}

func (f *pagedFile) Read(p []byte) (int, error) {
	for f.unread.Len() == 0 {
		if !f.hasMore {
			return 0, io.EOF
		}
		if err := f.addPage(context.Background()); err != nil {
			f.log.Warn("reading a page of an export failed", "cliente", f.req.Cliente, "err", err, "request_id", f.req.RequestID)
			return 0, err
		}
	}
	return f.unread.Read(p)
}

func (f *pagedFile) addPage(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, exportTimeout)
	defer cancel()

	holder := f.req.Holder()
	if err := f.slots.Acquire(ctx, holder, 1); err != nil {
		return err
	}
	defer f.slots.Release(holder, 1)

	hasMore, err := f.write(ctx, &f.unread)
	if err == nil {
		f.hasMore = hasMore
	}
	return err
}
