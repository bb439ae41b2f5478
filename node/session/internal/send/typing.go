package send

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/session/internal/addr"
)

const (
	// typingRenewal is how often a lasting indicator is sent. Phones hide one after 10 to 25 seconds.
	typingRenewal = 8 * time.Second
	// maxIndicators limits the lasting indicators of an account. The oldest one ends to make room.
	maxIndicators = 256
)

// errReplaced ends a lasting indicator without clearing it on the phones, because a message or another indicator has done that.
var errReplaced = errors.New("the typing indicator was replaced")

// indicators holds the lasting typing indicators of an account.
type indicators struct {
	mu   sync.Mutex   // guards list
	list []*indicator // oldest first
}

type indicator struct {
	chat address.Chat // its addresses
	end  context.CancelCauseFunc
}

func (x *indicators) add(i *indicator) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if len(x.list) == maxIndicators {
		x.list[0].end(nil)
		x.list = x.list[1:]
	}
	x.list = append(x.list, i)
}

// end ends and removes the indicators that match.
func (x *indicators) end(cause error, match func(*indicator) bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.list = slices.DeleteFunc(x.list, func(i *indicator) bool {
		if !match(i) {
			return false
		}
		i.end(cause)
		return true
	})
}

func (x *indicators) endInChat(cause error, chat address.Chat) {
	x.end(cause, func(i *indicator) bool {
		return slices.ContainsFunc(chat, func(jid string) bool { return slices.Contains(i.chat, jid) })
	})
}

// ClearTyping ends and clears the lasting indicator of the chat with these addresses, if there is one.
func (s *Sender) ClearTyping(chat ...string) { s.indicators.endInChat(nil, chat) }

// ShowTyping shows the people of a chat that the account is typing, is recording, or has paused. Its errors are those of Send.
func (s *Sender) ShowTyping(ctx context.Context, c *account.ShowTyping) error {
	return s.inChat(ctx, c.Chat, func(client *whatsmeow.Client, chat types.JID) error {
		addresses := addr.OfChat(addr.People(ctx, client), chat, types.EmptyJID)
		if c.UnlessBotPaused {
			if err := s.checkBot(ctx, chat); err != nil {
				s.ClearTyping(addresses...)
				return err
			}
		}

		s.indicators.endInChat(errReplaced, addresses)
		if err := showTyping(ctx, client, chat, c.State); err != nil || c.Duration == 0 {
			return err
		}

		lasting, end := context.WithCancelCause(s.conn.Context())
		i := &indicator{chat: addresses, end: end}
		s.indicators.add(i)
		s.conn.Node.Work.Go(func() {
			s.renewTyping(lasting, chat, c.State, c.Duration)
			s.indicators.end(nil, func(other *indicator) bool { return other == i })
		})
		return nil
	})
}

// renewTyping keeps an indicator visible for d or until ctx ends, and then clears it.
func (s *Sender) renewTyping(ctx context.Context, chat types.JID, state account.Typing, d time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	show := func(state account.Typing) { // errors are ignored, because phones hide the indicator on their own
		if client, err := s.conn.CurrentClient(); err == nil && s.conn.Hold.Check(time.Now()) == nil {
			_ = s.conn.SafeCall(func() error { return showTyping(s.conn.Context(), client, chat, state) })
		}
	}

	renewal := time.NewTicker(typingRenewal)
	defer renewal.Stop()
	for {
		select {
		case <-renewal.C:
			show(state)
		case <-ctx.Done():
			if !errors.Is(context.Cause(ctx), errReplaced) {
				show(account.TypingPaused)
			}
			return
		}
	}
}

func showTyping(ctx context.Context, client *whatsmeow.Client, chat types.JID, state account.Typing) error {
	presence, media := types.ChatPresenceComposing, types.ChatPresenceMediaText
	switch state {
	case account.TypingRecording:
		media = types.ChatPresenceMediaAudio
	case account.TypingPaused:
		presence = types.ChatPresencePaused
	}
	return client.SendChatPresence(ctx, chat, presence, media)
}

// showTypingFor shows the typing indicator and waits for d. It ignores errors, because the send that follows reports a
// missing connection.
func (b *builder) showTypingFor(ctx context.Context, client *whatsmeow.Client, chat types.JID, d time.Duration) {
	if d == 0 || b.conn.SafeCall(func() error { return showTyping(ctx, client, chat, account.TypingText) }) != nil {
		return
	}
	select {
	case <-ctx.Done():
	case <-b.conn.Context().Done():
	case <-time.After(d):
	}
}
