package session

import (
	"context"

	"session-manager/node/account"
	"session-manager/node/session/internal/profile"
	"session-manager/node/session/internal/resolve"
)

var profileHandlers = []handler{
	on(plain, func(ctx context.Context, s *Session, c *account.ReadProfile) (err error) {
		c.Profile, err = s.profile().Read(ctx)
		return err
	}),
	on(admitted, func(ctx context.Context, s *Session, c *account.ChangeProfile) error {
		return s.profile().Change(ctx, c)
	}),
	on(plain, func(ctx context.Context, s *Session, c *account.SetProfilePicture) error {
		return s.profile().SetPicture(ctx, c)
	}),
	on(plain, func(ctx context.Context, s *Session, c *account.ReadPrivacy) (err error) {
		c.Privacy, err = s.profile().ReadPrivacy(ctx)
		return err
	}),
	on(admitted, func(ctx context.Context, s *Session, c *account.ChangePrivacy) error {
		return s.profile().ChangePrivacy(ctx, c)
	}),
	on(chatLimited, func(ctx context.Context, s *Session, c *account.ReadBusinessProfile) error {
		return s.contacts.ReadBusinessProfile(ctx, c)
	}),
	on(admitted, func(ctx context.Context, s *Session, c *account.SetChatTimer) error {
		return s.profile().SetChatTimer(ctx, c)
	}),
	on(plain, func(ctx context.Context, s *Session, c *account.ReadChatTimer) (err error) {
		c.Seconds, err = s.profile().ReadChatTimer(ctx, c.Chat)
		return err
	}),
}

// profile assembles the profile service for one call, so that an idle account needs no memory for it.
func (s *Session) profile() profile.Service {
	return profile.Service{
		Conn: s.conn, Events: s.stores.Events, AppSync: s.appSync, Contacts: s.contacts, Groups: s.groups, Media: s.media,
		Recipients: s.recipients, Sender: s.sender, Timers: resolve.NewTimers(s.conn, s.stores.Timers),
	}
}
