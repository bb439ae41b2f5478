package server

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/stanza"
)

// The protocol calls a channel a newsletter. Clients manage channels with GraphQL queries, whose IDs differ between client versions:
// whatsmeow has those of 2023, and Baileys has newer ones.
const (
	QueryChannel          = "6563316087068696"
	QueryChannels         = "6388546374527196"
	QueryCreateChannel    = "6234210096708695"
	queryFollow           = "9926858900719341"
	queryUnfollow         = "6392786840836363"
	queryCreateChannelNew = "8823471724422422"
	queryFollowNew        = "24404358912487870"
	queryUnfollowNew      = "9767147403369991"
)

var channelQueries = map[string]mexHandler{
	QueryChannel:          (*Server).mexChannel,
	QueryChannels:         (*Server).mexChannels,
	QueryCreateChannel:    mexCreateChannel("newsletter_input", true),
	queryCreateChannelNew: mexCreateChannel("input", false), // Baileys never accepts the terms, and its users can create channels
	queryFollow:           mexFollow("xwa2_newsletter_join", true),
	queryFollowNew:        mexFollow("xwa2_newsletter_join_v2", true),
	queryUnfollow:         mexFollow("xwa2_newsletter_leave", false),
	queryUnfollowNew:      mexFollow("xwa2_newsletter_leave_v2", false),
}

// Roles in a channel. Everyone else is a guest.
const (
	channelOwner    = "OWNER"
	channelAdmin    = "ADMIN"
	channelFollower = "SUBSCRIBER"
	channelGuest    = "GUEST"
)

// Limits in characters.
const (
	maxChannelName        = 100
	maxChannelDescription = 2048
)

// channelTerms is the ID of the terms of service for creating channels.
const channelTerms = "20601218"

// channelState holds all channels. The zero value is ready to use, and Server.mu guards it.
type channelState struct {
	byUser        map[string]*channel // by the user part of the JID
	acceptedTerms map[*account]bool
}

// channel is one channel with its posts. Server.mu guards it.
type channel struct {
	jid               types.JID
	name, description string
	invite            string
	created           time.Time
	roles             map[*account]string // without guests
	reactions         string              // ALL, BASIC or NONE
	partial           bool                // see NewChannel.Partial
	deleted           bool
	posts             []*post // oldest first
}

func (ch *channel) canPost(a *account) bool {
	return ch.roles[a] == channelOwner || ch.roles[a] == channelAdmin
}

// metadata returns the GraphQL form of a channel. viewer is nil if the query didn't ask for the account's role.
func (ch *channel) metadata(viewer *account) map[string]any {
	text := func(text string) map[string]any {
		at := strconv.FormatInt(ch.created.UnixMicro(), 10)
		return map[string]any{"id": at, "text": text, "update_time": at}
	}
	noPicture := func(kind string) map[string]any { return map[string]any{"id": "0", "type": kind, "direct_path": ""} }
	out := map[string]any{
		"id": ch.jid.String(), "state": map[string]any{"type": "ACTIVE"}, "viewer_metadata": nil,
		"thread_metadata": map[string]any{
			"creation_time": strconv.FormatInt(ch.created.Unix(), 10), "invite": ch.invite, "handle": nil,
			"name": text(ch.name), "description": text(ch.description), "verification": "UNVERIFIED",
			"subscribers_count": strconv.Itoa(len(ch.members(channelFollower))),
			"picture":           noPicture("IMAGE"), "preview": noPicture("PREVIEW"),
			"settings": map[string]any{"reaction_codes": map[string]any{"value": ch.reactions}},
		},
	}
	if ch.deleted {
		out["state"] = map[string]any{"type": "DELETED"}
	}
	if role, ok := ch.roles[viewer]; ok {
		out["viewer_metadata"] = map[string]any{"role": role, "mute": map[bool]string{true: "ON", false: "OFF"}[role == channelFollower]}
	} else if viewer != nil {
		out["viewer_metadata"] = map[string]any{"role": channelGuest, "mute": "OFF"}
	}
	return out
}

// members returns the phone numbers that have a role, in order.
func (ch *channel) members(role string) []string {
	numbers := []string{}
	for a, has := range ch.roles {
		if has == role {
			numbers = append(numbers, a.Number)
		}
	}
	slices.Sort(numbers)
	return numbers
}

// channelData returns the data of a response. If one of the channels is partial, the response has an error as well.
func channelData(field string, value any, channels ...*channel) map[string]any {
	data := map[string]any{}
	if slices.ContainsFunc(channels, func(ch *channel) bool { return ch.partial }) {
		data = mexFailure(field, 500, "Internal Server Error")
	}
	data[field] = value
	return data
}

// channelLocked returns the channel with a JID, or nil.
func (s *Server) channelLocked(jid string) *channel {
	if user, ok := strings.CutSuffix(jid, "@"+types.NewsletterServer); ok {
		return s.channels.byUser[user]
	}
	return nil
}

// mexChannel returns a channel by its JID or its invite code.
func (s *Server) mexChannel(d *device, variables json.RawMessage) (map[string]any, *iqError) {
	const field = "xwa2_newsletter"
	var in struct {
		Input    struct{ Key, Type string }
		Viewer   *bool `json:"fetch_viewer_metadata"`
		Image    *bool `json:"fetch_full_image"`
		Creation *bool `json:"fetch_creation_time"`
	}
	if json.Unmarshal(variables, &in) != nil || in.Input.Key == "" || in.Viewer == nil || in.Image == nil || in.Creation == nil {
		return nil, badRequest(errors.New("missing variable"))
	}
	var found *channel
	switch in.Input.Type {
	case "JID":
		found = s.channelLocked(in.Input.Key)
	case "INVITE":
		for _, ch := range s.channels.byUser {
			if ch.invite == in.Input.Key {
				found = ch
			}
		}
	default:
		return nil, badRequest(errors.New("input.type"))
	}
	switch {
	case found == nil:
		return mexFailure(field, 404, "Not Found"), nil
	case *in.Viewer:
		return channelData(field, found.metadata(d.account), found), nil
	}
	return channelData(field, found.metadata(nil), found), nil
}

// mexChannels returns the channels that an account follows or runs, newest first.
func (s *Server) mexChannels(d *device, _ json.RawMessage) (map[string]any, *iqError) {
	list, channels := []any{}, []*channel{}
	for _, user := range slices.Backward(slices.Sorted(maps.Keys(s.channels.byUser))) {
		if ch := s.channels.byUser[user]; ch.roles[d.account] != "" {
			list, channels = append(list, ch.metadata(d.account)), append(channels, ch)
		}
	}
	return channelData("xwa2_newsletter_subscribed", list, channels...), nil
}

// mexCreateChannel returns the handler of a query that creates a channel from the given variable. A repeated query creates another one.
func mexCreateChannel(variable string, needsTerms bool) mexHandler {
	const field = "xwa2_newsletter_create"
	return func(s *Server, d *device, variables json.RawMessage) (map[string]any, *iqError) {
		var in map[string]*struct{ Name, Description string }
		if json.Unmarshal(variables, &in) != nil || in[variable] == nil {
			return nil, badRequest(errors.New("missing variable " + variable))
		}
		if needsTerms && !s.channels.acceptedTerms[d.account] {
			return mexFailure(field, 405, "Not Allowed"), nil
		}
		ch, err := s.addChannelLocked(d.account, in[variable].Name, in[variable].Description)
		if err != nil {
			return mexFailure(field, 400, "Bad Request"), nil
		}
		return channelData(field, ch.metadata(d.account)), nil
	}
}

func (s *Server) addChannelLocked(owner *account, name, description string) (*channel, error) {
	if name == "" || utf8.RuneCountInString(name) > maxChannelName || utf8.RuneCountInString(description) > maxChannelDescription {
		return nil, fmt.Errorf("%w: want a name of 1 to %d characters, and a description of at most %d",
			ErrBadInput, maxChannelName, maxChannelDescription)
	}
	s.sequence++
	ch := &channel{
		jid: types.NewJID(fmt.Sprintf("1203631%011d", s.sequence), types.NewsletterServer), invite: fmt.Sprintf("0029Va%018d", s.sequence),
		name: name, description: description, created: time.Now(), roles: map[*account]string{owner: channelOwner}, reactions: "ALL",
	}
	if s.channels.byUser == nil {
		s.channels.byUser = make(map[string]*channel)
	}
	s.channels.byUser[ch.jid.User] = ch
	return ch, nil
}

// mexFollow returns the handler of a query that follows or unfollows a channel. Admins can't unfollow.
func mexFollow(field string, follow bool) mexHandler {
	return func(s *Server, d *device, variables json.RawMessage) (map[string]any, *iqError) {
		var in struct {
			ID string `json:"newsletter_id"`
		}
		if json.Unmarshal(variables, &in) != nil || in.ID == "" {
			return nil, badRequest(errors.New("missing variable newsletter_id"))
		}
		ch := s.channelLocked(in.ID)
		switch {
		case ch == nil:
			return mexFailure(field, 404, "Not Found"), nil
		case ch.canPost(d.account) && !follow:
			return mexFailure(field, 405, "Not Allowed"), nil
		case ch.canPost(d.account):
		case follow:
			ch.roles[d.account] = channelFollower
		default:
			delete(ch.roles, d.account)
		}
		return channelData(field, map[string]any{"id": in.ID, "state": map[string]any{"type": "ACTIVE"}}, ch), nil
	}
}

// acceptTerms handles a query that accepts terms of service.
func (s *Server) acceptTerms(d *device, n *node) ([]node, *iqError) {
	notice, _ := stanza.Child(n, "notice")
	if stanza.Text(notice, "id") != channelTerms || stanza.Text(notice, "stage") != "5" {
		return nil, errUnknownIQ
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.channels.acceptedTerms == nil {
		s.channels.acceptedTerms = make(map[*account]bool)
	}
	s.channels.acceptedTerms[d.account] = true
	return nil, nil
}
