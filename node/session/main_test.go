package session

import (
	"log"
	"log/slog"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"go.uber.org/goleak"

	"session-manager/bench/emulator"
	"session-manager/bench/testkit/leaks"
	"session-manager/node/ownership"
)

// rootKeySeed is shared by all emulators, because whatsmeow keeps the root key in a global variable.
const rootKeySeed = "session tests"

func TestMain(m *testing.M) {
	if err := initGlobals(); err != nil {
		log.Fatal(err)
	}
	goleak.VerifyTestMain(m, append(leaks.Whatsmeow(), goleak.IgnoreAnyFunction("session-manager/node/session.(*Engine).Close.func1"))...)
}

// initGlobals creates the first emulator and the first engine, which write global variables of whatsmeow and libsignal. Later ones
// only read them, so tests can run in parallel as long as they use rootKeySeed and the default Config.DeviceName.
func initGlobals() error {
	emu, err := emulator.New(emulator.Options{RootKeySeed: []byte(rootKeySeed)})
	if err != nil {
		return err
	}
	if err := emu.Start("127.0.0.1:0"); err != nil {
		return err
	}
	key := emu.RootKey()
	engine, err := NewEngine(Config{
		Endpoint: emu.About().Endpoint, RootKey: key[:], Timing: ownership.DefaultTiming(),
		Log: slog.New(slog.DiscardHandler), Registerer: prometheus.NewRegistry(),
	})
	if err != nil {
		return err
	}
	engine.Close()
	return emu.Close()
}
