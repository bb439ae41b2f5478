package history

import (
	"compress/zlib"
	"context"
	"fmt"
	"io"
	"time"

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
	// maxSecrets is how many secrets of one chat are taken. They are the latest, because phones list the latest
	// messages first.
	maxSecrets = 1000
	// maxPiece limits a piece after decompression. Reading that much takes a core some seconds.
	maxPiece = 2 << 30
)

// Taker receives the content of a piece, in its order. If a function returns an error, Read returns it.
type Taker struct {
	Pair   func(wastore.LIDMapping) error
	Name   func(who types.JID, name string) error
	Token  func(wastore.PrivacyToken) error
	Secret func(wastore.MessageSecretInsert) error
	Salt   func([]byte) error
	// Timer receives the disappearing-message timer of a chat with one person, and the time at which it was set: Unix
	// seconds, 0 if unknown.
	Timer func(who types.JID, seconds uint32, since int64) error
	// Message receives the messages of all chats. If it is nil, they aren't decoded.
	Message func(chat types.JID, m *waWeb.WebMessageInfo) error
	Own     types.JID // the account, which is the sender of messages without one
}

// errLarge means that a piece exceeds maxPiece.
var errLarge = fmt.Errorf("it has more than %d bytes", int64(maxPiece))

// Read reads a compressed piece until ctx ends. After an error, the Taker keeps what it has received.
func (t Taker) Read(ctx context.Context, in io.Reader) error {
	return t.readUpTo(until{ctx, in}, maxPiece)
}

// until is a reader that fails once ctx has ended. A large piece takes seconds, longer than a session may take to stop.
type until struct {
	ctx context.Context
	in  io.Reader
}

func (u until) Read(p []byte) (int, error) {
	if err := u.ctx.Err(); err != nil {
		return 0, err
	}
	return u.in.Read(p)
}

func (t Taker) readUpTo(in io.Reader, largest int64) error {
	inflated, err := zlib.NewReader(in)
	if err != nil {
		return err
	}
	bounded := &io.LimitedReader{R: inflated, N: largest + 1}
	err = t.read(readFields(bounded))
	if bounded.N <= 0 {
		return errLarge
	}
	return err
}

func (t Taker) read(f *fields) error {
	return f.each(func(head field) error {
		switch head.number { // of HistorySync
		case 2:
			return t.chat(f.within(head))
		case 7:
			return t.name(f.within(head))
		case 15:
			return t.pair(f.within(head))
		case 19:
			salt, err := f.bytes(head, maxToken)
			if err == nil && len(salt) > 0 {
				err = t.Salt(salt)
			}
			return err
		}
		return nil
	})
}

// texts reads the string fields of a small message, by field number.
func (f *fields) texts(places map[int]*string) error {
	return f.each(func(head field) (err error) {
		if place := places[int(head.number)]; place != nil {
			*place, err = f.text(head, maxName)
		}
		return err
	})
}

func (t Taker) name(f *fields) error {
	var id, name string
	if err := f.texts(map[int]*string{1: &id, 2: &name}); err != nil {
		return err
	}
	who, ok := person(id)
	if !ok || name == "" || name == "-" { // the phone writes "-" for no name
		return nil
	}
	return t.Name(who, name)
}

func (t Taker) pair(f *fields) error {
	var phone, lid string
	if err := f.texts(map[int]*string{1: &phone, 2: &lid}); err != nil {
		return err
	}
	return t.mapping(phone, lid)
}

func (t Taker) mapping(phone, lid string) error {
	pn, isPerson := person(phone)
	hidden, isHidden := person(lid)
	if !isPerson || !isHidden || pn.Server != types.DefaultUserServer || hidden.Server != types.HiddenUserServer {
		return nil
	}
	return t.Pair(wastore.LIDMapping{LID: hidden, PN: pn})
}

// chat reads a Conversation. Its ID comes before its messages, and the other fields after them.
func (t Taker) chat(f *fields) error {
	var id, phone, lid string
	var token wastore.PrivacyToken
	var secrets int
	var timer, since uint64
	if err := f.each(func(head field) (err error) {
		switch head.number { // of Conversation
		case 1:
			id, err = f.text(head, maxJID)
		case 2:
			err = t.message(f.within(head), id, &secrets)
		case 9:
			timer = head.value
		case 10:
			since = head.value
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
	who, ok := person(id)
	if !ok {
		return nil
	}
	if who.Server == types.HiddenUserServer {
		lid = id
	} else {
		phone = id
	}
	if timer != 0 {
		if err := t.Timer(who, uint32(timer), int64(since)); err != nil {
			return err
		}
	}
	if err := t.mapping(phone, lid); err != nil || len(token.Token) == 0 {
		return err
	}
	token.User = who
	return t.Token(token)
}

// person parses the JID of a person. ok is false for other JIDs.
func person(text string) (types.JID, bool) {
	jid, err := types.ParseJID(text)
	if err != nil || jid.User == "" {
		return types.EmptyJID, false
	}
	if jid.Server == types.LegacyUserServer {
		jid.Server = types.DefaultUserServer
	}
	return jid.ToNonAD(), jid.Server == types.DefaultUserServer || jid.Server == types.HiddenUserServer
}
