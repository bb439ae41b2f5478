package account

import (
	"io"
	"strings"
	"time"
)

// MentionAll among the mentions of a message names every member of its group.
const MentionAll = "all"

// File is a file to be sent: from a URL, of an earlier message, or as it is.
type File struct {
	Type     string     `json:"Type"` // image, video, document, sticker, audio or voice
	URL      string     `json:"URL"`
	Of       *Reference `json:"Of"`                // nil: of no message
	OfChat   string     `json:"OfChat"`            // that it came with or went to; "": any
	MediaID  string     `json:"MediaID,omitempty"` // in place of Of; see package cloudapi
	Mimetype string     `json:"Mimetype"`          // "": by content
	Filename string     `json:"Filename"`          // "": a document is named after its URL

	// Disposition is the Content-Disposition header of the multipart part that held the file. It has the full name, whereas Filename has
	// only what follows the last slash. It is not part of the request's hash.
	Disposition string `json:"-"`

	// OwnOnly restricts Of and MediaID to files that the account uploaded or sent, because the caller may not read received messages.
	OwnOnly bool `json:"-"`

	Content io.ReaderAt `json:"-"`      // without a URL and a message
	Size    int64       `json:"Size"`   // of Content
	SHA256  [32]byte    `json:"SHA256"` // likewise
}

// IsMessageID reports whether a text may be the ID of a message.
func IsMessageID(id string) bool {
	return id != "" && len(id) <= 128 && strings.IndexFunc(id, func(c rune) bool {
		return !(c >= '0' && c <= '9' || c >= 'A' && c <= 'Z' || c >= 'a' && c <= 'z' || c == '-' || c == '.' || c == ':' || c == '=')
	}) < 0
}

// Location is a place on the map.
type Location struct {
	Latitude  float64 `json:"Latitude"`
	Longitude float64 `json:"Longitude"` // degrees
	Name      string  `json:"Name"`
	Address   string  `json:"Address"`
}

// MaxCards is the maximum number of contact cards in one message.
const MaxCards = 100

// Card is a vCard file, which may hold several cards, or the fields from which one card is made.
type Card struct {
	Name         string `json:"Name"`
	Phone        string `json:"Phone"`
	Organization string `json:"Organization"`
	VCard        string `json:"VCard"`
	// NameFromCard means that the caller gave no name. Name is then only a part of the request's hash, and is read again from VCard.
	NameFromCard bool `json:"-"`
}

// Poll is a question with options.
type Poll struct {
	Name       string   `json:"Name"`
	Options    []string `json:"Options"`
	Selectable int      `json:"Selectable"` // most options that one person may choose; 0: any number
}

// Reference names a message of the same chat.
type Reference struct {
	ID     string `json:"ID"`
	Sender string `json:"Sender"` // phone number or JID; "": as the event log has it
	Text   string `json:"Text"`   // likewise

	// OwnOnly keeps a received file out of a quotation in a group, because the caller may not read received messages.
	OwnOnly bool `json:"-"`
}

// Change is what is done to an earlier message.
type Change struct {
	Kind  ChangeKind `json:"Kind"`
	Of    Reference  `json:"Of"`
	Emoji string     `json:"Emoji"` // of a reaction; "" removes it
}

// ChangeKind is a kind of change.
type ChangeKind uint8

// The kinds of changes.
const (
	React       ChangeKind = iota
	Edit                   // the message has a new text
	Revoke                 // it is deleted for everyone
	EditCaption            // its file has a new caption
)

// EditWindow is how long after a message it can be edited. Phones ignore later edits.
const EditWindow = 15 * time.Minute

// Typing is what the people of a chat see of the account.
type Typing string

// The values of Typing.
const (
	IsTyping    Typing = "typing"
	IsRecording Typing = "recording"
	HasPaused   Typing = "paused"
)
