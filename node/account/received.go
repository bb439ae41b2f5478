package account

import (
	"io"
	"time"
)

// FileRecord holds what is needed to download a message's file from WhatsApp.
type FileRecord struct {
	MessageID string
	Chat      string // JID
	Sender    string // JID
	Mine      bool   // the account sent the message
	At        time.Time
	Message   []byte // the part of the message that holds the file's path and keys, as protobuf
	KeepFirst bool   // do not replace a record with the same ID and sender; not stored
}

// FileRef identifies the file of a message.
type FileRef struct {
	MessageID string
	Sender    string // JID; if empty, the account itself, or else the first sender of a message with this ID
	Chat      string // JID; empty matches any chat
	Upload    bool   // MessageID is the media ID of an upload, so a received file must not match

	Transcript bool // selects the words of a voice note instead of its audio
}

// ReceivedFile is the open file of a message. The caller must close it.
type ReceivedFile struct {
	io.ReaderAt
	Release  func() error // called by Close; optional
	Size     int64        // bytes
	SHA256   string       // hexadecimal
	Mimetype string       // as declared by the sender
	Filename string       // as declared by the sender; may be empty
	Inline   bool         // browsers may display the file instead of downloading it
}

// Close releases the file.
func (r *ReceivedFile) Close() error {
	if r.Release == nil {
		return nil
	}
	return r.Release()
}

// GoneError means that WhatsApp's media hosts no longer have a file, but that the account's phone may upload it again
// in response to Command. It matches ErrFileGone.
type GoneError struct{ Command Reupload }

func (*GoneError) Error() string { return ErrFileGone.Error() }

// Unwrap returns ErrFileGone.
func (*GoneError) Unwrap() error { return ErrFileGone }
