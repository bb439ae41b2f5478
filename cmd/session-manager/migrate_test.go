package main

import (
	"bytes"
	"errors"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/etcd/local"
	"session-manager/node/ownership"
)

func TestMigrateExplainsBadInputWithoutThePassword(t *testing.T) {
	data, closed := t.TempDir(), freeAddress(t)
	st, err := (&storeFlags{Data: data}).connect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if err := st.Identity.PutIdentity(t.Context(), ownership.Identity{UUID: "u", Generation: 1}); err != nil {
		t.Fatal(err)
	}
	to := "postgres://app:hunter2@" + closed + "/db"
	expect := func(code int, text string, args ...string) {
		t.Helper()
		var out bytes.Buffer
		got := run(append([]string{"migrate", "--data", data}, args...), &out, &out)
		if got != code || !strings.Contains(out.String(), text) || strings.Contains(out.String(), "hunter2") {
			t.Errorf("%v: exit code %d, %q; want %d and %q, without the password", args, got, &out, code, text)
		}
	}
	expect(1, "stop the node first", "--to", to)
	if err := st.Close(); err != nil {
		t.Fatal(err)
	}
	expect(2, "missing flags: --to=URL")
	expect(2, "--to: expected", "--to", "postgres:app:hunter2@"+closed)
	expect(2, "percent-encode", "--to", "postgres://"+closed+"/hunter2@"+closed+"/db")
	expect(2, "must be sqlite:FILE", "--to", to, "--store", to)
	expect(2, "database not found", "--to", to, "--store", "sqlite:"+filepath.Join(data, "missing.db"))
	expect(1, "invalid URL", "--to", "postgres://app:hunter2%@"+closed+"/db")
	expect(1, closed, "--to", to)
	expect(1, closed, "--to", "postgres://app@"+closed+"/db?password=hunter2")
}

func TestMigrateRejectsAStoreThatIsOlderThanTheLocalEtcd(t *testing.T) {
	ctx, data, log := t.Context(), t.TempDir(), slog.New(slog.DiscardHandler)
	id := ownership.Identity{UUID: "u", Generation: 1}
	authority, err := local.Open(ctx, local.Config{Dir: filepath.Join(data, "etcd"), Log: log})
	if err != nil {
		t.Fatal(err)
	}
	client, err := etcd.Open(etcd.Config{Local: authority, Timing: patientTiming(), Log: log})
	if err != nil {
		t.Fatal(err)
	}
	err = errors.Join(client.CreateCluster(ctx, id), client.PutStoreCounter(ctx, 0, 100))
	client.Close()
	authority.Close()
	if err != nil {
		t.Fatal(err)
	}
	for counter, want := range map[int64]error{100: nil, 10: ownership.ErrOldStore} {
		state := ownership.BootstrapState{Store: id, Bootstrapped: true, Copy: ownership.Copy{Counter: counter}}
		if err := app.CheckStoreIsCurrent(ctx, data, state); !errors.Is(err, want) {
			t.Errorf("counter %d: got %v, want %v", counter, err, want)
		}
	}
}
