package cluster

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"session-manager/node/ownership"
)

// OutboxMessage is a text for the outbox. Zero fields are left out of the request.
type OutboxMessage struct {
	To        string    `json:"to"`
	Text      string    `json:"message"`
	SendAt    time.Time `json:"send_at,omitzero"`
	ExpiresAt time.Time `json:"expires_at,omitzero"`
	Tag       string    `json:"tag,omitempty"`
	Key       string    `json:"-"` // the Idempotency-Key
}

// OutboxItem is an item as the outbox routes return it. Null strings are empty.
type OutboxItem struct {
	ID, State, To, Tag string
	CreatedAt          time.Time `json:"created_at"`
	SendAt             time.Time `json:"send_at"`
	ExpiresAt          time.Time `json:"expires_at"`
	WaitingFor         string    `json:"waiting_for"`
	MessageID          string    `json:"message_id"`
	Error              *struct{ Code, Message string }
	Content            *struct{ Type, Text, Caption, Filename string }
	AckName            string `json:"ack_name"`
	Warning            string
}

// Enqueue adds a text to the outbox without retrying.
func (c *Client) Enqueue(ctx context.Context, cliente ownership.Cliente, m OutboxMessage) (OutboxItem, error) {
	return c.EnqueueBody(ctx, cliente, m, m.Key)
}

// EnqueueBody posts any JSON body to the outbox. key is the optional Idempotency-Key.
func (c *Client) EnqueueBody(ctx context.Context, cliente ownership.Cliente, body any, key string) (out OutboxItem, err error) {
	_, err = c.call(ctx, request{method: http.MethodPost, path: "/outbox", cliente: cliente, body: body, key: key, into: &out})
	return out, err
}

// OutboxItem returns one item.
func (c *Client) OutboxItem(ctx context.Context, cliente ownership.Cliente, id string) (out OutboxItem, err error) {
	_, err = c.call(ctx, request{method: http.MethodGet, path: "/outbox/" + id, cliente: cliente, into: &out})
	return out, err
}

// OutboxFilter selects items. Empty fields match all items.
type OutboxFilter struct{ State, Tag string }

// pageSize is the number of entries that the client requests per page.
const pageSize = 100

// OutboxItems returns the matching items of all pages, oldest first.
func (c *Client) OutboxItems(ctx context.Context, cliente ownership.Cliente, f OutboxFilter) ([]OutboxItem, error) {
	query := url.Values{"limit": {strconv.Itoa(pageSize)}}
	if f.State != "" {
		query.Set("state", f.State)
	}
	if f.Tag != "" {
		query.Set("tag", f.Tag)
	}
	var all []OutboxItem
	for {
		var page struct {
			Items []OutboxItem
			Next  string `json:"next_cursor"`
		}
		if _, err := c.call(ctx, request{method: http.MethodGet, path: "/outbox?" + query.Encode(), cliente: cliente, into: &page}); err != nil {
			return nil, err
		}
		all = append(all, page.Items...)
		if page.Next == "" {
			return all, nil
		}
		query.Set("cursor", page.Next)
	}
}

// CancelItem cancels an item. If its message may have been sent, the error is an APIError with status 409.
func (c *Client) CancelItem(ctx context.Context, cliente ownership.Cliente, id string) (out OutboxItem, err error) {
	_, err = c.call(ctx, request{method: http.MethodDelete, path: "/outbox/" + id, cliente: cliente, into: &out})
	return out, err
}

// CancelTag cancels the queued items that have a tag, and returns their number.
func (c *Client) CancelTag(ctx context.Context, cliente ownership.Cliente, tag string) (int, error) {
	var out struct{ Canceled int }
	_, err := c.call(ctx, request{method: http.MethodDelete, path: "/outbox?tag=" + url.QueryEscape(tag), cliente: cliente, into: &out})
	return out.Canceled, err
}

// OptOut is a person who must get no messages from an account. Null strings are empty.
type OptOut struct {
	Phone, LID, Source string
	CreatedAt          time.Time `json:"created_at"`
}

// OptOuts returns the opt-outs of all pages.
func (c *Client) OptOuts(ctx context.Context, cliente ownership.Cliente) ([]OptOut, error) {
	query := url.Values{"limit": {strconv.Itoa(pageSize)}}
	var all []OptOut
	for {
		var page struct {
			OptOuts []OptOut `json:"opt_outs"`
			Next    string   `json:"next_cursor"`
		}
		path := "/opt-outs?" + query.Encode()
		if _, err := c.call(ctx, request{method: http.MethodGet, path: path, cliente: cliente, into: &page}); err != nil {
			return nil, err
		}
		all = append(all, page.OptOuts...)
		if page.Next == "" {
			return all, nil
		}
		query.Set("cursor", page.Next)
	}
}

// AddOptOut adds a number to the opt-outs.
func (c *Client) AddOptOut(ctx context.Context, cliente ownership.Cliente, number string) (out OptOut, err error) {
	_, err = c.call(ctx, request{method: http.MethodPut, path: "/opt-outs/" + url.PathEscape(number), cliente: cliente, into: &out})
	return out, err
}

// RemoveOptOut removes a number from the opt-outs.
func (c *Client) RemoveOptOut(ctx context.Context, cliente ownership.Cliente, number string) error {
	return c.Command(ctx, http.MethodDelete, "/opt-outs/"+url.PathEscape(number), cliente)
}

// Limits is the response to GET /session/limits. Null fields are nil.
type Limits struct {
	SendPaceMS   int `json:"send_pace_ms"`
	OutboxPaceMS int `json:"outbox_pace_ms"`
	NewChats     struct {
		Allowed, Used *int
		NextAt        *time.Time `json:"next_at"`
		PausedUntil   *time.Time `json:"paused_until"`
	} `json:"new_chats"`
	Quota *struct {
		Total       *int
		Used        int
		Status      string
		CycleEndsAt *time.Time `json:"cycle_ends_at"`
	}
	Lock *struct {
		Active bool
		Type   string
		Until  *time.Time
	}
	CheckedAt *time.Time `json:"checked_at"`
}

// Limits returns the sending limits of an account.
func (c *Client) Limits(ctx context.Context, cliente ownership.Cliente) (out Limits, err error) {
	_, err = c.call(ctx, request{method: http.MethodGet, path: "/session/limits", cliente: cliente, into: &out})
	return out, err
}

// PatchSettings changes the named settings of an account, such as outbox_pace_ms.
func (c *Client) PatchSettings(ctx context.Context, cliente ownership.Cliente, settings map[string]any) error {
	_, err := c.call(ctx, request{method: http.MethodPatch, path: "/session/settings", cliente: cliente, body: settings})
	return err
}
