package control

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
)

// This file holds the client's methods for user actions on phones and in groups.

// Write sends a message of any type from a phone and returns its ID.
func (c *Client) Write(ctx context.Context, number string, w phone.SendRequest) (string, error) {
	return c.write(ctx, number, "messages", w)
}

// React adds or removes a phone's reaction to a message.
func (c *Client) React(ctx context.Context, number string, w phone.SendRequest) (string, error) {
	return c.write(ctx, number, "react", w)
}

// Edit changes the text of a phone's own message.
func (c *Client) Edit(ctx context.Context, number string, w phone.SendRequest) (string, error) {
	return c.write(ctx, number, "edit", w)
}

// Revoke deletes a message for everyone.
func (c *Client) Revoke(ctx context.Context, number string, w phone.SendRequest) (string, error) {
	return c.write(ctx, number, "revoke", w)
}

// Vote selects options of a poll.
func (c *Client) Vote(ctx context.Context, number string, w phone.SendRequest) (string, error) {
	return c.write(ctx, number, "vote", w)
}

// Pin pins a message for everyone in its chat.
func (c *Client) Pin(ctx context.Context, number string, w phone.SendRequest) (string, error) {
	return c.write(ctx, number, "pin", w)
}

// Unpin removes a message's pin.
func (c *Client) Unpin(ctx context.Context, number string, w phone.SendRequest) (string, error) {
	return c.write(ctx, number, "unpin", w)
}

// Tap taps a reply button of a message.
func (c *Client) Tap(ctx context.Context, number string, w phone.SendRequest) (string, error) {
	return c.write(ctx, number, "tap", w)
}

// SetReuploadPolicy sets how a phone responds to re-upload requests.
func (c *Client) SetReuploadPolicy(ctx context.Context, number string, r phone.ReuploadPolicy) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "media"), r, nil)
}

// DropMedia deletes the file at a direct path, or all files if the path is empty. It returns the number of files
// deleted.
func (c *Client) DropMedia(ctx context.Context, directPath string) (int, error) {
	var out struct{ Dropped int }
	err := c.call(ctx, http.MethodDelete, "/media?path="+url.QueryEscape(directPath), nil, &out)
	return out.Dropped, err
}

func (c *Client) write(ctx context.Context, number, action string, w phone.SendRequest) (string, error) {
	var out struct{ ID string }
	err := c.call(ctx, http.MethodPost, phonePath(number, action), w, &out)
	return out.ID, err
}

// EnterCode enters a pairing code on a phone and returns the new device's JID.
func (c *Client) EnterCode(ctx context.Context, number, code string) (string, error) {
	var out struct{ Device string }
	err := c.call(ctx, http.MethodPost, phonePath(number, "code"), map[string]string{"code": code}, &out)
	return out.Device, err
}

// Refresh asks an unpaired client for a new secret. The optional code is the one that it displays.
func (c *Client) Refresh(ctx context.Context, number, code string) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "refresh"), map[string]string{"qr": code}, nil)
}

// AddPasskeyPhone registers a phone whose account requires a passkey.
func (c *Client) AddPasskeyPhone(ctx context.Context, number, name string) error {
	return c.call(ctx, http.MethodPost, "/phones", map[string]any{"number": number, "name": name, "passkey": true}, nil)
}

// SignPasskey signs a WebAuthn request with a phone's passkey. The request and response are JSON.
func (c *Client) SignPasskey(ctx context.Context, number string, request json.RawMessage) (resp json.RawMessage, err error) {
	err = c.call(ctx, http.MethodPost, phonePath(number, "passkey"), map[string]any{"request": request}, &resp)
	return resp, err
}

// ShownCode returns the confirmation code that a phone displays during pairing by passkey.
func (c *Client) ShownCode(ctx context.Context, number string) (string, error) {
	var out struct{ Code string }
	err := c.call(ctx, http.MethodGet, phonePath(number, "passkey"), nil, &out)
	return out.Code, err
}

// Block blocks a person on a phone.
func (c *Client) Block(ctx context.Context, number, person string) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "block"), map[string]string{"number": person}, nil)
}

// HideNumber hides a phone's number from all accounts except those in shownTo.
func (c *Client) HideNumber(ctx context.Context, number string, shownTo ...string) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "hide"), map[string]any{"shown_to": shownTo}, nil)
}

// SendToken sends a phone's privacy token to the linked devices of another account.
func (c *Client) SendToken(ctx context.Context, number, to string) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "token"), map[string]string{"to": to}, nil)
}

// SetGroupAddPolicy sets how attempts to add a phone's owner to groups fail.
func (c *Client) SetGroupAddPolicy(ctx context.Context, number string, r server.GroupAddPolicy) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "groups"), r, nil)
}

// Accept accepts the group invitation in a message.
func (c *Client) Accept(ctx context.Context, number, messageID string) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "accept"), map[string]string{"id": messageID}, nil)
}

// Read marks messages as read on a phone and notifies their senders.
func (c *Client) Read(ctx context.Context, number string, r phone.ReadRequest) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "read"), r, nil)
}

// SetGreeting sets a phone's greeting or away message.
func (c *Client) SetGreeting(ctx context.Context, number string, g phone.Greeting) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "greeting"), g, nil)
}

// MarkChat marks a chat as read or unread in a phone's list of chats.
func (c *Client) MarkChat(ctx context.Context, number string, mark phone.ChatMark) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "mark"), mark, nil)
}

// Type sends a typing, recording or paused indicator from a phone.
func (c *Client) Type(ctx context.Context, number string, t phone.Typing) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "typing"), t, nil)
}

// SetOnline opens or closes the app on a phone.
func (c *Client) SetOnline(ctx context.Context, number string, online bool) error {
	state := "offline"
	if online {
		state = "online"
	}
	return c.call(ctx, http.MethodPost, phonePath(number, "presence"), map[string]string{"state": state}, nil)
}

// SetTimer sets a chat's disappearing timer.
func (c *Client) SetTimer(ctx context.Context, number string, t phone.TimerRequest) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "timer"), t, nil)
}

// Call starts a call from a phone.
func (c *Client) Call(ctx context.Context, number string, req phone.CallRequest) (out server.Call, err error) {
	err = c.call(ctx, http.MethodPost, phonePath(number, "call"), req, &out)
	return out, err
}

// PickUp accepts a ringing call.
func (c *Client) PickUp(ctx context.Context, number string, req phone.CallRequest) (out server.Call, err error) {
	err = c.call(ctx, http.MethodPost, phonePath(number, "pickup"), req, &out)
	return out, err
}

// HangUp ends a call, or rejects a ringing one.
func (c *Client) HangUp(ctx context.Context, number string, req phone.CallRequest) (out server.Call, err error) {
	err = c.call(ctx, http.MethodPost, phonePath(number, "hangup"), req, &out)
	return out, err
}

// Calls returns a phone's incoming and outgoing calls.
func (c *Client) Calls(ctx context.Context, number string) (out []server.Call, err error) {
	err = c.call(ctx, http.MethodGet, phonePath(number, "calls"), nil, &out)
	return out, err
}

// AddGroup creates a group and returns its JID.
func (c *Client) AddGroup(ctx context.Context, subject string, numbers []string) (string, error) {
	var out struct{ JID string }
	err := c.call(ctx, http.MethodPost, "/groups", map[string]any{"subject": subject, "members": numbers}, &out)
	return out.JID, err
}

// AddCommunity creates a community on behalf of the phone admin, and returns its JID.
func (c *Client) AddCommunity(ctx context.Context, subject, admin string) (string, error) {
	var out struct{ JID string }
	err := c.call(ctx, http.MethodPost, "/communities", map[string]string{"subject": subject, "admin": admin}, &out)
	return out.JID, err
}

// Group returns a group's current state.
func (c *Client) Group(ctx context.Context, jid string) (out server.GroupInfo, err error) {
	err = c.call(ctx, http.MethodGet, "/groups/"+url.PathEscape(jid), nil, &out)
	return out, err
}

// ChangeGroup applies a member's changes and returns the updated group.
func (c *Client) ChangeGroup(ctx context.Context, jid string, change server.GroupChange) (out server.GroupInfo, err error) {
	err = c.call(ctx, http.MethodPatch, "/groups/"+url.PathEscape(jid), change, &out)
	return out, err
}
