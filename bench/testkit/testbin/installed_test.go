package testbin

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// recorder records how a test would have ended.
type recorder struct {
	testing.TB
	outcome string
}

func (r *recorder) Fatal(args ...any) { r.outcome = "fail: " + fmt.Sprint(args...) }
func (r *recorder) Skip(args ...any)  { r.outcome = "skip: " + fmt.Sprint(args...) }

func TestMissingProgramIsReportedOrFailsAFullRun(t *testing.T) {
	const reason = "no-such-program is not installed: run deploy/install.sh example"
	skipped := filepath.Join(t.TempDir(), "skipped")
	t.Setenv(skippedEnv, skipped)

	for full, want := range map[string]string{"": "skip: " + reason, "1": "fail: " + reason} {
		t.Setenv(fullEnv, full)
		r := &recorder{TB: t}
		if path := Require(r, "sh", "example"); path == "" || r.outcome != "" {
			t.Errorf("FULL=%s: an installed program: got path %q and outcome %q", full, path, r.outcome)
		}
		if Require(r, "no-such-program", "example"); r.outcome != want {
			t.Errorf("FULL=%s: got %q, want %q", full, r.outcome, want)
		}
	}

	if got, err := os.ReadFile(skipped); string(got) != reason+"\n" {
		t.Errorf("recorded %q, %v; want the reason once", got, err)
	}
}
