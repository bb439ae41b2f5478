package account

import (
	"encoding/json"
	"time"

	"session-manager/node/codes"
)

// Errors of requests about channels. Nothing was sent.
var (
	// ErrChannelUnknown means that no channel has this ID or invite code.
	ErrChannelUnknown = codes.ChannelUnknown.New("channel not found")
	// ErrNotChannelAdmin means that the account may not post to the channel.
	ErrNotChannelAdmin = codes.NotAdmin.NewWithMessage("only the owner and the admins of a channel can post to it",
		"Only the owner and the admins of a channel can post to it")
	// ErrPostUnknown means that the channel has no post with this server ID, or that the post was deleted.
	ErrPostUnknown = codes.MessageNotFound.NewWithMessage("post not found",
		"The channel has no post with this server_id")
	// ErrReactionNotAllowed means that the channel's settings forbid a reaction.
	ErrReactionNotAllowed = codes.RecipientRefused.NewWithMessage("the channel does not allow this reaction",
		"The channel does not allow this reaction; see reactions in GET /channels/{id}")
)

// Channel is a WhatsApp channel as the account sees it.
type Channel struct {
	ID          string // JID
	Name        string
	Description string
	InviteCode  string
	PictureURL  string // empty if there is no picture
	Followers   int
	Verified    bool
	State       string // active, suspended or geosuspended
	Reactions   string // all, basic, blocklist or none
	Role        string // the account's: owner, admin, ChannelFollower or ChannelGuest; empty if WhatsApp didn't say
	CreatedAt   time.Time
}

// The roles of accounts that can't post to a channel.
const (
	ChannelFollower = "follower"
	ChannelGuest    = "guest" // doesn't follow the channel
)

// Commands about channels. ID is a channel's JID. To post or to react, use SendMessage with that JID as the recipient.
type (
	// ListChannels returns the channels that the account follows or runs, in order of ID.
	ListChannels struct{ Channels []Channel }
	// ReadChannel returns a channel by InviteCode or, if that is empty, by ID.
	ReadChannel struct {
		ID, InviteCode string
		Channel        Channel
	}
	// CreateChannel creates a channel that the account owns. A retry with the same key returns the same channel.
	CreateChannel struct {
		Name, Description string
		Key               string
		BodyHash          [32]byte
		Channel           Channel
		Replayed          bool
	}
	// FollowChannel follows a channel or, if Follow is false, unfollows it.
	FollowChannel struct {
		ID     string
		Follow bool
	}
	// ListPosts returns up to Limit posts of a channel, newest first. Before is a server ID, or 0 to start with the newest post. Next is
	// the Before of the following page, or 0 if there is none.
	ListPosts struct {
		ID            string
		Limit, Before int
		Posts         []json.RawMessage
		Next          int
	}
)
