package store

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"reflect"
	"strings"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// TestRule12FenceFailureEndsTheHoldFirst checks that a write that finds the fence raised ends whatsmeow's context
// before it returns the error. whatsmeow carries on after store errors, and stops only when its context ends.
func TestRule12FenceFailureEndsTheHoldFirst(t *testing.T) {
	url := "sqlite:" + t.TempDir() + "/store.db"
	_, device, hold := paired(t, open(t, url, "n1"), 5, 10, "5491100000001")
	own(t, open(t, url, "n2"), 5, 20)
	if hold.Context().Err() != nil {
		t.Fatal("the former owner knows before it has written")
	}
	err := device.Sessions.PutSession(deadline(t), "them:1", []byte("old"))
	if cause := context.Cause(hold.Context()); !errors.Is(err, ownership.ErrFenced) || !errors.Is(cause, ownership.ErrFenced) {
		t.Errorf("the write says %v, and the context ended with %v", err, cause)
	}
}

// TestRule12FailureIsToldFirst checks that for every store method, whatsmeow's context is notified of an unreachable
// database before the error returns. whatsmeow would carry on after some of these errors.
func TestRule12FailureIsToldFirst(t *testing.T) {
	s := open(t, "sqlite:"+t.TempDir()+"/store.db", "n1")
	var lines bytes.Buffer
	s.log = slog.New(slog.NewTextHandler(&lines, nil))
	a, device, hold := paired(t, s, 5, 10, "5491100000001")
	if err := s.database.Close(); err != nil {
		t.Fatal(err)
	}
	calls := writes(a, device)
	putSecret, clear := calls["PutMessageSecret"], calls["ClearBufferedEventPlaintext"]
	calls["PutMessageSecret"] = func(ctx context.Context) error { // whatsmeow calls the other one next, if no event is stored
		return errors.Join(putSecret(ctx), clear(ctx))
	}
	delete(calls, "ClearBufferedEventPlaintext") // runs in the background and is retried
	for _, asked := range []reflect.Value{reflect.ValueOf(device.Sessions), reflect.ValueOf(device.LIDs)} {
		for i := range asked.NumMethod() {
			if name := asked.Type().Method(i).Name; reads[name] {
				calls[name] = func(ctx context.Context) error { return read(ctx, name, asked.Method(i)) }
			}
		}
	}
	if len(calls) < len(reads)+40 {
		t.Errorf("only %d calls", len(calls))
	}
	for name, call := range calls {
		told := 0
		ctx := a.OnFailure(context.Background(), func(err error) {
			if !errors.Is(err, account.ErrStoreUnavailable) {
				t.Errorf("%s: told %v", name, err)
			}
			told++
		})
		if err := call(ctx); !errors.Is(err, account.ErrStoreUnavailable) || told == 0 {
			t.Errorf("%s: %v, told %d times", name, err, told)
		}
	}
	if err := a.Answers(context.Background()); !errors.Is(err, account.ErrStoreUnavailable) {
		t.Errorf("answers: %v", err)
	}
	if hold.Context().Err() != nil {
		t.Error("the ownership has ended")
	}
	if n := strings.Count(lines.String(), "did not carry out a statement"); n != 1 { // not one line per call
		t.Errorf("%d lines of the log:\n%s", n, &lines)
	}
}

// read calls a method with arguments that make it query the database.
func read(ctx context.Context, name string, method reflect.Value) error {
	args := []reflect.Value{reflect.ValueOf(ctx)}
	jid := types.JID{User: "5491100000009", Server: types.DefaultUserServer}
	if strings.HasPrefix(name, "GetPNForLID") {
		jid.Server = types.HiddenUserServer
	}
	for i := 1; i < method.Type().NumIn(); i++ {
		in := method.Type().In(i)
		switch in {
		case reflect.TypeFor[types.JID]():
			args = append(args, reflect.ValueOf(jid))
		case reflect.TypeFor[[]types.JID]():
			args = append(args, reflect.ValueOf([]types.JID{jid}))
		case reflect.TypeFor[[]string]():
			args = append(args, reflect.ValueOf([]string{"them:1"}))
		default:
			args = append(args, reflect.Zero(in))
		}
	}
	out := method.Call(args)
	err, _ := out[len(out)-1].Interface().(error)
	return err
}

// TestAFailedDecryptionIsNotTheStores checks that a failed decryption isn't reported as a failure of the store. The
// message is at fault.
func TestAFailedDecryptionIsNotTheStores(t *testing.T) {
	s := open(t, "sqlite:"+t.TempDir()+"/store.db", "n1")
	a, device, _ := paired(t, s, 5, 10, "5491100000001")
	mangled := errors.New("bad mac")
	ctx := a.OnFailure(deadline(t), func(err error) { t.Errorf("told %v", err) })
	err := device.EventBuffer.DoDecryptionTxn(ctx, func(context.Context) error { return mangled })
	if !errors.Is(err, mangled) || errors.Is(err, account.ErrStoreUnavailable) {
		t.Errorf("%v", err)
	}
}

// TestFaultB5Breaker checks that writes fail fast after the database has been down for a while, except for one at a
// time that keeps the full limit, in case the database is back but slow.
func TestFaultB5Breaker(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var p breaker
		want := func(what string, limit time.Duration, trials bool) bool {
			t.Helper()
			got, trial := p.begin(database.AnswerTime)
			if got != limit || trial != trials {
				t.Errorf("%s: %v, trial %v; want %v, %v", what, got, trial, limit, trials)
			}
			return trial
		}
		p.end(nil, want("at first", database.AnswerTime, false))
		p.end(context.DeadlineExceeded, want("the first that fails", database.AnswerTime, false))
		time.Sleep(database.AnswerTime / 2)
		p.end(io.ErrUnexpectedEOF, want("it may be back", database.AnswerTime, false))
		time.Sleep(database.AnswerTime / 2)
		trial := want("away for long", database.AnswerTime, true)
		p.end(context.DeadlineExceeded, want("beside the trial", openTime, false))
		p.end(context.DeadlineExceeded, trial)
		trial = want("the next trial", database.AnswerTime, true)
		p.end(nil, trial)
		p.end(nil, want("back", database.AnswerTime, false))
		// A cancelled call says nothing about the database.
		p.end(context.Canceled, want("a caller who goes", database.AnswerTime, false))
		time.Sleep(time.Hour)
		p.end(nil, want("an hour later", database.AnswerTime, false))
	})
}
