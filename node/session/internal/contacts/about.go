package contacts

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"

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
	client, err := s.conn.CurrentClient()
	if err != nil {
		return s.conn.QueryError(err)
	}
	id := conn.NewRequestID(client)
	resp, err := s.conn.Query(ctx, conn.IQ{Namespace: "usync", Type: "get", Content: []waBinary.Node{{
		Tag:   "usync",
		Attrs: waBinary.Attrs{"sid": id, "index": "0", "last": "true", "mode": "query", "context": "interactive"},
		Content: []waBinary.Node{
			{Tag: "query", Content: []waBinary.Node{{Tag: "status"}}},
			{Tag: "list", Content: []waBinary.Node{{Tag: "user", Attrs: waBinary.Attrs{"jid": p.jid()}, Content: s.tokenNode(ctx, p.jid())}}},
		},
	}}})
	if err != nil {
		return s.conn.QueryError(err)
	}
	if errNode, ok := resp.GetOptionalChildByTag("usync", "result", "status", "error"); ok { // WhatsApp rejected the whole query
		return s.conn.QueryError(&whatsmeow.IQError{Code: errNode.AttrGetter().OptionalInt("code"), ErrorNode: &errNode})
	}
	status, ok := resp.GetOptionalChildByTag("usync", "list", "user", "status")
	if !ok {
		return p.notFoundError()
	}
	attrs := status.AttrGetter()
	code := attrs.OptionalInt("code")
	if errNode, ok := status.GetOptionalChildByTag("error"); ok {
		code = errNode.AttrGetter().OptionalInt("code")
	}
	if c.Hidden = code == 401; c.Hidden {
		return nil
	}
	text, _ := status.Content.([]byte)
	if c.Text = string(text); attrs.OptionalInt("t") > 0 {
		c.Since = time.Unix(int64(attrs.OptionalInt("t")), 0)
	}
	return nil
}
