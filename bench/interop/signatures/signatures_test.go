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

// The library is pinned by version and hash, so pip rejects any other code.
func TestPythonLibraryIsPinned(t *testing.T) {
	text, err := os.ReadFile("python/requirements.txt")
	if err != nil {
		t.Fatal(err)
	}
	if !regexp.MustCompile(`^standardwebhooks==[\d.]+ \\\n    --hash=sha256:[0-9a-f]{64}\n$`).Match(text) {
		t.Errorf("python/requirements.txt is not pinned by hash: %s", text)
	}
}

func TestRunExplainsMissingLibraries(t *testing.T) {
	err := Run(t.Context(), Options{BinDir: t.TempDir(), Dir: t.TempDir(), Python: t.TempDir(), Out: io.Discard, Limit: time.Minute})
	if !errors.Is(err, ErrMissing) || !strings.Contains(err.Error(), "make signatures") {
		t.Errorf("got %v, want ErrMissing with a hint to run make signatures", err)
	}
}
