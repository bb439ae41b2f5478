// Package profile reads and changes an account's own profile, its privacy settings and the disappearing-messages timers of its chats.
//
// The name is app state, which package appsync keeps current. Everything else in a profile is read from WhatsApp each time. Every change
// sets an absolute value, so it is safe to repeat. Only the timer of a direct chat needs an idempotency key, because it is a message that
// the other person sees.
package profile

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/appstate"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/appsync"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/contacts"
	"session-manager/node/session/internal/groups"
	"session-manager/node/session/internal/media"
	"session-manager/node/session/internal/resolve"
	"session-manager/node/session/internal/send"
)

// Service runs one account's profile commands. It has no state of its own, and is safe for concurrent use.
type Service struct {
	Conn       *conn.Conn
	Events     EventStore
	AppSync    *appsync.Syncer
	Contacts   *contacts.Service
	Groups     *groups.Service
	Media      *media.Service
	Recipients *resolve.Recipients
	Sender     *send.Sender
	Timers     *resolve.Timers
}

// Read reads the account's profile. It returns the errors of conn.Conn.QueryError.
func (s Service) Read(ctx context.Context) (p account.Profile, err error) {
	current := s.Conn.Current()
	if current.Own == nil {
		return p, account.ErrNotReady
	}
	p.Phone, p.Name = current.Own[0].User, current.Name
	if lid := current.Own[1]; !lid.IsEmpty() {
		p.LID = lid.ToNonAD().String()
	}
	if err := s.Contacts.ReadOwnProfile(ctx, &p); err != nil {
		return p, err
	}
	// whatsmeow's copy of the name may be older than the last event, so it is only the fallback.
	entries, err := s.AppSync.Read(ctx, appstate.WAPatchCriticalBlock, appstate.IndexSettingPushName)
	if err != nil && !errors.Is(err, account.ErrAppStateNotReady) {
		return p, err
	}
	if len(entries) > 0 {
		p.Name = entries[0].Value.GetPushNameSetting().GetName()
	}
	return p, nil
}

// Change changes the account's profile, and then reads it. It returns the errors of appsync.Syncer.Write, conn.Conn.Mutate and Read.
func (s Service) Change(ctx context.Context, c *account.ChangeProfile) (err error) {
	change := c.Change
	// The name comes first: it is the most likely to fail, and then nothing has changed.
	for _, step := range []struct {
		field  string
		wanted bool
		apply  func() error
	}{
		{"name", change.Name != nil, func() error { return s.setName(ctx, *change.Name) }},
		{"about", change.About != nil, func() error { return s.setAbout(ctx, *change.About) }},
		{"disappearing_seconds", change.DefaultTimer != nil, func() error { return s.setDefaultTimer(ctx, *change.DefaultTimer) }},
	} {
		if !step.wanted || slices.Contains(c.Applied, step.field) { // the router runs a command again after a reconnection
			continue
		}
		if err := step.apply(); err != nil {
			return err
		}
		c.Applied = append(c.Applied, step.field)
	}
	c.Profile, err = s.Read(ctx)
	return err
}

func (s Service) setName(ctx context.Context, name string) error {
	return s.AppSync.Write(ctx, appstate.WAPatchCriticalBlock, func(context.Context) (appstate.PatchInfo, error) {
		return appstate.BuildSettingPushName(name), nil
	})
}

// setAbout writes both of a profile's about texts, as WhatsApp Web does. Otherwise older clients would keep the previous text, and
// clearing the new one would reveal it to everyone.
func (s Service) setAbout(ctx context.Context, text string) error {
	var status types.SetStatusInput // a null text with a duration of 0 clears it
	if text != "" {
		status.Text = &text
		status.Duration.Duration = untilChanged
	}
	currentErr := s.Conn.RunMutation(ctx, func(ctx context.Context, client *whatsmeow.Client) error {
		return client.SetStatusMessage(ctx, status)
	})
	if currentErr != nil && !isRejection(currentErr) {
		return currentErr
	}

	_, olderErr := s.Conn.Mutate(ctx, conn.IQ{
		Namespace: "status", Type: "set", Content: []waBinary.Node{{Tag: "status", Content: []byte(text)}},
	})
	switch {
	case currentErr == nil && olderErr == nil, conn.IsOwnershipError(olderErr):
		return olderErr
	case currentErr != nil && isRejection(olderErr):
		return currentErr
	case currentErr == nil && text != "" && isRejection(olderErr): // WhatsApp may retire the older text, which the new one hides anyway
		return nil
	case olderErr == nil && s.showsAbout(ctx, text): // some accounts have only the older text
		return nil
	}
	return fmt.Errorf("%w: not both of the two about texts are known to have changed: %v",
		ownership.ErrUnknownOutcome, errors.Join(currentErr, olderErr))
}

// untilChanged is the duration of an about text that doesn't expire. WhatsApp rejects 0.
const untilChanged = -time.Second

func isRejection(err error) bool { return errors.As(err, new(*account.RejectedError)) }

// showsAbout reports whether the account's profile is known to show a text.
func (s Service) showsAbout(ctx context.Context, text string) bool {
	p, err := s.Read(ctx)
	return err == nil && p.About == text
}

func (s Service) setDefaultTimer(ctx context.Context, seconds int) error {
	return s.Conn.RunMutation(ctx, func(ctx context.Context, client *whatsmeow.Client) error {
		return client.SetDefaultDisappearingTimer(ctx, time.Duration(seconds)*time.Second)
	})
}

// SetPicture sets or removes the account's picture. It returns the errors of media.Service.GroupPicture and conn.Conn.Mutate.
func (s Service) SetPicture(ctx context.Context, c *account.SetProfilePicture) (err error) {
	var square []byte
	if c.File != nil {
		if square, err = s.Media.GroupPicture(ctx, c.File); err != nil {
			return err
		}
	}
	err = s.Conn.RunMutation(ctx, func(ctx context.Context, client *whatsmeow.Client) (err error) {
		c.PictureID, err = client.SetGroupPhoto(ctx, types.EmptyJID, square) // without a group, it sets the account's picture
		return err
	})
	for _, own := range s.Conn.Current().Own { // also after an error, whose outcome may be unknown
		s.Contacts.InvalidatePicture(own.ToNonAD())
	}
	if rejection, ok := errors.AsType[*account.RejectedError](err); ok && rejection.Code == 406 {
		return fmt.Errorf("%w: WhatsApp rejected this picture", account.ErrFileUnsupported)
	}
	if err == nil {
		s.reportPicture(s.Conn.Context())
	}
	return err
}
