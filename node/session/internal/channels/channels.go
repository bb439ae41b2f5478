// Package channels reads, creates and follows WhatsApp channels, and posts to them. The protocol calls a channel a newsletter.
//
// Channels are public and WhatsApp keeps their posts, so the event log has none of them: every command asks WhatsApp, and an
// incoming post is only announced. WhatsApp has no idempotency key for a new channel or a post. A retry therefore looks for the result of
// the earlier attempt before it repeats anything (create.go and post.go).
package channels

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/lib/phonenumber"
	"session-manager/node/payload"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/keyed"
	"session-manager/node/session/internal/media"
	"session-manager/node/session/internal/send"
)

// Service runs one account's commands about channels. It has no state of its own, and is safe for concurrent use.
type Service struct {
	Conn   *conn.Conn
	Keyed  *keyed.Requests
	Media  *media.Service
	Sender *send.Sender
}

// parseID parses the JID of a channel.
func parseID(id string) (types.JID, error) {
	const maxDigits = 20
	user, ok := strings.CutSuffix(id, "@"+types.NewsletterServer)
	if !ok || !phonenumber.IsDigits(user) || len(user) > maxDigits {
		return types.JID{}, fmt.Errorf("%w: %.50q is not a channel JID, such as 120363100000000001@newsletter", account.ErrInvalidRecipient, id)
	}
	return types.NewJID(user, types.NewsletterServer), nil
}

// List returns the channels that the account follows or runs, in order of ID.
func (s Service) List(ctx context.Context) ([]account.Channel, error) {
	var found []*types.NewsletterMetadata
	err := s.query(ctx, func(ctx context.Context, client *whatsmeow.Client) (err error) {
		if found, err = client.GetSubscribedNewsletters(ctx); len(found) > 0 && isPartial(err) {
			return nil
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	var list []account.Channel
	for _, m := range found {
		if m != nil && !m.ID.IsEmpty() && m.State.Type != stateDeleted {
			list = append(list, channelOf(m))
		}
	}
	slices.SortFunc(list, func(a, b account.Channel) int { return cmp.Compare(a.ID, b.ID) })
	return list, nil
}

// stateDeleted is the state of a deleted channel, which WhatsApp still lists for its followers.
const stateDeleted types.NewsletterState = "deleted"

// Read returns a channel by its JID. The account doesn't have to follow it.
func (s Service) Read(ctx context.Context, id string) (account.Channel, error) {
	jid, err := parseID(id)
	if err != nil {
		return account.Channel{}, err
	}
	return s.read(ctx, func(ctx context.Context, client *whatsmeow.Client) (*types.NewsletterMetadata, error) {
		return client.GetNewsletterInfo(ctx, jid)
	})
}

// ReadByInvite returns the channel with an invite code, without the account's role.
func (s Service) ReadByInvite(ctx context.Context, code string) (account.Channel, error) {
	return s.read(ctx, func(ctx context.Context, client *whatsmeow.Client) (*types.NewsletterMetadata, error) {
		return client.GetNewsletterInfoWithInvite(ctx, code)
	})
}

func (s Service) read(
	ctx context.Context, get func(context.Context, *whatsmeow.Client) (*types.NewsletterMetadata, error),
) (account.Channel, error) {
	var found *types.NewsletterMetadata
	err := s.query(ctx, func(ctx context.Context, client *whatsmeow.Client) (err error) {
		if found, err = get(ctx, client); found != nil && !found.ID.IsEmpty() && isPartial(err) {
			return nil
		}
		return err
	})
	switch {
	case err != nil:
		return account.Channel{}, err
	case found == nil || found.ID.IsEmpty():
		return account.Channel{}, account.ErrChannelUnknown
	}
	return channelOf(found), nil
}

func channelOf(m *types.NewsletterMetadata) account.Channel {
	thread := &m.ThreadMeta
	c := account.Channel{
		ID: m.ID.String(), Name: thread.Name.Text, Description: thread.Description.Text, InviteCode: thread.InviteCode,
		Followers: thread.SubscriberCount, Verified: thread.VerificationState == types.NewsletterVerificationStateVerified,
		State: string(m.State.Type), Reactions: strings.ToLower(string(thread.Settings.ReactionCodes.Value)),
		CreatedAt: thread.CreationTime.Time, PictureURL: payload.PublicURL(thread.Preview.DirectPath),
	}
	if thread.Picture != nil {
		c.PictureURL = cmp.Or(payload.PublicURL(thread.Picture.DirectPath), c.PictureURL)
	}
	if m.ViewerMeta != nil {
		if c.Role = string(m.ViewerMeta.Role); m.ViewerMeta.Role == types.NewsletterRoleSubscriber {
			c.Role = account.ChannelFollower
		}
	}
	return c
}

// Follow follows or unfollows a channel. It succeeds if the account is in that state already.
func (s Service) Follow(ctx context.Context, id string, follow bool) error {
	jid, err := parseID(id)
	if err != nil {
		return err
	}
	err = s.change(ctx, func(ctx context.Context, client *whatsmeow.Client) error {
		if follow {
			return client.FollowNewsletter(ctx, jid)
		}
		return client.UnfollowNewsletter(ctx, jid)
	})
	if !hasResponded(err) {
		return err
	}
	// whatsmeow reports an error even if the response also has data, so the account's role decides.
	if c, readErr := s.Read(ctx, id); readErr == nil && c.Role != "" && (c.Role != account.ChannelGuest) == follow {
		return nil
	}
	return err
}

// hasResponded reports whether WhatsApp responded to a change with an error that may not be the whole truth.
func hasResponded(err error) bool {
	rejection, isRejected := errors.AsType[*account.RejectedError](err)
	return errors.Is(err, errFailedAtWhatsApp) || isRejected && rejection.Code != conn.CodeRateOverLimit
}
