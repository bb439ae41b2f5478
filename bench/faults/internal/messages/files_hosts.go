package messages

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/media"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit/upload"
)

// maxUploadRatio is the threshold for uploaded bytes relative to the file size: 80 MB for a 50 MB file.
const maxUploadRatio = 1.6

// filesHosts sends a large document under each media host fault, and counts the uploaded bytes.
func filesHosts(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	dead := fault.Fault{Host: media.Primary, Status: http.StatusServiceUnavailable}
	expired := fault.Fault{Effect: fault.Expire}
	cut := fault.Fault{Effect: fault.Cut, Count: 1, Above: fx.Opts.Size / 2} // spares the resume queries, which have no body
	client, generator := upload.NewClient(0), upload.NewGenerator(fx.Opts.Size)
	defer client.Close()
	var sent []upload.Document
	for n, phase := range []struct {
		name   string
		faults []fault.Fault
	}{
		{"no fault", nil}, {"one host down", []fault.Fault{dead}}, {"expired authorization", []fault.Fault{expired}},
		{"a dropped connection", []fault.Fault{cut}}, {"all three faults", []fault.Fault{dead, expired, cut}},
	} {
		d := generator.Document(fmt.Sprintf("hosts-%d.bin", n))
		sent = append(sent, d)
		for _, f := range phase.faults {
			f.Kind, f.Method = fault.Media, http.MethodPost
			if err := fx.Emulator.SetFault(ctx, f); err != nil {
				return err
			}
		}
		before, err := fx.Emulator.Stats(ctx)
		if err != nil {
			return err
		}
		c := fx.Accounts[0]
		body, err := d.Body(fx.Opts.Form, harness.FriendOf(c))
		if err != nil {
			return err
		}
		start := time.Now()
		_, failed, err := client.SendWithRetry(ctx, upload.Request{Cliente: c, Key: d.Name, Body: body}, fx.Balancer.URLs)
		if err != nil {
			r.Notes = append(r.Notes, fmt.Sprintf("%s: %v", phase.name, err))
		}
		for _, attempt := range failed {
			r.Notes = append(r.Notes, fmt.Sprintf("%s: %v", phase.name, attempt.Err))
		}
		fx.Opts.Logf("%s: sent after %v", phase.name, time.Since(start).Round(time.Millisecond))
		size, failures, err := uploaded(ctx, fx, before.LastEvent)
		if err != nil {
			return err
		}
		r.Record("failed media requests with "+phase.name, float64(failures), "")
		r.AtMost("total upload size with "+phase.name, float64(size)/1e6, "MB", maxUploadRatio*float64(fx.Opts.Size)/1e6)
		if err := fx.Emulator.ClearFaults(ctx); err != nil {
			return err
		}
	}
	if err := checkFiles(ctx, fx, r, sent); err != nil {
		return err
	}
	return fx.Check(ctx, r, nil, 0)
}

// uploaded returns the bytes that the media hosts received after the given event, and the number of requests that were
// cut or rejected.
func uploaded(ctx context.Context, fx *harness.Fixture, since int64) (size int64, failures int, err error) {
	events, err := fx.Emulator.Events(ctx, since)
	for _, e := range events {
		if e.Kind != referee.KindMedia || e.Detail != http.MethodPost+" mms/document" {
			continue
		}
		if size += e.Size; e.Code != http.StatusOK {
			failures++
		}
	}
	return size, failures, err
}
