package emulator

import (
	"os"
	"testing"

	"go.mau.fi/libsignal/logger"
	"go.mau.fi/whatsmeow"
	"go.uber.org/goleak"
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
		// whatsmeow's reader blocks forever if its client disconnects while a frame is unconsumed.
		ignore := goleak.IgnoreAnyFunction("go.mau.fi/whatsmeow/socket.(*FrameSocket).frameComplete")
		old := goleak.IgnoreAnyFunction("go.mau.fi/whatsmeow.(*Client).handleHistorySyncNotificationLoop") // exits after a minute
		if err := goleak.Find(ignore, old); err != nil {
			println(err.Error())
			code = 1
		}
	}
	os.Exit(code)
}
