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

// Who guesses keys does not fill the disk with lines.
func TestFaultC12FewLinesOfRefusals(t *testing.T) {
	var log syncbuffer.Buffer
	a := refusals{log: slog.New(slog.NewTextHandler(&log, nil))}
	for range 100 {
		a.add(&fasthttp.RequestCtx{}, &call.Call{}, "its key is not known")
	}
	if n := strings.Count(log.String(), "\n"); n != mostRefusalLines {
		t.Errorf("%d lines of 100 refusals, want %d", n, mostRefusalLines)
	}
	a.since = a.since.Add(-refusalInterval)
	a.add(&fasthttp.RequestCtx{}, &call.Call{}, "its key is not known")
	if want := fmt.Sprintf("more=%d\n", 100-mostRefusalLines); !strings.HasSuffix(log.String(), want) {
		t.Errorf("the next line does not tell %q:\n%s", want, log.String())
	}
}
