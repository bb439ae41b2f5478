package server

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"io"
	"maps"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/media"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/stanza"
)

const (
	firstServerID = 100 // of a channel's first post
	maxPostsPage  = 100
)

// Values of a post's edit attribute.
const (
	postEdited  = "3"
	postDeleted = "8"
)

// basicReactions are the emoji that a channel with the setting BASIC allows.
var basicReactions = []string{"👍", "❤️", "😂", "😮", "😢", "🙏"}

// post is a message in a channel. Posts aren't encrypted.
type post struct {
	id        string // chosen by the author
	serverID  int
	kind      string // the stanza's type: text or media
	at        time.Time
	content   []byte // a waE2E.Message; nil once the post is deleted
	edit      string // empty, postEdited or postDeleted
	editedAt  time.Time
	reactions map[*account]string
}

// postByServerID returns a post, or nil.
func (ch *channel) postByServerID(id int) *post {
	if i := id - firstServerID; i >= 0 && i < len(ch.posts) {
		return ch.posts[i]
	}
	return nil
}

// node returns a post as a <message> without a sender.
func (p *post) node() node {
	n := node{Tag: "message", Attrs: attrs{"id": p.id, "server_id": p.serverID, "type": p.kind, "t": p.at.Unix()}}
	content := []node{{Tag: "plaintext"}}
	if p.content != nil {
		content[0].Content = p.content
	}
	if p.edit != "" {
		n.Attrs["edit"] = p.edit
		content = append(content, node{Tag: "meta", Attrs: attrs{"msg_edit_t": p.editedAt.UnixMilli(), "original_msg_t": p.at.Unix()}})
	}
	n.Content = content
	return n
}

func (p *post) reactionCounts() map[string]int {
	counts := map[string]int{}
	for _, emoji := range p.reactions {
		counts[emoji]++
	}
	return counts
}

// counters returns the children that report a post's reactions and views. Every follower counts as a view.
func (p *post) counters(ch *channel) []node {
	out := []node{{Tag: "views_count", Attrs: attrs{"count": len(ch.members(channelFollower))}}}
	var reactions []node
	counts := p.reactionCounts()
	for _, emoji := range slices.Sorted(maps.Keys(counts)) {
		reactions = append(reactions, node{Tag: "reaction", Attrs: attrs{"code": emoji, "count": counts[emoji]}})
	}
	if reactions != nil {
		out = append(out, node{Tag: "reactions", Content: reactions})
	}
	return out
}

// receiveChannelMessage handles a post or a reaction from a linked device, and acknowledges it.
func (s *Server) receiveChannelMessage(c *conn, d *device, n *node) {
	id, to := stanza.Text(n, "id"), stanza.JID(n, "to")
	isReaction, code := stanza.Text(n, "type") == "reaction", 0
	if !isReaction {
		code = s.checkPost(n) // reads the post's file, so it runs without the lock
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	ack := attrs{"class": "message", "id": id, "from": to, "t": time.Now().Unix()}
	ch := s.channelLocked(to.String())
	switch code = cmp.Or(s.nackLocked(&envelope{sender: d.account, node: n, to: to}), code); {
	case code != 0:
	case ch == nil:
		code = nackNotFound
	case isReaction:
		code = ch.react(d.account, n)
	case !ch.canPost(d.account):
		code = nackForbidden
	default: // it is unknown whether WhatsApp recognizes a repeated ID, so the emulator posts it again
		p := s.addPostLocked(ch, d, id, stanza.Text(n, "type"), stanza.ChildBytes(n, "plaintext"))
		ack["server_id"], ack["t"] = p.serverID, p.at.Unix()
		d.account.sent.Message(referee.Event{Number: d.account.Number, Device: d.pn.String(), Login: c.login, Peer: to.String(), ID: id}, false)
	}
	ev := referee.Event{Number: d.account.Number, Device: d.pn.String(), Login: c.login, Peer: to.String(), ID: id, Code: code}
	switch {
	case code != 0:
		ack["error"], ev.Kind = code, referee.KindMessageFailed
		s.referee.Record(ev)
	case s.losesAckLocked(d):
		ev.Kind = referee.KindLostAck
		s.referee.Record(ev)
		return
	}
	s.ackLocked(c, d, ack)
}

// postedFile is the part of a message that describes its file.
type postedFile interface {
	GetDirectPath() string
	GetFileSHA256() []byte
	GetMediaKey() []byte
}

// fileOfPost returns the file of a message, or nil.
func fileOfPost(m *waE2E.Message) postedFile {
	if wrapped := m.GetDocumentWithCaptionMessage().GetMessage(); wrapped != nil {
		m = wrapped
	}
	for _, f := range []postedFile{
		m.GetImageMessage(), m.GetVideoMessage(), m.GetAudioMessage(), m.GetStickerMessage(), m.GetDocumentMessage(),
	} {
		if f.GetDirectPath() != "" {
			return f
		}
	}
	return nil
}

// checkPost returns the error code for a malformed post, or 0. A file must be unencrypted. If it was uploaded for a channel, the post
// must name the upload's handle; Baileys uploads to the ordinary path, and names none.
func (s *Server) checkPost(n *node) int {
	var m waE2E.Message
	content := stanza.ChildBytes(n, "plaintext")
	switch {
	case stanza.Text(n, "edit") != "":
		return nackUnsupported
	case len(content) == 0 || proto.Unmarshal(content, &m) != nil || stanza.Has(n, "enc") || stanza.Has(n, "participants"):
		return nackBadRequest
	}
	f := fileOfPost(&m)
	switch {
	case len(m.GetExtendedTextMessage().GetMediaKey()) > 0, f != nil && stanza.Text(n, "type") != "media":
		return nackBadRequest
	case f == nil:
		return 0
	case len(f.GetMediaKey()) > 0, media.IsChannelPath(f.GetDirectPath()) && stanza.Text(n, "media_id") != media.Handle(f.GetFileSHA256()):
		return nackBadRequest
	}
	file, err := s.media.Open(f.GetDirectPath())
	if err != nil {
		return nackBadRequest
	}
	defer file.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, file); err != nil || !bytes.Equal(sum.Sum(nil), f.GetFileSHA256()) {
		return nackBadRequest
	}
	return 0
}

// addPostLocked appends a post and delivers it. author is nil for a phone.
func (s *Server) addPostLocked(ch *channel, author *device, id, kind string, content []byte) *post {
	p := &post{
		id: id, serverID: firstServerID + len(ch.posts), kind: kind, at: time.Now(), content: content, reactions: map[*account]string{},
	}
	ch.posts = append(ch.posts, p)
	s.deliverPostLocked(ch, author, p)
	return p
}

// deliverPostLocked sends a post to the linked devices of all followers and admins, except the one that wrote it.
func (s *Server) deliverPostLocked(ch *channel, author *device, p *post) {
	n := stanza.With(p.node(), attrs{"from": ch.jid})
	for a := range ch.roles {
		for _, d := range a.devices {
			if d != author {
				s.deliverLocked(d, n)
			}
		}
	}
}

// react sets or removes an account's reaction. It returns the error code for the ack, or 0.
func (ch *channel) react(by *account, n *node) int {
	reaction, ok := stanza.Child(n, "reaction")
	if !ok {
		return nackBadRequest
	}
	emoji, p := stanza.Text(reaction, "code"), ch.postByServerID(stanza.Number(n, "server_id"))
	switch {
	case (emoji == "") != (stanza.Text(n, "edit") == string(types.EditAttributeSenderRevoke)):
		return nackBadRequest
	case p == nil || p.content == nil:
		return nackNotFound
	case emoji == "":
		delete(p.reactions, by)
	case ch.reactions == "NONE", ch.reactions == "BASIC" && !slices.Contains(basicReactions, emoji):
		return nackForbidden
	default:
		p.reactions[by] = emoji
	}
	return 0
}

// handleChannelQuery returns a page of posts, oldest first. <messages> pages backward and includes the content, whereas
// <message_updates> pages forward and has only the counters. Channels are public, so guests may read them too.
func (s *Server) handleChannelQuery(n *node) ([]node, *iqError) {
	query, withContent := stanza.Child(n, "messages")
	jid := stanza.JID(n, "to")
	if withContent {
		jid = stanza.JID(query, "jid")
	} else if query, _ = stanza.Child(n, "message_updates"); query == nil {
		return nil, errUnknownIQ
	}
	count := min(stanza.Number(query, "count"), maxPostsPage)
	if count <= 0 || withContent && stanza.Text(query, "type") != "jid" {
		return nil, badRequest(errors.New("count or type"))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	ch := s.channelLocked(jid.String())
	if ch == nil {
		return nil, errNoItem
	}
	before, after := stanza.Number(query, "before"), stanza.Number(query, "after")
	posts := slices.DeleteFunc(slices.Clone(ch.posts), func(p *post) bool {
		return before != 0 && p.serverID >= before || p.serverID <= after
	})
	if count = min(count, len(posts)); after != 0 {
		posts = posts[:count]
	}
	var page []node
	for _, p := range posts[len(posts)-count:] {
		item := node{Tag: "message", Attrs: attrs{"server_id": p.serverID}}
		if withContent {
			item = p.node()
		}
		item.Content = append(item.GetChildren(), p.counters(ch)...)
		page = append(page, item)
	}
	out := []node{{Tag: "messages", Attrs: attrs{"jid": ch.jid, "t": time.Now().Unix()}, Content: page}}
	if !withContent {
		out = []node{{Tag: "message_updates", Content: out}}
	}
	return out, nil
}
