package emulator

import (
	"os"
	"testing"

	"go.mau.fi/libsignal/logger"
	"go.mau.fi/whatsmeow"
	"go.uber.org/goleak"

	"session-manager/bench/testkit/leaks"
)

// testSeed gives all tests the same root key, because whatsmeow keeps the trusted key in a global.
var testSeed = []byte("tests of the emulator")

func TestMain(m *testing.M) {
	var quiet logger.Loggable = quietSignal{}
	logger.Setup(&quiet)
	e, err := New(Options{RootKeySeed: testSeed})
	if err != nil {
		panic(err)
	}
	whatsmeow.WACertPubKey = e.RootKey()
	code := m.Run()
	if code == 0 {
		if err := goleak.Find(append(leaks.Whatsmeow(), leaks.WhatsmeowHistory())...); err != nil {
			println(err.Error())
			code = 1
		}
	}
	os.Exit(code)
}
