package edge

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/valyala/fasthttp"

	"session-manager/node/lib/syncbuffer"
	"session-manager/router/call"
)

func TestRejectionLogIsRateLimited(t *testing.T) {
	var log syncbuffer.Buffer
	a := rejectionLog{log: slog.New(slog.NewTextHandler(&log, nil))}
	for range 100 {
		a.add(&fasthttp.RequestCtx{}, &call.Request{}, "unknown API key")
	}
	if n := strings.Count(log.String(), "\n"); n != maxRejectionLines {
		t.Errorf("got %d lines for 100 rejections, want %d", n, maxRejectionLines)
	}
	a.since = a.since.Add(-rejectionInterval)
	a.add(&fasthttp.RequestCtx{}, &call.Request{}, "unknown API key")
	if want := fmt.Sprintf("more=%d\n", 100-maxRejectionLines); !strings.HasSuffix(log.String(), want) {
		t.Errorf("the next line lacks %q:\n%s", want, log.String())
	}
}
