package session

import (
	"fmt"
	"testing"

	"go.mau.fi/whatsmeow/proto/waCompanionReg"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/fault"
	"session-manager/node/account"
)

// whatsmeow loses the 515 only sometimes, so there are several scans.
func TestScanSucceedsIfTheSocketClosesBehindThe515(t *testing.T) {
	t.Parallel()
	for i := range 8 {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			fx := newFixture(t)
			fx.must(fx.emu.SetFault(fault.Fault{Kind: fault.HangUp, Number: fault.Everyone}))
			fx.wantSend(fx.pair(newFakeAccount(t)), textTo(friend, "hello"), nil)
		})
	}
}

func TestDeviceRegistersAsChrome(t *testing.T) {
	t.Parallel()
	newFixture(t)

	var props waCompanionReg.DeviceProps
	err := proto.Unmarshal(deviceProps(account.Settings{DeviceName: "Acme"}), &props)
	if err != nil || props.GetPlatformType() != waCompanionReg.DeviceProps_CHROME || props.GetOs() != "Acme" {
		t.Errorf("got %v, %v", &props, err)
	}
}
