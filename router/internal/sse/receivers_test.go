package sse

import (
	"context"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"session-manager/node/lib/bubble"
)

// tick writes an event each second.
func tick(ctx context.Context, to io.Writer) error {
	for ctx.Err() == nil {
		if _, err := io.WriteString(to, "data: x\n\n"); err != nil {
			return err
		}
		pause(ctx, time.Second)
	}
	return nil
}

// A stream ends immediately when its client disconnects, its key is revoked, or the node shuts down. It ends after
// StallTimeout if the client doesn't read.
func TestStreamsEnd(t *testing.T) {
	for name, row := range map[string]struct {
		end  func(r *Receivers, allowed *atomic.Bool, conn net.Conn)
		want time.Duration
	}{
		"client disconnects": {func(_ *Receivers, _ *atomic.Bool, conn net.Conn) { _ = conn.Close() }, 0},
		"key is revoked": {func(r *Receivers, allowed *atomic.Bool, _ net.Conn) {
			allowed.Store(false)
			r.Recheck()
		}, finalWriteTimeout}, // the last write blocks, since the client doesn't read
		"node shuts down":      {func(r *Receivers, _ *atomic.Bool, _ net.Conn) { r.Close() }, finalWriteTimeout},
		"client stops reading": {func(*Receivers, *atomic.Bool, net.Conn) {}, StallTimeout},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				r := NewReceivers(func(p any) { t.Error(p) })
				here, there := net.Pipe()
				defer here.Close()
				var allowed atomic.Bool
				allowed.Store(true)
				r.Serve(there, nil, Credential{Valid: allowed.Load}, tick)
				synctest.Wait()
				r.Recheck() // has no effect
				if r.Len() != 1 {
					t.Fatalf("%d streams", r.Len())
				}
				start := time.Now()
				row.end(r, &allowed, here)
				r.work.Wait()
				if took := time.Since(start); took != row.want || r.Len() != 0 {
					t.Errorf("%s, %d streams left", took, r.Len())
				}
			})
		})
	}
}

// A stream ends when its key expires, without a call of Recheck. Until then it counts towards the key.
func TestStreamsEndWithTheirKeys(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		r := NewReceivers(func(p any) { t.Error(p) })
		here, there := net.Pipe()
		defer here.Close()
		go func() { _, _ = io.Copy(io.Discard, here) }()
		start := time.Now()
		r.Serve(there, nil, Credential{Key: "shop", Expires: func() time.Time { return start.Add(time.Minute) }, Valid: always}, tick)
		if r.CountFor("shop") != 1 || r.CountFor("other") != 0 {
			t.Errorf("%d streams of the key, %d of another", r.CountFor("shop"), r.CountFor("other"))
		}
		r.work.Wait()
		if took := time.Since(start); took != time.Minute || r.CountFor("shop") != 0 {
			t.Errorf("%s, %d streams left", took, r.CountFor("shop"))
		}
	})
}

// A panic ends only its stream, and is reported. No stream starts with a revoked key or after Close.
func TestPanicRevocationAndCloseEndStreams(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var recovered any
		r := NewReceivers(func(p any) { recovered = p })
		in := connect(t, r, always, func(context.Context, io.Writer) error { panic("on purpose") })
		if got := block(t, in); got != "the end" || recovered != "on purpose" {
			t.Errorf("%q, %v", got, recovered)
		}
		revoked, there := net.Pipe()
		r.Serve(there, []byte("head"), Credential{Valid: func() bool { return false }}, tick)
		if _, err := revoked.Read(make([]byte, 1)); err != io.EOF {
			t.Errorf("stream with a revoked key: got %v, want EOF", err)
		}
		r.Close()
		here, there := net.Pipe()
		r.Serve(there, []byte("head"), Credential{Valid: always}, tick)
		if _, err := here.Read(make([]byte, 1)); err != io.EOF {
			t.Errorf("stream after Close: got %v, want EOF", err)
		}
	})
}
