package edge

import (
	"bytes"
	"io"
	"net"
	"strconv"
	"time"

	"github.com/valyala/fasthttp"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/internal/cloud"
)

// file responds with a file or a byte range of it. The content is untrusted, so it is an attachment unless its type is
// safe to display.
func (s *Server) file(ctx *fasthttp.RequestCtx, req *call.Request, h *headers, f *account.ReceivedFile) {
	head := &ctx.Response.Header
	tag := `"` + f.SHA256 + `"`
	head.Set(fasthttp.HeaderETag, tag)
	head.Set(fasthttp.HeaderAcceptRanges, "bytes")
	head.Set(fasthttp.HeaderXContentTypeOptions, "nosniff")
	disposition := "attachment"
	if f.Inline {
		disposition = "inline"
	}
	head.Set(fasthttp.HeaderContentDisposition, contentDisposition(disposition, f.Filename))
	if string(ctx.Request.Header.Peek(fasthttp.HeaderIfNoneMatch)) == tag {
		ctx.SetStatusCode(fasthttp.StatusNotModified)
		_ = f.Close()
		return
	}
	first, size := int64(0), f.Size
	byteRange, ifRange := ctx.Request.Header.Peek(fasthttp.HeaderRange), ctx.Request.Header.Peek(fasthttp.HeaderIfRange)
	if len(ifRange) > 0 && string(ifRange) != tag || bytes.Contains(byteRange, []byte(",")) {
		byteRange = nil // If-Range doesn't match, or there are several ranges: send the whole file
	}
	if len(byteRange) > 0 {
		begin, end, err := fasthttp.ParseByteRange(byteRange, int(f.Size))
		if err != nil {
			rejectRange(ctx, req, h, f.Size)
			_ = f.Close()
			return
		}
		first, size = int64(begin), int64(end-begin)+1
		ctx.SetStatusCode(fasthttp.StatusPartialContent)
		head.SetContentRange(begin, end, int(f.Size))
	}
	ctx.Response.SetBodyStream(&fileStream{io.NewSectionReader(f, first, size), f, ctx.Conn(), s.cfg.ReadTimeout}, int(size))
}

// export responds with a file of unknown length.
func (s *Server) export(ctx *fasthttp.RequestCtx, e *call.Export) {
	head := &ctx.Response.Header
	head.Set(fasthttp.HeaderXContentTypeOptions, "nosniff")
	head.Set(fasthttp.HeaderContentDisposition, contentDisposition("attachment", e.Filename))
	ctx.Response.SetBodyStream(&fileStream{e, io.NopCloser(e), ctx.Conn(), s.cfg.ReadTimeout}, chunked)
}

// rejectRange replaces the response for a file of the given size with a 416 error.
func rejectRange(ctx *fasthttp.RequestCtx, req *call.Request, h *headers, size int64) {
	length := strconv.FormatInt(size, 10)
	resp := req.Reject(codes.InvalidRequest, "Range must select a part of the file, which has "+length+" bytes.")
	if h.isCloud {
		resp = cloud.TranslateError(req, resp)
	}
	head := &ctx.Response.Header
	head.Del(fasthttp.HeaderContentDisposition)
	head.Set(fasthttp.HeaderContentRange, "bytes */"+length)
	resp.Headers(false, head.Set)
	ctx.SetStatusCode(fasthttp.StatusRequestedRangeNotSatisfiable)
	ctx.Response.SetBodyRaw(resp.Body)
}

// fileStream is a response body whose write timeout applies to each chunk instead of the whole.
type fileStream struct {
	io.Reader
	file  io.Closer
	to    net.Conn
	limit time.Duration
}

// Read reads the next chunk and extends the write deadline.
func (p *fileStream) Read(b []byte) (int, error) {
	n, err := p.Reader.Read(b)
	_ = p.to.SetWriteDeadline(time.Now().Add(p.limit)) // if this fails, so does the write
	return n, err
}

// Close closes the file.
func (p *fileStream) Close() error { return p.file.Close() }
