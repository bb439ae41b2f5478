package signatures

import (
	"errors"
	"io"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"
)

// What judges is the version that was read, and the bytes that were read: pip refuses others.
func TestTheLibraryForPythonIsPinned(t *testing.T) {
	text, err := os.ReadFile("python/requirements.txt")
	if err != nil {
		t.Fatal(err)
	}
	if !regexp.MustCompile(`^standardwebhooks==[\d.]+ \\\n    --hash=sha256:[0-9a-f]{64}\n$`).Match(text) {
		t.Errorf("python/requirements.txt: %s", text)
	}
}

// Who has not installed the libraries is told what to do, before anything is started.
func TestWhatIsMissingIsNamed(t *testing.T) {
	err := Run(t.Context(), Options{BinDir: t.TempDir(), Dir: t.TempDir(), Python: t.TempDir(), Out: io.Discard, Limit: time.Minute})
	if !errors.Is(err, ErrMissing) || !strings.Contains(err.Error(), "make signatures") {
		t.Errorf("without libraries: %v", err)
	}
}
