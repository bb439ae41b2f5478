package phone

import (
	"cmp"
	"fmt"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protopath"
	"google.golang.org/protobuf/reflect/protorange"
	"google.golang.org/protobuf/reflect/protoreflect"

	"session-manager/bench/emulator/server"
)

// secretComment is the key derivation label for comments (whatsmeow.EncSecretComment).
const secretComment = "Enc Comment"

// composeRaw builds the message from the waE2E.Message that the request gives as JSON.
func (p *Phone) composeRaw(msg *outgoing, w SendRequest) error {
	if w.Type != "" || w.Text+w.Message+w.Caption != "" || w.File != nil || w.ReplyTo != nil || w.Mentions != nil || w.ViewOnce ||
		w.LinkPreview != nil || w.Forwarded || w.ForwardingScore > 0 {
		return fmt.Errorf("%w: raw is the whole message: only to, id, files, unknown_field and encrypted may accompany it", server.ErrBadInput)
	}
	m := &waE2E.Message{}
	if w.Raw != nil {
		if err := protojson.Unmarshal(w.Raw, m); err != nil {
			return fmt.Errorf("%w: raw is not a waE2E.Message: %v", server.ErrBadInput, err)
		}
	}
	if err := p.uploadNested(m, w.Files); err != nil {
		return err
	}
	inner := unwrap(m)
	if err := addUnknownField(inner, w.UnknownField); err != nil {
		return err
	}
	if w.Encrypted {
		if err := p.encryptRaw(inner); err != nil {
			return err
		}
	}
	if m.MessageContextInfo == nil {
		m.MessageContextInfo = &waE2E.MessageContextInfo{}
	}
	if m.MessageContextInfo.MessageSecret == nil {
		m.MessageContextInfo.MessageSecret = random(32)
	}
	msg.message = m
	switch _, content := body(inner); content.(type) {
	case *waE2E.PollCreationMessage:
		msg.kind, msg.poll = "poll", "creation"
	case *waE2E.ReactionMessage:
		msg.kind = "reaction"
	case attachment:
		msg.kind, msg.media = "media", fileTypes[fileTypeOf(content)].media
	}
	return nil
}

// uploadNested uploads each file and fills in the parts of the message whose direct path is that file's name.
func (p *Phone) uploadNested(m *waE2E.Message, files map[string]Attachment) error {
	parts := make(map[string][]protoreflect.Message)
	_ = protorange.Range(m.ProtoReflect(), func(path protopath.Values) error { // fails only if this function does
		if part, ok := path.Index(-1).Value.Interface().(protoreflect.Message); ok {
			switch v := part.Interface().(type) {
			case attachment:
				parts[v.GetDirectPath()] = append(parts[v.GetDirectPath()], part)
			case *waE2E.InvoiceMessage:
				parts[v.GetAttachmentDirectPath()] = append(parts[v.GetAttachmentDirectPath()], part)
			}
		}
		return nil
	})
	for name, file := range files {
		if len(parts[name]) == 0 {
			return fmt.Errorf("%w: file %q is unused: make its name the directPath of a part of raw", server.ErrBadInput, name)
		}
		for _, part := range parts[name] {
			if err := p.uploadInto(part, file); err != nil {
				return err
			}
		}
	}
	return nil
}

// uploadInto uploads a file and stores its location, keys and hashes in a part of a message.
func (p *Phone) uploadInto(part protoreflect.Message, file Attachment) error {
	kind := fileTypes[fileTypeOf(part.Interface())]
	f := encryptFile(file.Data, kind.keys)
	path, err := p.media.Upload(kind.upload, f.ciphertext)
	if err != nil {
		return err
	}
	if invoice, ok := part.Interface().(*waE2E.InvoiceMessage); ok {
		invoice.AttachmentDirectPath, invoice.AttachmentMediaKey = &path, f.key
		invoice.AttachmentFileSHA256, invoice.AttachmentFileEncSHA256 = f.hash, f.encHash
		invoice.AttachmentMimetype = new(cmp.Or(file.Mimetype, invoice.GetAttachmentMimetype(), kind.mimetype))
		return nil
	}
	fields := map[protoreflect.Name]any{
		"URL": cmp.Or(file.URL, p.media.URL(path)), "directPath": path, "mediaKey": f.key, "mediaKeyTimestamp": time.Now().Unix(),
		"fileSHA256": f.hash, "fileEncSHA256": f.encHash, "fileLength": cmp.Or(file.Size, uint64(len(file.Data))),
		"mimetype": cmp.Or(file.Mimetype, part.Interface().(attachment).GetMimetype(), kind.mimetype),
	}
	if file.Filename != "" {
		fields["fileName"] = file.Filename
	}
	if file.Seconds != 0 {
		fields["seconds"] = file.Seconds
	}
	setFields(part.Interface(), fields)
	return nil
}

// fileTypeOf returns the key of fileTypes for a part of a message that has a file.
func fileTypeOf(part any) string {
	switch v := part.(type) {
	case *waE2E.ImageMessage:
		return "image"
	case *waE2E.VideoMessage:
		return "video"
	case *waE2E.AudioMessage:
		return "audio"
	case *waE2E.StickerMessage:
		return "sticker"
	case *waE2E.InvoiceMessage:
		if v.GetAttachmentType() == waE2E.InvoiceMessage_IMAGE {
			return "image"
		}
	}
	return "document"
}

// addUnknownField adds a message type that this build doesn't know, as a newer phone would. The number 0 adds nothing.
func addUnknownField(m *waE2E.Message, number protowire.Number) error {
	if number == 0 {
		return nil
	}
	if !number.IsValid() || m.ProtoReflect().Descriptor().Fields().ByNumber(number) != nil {
		return fmt.Errorf("%w: unknown_field %d: want a field number that waE2E.Message doesn't have, such as 9999", server.ErrBadInput, number)
	}
	content := protowire.AppendString(protowire.AppendTag(nil, 1, protowire.BytesType), "from a newer phone")
	m.ProtoReflect().SetUnknown(protowire.AppendBytes(protowire.AppendTag(nil, number, protowire.BytesType), content))
	return nil
}

// encryptRaw encrypts a comment, an added option, or the edit of a poll or an event, with the secret of its target message.
func (p *Phone) encryptRaw(m *waE2E.Message) error {
	key := m.GetProtocolMessage().GetKey()
	content := m.GetProtocolMessage().GetEditedMessage()
	kind := waE2E.SecretEncryptedMessage_POLL_EDIT
	switch {
	case m.PollAddOptionMessage != nil:
		key = m.PollAddOptionMessage.GetPollCreationMessageKey()
		content = m
		kind = waE2E.SecretEncryptedMessage_POLL_ADD_OPTION
	case content == nil:
		return p.encryptComment(m)
	case content.EventMessage != nil:
		kind = waE2E.SecretEncryptedMessage_EVENT_EDIT
	}

	target, ok := p.find(key.GetID(), "")
	if !ok {
		return fmt.Errorf("%w: encrypted needs a change to a message that the phone knows", server.ErrBadInput)
	}
	payload, iv, err := p.encryptWithSecret(secretEdits[kind], messageKey{target.author.User, key.GetID()}, content)
	m.Reset()
	m.SecretEncryptedMessage = &waE2E.SecretEncryptedMessage{TargetMessageKey: key, SecretEncType: &kind, EncPayload: payload, EncIV: iv}
	return err
}

// encryptComment encrypts a comment with the secret of its target message, as phones do in communities.
func (p *Phone) encryptComment(m *waE2E.Message) error {
	key := m.GetCommentMessage().GetTargetMessageKey()
	target, ok := p.find(key.GetID(), "")
	if !ok {
		return fmt.Errorf("%w: encrypted needs a commentMessage about a message that the phone knows", server.ErrBadInput)
	}
	payload, iv, err := p.encryptWithSecret(secretComment, messageKey{target.author.User, key.GetID()}, m.GetCommentMessage().GetMessage())
	m.CommentMessage, m.EncCommentMessage = nil, &waE2E.EncCommentMessage{TargetMessageKey: key, EncPayload: payload, EncIV: iv}
	return err
}
