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

// mostSent is what a file may cost: 80 MB for one of 50.
const mostSent = 1.6

// filesHosts sends a large document each time that the media hosts misbehave, and counts the bytes that they got.
func filesHosts(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	dead := fault.Fault{Host: media.Primary, Status: http.StatusServiceUnavailable}
	ended := fault.Fault{Effect: fault.Expire}
	cut := fault.Fault{Effect: fault.Cut, Count: 1, Above: fx.Opts.Size / 2} // questions how much is there have no body
	caller, maker := upload.NewCaller(0), upload.NewMaker(fx.Opts.Size)
	defer caller.Close()
	var sent []upload.Document
	for n, on := range []struct {
		what   string
		faults []fault.Fault
	}{
		{"all is well", nil}, {"a host is dead", []fault.Fault{dead}}, {"the authorisation has ended", []fault.Fault{ended}},
		{"the connection is cut at half", []fault.Fault{cut}}, {"all of this happens", []fault.Fault{dead, ended, cut}},
	} {
		d := maker.Document(fmt.Sprintf("hosts-%d.bin", n))
		sent = append(sent, d)
		for _, f := range on.faults {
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
		begun := time.Now()
		_, failed, err := caller.Insist(ctx, upload.Request{Cliente: c, Key: d.Name, Body: body}, fx.Balancer.URLs)
		if err != nil {
			r.Notes = append(r.Notes, fmt.Sprintf("%s: %v", on.what, err))
		}
		for _, try := range failed {
			r.Notes = append(r.Notes, fmt.Sprintf("%s: %v", on.what, try.Err))
		}
		fx.Opts.Logf("%s: sent after %v", on.what, time.Since(begun).Round(time.Millisecond))
		size, broken, err := uploaded(ctx, fx, before.LastEvent)
		if err != nil {
			return err
		}
		r.Record("requests that media hosts failed where "+on.what, float64(broken), "")
		r.AtMost("sent in all where "+on.what, float64(size)/1e6, "MB", mostSent*float64(fx.Opts.Size)/1e6)
		if err := fx.Emulator.ClearFaults(ctx); err != nil {
			return err
		}
	}
	if err := checkFiles(ctx, fx, r, sent); err != nil {
		return err
	}
	return fx.Check(ctx, r, nil, 0)
}

// uploaded returns how many bytes of files the media hosts got after an event, and how many requests were cut or refused.
func uploaded(ctx context.Context, fx *harness.Fixture, since int64) (size int64, broken int, err error) {
	events, err := fx.Emulator.Events(ctx, since)
	for _, e := range events {
		if e.Kind != referee.KindMedia || e.Detail != http.MethodPost+" mms/document" {
			continue
		}
		if size += e.Size; e.Code != http.StatusOK {
			broken++
		}
	}
	return size, broken, err
}
