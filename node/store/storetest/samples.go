package storetest

import (
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"time"

	"go.mau.fi/whatsmeow/types"
)

// HostileTexts returns strings that any WhatsApp user can choose as a name or send as a message.
func HostileTexts() map[string]string {
	long := make([]byte, 8000)
	for i := range long {
		long[i] = byte(rand.N(256))
	}
	return map[string]string{"nul": "Eva\x00X", "no utf-8": "Eva\xff\xfe", "long": hex.EncodeToString(long)}
}

// Person holds both addresses of a WhatsApp user. The tests forget Eva and keep Leo.
type Person struct{ LID, PN types.JID }

// Two people and a group, as parsed addresses.
var (
	Eva      = Person{types.NewJID("900000000000007", types.HiddenUserServer), types.NewJID("5491155550001", types.DefaultUserServer)}
	Leo      = Person{types.NewJID("900000000000008", types.HiddenUserServer), types.NewJID("5491155550008", types.DefaultUserServer)}
	GroupJID = types.NewJID("120363000000000001", types.GroupServer)
)

// EvasSecret occurs in everything that Eva wrote, and otherwise only in texts that must be deleted with her.
const EvasSecret = "eva's secret"

// Addresses of two more people, as text. Bea's names one of her devices.
const (
	Ana    = "5491100000002@s.whatsapp.net"
	AnaLID = "900000000002@lid"
	Bea    = "5491100000003:7@s.whatsapp.net"
)

// Phone returns the phone number of person i.
func Phone(i int) types.JID {
	return types.JID{User: fmt.Sprintf("54911%08d", i), Server: types.DefaultUserServer}
}

// LID returns the LID of person i.
func LID(i int) types.JID {
	return types.JID{User: fmt.Sprintf("9%08d", i), Server: types.HiddenUserServer}
}

// OneDay is the unit of retention periods.
const OneDay = 24 * time.Hour
