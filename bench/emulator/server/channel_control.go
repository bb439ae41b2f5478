package server

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"google.golang.org/protobuf/proto"
)

// NewChannel describes a channel that a phone creates. People are identified by phone number.
type NewChannel struct {
	Owner       string   `json:"owner"`
	Name        string   `json:"name"`
	Description string   `json:"description,omitempty"`
	Admins      []string `json:"admins,omitempty"`
	Followers   []string `json:"followers,omitempty"`
	Reactions   string   `json:"reactions,omitempty"` // all (the default), basic or none
	// Partial adds a GraphQL error to every successful response about the channel, as WhatsApp does if it fails to load one field.
	Partial bool `json:"partial,omitempty"`
	// Deleted gives the channel the state DELETED. WhatsApp still lists such a channel for its followers.
	Deleted bool `json:"deleted,omitempty"`
}

// ChannelInfo is a channel as its owner sees it.
type ChannelInfo struct {
	ID          string        `json:"id"` // JID
	Name        string        `json:"name"`
	Description string        `json:"description"`
	Invite      string        `json:"invite"` // the code of its link
	Owner       string        `json:"owner"`
	Admins      []string      `json:"admins"`
	Followers   []string      `json:"followers"`
	Posts       []ChannelPost `json:"posts"` // oldest first
}

// ChannelPost is a post as followers see it.
type ChannelPost struct {
	ID        string         `json:"id"`
	ServerID  int            `json:"server_id"`
	Text      string         `json:"text"`           // or the file's caption; empty once the post is deleted
	File      string         `json:"file,omitempty"` // the file's direct path
	Reactions map[string]int `json:"reactions"`
}

// NewPost describes a post that the owner writes on the phone.
type NewPost struct {
	Text  string `json:"text"`
	Image []byte `json:"image,omitempty"` // optional; Text becomes its caption
	// Replaces is the server ID of a post to edit. Without Text and Image, that post is deleted.
	Replaces int `json:"replaces,omitempty"`
}

// AddChannel creates a channel. It returns ErrNotFound for an unknown phone, or ErrBadInput.
func (s *Server) AddChannel(in NewChannel) (ChannelInfo, error) {
	reactions := strings.ToUpper(cmp.Or(in.Reactions, "all"))
	if !slices.Contains([]string{"ALL", "BASIC", "NONE"}, reactions) {
		return ChannelInfo{}, fmt.Errorf("%w: reactions: want all, basic or none", ErrBadInput)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	roles := map[*account]string{}
	for _, people := range []struct {
		role    string
		numbers []string
	}{{channelFollower, in.Followers}, {channelAdmin, in.Admins}, {channelOwner, []string{in.Owner}}} {
		for _, number := range people.numbers {
			if s.accounts[number] == nil {
				return ChannelInfo{}, fmt.Errorf("%w: phone %q", ErrNotFound, number)
			}
			roles[s.accounts[number]] = people.role
		}
	}
	ch, err := s.addChannelLocked(s.accounts[in.Owner], in.Name, in.Description)
	if err != nil {
		return ChannelInfo{}, err
	}
	ch.roles, ch.reactions, ch.partial = roles, reactions, in.Partial
	ch.deleted = in.Deleted
	return ch.info(), nil
}

// Channel returns a channel with its posts, or ErrNotFound.
func (s *Server) Channel(jid string) (ChannelInfo, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	ch := s.channelLocked(jid)
	if ch == nil {
		return ChannelInfo{}, fmt.Errorf("%w: channel %q", ErrNotFound, jid)
	}
	return ch.info(), nil
}

// PostToChannel adds, edits or deletes a post, and delivers it to the followers' linked devices. It returns ErrNotFound for an unknown
// channel or post, or ErrBadInput.
func (s *Server) PostToChannel(jid string, in NewPost) (ChannelPost, error) {
	kind, content, err := s.encodePost(in)
	if err != nil {
		return ChannelPost{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	ch := s.channelLocked(jid)
	switch {
	case ch == nil:
		return ChannelPost{}, fmt.Errorf("%w: channel %q", ErrNotFound, jid)
	case in.Replaces == 0 && content == nil:
		return ChannelPost{}, fmt.Errorf("%w: want a text or an image", ErrBadInput)
	case in.Replaces == 0:
		s.sequence++
		return s.addPostLocked(ch, nil, fmt.Sprintf("AC%030X", s.sequence), kind, content).info(), nil
	}
	p := ch.postByServerID(in.Replaces)
	if p == nil {
		return ChannelPost{}, fmt.Errorf("%w: post %d", ErrNotFound, in.Replaces)
	}
	if p.kind, p.content, p.edit, p.editedAt = kind, content, postEdited, time.Now(); content == nil {
		p.edit = postDeleted
	}
	s.deliverPostLocked(ch, nil, p)
	return p.info(), nil
}

// encodePost returns the stanza type and the content of a post, and uploads its image. The content is nil if the post is empty.
func (s *Server) encodePost(in NewPost) (kind string, content []byte, err error) {
	switch {
	case len(in.Image) > 0:
		path, err := s.media.Upload("image", in.Image)
		if err != nil {
			return "", nil, err
		}
		sum := sha256.Sum256(in.Image)
		content, err = proto.Marshal(&waE2E.Message{ImageMessage: &waE2E.ImageMessage{
			DirectPath: &path, FileSHA256: sum[:], FileLength: new(uint64(len(in.Image))), Mimetype: new(http.DetectContentType(in.Image)),
			Caption: &in.Text,
		}})
		return "media", content, err
	case in.Text != "":
		content, err = proto.Marshal(&waE2E.Message{Conversation: &in.Text})
	}
	return "text", content, err
}

func (ch *channel) info() ChannelInfo {
	info := ChannelInfo{
		ID: ch.jid.String(), Name: ch.name, Description: ch.description, Invite: ch.invite, Owner: ch.members(channelOwner)[0],
		Admins: ch.members(channelAdmin), Followers: ch.members(channelFollower), Posts: []ChannelPost{},
	}
	for _, p := range ch.posts {
		info.Posts = append(info.Posts, p.info())
	}
	return info
}

func (p *post) info() ChannelPost {
	var m waE2E.Message
	_ = proto.Unmarshal(p.content, &m) // validated when it was posted
	info := ChannelPost{
		ID: p.id, ServerID: p.serverID, Reactions: p.reactionCounts(), Text: cmp.Or(m.GetConversation(), m.GetExtendedTextMessage().GetText()),
	}
	if f := fileOfPost(&m); f != nil {
		info.File = f.GetDirectPath()
		if captioned, ok := f.(interface{ GetCaption() string }); ok {
			info.Text = captioned.GetCaption()
		}
	}
	return info
}
