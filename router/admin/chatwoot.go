package admin

import (
	"cmp"
	"encoding/json"
	"strings"

	"session-manager/node/account"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

// chatwootParams is the field chatwoot of a request. Zero fields are left unchanged.
type chatwootParams struct {
	AccountID int64  `json:"account_id"`
	InboxID   int64  `json:"inbox_id"`
	Token     string `json:"token"`
	Replace   bool   `json:"replace"`
	Language  string `json:"language"`

	HistoryMessages *int  `json:"history_messages"`
	MarkRead        *bool `json:"mark_read"`
	ResumeBot       *bool `json:"resume_bot"`
}

// parseChatwoot decodes the field chatwoot. It returns nil if the field is absent or null.
func parseChatwoot(raw json.RawMessage) (*chatwootParams, error) {
	if jsonbody.IsNull(raw) {
		return nil, nil
	}

	p := new(chatwootParams)
	if err := jsonbody.Decode(raw, p); err != nil {
		return nil, rest.InvalidError(`chatwoot must be an object such as {"account_id":1,"token":"…"}: ` + err.Error())
	}
	return p, nil
}

// chatwootBody is the field chatwoot of a response. It has none of the tokens.
type chatwootBody struct {
	AccountID       int64  `json:"account_id"`
	InboxID         int64  `json:"inbox_id"`
	HistoryMessages int    `json:"history_messages,omitempty"`
	MarkRead        bool   `json:"mark_read,omitempty"`
	ResumeBot       bool   `json:"resume_bot,omitempty"`
	Language        string `json:"language,omitempty"`
}

func chatwootBodyOf(c *account.Chatwoot) chatwootBody {
	return chatwootBody{c.AccountID, c.InboxID, c.HistoryMessages, c.MarkRead, c.ResumeBot, c.Language}
}

// badSignature is the reason of a bridge that rejects its callbacks.
const badSignature = "Agents can't send, because Chatwoot's signatures don't match. If the inbox's secret was reset, save the bridge " +
	`again in the console, or with {"chatwoot":{}}. Otherwise, compare the clocks`

// checkFormatScopes rejects a key that could send or read messages through a bridge or a bucket, but not directly.
func (q *WebhookRequest) checkFormatScopes(w *account.Webhook) error {
	switch {
	case w.Format == account.FormatS3 && !q.HasScope(keys.Read):
		return scopeError{keys.Read, "copying files to a bucket"}
	case w.Format != account.FormatChatwoot:
	case !q.HasScope(keys.Send):
		return scopeError{keys.Send, "a Chatwoot bridge"}
	case w.Chatwoot.HistoryMessages > 0 && !q.HasScope(keys.Read):
		return scopeError{keys.Read, "a Chatwoot bridge with history_messages"}
	}
	return nil
}

// applyChatwoot copies the settings of a bridge to w, whose other fields are up to date. oldURL is its previous URL.
func (p *webhookParams) applyChatwoot(w *account.Webhook, oldURL string) {
	c := &w.Chatwoot
	if w.Format == account.FormatChatwoot {
		c.APIKey = p.grant.Reference()
		c.KeyExpires = cmp.Or(p.grant, new(keys.Grant)).Expires
		if w.URL != oldURL { // the token must not go to an address that was chosen by someone who doesn't know it
			c.Token = ""
		}
	}

	if in := p.chatwoot; in != nil {
		c.AccountID = cmp.Or(in.AccountID, c.AccountID)
		c.InboxID = cmp.Or(in.InboxID, c.InboxID)
		c.Token = cmp.Or(strings.TrimSpace(in.Token), c.Token)
		c.HistoryMessages = *cmp.Or(in.HistoryMessages, &c.HistoryMessages)
		c.MarkRead = *cmp.Or(in.MarkRead, &c.MarkRead)
		c.ResumeBot = *cmp.Or(in.ResumeBot, &c.ResumeBot)
		c.Language = cmp.Or(in.Language, c.Language)
		c.Setup = &account.ChatwootSetup{Replace: in.Replace}
	}
}
