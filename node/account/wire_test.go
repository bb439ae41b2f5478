package account

import (
	"encoding/json"
	"os"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"session-manager/node/ownership"
)

// These types are stored, hashed or sent to other processes as JSON. A changed name or order of fields would break stored data,
// idempotency keys or a rolling upgrade. A new field must be omitted when it is zero, so that the line for the zero value stays the same.
func TestJSONEncodingsAreStable(t *testing.T) {
	golden, err := os.ReadFile("testdata/wire.txt")
	if err != nil {
		t.Fatal(err)
	}
	want := make(map[string]string)
	for line := range strings.Lines(string(golden)) {
		name, text, _ := strings.Cut(strings.TrimSpace(line), " ")
		want[name] = text
	}
	check := func(name string, value any) {
		got, err := json.Marshal(value)
		if err != nil || string(got) != want[name] {
			t.Errorf("encoding differs from testdata/wire.txt (error: %v); got\n%s %s", err, name, got)
		}
	}
	for name, value := range map[string]any{
		"message":        &Message{},           // hashed for idempotency keys
		"file":           &File{},              // also sent to the owner with an upload
		"group-settings": &GroupSettings{},     // hashed for idempotency keys
		"reupload":       &Reupload{},          // sent to the owner
		"snapshot":       &Snapshot{},          // stored
		"webhook":        &Webhook{},           // stored
		"audit-entry":    &AuditEntry{},        // stored
		"process":        &ownership.Process{}, // sent to the crash watcher
	} {
		check(name+"/zero", value)
		fill(reflect.ValueOf(value).Elem(), new(0))
		check(name+"/full", value)
	}

	// The settings are read from the file, so that it needn't list new ones. TestEverySettingHasOneRow pins their stored names.
	for name, value := range map[string]any{"settings": &Settings{}, "sending-rules": &SendingRules{}} {
		check(name+"/zero", value)
		if err := json.Unmarshal([]byte(want[name+"/full"]), value); err != nil {
			t.Error(err)
		}
		check(name+"/full", value)
	}
}

// fill sets every encoded field of v to a non-zero value, which it derives from the counter n.
func fill(v reflect.Value, n *int) {
	*n++
	switch {
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(int64(*n), 0).UTC()))
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() && f.Tag.Get("json") != "-" {
				fill(v.Field(i), n)
			}
		}
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), n)
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0), n)
	case v.Kind() == reflect.Array:
		fill(v.Index(0), n)
	case v.Kind() == reflect.Map:
		v.Set(reflect.ValueOf(map[string]string{"key": strconv.Itoa(*n)}))
	case v.Kind() == reflect.String:
		v.SetString(strconv.Itoa(*n))
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	default:
		v.Set(reflect.ValueOf(*n).Convert(v.Type()))
	}
}
