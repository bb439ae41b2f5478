package transfer

import (
	"io"
	"net/http"
	"runtime"
	"testing"

	"session-manager/bench/testkit/testbin"
)

// An upload and a download together allocate less than the size of the file. The bound is loose because the race
// detector empties buffer pools.
func TestMemoryIsFlat(t *testing.T) {
	testbin.Full(t)
	const size = 32 << 20
	f := tempFile(t, nil)
	if err := f.Truncate(size); err != nil {
		t.Fatal(err)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	s, err := Encrypt(t.Context(), Document, f, f)
	if err != nil {
		t.Fatal(err)
	}
	h := start(t, &host{})
	h.before = func(w http.ResponseWriter, r *http.Request) bool {
		switch {
		case r.URL.Query().Has("resume"):
			_, _ = io.WriteString(w, `{"resume":"0"}`)
		case r.Method == http.MethodPost:
			_, _ = io.Copy(io.Discard, r.Body)
			_, _ = io.WriteString(w, `{"direct_path":"/v/x"}`)
		default:
			_, _ = io.Copy(w, io.NewSectionReader(s.content, 0, s.size))
		}
		return true
	}
	sent, err := client(h).Upload(t.Context(), (&account{hosts: names(h), auths: []string{"a"}}).connect, s)
	if err != nil {
		t.Fatal(err)
	}
	if err := client(h).Download(t.Context(), names(h), sent, tempFile(t, nil)); err != nil {
		t.Fatal(err)
	}
	runtime.ReadMemStats(&after)
	if used := after.TotalAlloc - before.TotalAlloc; used > size {
		t.Errorf("%d bytes of memory for a file of %d", used, size)
	}
}
