package store

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"reflect"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// TestRule12FenceFailureEndsTheHoldFirst checks that a write that finds the fence raised ends whatsmeow's context
// before it returns the error. whatsmeow carries on after store errors, and stops only when its context ends.
func TestRule12FenceFailureEndsTheHoldFirst(t *testing.T) {
	t.Parallel()
	url := newSQLite(t)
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
	t.Parallel()
	s := pruneAlways(open(t, newSQLite(t), "n1"))
	var lines bytes.Buffer
	s.DB.Logger = slog.New(slog.NewTextHandler(&lines, nil))
	a, device, hold := paired(t, s, 5, 10, "5491100000001")
	if err := s.DB.Pool.Close(); err != nil {
		t.Fatal(err)
	}
	calls := writes(a, device)
	putSecret, clear := calls["PutMessageSecret"], calls["ClearBufferedEventPlaintext"]
	calls["PutMessageSecret"] = func(ctx context.Context) error { // whatsmeow calls the other one next, if no event is stored
		return errors.Join(putSecret(ctx), clear(ctx))
	}
	delete(calls, "ClearBufferedEventPlaintext") // runs in the background and is retried
	for _, asked := range []reflect.Value{reflect.ValueOf(stores(device)), reflect.ValueOf(device.LIDs)} {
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
		ctx := a.Guard.OnFailure(context.Background(), func(err error) {
			if !errors.Is(err, account.ErrStoreUnavailable) {
				t.Errorf("%s: told %v", name, err)
			}
			told++
		})
		if err := call(ctx); !errors.Is(err, account.ErrStoreUnavailable) || told == 0 {
			t.Errorf("%s: %v, told %d times", name, err, told)
		}
	}
	if err := a.Guard.Answers(context.Background()); !errors.Is(err, account.ErrStoreUnavailable) {
		t.Errorf("answers: %v", err)
	}
	if hold.Context().Err() != nil {
		t.Error("the ownership has ended")
	}
	if n := strings.Count(lines.String(), "database statement failed"); n != 1 { // not one line per call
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
	t.Parallel()
	s := open(t, newSQLite(t), "n1")
	a, device, _ := paired(t, s, 5, 10, "5491100000001")
	mangled := errors.New("bad mac")
	ctx := a.Guard.OnFailure(deadline(t), func(err error) { t.Errorf("told %v", err) })
	err := device.EventBuffer.DoDecryptionTxn(ctx, func(context.Context) error { return mangled })
	if !errors.Is(err, mangled) || errors.Is(err, account.ErrStoreUnavailable) {
		t.Errorf("%v", err)
	}
}
