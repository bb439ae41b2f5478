package app

import (
	"errors"
	"os"
	"testing"

	"github.com/oklog/ulid/v2"
)

func TestOnlyTheNodesOwnCrashesInARowCount(t *testing.T) {
	data := &dataDir{path: t.TempDir()}
	start := func(wantCrashes int) (incarnation string, stop func()) {
		t.Helper()
		a := &app{data: data, crashes: data.countCrashes()}
		if a.crashes != wantCrashes {
			t.Fatalf("counted %d crashes, want %d", a.crashes, wantCrashes)
		}

		a.process.Incarnation = ulid.Make().String()
		return a.process.Incarnation, a.markRunning()
	}

	start(0)
	start(1)
	_, stop := start(2)
	stop()

	incarnation, _ := start(0)
	report := "panic: poison\n\ngoroutine 7 [running labels:{\"cliente\": \"51\"}]:\n"
	if err := errors.Join(os.Mkdir(data.file("crashes"), 0o700), data.write("crashes/"+incarnation, []byte(report))); err != nil {
		t.Fatal(err)
	}
	start(0)
}
