package mcp

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/node/ownership"
)

// pageEnd holds the fields that follow the items of a page, both in the API and in results.
type pageEnd struct {
	Next     string `json:"next_cursor,omitempty"`
	Indexing bool   `json:"indexing,omitempty"` // older messages may be missing
}

// messageList is the result of the tools that return messages.
type messageList struct {
	Notice   string    `json:"notice"`
	Now      string    `json:"now,omitempty"`
	Messages []message `json:"messages"`
	pageEnd
	WaitCursor  string `json:"wait_cursor,omitempty"`
	StoredSince string `json:"stored_since,omitempty"`
}

type storedPage struct {
	Messages []storedMessage
	pageEnd
}

type accountInfo struct {
	State string `json:"state"`
	Phone string `json:"phone,omitempty"`
	Name  string `json:"name,omitempty"`
	Label string `json:"label,omitempty"`
}

type storedAccount struct {
	ID ownership.Cliente `json:"cliente_id"`
	accountInfo
}

func (c *toolCall) listAccounts(context.Context) (any, error) {
	var page struct {
		Sessions []storedAccount
		pageEnd
	}
	var err error
	if g := c.req.Grant; g == nil || g.All {
		err = c.getPage("GET /sessions", &page)
	} else {
		page.Sessions, page.Next, err = c.accountsAmong(g.Clientes)
	}
	type item struct {
		ID ownership.Cliente `json:"account"`
		accountInfo
	}
	items := make([]item, len(page.Sessions))
	for i, s := range page.Sessions {
		items[i] = item(s)
	}
	var advice string
	if len(items) == 0 && page.Next == "" && c.args["cursor"] == "" {
		advice = "There is no account yet. The user must link one first; no tool can do that."
	}
	return struct {
		Now      string `json:"now"`
		Accounts []item `json:"accounts"`
		Advice   string `json:"advice,omitempty"`
		pageEnd
	}{now(), items, advice, page.pageEnd}, err
}

// accountsAmong returns a page of those accounts that exist. It serves keys that GET /sessions rejects.
func (c *toolCall) accountsAmong(ids []ownership.Cliente) (found []storedAccount, next string, err error) {
	if cursor := c.args["cursor"]; cursor != "" {
		first, err := strconv.Atoi(cursor)
		if err != nil || first < 0 || first > len(ids) {
			return nil, "", invalid("cursor must be the next_cursor of a previous result")
		}
		ids = ids[first:]
	}
	if len(ids) > defaultLimit {
		ids, next = ids[:defaultLimit], strconv.FormatInt(c.args.integer("cursor", 0)+defaultLimit, 10)
	}
	for _, c.account = range ids {
		var one storedAccount
		if err := c.get("GET /session", &one); err == nil {
			found = append(found, one)
		} else if !hasCode(err, codes.SessionNotFound) {
			return nil, "", err
		}
	}
	return found, next, nil
}

func (c *toolCall) listChats(ctx context.Context) (any, error) {
	var page struct {
		Chats []struct {
			Chat, Name string
			Unread     int
			Last       storedMessage `json:"last_message"`
			Previous   string        `json:"account_phone"`
		}
		pageEnd
	}
	err := c.getPage("GET /chats", &page, "q", c.args["query"], "unread", c.args["unread"], "calls", "true")
	if err != nil {
		return nil, err
	}

	type item struct {
		Chat   string  `json:"chat"`
		Name   string  `json:"name,omitempty"`
		Unread int     `json:"unread,omitempty"`
		Last   message `json:"last_message"`

		Previous string `json:"previous_account_phone,omitempty"`
	}
	items := make([]item, len(page.Chats))
	for i, chat := range page.Chats {
		items[i] = item{chat.Chat, shorten(chat.Name, maxName), chat.Unread, chat.Last.view(maxPreview), chat.Previous}
	}

	since, err := c.storedSince(ctx)
	return struct {
		Notice string `json:"notice"`
		Chats  []item `json:"chats"`
		pageEnd
		StoredSince string `json:"stored_since"`
	}{notice, items, page.pageEnd, since}, err
}

func (c *toolCall) readChat(ctx context.Context) (any, error) {
	if id := c.args["message_id"]; id != "" {
		m, err := c.message(id, c.args["chat"])
		if err != nil {
			return nil, err
		}
		return messageList{Notice: notice, Messages: c.views([]storedMessage{m}, wholeText)}, nil
	}
	// The cursor is taken first. A message that arrives in between then appears twice, instead of never.
	var at cursor
	var cursorErr error
	isLatest := c.args["cursor"] == "" // after an older page, a new cursor would skip messages that the model hasn't seen
	if isLatest {
		at, cursorErr = c.endOfLog(ctx)
	}
	var page storedPage
	if err := cmp.Or(c.getPage("GET /chats/{chat}/messages", &page, "chat", c.args["chat"], "calls", "true"), cursorErr); err != nil {
		return nil, err
	}
	slices.Reverse(page.Messages)
	result := messageList{Notice: notice, Now: now(), Messages: c.views(page.Messages, maxText), pageEnd: page.pageEnd}
	if isLatest {
		result.WaitCursor = at.String()
	}

	var err error
	result.StoredSince, err = c.storedSince(ctx)
	return result, err
}

// storedSince returns the time before which the call's chat has no stored messages, or else the chats that the key may read. It checks no
// permission, so a nested request must have read those chats first.
func (c *toolCall) storedSince(ctx context.Context) (_ string, err error) {
	var chats []string
	if chat := c.args["chat"]; chat != "" {
		if chats, err = c.Chat(chat); err != nil {
			return "", failureOf(c.req.Reject(codes.InvalidRecipient, err.Error()))
		}
	} else if c.req.Grant != nil {
		for _, jid := range c.req.Grant.Chats {
			chats = append(chats, address.Chat{jid}.WithForms()...)
		}
	}

	since, err := c.StoredSince(ctx, c.account, chats)
	if err != nil {
		return "", temporary(codes.StoreUnavailable)
	}
	return since.UTC().Format(time.RFC3339), nil
}

// message returns a message in its current state. chat is optional.
func (c *toolCall) message(id, chat string) (m storedMessage, err error) {
	err = c.get("GET /messages/{id}", &m, "id", id, "chat", chat)
	return m, err
}

func (c *toolCall) searchMessages(ctx context.Context) (any, error) {
	var page storedPage
	a := c.args
	err := c.getPage("GET /messages", &page, "q", a["query"], "match", "prefix",
		"chat", a["chat"], "since", a["since"], "until", a["until"])
	if err != nil {
		return nil, err
	}

	since, err := c.storedSince(ctx)
	return messageList{Notice: notice, Messages: c.views(page.Messages, maxText), pageEnd: page.pageEnd, StoredSince: since}, err
}

func (c *toolCall) findContact(context.Context) (any, error) {
	var page struct {
		Contacts []struct {
			JID, Name string
			Profile   string `json:"push_name"`
			Business  string `json:"business_name"`
		}
		pageEnd
	}
	err := c.getPage("GET /contacts", &page, "q", c.args["query"])
	type item struct {
		Chat     string `json:"chat"`
		Name     string `json:"name,omitempty"`
		Profile  string `json:"profile_name,omitempty"`
		Business string `json:"business_name,omitempty"`
	}
	items := make([]item, len(page.Contacts))
	for i, p := range page.Contacts {
		items[i] = item{p.JID, shorten(p.Name, maxName), shorten(p.Profile, maxName), shorten(p.Business, maxName)}
	}
	return struct {
		Notice   string `json:"notice"`
		Contacts []item `json:"contacts"`
		pageEnd
	}{notice, items, page.pageEnd}, err
}

func (c *toolCall) listGroups(context.Context) (any, error) {
	var page struct {
		Groups []struct {
			ID, Subject, Community string
			IsCommunity            bool `json:"is_community"`
			IsAnnouncements        bool `json:"is_announcement_group"`
			Size                   int
		}
		pageEnd
	}
	err := c.getPage("GET /groups", &page, "exclude", "participants")
	type item struct {
		Chat      string `json:"chat"`
		Name      string `json:"name,omitempty"`
		Size      int    `json:"size,omitempty"`
		Kind      string `json:"kind"`
		Community string `json:"community,omitempty"`
	}
	items := make([]item, len(page.Groups))
	for i, g := range page.Groups {
		kind := "group"
		switch {
		case g.IsCommunity:
			kind = "community"
		case g.IsAnnouncements:
			kind = "announcements"
		}
		items[i] = item{g.ID, shorten(g.Subject, maxName), g.Size, kind, g.Community}
	}
	return struct {
		Notice string `json:"notice"`
		Groups []item `json:"groups"`
		pageEnd
	}{notice, items, page.pageEnd}, err
}
