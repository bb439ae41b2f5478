package account

import (
	"io"
	"strings"
	"time"
)

// MentionAll is the entry of Message.Mentions that mentions every member of the group.
const MentionAll = "all"

// File is a file to send. Its source is a URL, an earlier message, a media ID or Content.
type File struct {
	Type     string     `json:"Type"` // image, video, gif, video_note, document, sticker, audio or voice
	URL      string     `json:"URL"`
	Of       *Reference `json:"Of"`                // the message whose file to send; optional
	OfChat   string     `json:"OfChat"`            // the chat of that message; empty matches any chat
	MediaID  string     `json:"MediaID,omitempty"` // an alternative to Of; see package cloudapi
	Mimetype string     `json:"Mimetype"`          // detected from the content if empty
	Filename string     `json:"Filename"`          // if empty, a document is named after its URL

	ViewOnce bool `json:"ViewOnce,omitempty"` // the recipient can open the file only once
	// Convert false sends the bytes unchanged. True also re-encodes a video that most phones play, but not all. Nil converts only
	// what phones can't play.
	Convert *bool `json:"Convert,omitempty"`

	// Disposition is the Content-Disposition header of the multipart part that held the file. It has the full name, whereas Filename has
	// only what follows the last slash. It is not part of the request's hash.
	Disposition string `json:"-"`

	// ExpectedBy is the time until which a 404 from URL only means that the file is still being uploaded there.
	ExpectedBy time.Time `json:"ExpectedBy,omitzero"`

	// AutoType means that Type is only a guess from the name of URL. Sending replaces it with the type that suits the download. The
	// request's hash covers the guess.
	AutoType bool `json:"-"`

	// OwnOnly restricts Of and MediaID to files that the account uploaded or sent, because the caller may not read received messages.
	OwnOnly bool `json:"-"`

	Content io.ReaderAt `json:"-"`      // set if the file has no other source
	Size    int64       `json:"Size"`   // size of Content in bytes
	SHA256  [32]byte    `json:"SHA256"` // hash of Content

	// Parts is set only in the attachment of a request that uploads several files. Content then holds them back to back.
	Parts []Part `json:"Parts,omitempty"`
}

// Part describes one of several files in an attachment.
type Part struct {
	Size   int64    `json:"Size"` // bytes
	SHA256 [32]byte `json:"SHA256"`
}

// SplitParts returns a file for each of the Parts.
func (f *File) SplitParts() (files []File) {
	var offset int64
	for _, p := range f.Parts {
		files = append(files, File{Content: io.NewSectionReader(f.Content, offset, p.Size), Size: p.Size, SHA256: p.SHA256})
		offset += p.Size
	}
	return files
}

// An album has between MinAlbumItems and MaxAlbumItems items.
const (
	MinAlbumItems = 2
	MaxAlbumItems = 30
)

// AlbumItem is an image or a video in an album.
type AlbumItem struct {
	File    File   `json:"File"`
	Caption string `json:"Caption"`
}

// LinkPreview asks for a preview of a link in a text.
type LinkPreview struct {
	URL string `json:"URL"` // the link as it appears in the text; empty selects the first link
	// IfEnabled adds the preview only if the account has the setting LinkPreviews.
	IfEnabled bool `json:"IfEnabled"`

	// If Title is set, the preview is made from these fields, and the link's page isn't fetched.
	Title       string `json:"Title"`
	Description string `json:"Description"`
	Image       *File  `json:"Image"` // optional; its source is a URL or Content
}

// Forward names an earlier message to send again, marked as forwarded.
type Forward struct {
	Of   Reference `json:"Of"`
	Chat string    `json:"Chat"` // the chat of that message
}

// IsMessageID reports whether id has the form of a message ID.
func IsMessageID(id string) bool {
	return id != "" && len(id) <= 128 && strings.IndexFunc(id, func(c rune) bool {
		return !(c >= '0' && c <= '9' || c >= 'A' && c <= 'Z' || c >= 'a' && c <= 'z' || c == '-' || c == '.' || c == ':' || c == '=')
	}) < 0
}

// Location is a geographic location.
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
	Selectable int      `json:"Selectable"` // maximum number of options that one person may pick; 0 means no limit
}

// Reference identifies a message in the same chat or, for a private reply, in a group.
type Reference struct {
	ID     string `json:"ID"`
	Sender string `json:"Sender"` // phone number or JID; taken from the event log if empty
	Text   string `json:"Text"`   // taken from the event log if empty

	// OwnOnly keeps a received file out of a quotation in a group, because the caller may not read received messages.
	OwnOnly bool `json:"-"`
	// ReadableGroups holds the JIDs of the groups whose messages the caller may quote in a private reply, or AllGroups.
	ReadableGroups []string `json:"-"`
}

// AllGroups stands for every group in Reference.ReadableGroups.
const AllGroups = "*"

// Typing is the state of the account's typing indicator in a chat.
type Typing string

// The values of Typing.
const (
	TypingText      Typing = "typing"
	TypingRecording Typing = "recording"
	TypingPaused    Typing = "paused"
)
