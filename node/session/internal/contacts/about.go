package contacts

import (
	"context"
	"errors"
	"strings"
	"time"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
)

// ReadAbout reads a person's about text. It returns the errors of resolvePerson, ErrLIDUnknown, ErrNoResponse or an
// *account.RejectedError.
func (s *Service) ReadAbout(ctx context.Context, c *account.ReadAbout) error {
	p, err := s.resolvePerson(ctx, c.Of)
	if err != nil {
		return err
	}
	_, err = s.queryAbout(ctx, p, c)
	return err
}

// ReadOwnProfile reads the account's about text, default timer and picture. It bypasses the picture cache, because another node may have
// owned the account when the picture changed.
func (s *Service) ReadOwnProfile(ctx context.Context, profile *account.Profile) error {
	own := person{pn: types.NewJID(s.ownNumber(), types.DefaultUserServer)}
	var about account.ReadAbout
	user, err := s.queryAbout(ctx, own, &about, waBinary.Node{Tag: "disappearing_mode"})
	if err != nil {
		return err
	}
	profile.About, profile.DefaultTimer = about.Text, nil
	if mode, ok := user.GetOptionalChildByTag("disappearing_mode"); ok && usyncErrorCode(mode) == 0 {
		profile.DefaultTimer = new(mode.AttrGetter().OptionalInt("duration"))
	}
	if profile.Picture, err = s.queryPicture(ctx, own.pn, true); errors.Is(err, account.ErrNoPicture) {
		return nil
	}
	return err
}

// queryAbout sets the results of c. It also asks for the given protocols, and returns the person's entry in the response.
func (s *Service) queryAbout(ctx context.Context, p person, c *account.ReadAbout, protocols ...waBinary.Node) (*waBinary.Node, error) {
	client, err := s.conn.CurrentClient()
	if err != nil {
		return nil, s.conn.QueryError(err)
	}
	id := conn.NewRequestID(client)
	resp, err := s.conn.Query(ctx, conn.IQ{Namespace: "usync", Type: "get", Content: []waBinary.Node{{
		Tag:   "usync",
		Attrs: waBinary.Attrs{"sid": id, "index": "0", "last": "true", "mode": "query", "context": "interactive"},
		Content: []waBinary.Node{
			{Tag: "query", Content: append([]waBinary.Node{{Tag: "status"}, {Tag: "text_status"}}, protocols...)},
			{Tag: "list", Content: []waBinary.Node{{Tag: "user", Attrs: waBinary.Attrs{"jid": p.jid()}, Content: s.tokenNode(ctx, p.jid())}}},
		},
	}}})
	if err != nil {
		return nil, s.conn.QueryError(err)
	}
	if errNode, ok := resp.GetOptionalChildByTag("usync", "result", "status", "error"); ok { // WhatsApp rejected the whole query
		return nil, s.conn.QueryError(&whatsmeow.IQError{Code: errNode.AttrGetter().OptionalInt("code"), ErrorNode: &errNode})
	}
	user, found := resp.GetOptionalChildByTag("usync", "list", "user")
	if !found || !readTextStatus(&user, c) && !readStatus(&user, c) {
		return nil, p.notFoundError()
	}
	return &user, nil
}

// readTextStatus reads the about text that current apps write. It returns false if that is missing, hidden, empty or expired.
func readTextStatus(user *waBinary.Node, c *account.ReadAbout) bool {
	status, ok := user.GetOptionalChildByTag("text_status")
	if !ok {
		return false
	}
	attrs := status.AttrGetter()
	text := attrs.OptionalString("text")
	if emoji, ok := status.GetOptionalChildByTag("emoji"); ok {
		text = strings.TrimSpace(emoji.AttrGetter().OptionalString("content") + " " + text)
	}
	since := attrs.OptionalUnixTime("last_update_time")
	lifetime := time.Duration(attrs.OptionalInt("ephemeral_duration_sec")) * time.Second
	if text == "" || lifetime > 0 && time.Since(since) > lifetime {
		return false
	}
	c.Text, c.Since = text, since
	return true
}

// readStatus reads the about text that older apps write. It returns false if the entry has no such node.
func readStatus(user *waBinary.Node, c *account.ReadAbout) bool {
	status, ok := user.GetOptionalChildByTag("status")
	if !ok {
		return false
	}
	if c.Hidden = usyncErrorCode(status) == 401; !c.Hidden {
		c.Text, c.Since = textOf(status), status.AttrGetter().OptionalUnixTime("t")
	}
	return true
}

// usyncErrorCode returns the error code in the result of one protocol, or 0.
func usyncErrorCode(result waBinary.Node) int {
	if errNode, ok := result.GetOptionalChildByTag("error"); ok {
		result = errNode
	}
	return result.AttrGetter().OptionalInt("code")
}
