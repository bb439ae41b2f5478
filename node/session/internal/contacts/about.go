package contacts

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
)

// ReadAbout reads what somebody says about themselves. Errors are those of personNamed, ErrLIDUnknown,
// ErrNoAnswer and a *Refusal.
func (s *Service) ReadAbout(ctx context.Context, c *account.ReadAbout) error {
	p, err := s.personNamed(ctx, c.Of)
	if err != nil {
		return err
	}
	client, err := s.conn.CurrentClient()
	if err != nil {
		return s.conn.QueryError(err)
	}
	id := conn.NewRequestID(client)
	answer, err := s.conn.Query(ctx, conn.IQ{Namespace: "usync", Type: "get", Content: []waBinary.Node{{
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
	if refused, ok := answer.GetOptionalChildByTag("usync", "result", "status", "error"); ok { // WhatsApp has asked nobody
		return s.conn.QueryError(&whatsmeow.IQError{Code: refused.AttrGetter().OptionalInt("code"), ErrorNode: &refused})
	}
	status, ok := answer.GetOptionalChildByTag("usync", "list", "user", "status")
	if !ok {
		return p.unknown()
	}
	says := status.AttrGetter()
	code := says.OptionalInt("code")
	if refused, ok := status.GetOptionalChildByTag("error"); ok {
		code = refused.AttrGetter().OptionalInt("code")
	}
	if c.Hidden = code == 401; c.Hidden {
		return nil
	}
	text, _ := status.Content.([]byte)
	if c.Text = string(text); says.OptionalInt("t") > 0 {
		c.Since = time.Unix(int64(says.OptionalInt("t")), 0)
	}
	return nil
}
