package payload

import (
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waWeb"
)

// setTimer sets DisappearsAt, unless seconds is 0.
func (m *Message) setTimer(start time.Time, seconds uint32) {
	if seconds > 0 {
		m.DisappearsAt = Time(start.Add(time.Duration(seconds) * time.Second))
	}
}

// ReadImportedTimer corrects DisappearsAt by the phone's record of a message that has been described.
func (m *Message) ReadImportedTimer(record *waWeb.WebMessageInfo) {
	switch start := record.GetEphemeralStartTimestamp(); {
	case m.RefersTo != nil: // a change has no timer of its own
	case record.GetKeepInChat().GetKeepType() == waE2E.KeepType_KEEP_FOR_ALL:
		m.DisappearsAt = ""
	case start > 0:
		m.setTimer(time.Unix(int64(start), 0), record.GetEphemeralDuration())
	default:
		m.setTimer(m.sentAt, record.GetEphemeralDuration())
	}
}
