package resolve

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
	"golang.org/x/sync/singleflight"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/conn"
)

// Rosters loads the members of groups into whatsmeow's cache, and remembers which groups the account may write to. It is safe for
// concurrent use.
type Rosters struct {
	conn     *conn.Conn
	timers   *Timers
	subjects *Subjects
	queries  singleflight.Group // keyed by group

	mu            sync.Mutex         // guards the fields below
	writable      map[types.JID]bool // groups that the current client has loaded, and that the account may write to
	announcements map[types.JID]bool // loaded groups that are a community's announcement group, which never changes
}

// NewRosters returns the Rosters of an account.
func NewRosters(c *conn.Conn, timers *Timers, subjects *Subjects) *Rosters {
	return &Rosters{conn: c, timers: timers, subjects: subjects}
}

// Prepare fetches a group before a client's first message to it. whatsmeow would fetch it automatically, but under a
// lock that group notifications also need, which would block everything that the account receives.
func (r *Rosters) Prepare(ctx context.Context, client *whatsmeow.Client, chat types.JID) error {
	if client == nil || chat.Server != types.GroupServer {
		return nil
	}
	if r.IsWritable(chat) && conn.HasRoster(client, chat) {
		return nil
	}
	return r.Refresh(ctx, client, chat)
}

// IsAnnouncementGroup reports whether a prepared chat is the announcement group of a community.
func (r *Rosters) IsAnnouncementGroup(chat types.JID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.announcements[chat]
}

func (r *Rosters) markAnnouncements(group types.JID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.announcements == nil {
		r.announcements = make(map[types.JID]bool)
	}
	r.announcements[group] = true
}

// Refresh fetches a group from WhatsApp. Concurrent calls share one query. It returns nil if the account may write to
// the group, and otherwise ErrNotInGroup, ErrGroupUnknown, ErrAdminsOnly, ErrCommunityHasNoChat or the query's error.
func (r *Rosters) Refresh(ctx context.Context, client *whatsmeow.Client, group types.JID) error {
	done := r.queries.DoChan(group.String(), func() (any, error) {
		return nil, r.conn.SafeCall(func() error { return r.fetchGroup(client, group) })
	})
	select {
	case result := <-done:
		return result.Err
	case <-ctx.Done():
		return fmt.Errorf("%w: %v", account.ErrNoResponse, ctx.Err()) // only the query was sent, not the message
	}
}

func (r *Rosters) fetchGroup(client *whatsmeow.Client, group types.JID) error {
	ctx, cancel := context.WithTimeout(r.conn.Context(), r.conn.Node.QueryTimeout.Or(conn.QueryTimeout))
	defer cancel()
	start := time.Now()
	info, err := client.GetGroupInfo(ctx, group)
	if err != nil {
		return GroupError(err)
	}
	r.subjects.remember(group, info.Name, start)
	if info.IsParent {
		return account.ErrCommunityHasNoChat
	}
	if info.IsDefaultSubGroup {
		r.markAnnouncements(group)
	}
	t := account.ChatTimer{SetAt: time.Now()}
	if info.IsEphemeral {
		t.Seconds = info.DisappearingTimer
	}
	r.timers.Save(ctx, t, group.String()) // ignore the result: if the store is unavailable, the send fails too
	own := r.conn.Current().Own
	if info.IsAnnounce && slices.ContainsFunc(info.Participants, func(p types.GroupParticipant) bool {
		return addr.IsOneOf(p, own) && !p.IsAdmin && !p.IsSuperAdmin
	}) {
		return account.ErrAdminsOnly
	}
	r.MarkWritable(group)
	return nil
}

// IsWritable reports whether the account is known to be allowed to write to a group.
func (r *Rosters) IsWritable(group types.JID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.writable[group]
}

// MarkWritable records that the account may write to a group.
func (r *Rosters) MarkWritable(group types.JID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.writable == nil {
		r.writable = make(map[types.JID]bool)
	}
	r.writable[group] = true
}

// Invalidate makes the next message to a group fetch the group again.
func (r *Rosters) Invalidate(group types.JID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.writable, group)
}

// Reset makes the next message to each group query WhatsApp again.
func (r *Rosters) Reset() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.writable = nil
}

// GroupError translates the error of a group query. whatsmeow itself recognizes only two of the codes, each with one
// exact text.
func GroupError(err error) error {
	var query *whatsmeow.IQError
	if errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, account.ErrStoreUnavailable) {
		return fmt.Errorf("%w: %v", account.ErrNoResponse, err)
	}
	if !errors.As(err, &query) {
		return err
	}
	switch query.Code {
	case 401, 403, 405:
		return fmt.Errorf("%w: %w", account.ErrNotInGroup, err)
	case 404, 410:
		return fmt.Errorf("%w: %w", account.ErrGroupUnknown, err)
	}
	return err
}

// HandleChange updates what sends to a group depend on: its timer, and whether the account may still write to it. It
// returns false if WhatsApp must deliver the notification again.
func (r *Rosters) HandleChange(connCtx context.Context, e *events.GroupInfo) bool {
	// A "modify" change means that a member has changed their number.
	modified := slices.ContainsFunc(e.UnknownChanges, func(n *waBinary.Node) bool { return n.Tag == "modify" })
	if e.Announce != nil || e.Delete != nil || r.includesSelf(e.Leave) || r.includesSelf(e.Demote) || modified {
		r.Invalidate(e.JID)
	}
	if e.Ephemeral == nil {
		return true
	}
	return r.timers.Save(connCtx, account.ChatTimer{Seconds: e.Ephemeral.DisappearingTimer, SetAt: e.Timestamp}, e.JID.String())
}

// includesSelf reports whether the account is one of these people.
func (r *Rosters) includesSelf(people []types.JID) bool {
	addresses := r.conn.Current().Own
	return slices.ContainsFunc(people, func(jid types.JID) bool {
		return slices.ContainsFunc(addresses, func(own types.JID) bool { return own.User == jid.User })
	})
}

// CheckAdmin queries a group, and returns ErrNotAdmin unless the account is one of its admins.
func (r *Rosters) CheckAdmin(ctx context.Context, client *whatsmeow.Client, group types.JID) error {
	if isAdmin, err := r.HasAdmin(ctx, client, group, r.conn.Current().Own); isAdmin || err != nil {
		return err
	}
	return account.ErrNotAdmin
}

// HasAdmin asks WhatsApp whether any of these people is an admin of a group.
func (r *Rosters) HasAdmin(ctx context.Context, client *whatsmeow.Client, group types.JID, people []types.JID) (found bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, r.conn.Node.QueryTimeout.Or(conn.QueryTimeout))
	defer cancel()
	err = r.conn.SafeCall(func() error {
		info, err := client.GetGroupInfo(ctx, group)
		if err != nil {
			return GroupError(err)
		}
		found = slices.ContainsFunc(info.Participants, func(p types.GroupParticipant) bool {
			return (p.IsAdmin || p.IsSuperAdmin) && addr.IsOneOf(p, people)
		})
		return nil
	})
	return found, err
}

// UsesPhoneNumbers reports whether a chat addresses people by phone number instead of LID, as older groups do.
func UsesPhoneNumbers(client *whatsmeow.Client, chat types.JID) bool {
	return conn.GroupUsesPhoneNumbers(client, chat)
}
