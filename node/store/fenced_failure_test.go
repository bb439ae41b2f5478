package store_test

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
	"session-manager/node/store/storetest"
)

// TestRule12FailureIsReportedFirst checks that every store method reports an unreachable database to the failure
// callback before it returns the error. whatsmeow ignores some of these errors and would continue.
func TestRule12FailureIsReportedFirst(t *testing.T) {
	t.Parallel()
	s := pruneAlways(storetest.Open(t, storetest.NewSQLite(t), "n1"))
	var lines bytes.Buffer
	s.DB.Logger = slog.New(slog.NewTextHandler(&lines, nil))
	a, device, hold := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
	// KeepAddresses runs no statement while the opt-out list is known to be empty.
	if _, err := a.OptOuts.PutOptOut(storetest.Context(t), []string{"5491100000009@s.whatsapp.net"}, account.OptOutByAPI); err != nil {
		t.Fatal(err)
	}
	if err := s.DB.Pool.Close(); err != nil {
		t.Fatal(err)
	}
	calls := accountWrites(a, device)
	clear := calls["ClearBufferedEventPlaintext"]
	for _, name := range []string{"PutMessageSecret", "A decryption in one statement"} {
		put := calls[name]
		calls[name] = func(ctx context.Context) error { // whatsmeow calls the other one next, if no event is stored
			return errors.Join(put(ctx), clear(ctx))
		}
	}
	delete(calls, "ClearBufferedEventPlaintext") // runs in the background and is retried
	for _, target := range []reflect.Value{reflect.ValueOf(storetest.Stores(device)), reflect.ValueOf(device.LIDs)} {
		for i := range target.NumMethod() {
			if name := target.Type().Method(i).Name; readMethods[name] {
				calls[name] = func(ctx context.Context) error { return callRead(ctx, name, target.Method(i)) }
			}
		}
	}
	if len(calls) < len(readMethods)+40 {
		t.Errorf("only %d calls", len(calls))
	}
	for name, call := range calls {
		failures := 0
		ctx := a.Guard.OnFailure(context.Background(), func(err error) {
			if !errors.Is(err, account.ErrStoreUnavailable) {
				t.Errorf("%s: the callback got %v", name, err)
			}
			failures++
		})
		if err := call(ctx); !errors.Is(err, account.ErrStoreUnavailable) || failures == 0 {
			t.Errorf("%s: got %v and %d callbacks, want ErrStoreUnavailable and a callback", name, err, failures)
		}
	}
	if err := a.Guard.CheckWritable(context.Background()); !errors.Is(err, account.ErrStoreUnavailable) {
		t.Errorf("the write check returned %v, want ErrStoreUnavailable", err)
	}
	if hold.Context().Err() != nil {
		t.Error("the hold has ended")
	}
	if n := strings.Count(lines.String(), "database statement failed"); n != 1 { // not one line per call
		t.Errorf("the failure was logged %d times, want once:\n%s", n, &lines)
	}
}

// callRead calls a method with arguments that make it query the database.
func callRead(ctx context.Context, name string, method reflect.Value) error {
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
