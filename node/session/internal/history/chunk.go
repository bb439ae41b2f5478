package history

import (
	"compress/zlib"
	"context"
	"fmt"
	"io"
	"time"

	"go.mau.fi/whatsmeow/proto/waHistorySync"
	"go.mau.fi/whatsmeow/proto/waWeb"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
)

// Limits in bytes. Other people choose this content, so it may have any size. Anything larger is skipped.
const (
	maxJID     = 256
	maxName    = 1 << 10
	maxToken   = 1 << 10
	maxMessage = 1 << 20
	// maxParts limits the protobuf messages inside a message. Each may take 2 bytes in a chunk, and 1 KB once it is decoded. A poll with
	// a receipt, a vote and a reaction from each member of the largest group has about 6,000.
	maxParts = 10_000
	// maxSecrets limits the imported secrets of one chat. They are the latest ones, because phones list the latest
	// messages first.
	maxSecrets = 1000
	// maxChunk limits a chunk after decompression. Reading that much takes a few seconds of CPU time.
	maxChunk = 2 << 30
)

// Visitor receives the content of a chunk, in order. If a function returns an error, Read returns it.
type Visitor struct {
	Pair   func(wastore.LIDMapping) error
	Name   func(jid types.JID, name string) error
	Token  func(wastore.PrivacyToken) error
	Secret func(wastore.MessageSecretInsert) error
	Salt   func([]byte) error
	// Nonce receives the secret with which the device deletes chunks from the media hosts. It may be nil.
	Nonce func(string) error
	// Timer receives the disappearing-message timer of a direct chat, and when it was set, in Unix seconds, or 0 if
	// unknown.
	Timer func(jid types.JID, seconds uint32, since int64) error
	// Message receives the messages of all chats. If it is nil, they aren't decoded.
	Message func(chat types.JID, m *waWeb.WebMessageInfo) error
	// State receives the state of each chat that has a subject or unread messages. It may be nil.
	State func(chat types.JID, state ChatState)
	// Unread receives the unread count of each chat that has one, even if it is 0. It may be nil.
	Unread func(chat types.JID, count uint64)
	// End receives whether the phone has older messages of each chat. It may be nil.
	End func(chat types.JID, end waHistorySync.Conversation_EndOfHistoryTransferType)
	Own types.JID // the account, which is the sender of messages without one
}

// errTooLarge means that a chunk exceeds maxChunk.
var errTooLarge = fmt.Errorf("chunk exceeds %d bytes", int64(maxChunk))

// Read reads a compressed chunk until ctx ends. The calls that were made before an error remain valid.
func (v Visitor) Read(ctx context.Context, in io.Reader) error {
	return v.readUpTo(contextReader{ctx, in}, maxChunk)
}

// contextReader is a reader that fails once ctx has ended. Reading a large chunk takes longer than a session may take
// to stop.
type contextReader struct {
	ctx context.Context
	in  io.Reader
}

func (r contextReader) Read(p []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	return r.in.Read(p)
}

func (v Visitor) readUpTo(in io.Reader, maxSize int64) error {
	inflated, err := zlib.NewReader(in)
	if err != nil {
		return err
	}
	bounded := &io.LimitedReader{R: inflated, N: maxSize + 1}
	err = v.read(readFields(bounded))
	if bounded.N <= 0 {
		return errTooLarge
	}
	return err
}

func (v Visitor) read(f *fields) error {
	return f.each(func(head field) error {
		switch head.number { // field numbers of HistorySync
		case 2:
			return v.chat(f.nested(head))
		case 7:
			return v.name(f.nested(head))
		case 15:
			return v.pair(f.nested(head))
		case 16:
			nonce, err := f.text(head, maxToken)
			if err == nil && nonce != "" && v.Nonce != nil {
				err = v.Nonce(nonce)
			}
			return err
		case 19:
			salt, err := f.bytes(head, maxToken)
			if err == nil && len(salt) > 0 {
				err = v.Salt(salt)
			}
			return err
		}
		return nil
	})
}

// texts reads the string fields of a small message, by field number.
func (f *fields) texts(targets map[int]*string) error {
	return f.each(func(head field) (err error) {
		if target := targets[int(head.number)]; target != nil {
			*target, err = f.text(head, maxName)
		}
		return err
	})
}

func (v Visitor) name(f *fields) error {
	var id, name string
	if err := f.texts(map[int]*string{1: &id, 2: &name}); err != nil {
		return err
	}
	jid, ok := parsePerson(id)
	if !ok || name == "" || name == "-" { // the phone writes "-" for no name
		return nil
	}
	return v.Name(jid, name)
}

func (v Visitor) pair(f *fields) error {
	var phone, lid string
	if err := f.texts(map[int]*string{1: &phone, 2: &lid}); err != nil {
		return err
	}
	return v.mapping(phone, lid)
}

func (v Visitor) mapping(phone, lid string) error {
	pn, isPerson := parsePerson(phone)
	hidden, isHidden := parsePerson(lid)
	if !isPerson || !isHidden || pn.Server != types.DefaultUserServer || hidden.Server != types.HiddenUserServer {
		return nil
	}
	return v.Pair(wastore.LIDMapping{LID: hidden, PN: pn})
}

// chat reads a Conversation. Its ID comes before its messages, and the other fields after them.
func (v Visitor) chat(f *fields) error {
	var id, phone, lid, name string
	var token wastore.PrivacyToken
	var secrets int
	var timer, since, unread, end uint64
	if err := f.each(func(head field) (err error) {
		switch head.number { // field numbers of Conversation
		case 1:
			id, err = f.text(head, maxJID)
		case 2:
			err = v.message(f.nested(head), id, &secrets)
		case 6:
			unread = head.value
			if chat, err := types.ParseJID(id); err == nil && v.Unread != nil {
				v.Unread(chat, unread)
			}
		case 9:
			timer = head.value
		case 10:
			since = head.value
		case 11:
			end = head.value
		case 13:
			name, err = f.text(head, maxName)
		case 21:
			token.Token, err = f.bytes(head, maxToken)
		case 22:
			token.Timestamp = time.Unix(int64(head.value), 0)
		case 28:
			token.SenderTimestamp = time.Unix(int64(head.value), 0)
		case 39:
			phone, err = f.text(head, maxJID)
		case 42:
			lid, err = f.text(head, maxJID)
		}
		return err
	}); err != nil {
		return err
	}
	v.state(id, name, unread)
	if chat, err := types.ParseJID(id); err == nil && v.End != nil {
		v.End(chat, waHistorySync.Conversation_EndOfHistoryTransferType(end))
	}
	jid, ok := parsePerson(id)
	if !ok {
		return nil
	}
	if jid.Server == types.HiddenUserServer {
		lid = id
	} else {
		phone = id
	}
	if timer != 0 {
		if err := v.Timer(jid, uint32(timer), int64(since)); err != nil {
			return err
		}
	}
	if err := v.mapping(phone, lid); err != nil || len(token.Token) == 0 {
		return err
	}
	token.User = jid
	return v.Token(token)
}

// state reports a chat's state, unless it is empty.
func (v Visitor) state(id, name string, unread uint64) {
	chat, err := types.ParseJID(id)
	if err != nil || v.State == nil {
		return
	}
	state := ChatState{Unread: int(min(unread, maxOldMessages))}
	if chat.Server == types.GroupServer {
		state.Subject = name
	}
	if state != (ChatState{}) {
		v.State(chat, state)
	}
}

// parsePerson parses the JID of a person. It returns false for other JIDs.
func parsePerson(text string) (types.JID, bool) {
	jid, err := types.ParseJID(text)
	if err != nil || jid.User == "" {
		return types.EmptyJID, false
	}
	if jid.Server == types.LegacyUserServer {
		jid.Server = types.DefaultUserServer
	}
	return jid.ToNonAD(), jid.Server == types.DefaultUserServer || jid.Server == types.HiddenUserServer
}
