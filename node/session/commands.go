package session

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/session/internal/lifecycle"
)

// Do runs a command and stores the results in it. For a command's errors, see the method that its row in handlers
// calls.
func (s *Session) Do(ctx context.Context, command account.Command) error {
	h, ok := handlers[reflect.TypeOf(command)]
	if !ok {
		return fmt.Errorf("unknown session command %T", command)
	}
	err := h.call(ctx, s, command)
	if h.flags&chatLimited != 0 { // after Leave, because it may query WhatsApp
		err = s.limits.Explain(ctx, err)
	}
	return err
}

// Send sends a message, and returns when WhatsApp's server has acknowledged it. See send.Sender.Send for its errors.
func (s *Session) Send(ctx context.Context, m account.Message) (account.Sent, error) {
	if address.IsChannel(m.To) {
		return s.channels().Send(ctx, m)
	}
	return s.sender.Send(ctx, m)
}

// ResponseDelivered records that the caller of a request without an idempotency key has received the response.
func (s *Session) ResponseDelivered(key string) { s.keyed.ResponseDelivered(key) }

// handlers has one row for each command of package account. A feature that has a file in this package lists its rows there.
var handlers = handlersByType(
	coreHandlers,
	storyHandlers,
	channelHandlers,
	communityHandlers,
	historyHandlers,
	chatStateHandlers,
	profileHandlers,
	botHandlers,
)

var coreHandlers = []handler{
	// Messages and files.
	on(plain, func(ctx context.Context, s *Session, c *account.SendMessage) (err error) {
		c.Sent, err = s.Send(ctx, c.Message)
		return err
	}),
	on(plain, func(ctx context.Context, s *Session, c *account.FindSend) (err error) {
		c.Found, err = s.keyed.IsRetry(ctx, c.Key, c.BodyHash)
		return err
	}),
	on(plain, func(ctx context.Context, s *Session, c *account.MarkRead) error {
		return s.markRead(ctx, c)
	}),
	on(plain, func(ctx context.Context, s *Session, c *account.ShowTyping) error {
		return s.sender.ShowTyping(ctx, c)
	}),
	on(plain, func(ctx context.Context, s *Session, c *account.CheckNumbers) (err error) {
		c.Contacts, err = s.recipients.Check(ctx, c.Numbers, c.Country)
		return err
	}),
	on(plain, func(ctx context.Context, s *Session, c *account.Reupload) error {
		return s.media.Reupload(ctx, c)
	}),
	on(plain, func(ctx context.Context, s *Session, c *account.Upload) error {
		return s.media.Upload(ctx, c)
	}),
	on(plain, func(ctx context.Context, s *Session, c *account.ReadOrder) error {
		return s.readOrder(ctx, c)
	}),

	// Limits and opt-outs.
	on(usesSettings, func(ctx context.Context, s *Session, c *account.ReadLimits) (err error) {
		c.Limits, err = s.readLimits(ctx)
		return err
	}),
	on(usesSettings, func(ctx context.Context, s *Session, c *account.NextNewChat) (err error) {
		c.At, err = s.newChats.Next(ctx)
		return err
	}),
	on(usesSettings, func(ctx context.Context, s *Session, c *account.AddOptOut) error {
		jids, unresolved, err := s.recipients.Identify(ctx, c.Who)
		if err != nil {
			return err
		}
		c.Unresolved = unresolved
		c.Entry, err = s.optOuts.Add(ctx, jids)
		return err
	}),
	on(usesSettings, func(ctx context.Context, s *Session, c *account.ImportOptOuts) (err error) {
		if c.Unresolved, err = s.recipients.IdentifyAll(ctx, c.People); err != nil {
			return err
		}
		c.Entries, err = s.optOuts.Import(ctx, c.People)
		return err
	}),
	on(usesSettings, func(ctx context.Context, s *Session, c *account.IdentifyPerson) (err error) {
		_, c.Unresolved, err = s.recipients.Identify(ctx, c.Who)
		return err
	}),
	on(usesSettings, func(ctx context.Context, s *Session, c *account.RemoveOptOut) error {
		jids, unresolved, err := s.recipients.Identify(ctx, c.Who)
		if err != nil {
			return err
		}
		c.Unresolved = unresolved
		return s.optOuts.Remove(ctx, jids)
	}),

	// Pairing.
	on(plain, func(ctx context.Context, s *Session, _ *account.RenewQR) error {
		return s.pairer.RenewQR(ctx)
	}),
	on(plain, func(ctx context.Context, s *Session, c *account.PairByCode) (err error) {
		c.Pairing, err = s.pairer.PairByCode(ctx, c.Phone)
		return err
	}),
	on(plain, func(ctx context.Context, s *Session, c *account.SubmitPasskey) error {
		return s.pairer.SubmitPasskey(ctx, c.Credential)
	}),
	on(plain, func(ctx context.Context, s *Session, _ *account.ConfirmPasskey) error {
		return s.pairer.ConfirmPasskey(ctx)
	}),
	on(plain, func(_ context.Context, s *Session, _ *account.CodeFetched) error {
		s.state.step(lifecycle.CodeFetched{})
		return nil
	}),

	// Operator commands.
	on(plain, func(ctx context.Context, s *Session, _ *account.Restart) error {
		return s.operator.Restart(ctx)
	}),
	on(plain, func(ctx context.Context, s *Session, _ *account.Start) error {
		return s.operator.Start(ctx)
	}),
	on(plain, func(ctx context.Context, s *Session, _ *account.Halt) error {
		return s.operator.Halt(ctx)
	}),
	on(plain, func(ctx context.Context, s *Session, c *account.Logout) (err error) {
		c.Confirmed, err = s.operator.Logout(ctx)
		return err
	}),
	on(plain, func(ctx context.Context, s *Session, c *account.Delete) (err error) {
		c.Confirmed, err = s.operator.Delete(ctx, c.Flush)
		return err
	}),
	on(plain, func(ctx context.Context, s *Session, _ *account.ReloadSettings) error {
		return s.ReadSettings(ctx)
	}),

	// Groups.
	on(chatLimited, func(ctx context.Context, s *Session, c *account.ListGroups) error {
		return s.groups.ListGroups(ctx, c)
	}),
	on(chatLimited, func(ctx context.Context, s *Session, c *account.ReadGroup) (err error) {
		c.Group, err = s.groups.ReadGroup(ctx, c.ID)
		return err
	}),
	on(chatLimited, func(ctx context.Context, s *Session, c *account.ReadLink) (err error) {
		c.Code, err = s.groups.ReadLink(ctx, c.ID)
		return err
	}),
	on(chatLimited, func(ctx context.Context, s *Session, c *account.PreviewGroup) (err error) {
		c.Group, err = s.groups.PreviewGroup(ctx, c.Code)
		return err
	}),
	on(chatLimited, func(ctx context.Context, s *Session, c *account.ListRequests) (err error) {
		c.Requests, err = s.groups.ListRequests(ctx, c.ID)
		return err
	}),
	on(admitted|chatLimited, func(ctx context.Context, s *Session, c *account.CreateGroup) error {
		return s.groups.CreateGroup(ctx, c)
	}),
	on(admitted|chatLimited, func(ctx context.Context, s *Session, c *account.ChangeGroup) error {
		return s.groups.ChangeGroup(ctx, c)
	}),
	on(admitted|chatLimited, func(ctx context.Context, s *Session, c *account.ChangeMembers) error {
		return s.groups.ChangeMembers(ctx, c)
	}),
	on(admitted|chatLimited, func(ctx context.Context, s *Session, c *account.DecideRequests) error {
		return s.groups.DecideRequests(ctx, c)
	}),
	on(admitted|chatLimited, func(ctx context.Context, s *Session, c *account.RenewLink) error {
		return s.groups.RenewLink(ctx, c)
	}),
	on(admitted|chatLimited, func(ctx context.Context, s *Session, c *account.JoinGroup) error {
		return s.groups.JoinGroup(ctx, c)
	}),
	on(admitted|chatLimited, func(ctx context.Context, s *Session, c *account.LeaveGroup) error {
		return s.groups.LeaveGroup(ctx, c.ID)
	}),
	on(chatLimited, func(ctx context.Context, s *Session, c *account.SetPicture) error {
		return s.groups.SetPicture(ctx, c)
	}),

	// People and their calls.
	on(chatLimited, func(ctx context.Context, s *Session, c *account.ReadPicture) error {
		return s.contacts.ReadPicture(ctx, c)
	}),
	on(chatLimited, func(ctx context.Context, s *Session, c *account.ReadAbout) error {
		return s.contacts.ReadAbout(ctx, c)
	}),
	on(chatLimited, func(ctx context.Context, s *Session, c *account.Block) error {
		return s.chatState().Block(ctx, c)
	}),
	on(chatLimited, func(ctx context.Context, s *Session, c *account.ListBlocked) error {
		return s.contacts.ListBlocked(ctx, c)
	}),
	on(chatLimited, func(ctx context.Context, s *Session, c *account.ForgetPerson) error {
		jids, unresolved, err := s.recipients.Identify(ctx, c.Who)
		if err != nil {
			return err
		}
		c.Unresolved = unresolved
		return s.contacts.ForgetPerson(ctx, jids)
	}),
	on(chatLimited, func(ctx context.Context, s *Session, c *account.RejectCall) error {
		return s.calls.Reject(ctx, c.ID)
	}),
}

// handler runs the commands of one type.
type handler struct {
	command reflect.Type
	flags   handlerFlags
	run     func(context.Context, *Session, account.Command) error
}

// handlerFlags select what Do adds around a handler. Sends and uploads need no flags, because their packages handle
// both concerns.
type handlerFlags uint8

const (
	// admitted commands run only while the session is READY, and Stop waits for them.
	admitted handlerFlags = 1 << iota
	// chatLimited commands add the account's limit on new chats, if one applies, to a rejection by WhatsApp.
	chatLimited
	// usesSettings commands run in any state, and need the settings, which a session that isn't READY may not have loaded.
	usesSettings

	plain handlerFlags = 0
)

// on returns the handler for commands of type *C.
func on[C any](flags handlerFlags, run func(context.Context, *Session, *C) error) handler {
	return handler{reflect.TypeFor[*C](), flags, func(ctx context.Context, s *Session, command account.Command) error {
		return run(ctx, s, command.(*C))
	}}
}

func (h handler) call(ctx context.Context, s *Session, command account.Command) error {
	if h.flags&admitted != 0 {
		if err := s.conn.Admit(); err != nil {
			return err
		}
		defer s.conn.Leave()
	}
	if h.flags&usesSettings != 0 && s.state.current() != account.Ready {
		if _, err := s.stores.Settings.ReadSettings(ctx); err != nil {
			return err
		}
	}
	return h.run(ctx, s, command)
}

func handlersByType(lists ...[]handler) map[reflect.Type]handler {
	byType := make(map[reflect.Type]handler)
	for _, h := range slices.Concat(lists...) {
		if _, exists := byType[h.command]; exists {
			panic("two handlers for " + h.command.String())
		}
		byType[h.command] = h
	}
	return byType
}
