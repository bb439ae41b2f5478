package transcribe

import (
	"bytes"
	"context"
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

// fakeMeter counts seconds.
type fakeMeter int64

func (m *fakeMeter) ChargeTranscription(_ context.Context, _ int64, _ time.Time, seconds, _ int64) error {
	*m += fakeMeter(seconds)
	return nil
}

func (m *fakeMeter) RefundTranscription(_ context.Context, _ int64, _ time.Time, seconds int64) error {
	*m -= fakeMeter(seconds)
	return nil
}

func TestResponsesAndCharges(t *testing.T) {
	t.Parallel()
	note := samples.OggOpus(150, 312)
	understated := samples.AppendPage(samples.OggOpus(0, 312), 7, 2, 4, 400, bytes.Split(bytes.Repeat([]byte{0x18}, 250), nil)...)

	for name, c := range map[string]struct {
		audio      []byte
		status     int
		body, want string
		err        error
		charged    fakeMeter
	}{
		"segments":           {note, 200, `{"text":" One.\n Two.\n"}`, "One. Two.", nil, 3},
		"a part of a second": {samples.OggOpus(10, 312), 200, `{"text":"No"}`, "No", nil, 1},
		"silence":            {note, 200, `{"text":" [BLANK_AUDIO]\n"}`, "", nil, 3},
		"an error with 200":  {note, 200, `{"error":"secret"}`, "", account.ErrTranscriptionFailed, 0},
		"a rejection":        {note, 401, `{"error":{"code":"secret","message":"secret"}}`, "", account.ErrTranscriptRejected, 0},
		"no audio":           {audio: []byte("text"), err: account.ErrFileUnsupported},
		"two recordings":     {audio: bytes.Repeat(note, 2), err: account.ErrFileUnsupported},
		"an understated end": {audio: understated, err: errTooLong},
	} {
		provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.FormValue("model") != "tiny" || r.Header.Get("Authorization") != "Bearer secret" || r.Header.Get("Api-Key") != "secret" {
				t.Errorf("%s: the provider got %v with %v", name, r.Form, r.Header)
			}
			w.WriteHeader(c.status)
			fmt.Fprint(w, c.body)
		}))
		t.Cleanup(provider.Close)

		var log strings.Builder
		var charged fakeMeter
		cfg := Config{URL: provider.URL, Key: "secret", Model: "tiny", PerDay: 10 * time.Second}
		client := New(cfg, &charged, slog.New(slog.NewTextHandler(&log, nil)))
		audio := io.NewSectionReader(bytes.NewReader(c.audio), 0, int64(len(c.audio)))
		got, err := client.Text(t.Context(), fair.Holder{Account: 51}, audio, account.Settings{Transcription: "es"})
		if got != c.want || !errors.Is(err, c.err) || charged != c.charged || strings.Contains(fmt.Sprint(err, &log), "secret") {
			t.Errorf("%s: got %q, %v, charged %v, and logged %q", name, got, err, charged, &log)
		}
	}
}

func TestRejectionsAreFinalAndNameTheirCause(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		status       int
		body, ending string
		isFinal      bool
	}{
		{404, `{"error":{"code":"model_not_found"}}`, "404 model_not_found; check --transcribe-model", true},
		{404, `<html>`, "404; check --transcribe-url and --transcribe-model", true},
		{401, `{"error":{"code":"bad key sk-1"}}`, "401; check --transcribe-key-file", true},
		{400, `{"error":{"code":400,"type":"invalid_request_error"}}`, "400 invalid_request_error", true},
		{429, `{"error":{"code":"insufficient_quota"}}`, "429 insufficient_quota", true},
		{429, `{"error":{"code":"rate_limit_exceeded"}}`, "429 rate_limit_exceeded", false},
		{503, `{"error":{"code":"model_loading"}}`, "503 model_loading", false},
		{408, ``, "408", false},
	} {
		err := new(Client).errorOf(&http.Response{StatusCode: c.status, Body: io.NopCloser(strings.NewReader(c.body))})
		if !strings.HasSuffix(err.Error(), c.ending) || errors.Is(err, account.ErrTranscriptRejected) != c.isFinal {
			t.Errorf("got %v, want %+v", err, c)
		}
	}
}
