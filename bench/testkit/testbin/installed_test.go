package testbin

import (
	"cmp"
	"fmt"
	"testing"
)

// recorder records how a test would have ended.
type recorder struct {
	testing.TB
	outcome string
}

func (r *recorder) Fatalf(format string, args ...any) {
	r.outcome = cmp.Or(r.outcome, fmt.Sprintf(format, args...))
}
func (r *recorder) Skip(...any) { r.outcome = cmp.Or(r.outcome, "skipped") }

func TestProgramsMatterOnlyBeyondTheQuickTier(t *testing.T) {
	const failed = "no-such-program is not installed: run deploy/scripts/install-dev-tools.sh example"
	for _, c := range []struct{ full, all, program, want string }{
		{program: "sh", want: "skipped"},
		{program: "no-such-program", want: "skipped"},
		{full: "1", program: "sh"},
		{full: "1", program: "no-such-program", want: failed},
		{all: "1", program: "no-such-program", want: failed},
	} {
		t.Setenv(fullEnv, c.full)
		t.Setenv(allEnv, c.all)
		r := &recorder{TB: t}

		path := Require(r, c.program, "example")
		if r.outcome != c.want || c.want == "" && path == "" {
			t.Errorf("%+v: got the outcome %q and the path %q", c, r.outcome, path)
		}
	}
}
