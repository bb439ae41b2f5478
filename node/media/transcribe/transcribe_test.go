package transcribe

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit/samples"
	"session-manager/node/account"
	"session-manager/node/lib/fair"
)

func TestResponsesAndCharges(t *testing.T) {
	t.Parallel()
	note := samples.OggOpus(150, 312)
	understated := samples.AppendPage(samples.OggOpus(0, 312), 7, 2, 4, 400, bytes.Split(bytes.Repeat([]byte{0x18}, 250), nil)...)

	for name, c := range map[string]struct {
		audio      []byte
		status     int
		body, want string
		err        error
		charged    time.Duration
	}{
		"segments":           {note, 200, `{"text":" One.\n Two.\n"}`, "One. Two.", nil, 3 * time.Second},
		"silence":            {note, 200, `{"text":" [BLANK_AUDIO]\n"}`, "", nil, 3 * time.Second},
		"an error with 200":  {note, 200, `{"error":"secret"}`, "", account.ErrTranscriptionFailed, 0},
		"a rejection":        {note, 401, `{"text":"secret"}`, "", account.ErrTranscriptionFailed, 0},
		"no audio":           {audio: []byte("text"), err: account.ErrFileUnsupported},
		"two recordings":     {audio: bytes.Repeat(note, 2), err: account.ErrFileUnsupported},
		"an understated end": {audio: understated, err: errTooLong},
	} {
		provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.FormValue("model") != "tiny" || r.Header.Get("Authorization") != "Bearer secret" {
				t.Errorf("%s: the provider got %v with %v", name, r.Form, r.Header)
			}
			w.WriteHeader(c.status)
			fmt.Fprint(w, c.body)
		}))
		t.Cleanup(provider.Close)

		var log strings.Builder
		client := New(Config{URL: provider.URL, Key: "secret", Model: "tiny", PerDay: 10 * time.Second}, slog.New(slog.NewTextHandler(&log, nil)))
		audio := io.NewSectionReader(bytes.NewReader(c.audio), 0, int64(len(c.audio)))
		got, err := client.Text(t.Context(), fair.Holder{Account: 51}, audio, "es")
		if got != c.want || !errors.Is(err, c.err) || client.used[51] != c.charged || strings.Contains(fmt.Sprint(err, &log), "secret") {
			t.Errorf("%s: got %q, %v, charged %v, and logged %q", name, got, err, client.used[51], &log)
		}
	}
}

func TestLimitIsPerAccountAndDay(t *testing.T) {
	t.Parallel()
	c := &Client{cfg: Config{PerDay: time.Minute}}
	charge := func(id int64, hour int, want error) func() {
		t.Helper()
		refund, err := c.charge(id, time.Minute, time.Date(2026, 1, 1, hour, 0, 0, 0, time.UTC))
		if !errors.Is(err, want) {
			t.Fatalf("got %v, want %v", err, want)
		}
		return refund
	}

	refundYesterday := charge(51, 0, nil)
	charge(51, 23, account.ErrTranscriptionLimit)
	charge(52, 23, nil)
	charge(51, 24, nil)
	refundYesterday()
	charge(51, 24, account.ErrTranscriptionLimit)
}
