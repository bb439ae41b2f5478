package emulator

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/media"
	"session-manager/bench/emulator/referee"
	"session-manager/node/lib/testwait"
)

// An unmodified client uploads only to the primary host, but also downloads from the fallback.
func TestMediaFaults(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	c := pair(t, e, ana)
	plain := random(100_000)
	m := document(t, c, plain)
	checkUpload := func(wantErr string) {
		t.Helper()
		_, err := c.Upload(t.Context(), plain, whatsmeow.MediaImage)
		if wantErr == "" && err != nil || wantErr != "" && (err == nil || !strings.Contains(err.Error(), wantErr)) {
			t.Errorf("uploading: %v, want %q", err, wantErr)
		}
	}
	inject := func(f fault.Fault) {
		t.Helper()
		e.ClearFaults()
		f.Kind = fault.Media
		setFault(t, e, f)
	}

	inject(fault.Fault{Host: media.Primary, Method: http.MethodPost, Status: 503, Count: 1})
	checkDownload(t, c, m, plain)
	checkUpload("503")
	checkUpload("")
	inject(fault.Fault{Status: 413, Above: 100_000})
	checkUpload("413")
	plain = plain[:50_000]
	checkUpload("")
	inject(fault.Fault{Method: http.MethodPost, Effect: fault.Damage})
	checkUpload("400")
	inject(fault.Fault{Effect: fault.Expire})
	if len(e.Faults()) != 0 {
		t.Errorf("a one-time fault is still active: %+v", e.Faults())
	}
	checkUpload("401")
	if _, err := internals(c).RefreshMediaConn(t.Context(), true); err != nil {
		t.Fatal(err)
	}
	checkUpload("")

	m = document(t, c, plain)
	for _, f := range []fault.Fault{{Status: 500}, {Effect: fault.Damage}, {Effect: fault.Slow, Rate: 1_000_000}} {
		f.Host = media.Primary
		inject(f)
		checkDownload(t, c, m, plain)
	}
	inject(fault.Fault{Status: 410})
	if _, err := c.Download(t.Context(), m); !errors.Is(err, whatsmeow.ErrMediaDownloadFailedWith410) {
		t.Error(err)
	}
}

// The cut and stall effects interrupt a transfer halfway. whatsmeow recovers from a cut download.
func TestInterruptedMediaTransfers(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	c := pair(t, e, ana)
	plain := random(1 << 20)
	m := document(t, c, plain)
	setFault(t, e, fault.Fault{Kind: fault.Media, Effect: fault.Cut, Count: 1})
	checkDownload(t, c, m, plain)

	setFault(t, e, fault.Fault{Kind: fault.Media, Effect: fault.Stall})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://x.invalid"+m.GetDirectPath(), nil)
	if err != nil {
		t.Fatal(err)
	}
	got, err := redirect(t, e).Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer got.Body.Close()
	if n, err := io.CopyN(io.Discard, got.Body, 500_000); err != nil {
		t.Errorf("%d bytes, %v", n, err)
	}
	cancel()
	if _, err := io.Copy(io.Discard, got.Body); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}

	// The host keeps the first half of a cut upload.
	h := newMediaClient(t, e, c)
	encrypted := random(1 << 20)
	setFault(t, e, fault.Fault{Kind: fault.Media, Effect: fault.Cut, Count: 1})
	if status, resp := h.post(tokenOf(encrypted), "", bytes.NewReader(encrypted)); status != 0 {
		t.Errorf("cut upload: got %d %v, want no response", status, resp)
	}
	if _, resp := h.post(tokenOf(encrypted), "&resume=1", nil); resp["resume"] != "524288" {
		t.Errorf("progress of a cut upload: got %v, want 524288", resp)
	}

	// A stalled upload is stored, which its client learns when it resumes.
	setFault(t, e, fault.Fault{Kind: fault.Media, Effect: fault.Stall})
	ended := make(chan int, 1)
	go func() {
		status, _ := h.post(tokenOf(encrypted), "", bytes.NewReader(encrypted))
		ended <- status
	}()
	testwait.Eventually(t, "the upload to complete", func() bool {
		_, resp := h.post(tokenOf(encrypted), "&resume=1", nil)
		return resp["resume"] == "complete"
	})
	if status := <-ended; status != 0 {
		t.Errorf("stalled upload: got %d, want no response", status)
	}
	var sizes []int64
	for _, ev := range e.Events(0) {
		if ev.Kind == referee.KindMedia && ev.Detail == "POST mms/document" && ev.Code == 0 {
			sizes = append(sizes, ev.Size)
		}
	}
	if len(sizes) != 2 || sizes[0] != 1<<19 || sizes[1] != 1<<20 {
		t.Errorf("recorded upload sizes %v, want half of the file and all of it", sizes)
	}
}
