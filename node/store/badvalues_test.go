package store_test

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"reflect"
	"strings"
	"testing"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

// hostile returns the most troublesome value of the given type that a WhatsApp user can produce.
func hostile(typ reflect.Type, text, server string) reflect.Value {
	v := reflect.New(typ).Elem()
	switch {
	case typ == reflect.TypeFor[types.JID]():
		v.Set(reflect.ValueOf(types.JID{User: text, Server: server}))
	case typ == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Now()))
	case typ == reflect.TypeFor[[]byte]():
		v.SetBytes([]byte(strings.Repeat("k", 32)))
	case typ.Kind() == reflect.String:
		v.SetString(text)
	case typ.Kind() == reflect.Bool:
		v.SetBool(true)
	case typ.Kind() == reflect.Uint64:
		v.SetUint(1 << 63)
	case typ.Kind() == reflect.Uint32:
		v.SetUint(3)
	case typ.Kind() == reflect.Slice:
		v = reflect.Append(v, hostile(typ.Elem(), text, server), hostile(typ.Elem(), text+"2", server))
	case typ.Kind() == reflect.Map:
		v.Set(reflect.MakeMap(typ))
		v.SetMapIndex(hostile(typ.Key(), text, server), hostile(typ.Elem(), text, server))
	case typ.Kind() == reflect.Struct:
		for i := range typ.NumField() {
			field := server
			switch typ.Field(i).Name {
			case "LID":
				field = types.HiddenUserServer
			case "PN":
				field = types.DefaultUserServer
			}
			if v.Field(i).CanSet() {
				v.Field(i).Set(hostile(typ.Field(i).Type, text, field))
			}
		}
	}
	return v
}

// TestHostileValuesAreNotAnOutage checks that no value that a WhatsApp user chooses makes the database look
// unreachable, in any method that whatsmeow calls.
func TestHostileValuesAreNotAnOutage(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		s.Devices.LoanTimeout = time.Millisecond // GetSession starts a loan that the next call would wait out
		a, device, hold := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		ctx := a.Guard.OnFailure(storetest.Context(t), func(err error) { t.Errorf("the store was reported as unavailable: %v", err) })
		for kind, text := range storetest.HostileTexts() {
			for target, methods := range map[any]reflect.Type{storetest.Stores(device): reflect.TypeFor[wastore.AllSessionSpecificStores](),
				device.LIDs: reflect.TypeFor[wastore.LIDStore]()} {
				for i := range methods.NumMethod() {
					name := methods.Method(i).Name
					callHostile(ctx, t, kind, text, name, reflect.ValueOf(target).MethodByName(name))
				}
			}
			device.PushName, device.BusinessName, device.Platform = text, text, text
			if err := device.Save(ctx); err != nil {
				t.Errorf("%s: save the device: %v", kind, err)
			}
		}
		if err := errors.Join(a.Guard.CheckWritable(ctx), hold.Check(time.Now())); err != nil {
			t.Error(err)
		}
	})
}

// unskippableWrites lists the writes that can't skip a rejected value, and return an error instead.
var unskippableWrites = map[string]bool{"PutIdentity": true, "PutSession": true, "PutManySessions": true, "PutSenderKey": true,
	"PutAppStateVersion": true, "PutAppStateMutationMACs": true, "AddOutgoingEvent": true, "MigratePNToLID": true, "PutBufferedEvent": true}

func callHostile(ctx context.Context, t *testing.T, kind, text, name string, method reflect.Value) {
	if strings.Contains(name, "Txn") || strings.HasPrefix(name, "Delete") && strings.Contains(name, "All") {
		return
	}
	args := []reflect.Value{reflect.ValueOf(ctx)}
	typ := method.Type()
	for i := 1; i < typ.NumIn(); i++ {
		server := types.DefaultUserServer
		if strings.HasPrefix(name, "GetPNForLID") || (name == "PutLIDMapping" && i == 1) || (name == "MigratePNToLID" && i == 2) {
			server = types.HiddenUserServer
		}
		args = append(args, hostile(typ.In(i), text, server))
	}
	call := method.Call
	if typ.IsVariadic() {
		call = method.CallSlice
	}
	out := call(args)
	err, _ := out[len(out)-1].Interface().(error)
	if err != nil && (errors.Is(err, account.ErrStoreUnavailable) || !unskippableWrites[name] && errors.Is(err, account.ErrValueRejected)) {
		t.Errorf("%s of %s: %v", name, kind, err)
	}
}

// TestRejectedValueIsSkipped checks that a value that the database rejects is counted and skipped, with a single error
// in the log, and that other values are still stored.
func TestRejectedValueIsSkipped(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		var lines bytes.Buffer
		s.DB.Logger = slog.New(slog.NewTextHandler(&lines, nil))
		counted := 0
		s.DB.OnRejected = func() { counted++ }
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		check := "ALTER TABLE whatsmeow_contacts ADD COLUMN c INTEGER DEFAULT 1; CREATE TRIGGER r BEFORE INSERT ON whatsmeow_contacts " +
			"WHEN NEW.push_name IN ('bad', 'worse') BEGIN INSERT INTO clientes (cliente, jid, created_at) VALUES (NULL, NULL, NULL); END"
		if s.DB.Kind() == "postgres" {
			// One breaks a constraint (SQLSTATE class 23), the other divides by zero (class 22).
			check = "ALTER TABLE whatsmeow_contacts ADD CHECK (push_name <> 'bad'), ADD CHECK (1 / (length(push_name) - 5) < 2)"
		}
		if _, err := s.DB.RawDB.ExecContext(ctx, check); err != nil {
			t.Fatal(err)
		}
		ctx = a.Guard.OnFailure(ctx, func(err error) { t.Errorf("unexpected failure callback: %v", err) })
		jid := types.NewJID("5491100000009", types.DefaultUserServer)
		for _, name := range []string{"bad", "worse"} {
			if _, _, err := device.Contacts.PutPushName(ctx, jid, name); err != nil {
				t.Errorf("the name %q: %v", name, err)
			}
		}
		if _, _, err := device.Contacts.PutPushName(ctx, jid, "good"); err != nil {
			t.Errorf("a good name: %v", err)
		}
		if counted != 2 || strings.Count(lines.String(), "level=ERROR") != 1 {
			t.Errorf("counted %d rejections, want 2 and one logged error:\n%s", counted, &lines)
		}
		if names := storetest.Column(t, s, "SELECT push_name FROM whatsmeow_contacts"); len(names) != 1 || names[0] != "good" {
			t.Errorf("names %q", names)
		}
	})
}

// TestUnexpectedErrorIsReportedAsFailure checks that an unexpected error runs the failure callback, as an outage does,
// but is returned as ErrStoreFailed.
func TestUnexpectedErrorIsReportedAsFailure(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		if _, err := s.DB.RawDB.ExecContext(ctx, "ALTER TABLE clientes RENAME TO elsewhere"); err != nil {
			t.Fatal(err)
		}
		failures := 0
		err := a.Guard.CheckWritable(a.Guard.OnFailure(ctx, func(error) { failures++ }))
		if !errors.Is(err, account.ErrStoreFailed) || strings.Contains(err.Error(), "unavailable") || failures == 0 {
			t.Errorf("got %v and %d callbacks, want ErrStoreFailed and a callback", err, failures)
		}
	})
}
