package conn

import (
	"crypto/rand"
	"encoding/base64"
	"sync/atomic"

	waBinary "go.mau.fi/whatsmeow/binary"
	wastore "go.mau.fi/whatsmeow/store"
	waLog "go.mau.fi/whatsmeow/util/log"

	"session-manager/node/session/internal/lifecycle"
)

// WhatsApp may retire the secret in the QR code of a device that is being linked, by a notification of type companion_reg_refresh.
// The device must then make another secret and show the same reference with it, or the phone can't link it.
//
// The pinned whatsmeow only logs that notification. refreshLog recognizes the line and replaces the secret. Delete this file and its
// use in Conn.NewClient once TestWhatsmeowIgnoresRefreshes fails.

// RefreshType is the notification's type, and UnhandledFormat the line that whatsmeow logs for it.
const (
	RefreshType     = "companion_reg_refresh"
	UnhandledFormat = "Unhandled notification with type %s"
)

// refreshLog is the logger of a client that waits to be linked.
type refreshLog struct {
	waLog.Logger
	device    *wastore.Device
	post      func(event any)
	responded *atomic.Bool // the phone has responded, so the secret is final
}

func newRefreshLog(log waLog.Logger, device *wastore.Device, post func(event any)) waLog.Logger {
	return refreshLog{log, device, post, new(atomic.Bool)}
}

// Debugf replaces the secret when whatsmeow logs a refresh. It runs on the goroutine that handles notifications.
// whatsmeow uses the secret only there, or on a goroutine that starts after the phone has responded.
func (l refreshLog) Debugf(msg string, args ...any) {
	if msg != UnhandledFormat || len(args) != 1 || args[0] != RefreshType || l.responded.Load() {
		return
	}
	secret := make([]byte, 32)
	_, _ = rand.Read(secret) // never fails
	before := l.device.AdvSecretKey
	l.device.AdvSecretKey = secret
	l.post(lifecycle.NewSecret{Old: base64.StdEncoding.EncodeToString(before), New: base64.StdEncoding.EncodeToString(secret)})
}

// Sub implements waLog.Logger.
func (l refreshLog) Sub(module string) waLog.Logger {
	if module == "Recv" {
		return phoneResponseLog{l.Logger.Sub(module), l.responded}
	}
	return l.Logger.Sub(module)
}

// phoneResponseLog sees each stanza before it is handled, and records when the phone has responded.
type phoneResponseLog struct {
	waLog.Logger
	responded *atomic.Bool
}

// Debugf runs on the goroutine that reads the socket.
func (l phoneResponseLog) Debugf(_ string, args ...any) {
	if l.responded.Load() || len(args) != 1 {
		return
	}
	if n, ok := args[0].(*waBinary.Node); ok && isPhoneResponse(n) {
		l.responded.Store(true)
	}
}

// isPhoneResponse reports whether a stanza is the phone's response to a code that was scanned or typed in.
func isPhoneResponse(n *waBinary.Node) bool {
	switch n.Tag {
	case "iq":
		_, ok := n.GetOptionalChildByTag("pair-success")
		return ok
	case "notification":
		switch n.AttrGetter().OptionalString("type") {
		case "passkey_prologue_request":
			return true
		case "link_code_companion_reg":
			code, ok := n.GetOptionalChildByTag("link_code_companion_reg")
			return ok && code.AttrGetter().OptionalString("stage") == "primary_hello"
		}
	}
	return false
}
