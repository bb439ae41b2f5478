package payload

import (
	"cmp"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// maxDepth limits how many wrappers are removed, and how deep messages within messages are read. Phones nest three or four.
const maxDepth = 16

// Classified is a message without its wrappers, together with the attributes that the wrappers carried.
type Classified struct {
	Message *waE2E.Message // the innermost message; may be nil
	Edit    bool           // it replaces an earlier message

	typ         string // "": phones don't show it as a message
	body        any    // the value of the field that has the content; nil for a plain text and for an unknown type
	viewOnce    bool
	child       bool // it came in an associatedChildMessage
	association *waE2E.MessageAssociation
	pinSeconds  uint32 // the duration of a pin, which any of the wrappers may carry
}

// Classify removes the wrappers of a message and finds its content. Events, stored files and history all rely on it.
func Classify(m *waE2E.Message) Classified {
	var c Classified
	for range maxDepth + 1 {
		c.Message = m
		c.association = cmp.Or(m.GetMessageContextInfo().GetMessageAssociation(), c.association)
		c.pinSeconds = cmp.Or(m.GetMessageContextInfo().GetMessageAddOnDurationInSecs(), c.pinSeconds)
		if m.GetConversation() != "" { // a shortcut: mainField would take half of the time of encoding a text
			c.typ = "text"
			return c
		}
		k, body := mainField(m)
		if k.role != wrapper {
			c.typ, c.body = k.typ, body
			if k.role == metadata && hasUnknownContent(m) {
				c.typ = TypeUnknown
			}
			return c
		}
		c.Edit = c.Edit || m.EditedMessage != nil
		c.child = c.child || m.AssociatedChildMessage != nil
		c.viewOnce = c.viewOnce || m.ViewOnceMessage != nil || m.ViewOnceMessageV2 != nil || m.ViewOnceMessageV2Extension != nil
		m = body.(interface{ GetMessage() *waE2E.Message }).GetMessage()
	}
	c.typ = TypeUnknown
	return c
}

// ClassifyEvent is Classify for a message from which whatsmeow has already removed some wrappers.
func ClassifyEvent(e *events.Message) Classified {
	c := Classify(e.Message)
	c.Edit, c.viewOnce = c.Edit || e.IsEdit, c.viewOnce || e.IsViewOnce
	if e.RawMessage != e.Message {
		raw := Classify(e.RawMessage)
		c.association, c.pinSeconds = cmp.Or(c.association, raw.association), cmp.Or(c.pinSeconds, raw.pinSeconds)
	}
	if c.typ == TypeUnknown && isForDevices(e) {
		c.typ = ""
	}
	return c
}

// isForDevices reports whether the stanza shows that a message of an unknown type is protocol traffic, not user
// content.
//
// A group message has two parts with one ID: the sender's key, then the content. An event for the first part would make
// the store drop the second as a duplicate. Only a retry has both in one part.
func isForDevices(e *events.Message) bool {
	isKey := e.Message.GetSenderKeyDistributionMessage() != nil || e.Message.GetFastRatchetKeySenderKeyDistributionMessage() != nil
	hasTwoParts := e.Info.Chat.Server == types.GroupServer || e.Info.Chat.Server == types.BroadcastServer
	return isKey && hasTwoParts && e.RetryCount == 0 || e.Info.Category == "peer"
}

// mainField returns the field that determines a message's type. Content and wrappers win over hidden fields, and among
// equals the lowest field number wins. The role is metadata if the message has no other field.
func mainField(m *waE2E.Message) (main kind, body any) {
	var first protoreflect.FieldNumber
	best := metadata
	m.ProtoReflect().Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		k, ok := kinds[field.Name()]
		if !ok { // whatsmeow is newer than the table
			k = kind{shown, TypeUnknown}
		}
		rank := min(k.role, wrapper)
		if field.Name() == "conversation" { // it is empty, and mustn't hide the content next to it
			rank = hidden
		}
		if rank == metadata || rank < best || rank == best && first < field.Number() {
			return true
		}
		main, best, first, body = k, rank, field.Number(), nil
		if ok && field.Message() != nil {
			body = value.Message().Interface()
		}
		return true
	})
	return main, body
}

// hasUnknownContent reports whether a message has a field that this build doesn't know and that can hold content.
func hasUnknownContent(m *waE2E.Message) bool {
	for rest := m.ProtoReflect().GetUnknown(); len(rest) > 0; {
		_, wireType, size := protowire.ConsumeField(rest)
		if size < 0 {
			return false
		}
		if wireType == protowire.BytesType {
			return true
		}
		rest = rest[size:]
	}
	return false
}

// Body returns the part of Message that has the content, such as a *waE2E.ImageMessage. It is nil for a plain text and an unknown type.
func (c Classified) Body() any { return c.body }

// Context returns the ContextInfo of the content, or nil.
func (c Classified) Context() *waE2E.ContextInfo { return contextOf(c.body) }

// album returns the ID of the album that the message is an item of, or "".
func (c *Classified) album() string {
	if c.association.GetAssociationType() != waE2E.MessageAssociation_MEDIA_ALBUM {
		return ""
	}
	return c.association.GetParentMessageKey().GetID()
}

// isPart reports whether phones show the message only as a part of another one, such as its HD copy or the video of a motion photo.
func (c *Classified) isPart() bool {
	switch c.association.GetAssociationType() {
	case waE2E.MessageAssociation_MEDIA_ALBUM, waE2E.MessageAssociation_BOT_PLUGIN:
		return false
	case waE2E.MessageAssociation_HD_IMAGE_DUAL_UPLOAD, waE2E.MessageAssociation_HD_VIDEO_DUAL_UPLOAD,
		waE2E.MessageAssociation_HEVC_VIDEO_DUAL_UPLOAD, waE2E.MessageAssociation_MOTION_PHOTO:
		return c.child || c.association.GetParentMessageKey().GetID() != ""
	case waE2E.MessageAssociation_UNKNOWN:
		switch contextOf(c.body).GetPairedMediaType() {
		case waE2E.ContextInfo_HD_IMAGE_CHILD, waE2E.ContextInfo_HD_VIDEO_CHILD, waE2E.ContextInfo_HEVC_VIDEO_CHILD,
			waE2E.ContextInfo_MOTION_PHOTO_CHILD:
			return c.child
		}
		return false
	}
	return c.child
}

// FileOf returns a message that holds only the file of m, wherever m has it, or nil. The result shares the file's part with m.
func FileOf(m *waE2E.Message) *waE2E.Message {
	var c Content
	c.read(m, People{})
	return c.file
}
