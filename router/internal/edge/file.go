package edge

import (
	"bytes"
	"io"
	"net"
	"strconv"
	"time"

	"github.com/valyala/fasthttp"

	"session-manager/node/account"
)

// file answers with a file, or the part of it that Range names. Strangers have sent it, so browsers store it, unless its type is harmless.
func (s *Server) file(ctx *fasthttp.RequestCtx, f *account.Received) {
	head := &ctx.Response.Header
	tag := `"` + f.SHA256 + `"`
	head.Set(fasthttp.HeaderETag, tag)
	head.Set(fasthttp.HeaderAcceptRanges, "bytes")
	head.Set(fasthttp.HeaderXContentTypeOptions, "nosniff")
	use := "attachment"
	if f.Shown {
		use = "inline"
	}
	head.Set(fasthttp.HeaderContentDisposition, contentDisposition(use, f.Filename))
	if string(ctx.Request.Header.Peek(fasthttp.HeaderIfNoneMatch)) == tag {
		ctx.SetStatusCode(fasthttp.StatusNotModified)
		_ = f.Close()
		return
	}
	first, size := int64(0), f.Size
	asked, of := ctx.Request.Header.Peek(fasthttp.HeaderRange), ctx.Request.Header.Peek(fasthttp.HeaderIfRange)
	if len(of) > 0 && string(of) != tag || bytes.Contains(asked, []byte(",")) {
		asked = nil // the caller has a part of another file, or wants several: it gets the whole
	}
	if len(asked) > 0 {
		begin, end, err := fasthttp.ParseByteRange(asked, int(f.Size))
		if err != nil {
			ctx.SetStatusCode(fasthttp.StatusRequestedRangeNotSatisfiable)
			head.Set(fasthttp.HeaderContentRange, "bytes */"+strconv.FormatInt(f.Size, 10))
			_ = f.Close()
			return
		}
		first, size = int64(begin), int64(end-begin)+1
		ctx.SetStatusCode(fasthttp.StatusPartialContent)
		head.SetContentRange(begin, end, int(f.Size))
	}
	ctx.Response.SetBodyStream(&part{io.NewSectionReader(f, first, size), f, ctx.Conn(), s.cfg.Read}, int(size))
}

// part is a part of a file on its way to a caller, who has a time for each piece of it, and not for the whole.
type part struct {
	io.Reader
	file  io.Closer
	to    net.Conn
	limit time.Duration
}

// Read reads the next piece.
func (p *part) Read(b []byte) (int, error) {
	_ = p.to.SetWriteDeadline(time.Now().Add(p.limit)) // where it fails, so does the write
	return p.Reader.Read(b)
}

// Close closes the file.
func (p *part) Close() error { return p.file.Close() }
