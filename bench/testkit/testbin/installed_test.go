package testbin

import (
	"fmt"
	"testing"
)

// recorder records how a test would have ended.
type recorder struct {
	testing.TB
	outcome string
}

func (r *recorder) Fatal(args ...any) { r.outcome = "fail: " + fmt.Sprint(args...) }
func (r *recorder) Skip(args ...any)  { r.outcome = "skip: " + fmt.Sprint(args...) }

func TestMissingProgramFailsOnlyInCI(t *testing.T) {
	const reason = "no-such-program is not installed: run deploy/install.sh example"
	for ci, want := range map[string]string{"": "skip: " + reason, "1": "fail: " + reason} {
		t.Setenv("CI", ci)
		r := &recorder{TB: t}
		if path := Require(r, "sh", "example"); path == "" || r.outcome != "" {
			t.Errorf("CI=%s: an installed program: got path %q and outcome %q", ci, path, r.outcome)
		}
		if Require(r, "no-such-program", "example"); r.outcome != want {
			t.Errorf("CI=%s: got %q, want %q", ci, r.outcome, want)
		}
	}
}
