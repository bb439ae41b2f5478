package contacts

import (
	"context"
	"errors"
	"fmt"

	waBinary "go.mau.fi/whatsmeow/binary"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/conn"
)

// Block blocks or unblocks a person, and returns their JIDs. Both are idempotent. It returns the errors of resolvePerson, ErrLIDUnknown,
// ErrUnknownOutcome or an *account.RejectedError.
//
// Phones list a blocked person by the addresses in the request, so it omits a phone number that the account doesn't
// know.
func (s *Service) Block(ctx context.Context, c *account.Block) (address.Chat, error) {
	p, err := s.resolvePerson(ctx, c.Who)
	if err != nil {
		return nil, err
	}
	if s.conn.IsOwn(p.jid()) {
		return nil, fmt.Errorf("%w: an account cannot block itself", account.ErrInvalidRecipient)
	}
	item := waBinary.Attrs{"action": "unblock", "jid": p.lid}
	if p.lid.IsEmpty() {
		item["jid"] = p.pn
	}
	if !c.Unblock {
		item["action"] = "block"
		if p.pn.IsEmpty() {
			item["unknown_identifier"] = "true"
		} else {
			item["pn_jid"] = p.pn
		}
	}
	_, err = s.conn.Mutate(ctx, conn.IQ{
		Namespace: "blocklist", Type: "set", Content: []waBinary.Node{{Tag: "item", Attrs: item}},
	})
	var rejection *account.RejectedError
	if errors.As(err, &rejection) && rejection.Code == 404 {
		return nil, p.notFoundError()
	}
	return address.Of(p.pn.String(), p.lid.String()), err
}

// ListBlocked lists the people whom the account has blocked. It fails with ErrNotReady, ErrNoResponse or an
// *account.RejectedError.
func (s *Service) ListBlocked(ctx context.Context, c *account.ListBlocked) error {
	resp, err := s.conn.Query(ctx, conn.IQ{Namespace: "blocklist", Type: "get"})
	if err != nil {
		return s.conn.QueryError(err)
	}
	client, err := s.conn.CurrentClient()
	if err != nil {
		return s.conn.QueryError(err)
	}
	list, _ := resp.GetOptionalChildByTag("list")
	var pairs []wastore.LIDMapping
	c.People = nil
	for _, item := range list.GetChildrenByTag("item") {
		attrs := item.AttrGetter()
		jid, pn := attrs.OptionalJIDOrEmpty("jid"), attrs.OptionalJIDOrEmpty("pn_jid")
		if jid.IsEmpty() {
			continue
		}
		if jid.Server == types.HiddenUserServer && pn.Server == types.DefaultUserServer {
			pairs = append(pairs, wastore.LIDMapping{LID: jid, PN: pn})
		}
		c.People = append(c.People, addr.People(ctx, client).Identify(jid, pn))
	}
	return client.Store.LIDs.PutManyLIDMappings(ctx, pairs)
}
