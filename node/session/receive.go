package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"strings"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// handle handles an event on one of whatsmeow's goroutines. If it returns false, whatsmeow doesn't acknowledge the
// message, and WhatsApp delivers it again.
func (s *Session) handle(client *whatsmeow.Client, event any) (ok bool) {
	defer func() {
		if r := recover(); r != nil {
			s.engine.metrics.panics.Inc()
			s.news.Log(s.log, slog.LevelError, "panic in an event handler, it is kept within this cliente",
				fmt.Errorf("%v", r), "stack", string(debug.Stack()))
			ok = false
		}
	}()
	link, current := s.linkOf(client)
	if !current {
		return false
	}
	switch e := event.(type) {
	case *events.Message:
		return isPublic(e.Info.Chat) || s.receive(link, client, e)
	case *events.UndecryptableMessage:
		return isPublic(e.Info.Chat) || s.unreadable(link, client, e)
	case *events.Receipt:
		s.receipt(link, client, e)
	case *events.OfflineSyncPreview:
		s.catchingUp.Store(true)
	case *events.OfflineSyncCompleted:
		s.catchingUp.Store(false)
		s.caughtUp(link, client)
	case *events.Connected:
		s.introduce(link, client)
		s.watch(link, client)
		s.post(event)
		s.takePieces(false)
		s.fetchContacts(link, client)
	case *events.PairPasskeyRequest, *events.PairPasskeyConfirmation, *events.PairPasskeyError,
		*events.QR, *events.PairSuccess, *events.PairError, *events.ManualLoginReconnect,
		*events.Disconnected, *events.LoggedOut, *events.StreamReplaced,
		*events.TemporaryBan, *events.ClientOutdated, *events.ConnectFailure, *events.StreamError,
		*events.CATRefreshError:
		s.post(event)
	default:
		return s.notice(link, client, event)
	}
	return true
}

// named is the event that the account's name has changed.
type named string

// rename copies the account's name from the device when whatsmeow saves it. Other goroutines must not read it there.
func (s *Session) rename(client *whatsmeow.Client, name string) {
	s.mu.Lock()
	isNew := s.sender == client && s.name != name
	if isNew {
		s.name = name
	}
	link := s.link
	s.mu.Unlock()
	if isNew {
		s.introduce(link, client)
		s.nameAnnounced() // if the connection has ended instead, the next login announces it
		s.watch(link, client)
		s.post(named(name))
	}
}

// linkOf returns the context of the present connection. current is false if the session has replaced the client.
func (s *Session) linkOf(client *whatsmeow.Client) (link context.Context, current bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.link, s.sender == nil || s.sender == client
}

// isPublic reports whether a chat is public to its author's followers: a status or a channel. Posts there are no
// events. They aren't addressed to the account, and a bot would answer strangers.
func isPublic(chat types.JID) bool {
	return chat == types.StatusBroadcastJID || chat.Server == types.NewsletterServer
}

// receive stores a message, or a change to one, before it is acknowledged.
func (s *Session) receive(link context.Context, client *whatsmeow.Client, e *events.Message) bool {
	if piece := e.Message.GetProtocolMessage().GetHistorySyncNotification(); piece != nil && e.Info.IsFromMe {
		return s.announced(link, &e.Info, piece)
	}
	who := people(link, client)
	if !s.learnTimer(link, who, &e.Info, e.Message) {
		return false
	}
	who.Site = s.engine.cfg.PublicURL
	p := payload.NewMessage(&e.Info, who, s.catchingUp.Load())
	c := payload.ClassifyEvent(e)
	event, ok := s.describe(link, client, who, e, c, &p)
	switch {
	case !ok, event == "":
		return ok
	case c.Edit && (event == account.EventMessage || event == account.EventSent): // an edit without a message key
		event = account.EventEdited
		p.Edits(cmp.Or(e.Info.MsgMetaInfo.TargetID, e.Info.ID))
	}
	switch foreign, err := s.isForeignChange(link, who, &e.Info, c.Message, event, &p); {
	case err != nil:
		return s.stored(func() error { return err })
	case foreign:
		return true
	}
	if !s.answer(link, e.Info.Timestamp, event, &p) {
		return false
	}
	message, err := proto.Marshal(e.Message)
	if err != nil { // impossible, as it was just unmarshalled; the event has the text anyway
		s.log.Error("an incoming message cannot be written down as a whole", "err", err)
	}
	if !s.keepFile(link, &e.Info, &p) || !s.put(link, &e.Info, event, &p, message) {
		return false
	}
	if event == account.EventMessage {
		s.markRead(link, client, &e.Info)
	}
	return true
}

// readSealed decrypts a message that is sealed with a secret of the message it refers to. It returns nil for any other
// message, and if the secret is unknown.
func (s *Session) readSealed(ctx context.Context, client *whatsmeow.Client, e *events.Message, p *payload.Message) *waE2E.Message {
	read, err := unseal(ctx, client, e, p)
	if err != nil && !e.Info.SenderAlt.IsEmpty() { // it may be sealed with the other address of its sender
		other := *e
		other.Info.Sender, other.Info.SenderAlt = e.Info.SenderAlt, e.Info.Sender
		read, err = unseal(ctx, client, &other, p)
	}
	if err != nil {
		s.engine.metrics.incoming.WithLabelValues("sealed").Inc()
		p.Reason = "its content cannot be read: the message that it refers to is not known here"
		return nil
	}
	return read
}

func unseal(ctx context.Context, client *whatsmeow.Client, e *events.Message, p *payload.Message) (read *waE2E.Message, err error) {
	defer func() {
		if r := recover(); r != nil { // whatsmeow panics on a nonce of the wrong length, which the sender controls
			err = fmt.Errorf("decrypt: %v", r)
		}
	}()
	switch {
	case e.Message.GetSecretEncryptedMessage() != nil:
		return client.DecryptSecretEncryptedMessage(ctx, e)
	case e.Message.GetEncCommentMessage() != nil:
		return client.DecryptComment(ctx, e)
	case e.Message.GetEncReactionMessage() != nil:
		reaction, err := client.DecryptReaction(ctx, e)
		return &waE2E.Message{ReactionMessage: reaction}, err
	case e.Message.GetPollUpdateMessage() != nil:
		vote, err := client.DecryptPollVote(ctx, e)
		if err == nil {
			p.Vote(vote.GetSelectedOptions())
		}
		return nil, err
	}
	return nil, nil
}

// unreadable stores the event of a message that could not be decrypted. Many of them mean a broken ratchet. whatsmeow
// has already acknowledged the message and asked the sender for another copy, which will replace the event. If the
// event can't be stored, only the copy will be.
func (s *Session) unreadable(link context.Context, client *whatsmeow.Client, e *events.UndecryptableMessage) bool {
	if e.UnavailableType == events.UnavailableTypeViewOnce {
		return s.viewOnce(link, client, &e.Info)
	}
	s.engine.metrics.incoming.WithLabelValues("undecryptable").Inc()
	if e.Info.IsFromMe || e.DecryptFailMode == events.DecryptFailHide {
		return true
	}
	p := payload.NewMessage(&e.Info, people(link, client), s.catchingUp.Load())
	p.Reason = "it cannot be decrypted"
	if e.IsUnavailable {
		p.Reason = strings.TrimSpace("it was not sent to this device " + string(e.UnavailableType))
	}
	return s.put(link, &e.Info, account.Undecryptable, &p, nil)
}

// put stores the event of a message. It returns false if WhatsApp must deliver the message again.
func (s *Session) put(link context.Context, info *types.MessageInfo, event string, p *payload.Message, message []byte) bool {
	return s.stored(func() error { return s.stores.Incoming.PutIncoming(link, incomingOf(info, event, p, message)) })
}

// incomingOf returns the event of a message in the form that the store takes.
func incomingOf(info *types.MessageInfo, event string, p *payload.Message, message []byte) account.Incoming {
	return account.Incoming{
		MessageID: info.ID, Chat: info.Chat.String(), Sender: info.Sender.String(), SenderAlt: info.SenderAlt.String(),
		Timestamp: info.Timestamp, Event: event, Kind: p.Type, JSON: p.JSON(), Payload: message,
	}
}

// stored calls put to store something from WhatsApp. It returns false if WhatsApp must deliver that again.
func (s *Session) stored(put func() error) bool {
	if err := s.hold.Check(time.Now()); err != nil {
		return false
	}
	err := put()
	switch {
	case errors.Is(err, account.ErrValueRefused): // it would fail every time; the store has logged an ERROR
		s.engine.metrics.incoming.WithLabelValues("refused").Inc()
		return true
	case err != nil:
		s.engine.metrics.incoming.WithLabelValues("not_stored").Inc()
		s.news.Log(s.log, slog.LevelWarn, "what WhatsApp delivered was not stored, so it is not acknowledged and comes again", err)
		return false
	}
	s.engine.metrics.incoming.WithLabelValues("stored").Inc()
	return true
}

// receipt records how far the account's messages have got. It skips receipts of the account's own devices, which
// concern other people's messages, and inactive ones. Those come from a linked device that nobody looks at: the phone
// sends its own, and apps show no tick for them.
func (s *Session) receipt(link context.Context, client *whatsmeow.Client, e *events.Receipt) {
	r := account.Receipt{MessageIDs: e.MessageIDs, Group: e.IsGroup, At: e.Timestamp}
	switch e.Type {
	case types.ReceiptTypeRetry:
		s.engine.metrics.retries.Inc()
		return
	case types.ReceiptTypeDelivered:
		r.Ack = account.AckDevice
	case types.ReceiptTypeRead:
		r.Ack = account.AckRead
	case types.ReceiptTypePlayed:
		r.Ack = account.AckPlayed
	default:
		return
	}
	if e.IsFromMe || isPublic(e.Chat) {
		return
	}
	who := people(link, client)
	r.By, _ = who.Chat(e.Sender, e.SenderAlt)
	s.acknowledged(who, e.Chat, e.SenderAlt, r)
}
