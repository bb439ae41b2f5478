// Package chatstate serves the routes for the state that an account shares with its phone: the settings of chats, stars, labels and saved
// contacts. All of them run at the account's owner.
package chatstate

import (
	"crypto/sha256"
	"encoding/json"

	"session-manager/node/account"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

// Routes returns the rows of the route table for chat settings, stars, labels and saved contacts.
func Routes(base *api.Handler) []call.Action {
	const change = call.Slow | call.Idempotent
	const clears = change | call.Audited | call.Replays | call.Sweeping
	h := &handler{base}
	return []call.Action{
		{Name: "chat", Route: "GET /chats/{chat}", Scope: keys.Read, Number: 67, Flags: call.Slow, Owner: h.Chat},
		{Name: "change-chat", Route: "PATCH /chats/{chat}", Scope: keys.Send, Number: 68, Flags: change | call.HasBody, Owner: h.ChangeChat},
		{Name: "clear-chat", Route: "DELETE /chats/{chat}", Scope: keys.Control, Number: 69, Flags: clears, Owner: h.DeleteChat},
		{Name: "clear-chat", Route: "DELETE /chats/{chat}/messages", Scope: keys.Control, Number: 70, Flags: clears,
			Query: "include_starred", Owner: h.ClearChat},
		{Name: "star", Route: "PUT /messages/{id}/star", Scope: keys.Send, Number: 71, Flags: change | call.HasBody, Owner: h.Star},
		{Name: "star", Route: "DELETE /messages/{id}/star", Scope: keys.Send, Number: 72, Flags: change, Query: "chat sender", Owner: h.Unstar},

		{Name: "labels", Route: "GET /labels", Scope: keys.Read, Number: 73, Flags: call.Slow, Query: "limit cursor", Owner: h.Labels},
		{Name: "change-label", Route: "POST /labels", Scope: keys.Send, Number: 74, Flags: change | call.HasBody, Owner: h.CreateLabel},
		{Name: "change-label", Route: "PATCH /labels/{id}", Scope: keys.Send, Number: 75, Flags: change | call.HasBody, Owner: h.ChangeLabel},
		{Name: "change-label", Route: "DELETE /labels/{id}", Scope: keys.Send, Number: 76, Flags: change | call.Sweeping | call.Audited,
			Owner: h.DeleteLabel},
		{Name: "labels", Route: "GET /labels/{id}/chats", Scope: keys.Read, Number: 77, Flags: call.Slow, Query: "limit cursor",
			Owner: h.LabeledChats},
		{Name: "label-chat", Route: "PUT /chats/{chat}/labels/{id}", Scope: keys.Send, Number: 78, Flags: change, Owner: h.AttachLabel},
		{Name: "label-chat", Route: "DELETE /chats/{chat}/labels/{id}", Scope: keys.Send, Number: 79, Flags: change, Owner: h.DetachLabel},

		{Name: "save-contact", Route: "PUT /contacts/{number}", Scope: keys.Send, Number: 80, Flags: change | call.HasBody, Owner: h.SaveContact},
	}
}

type handler struct{ api *api.Handler }

// chatID is the JSON form of a chat's addresses.
type chatID struct {
	Chat  string  `json:"chat"`
	Phone *string `json:"phone"`
	LID   *string `json:"lid"`
}

func chatIDOf(c account.ChatID) chatID {
	return chatID{c.JID, rest.OrNull(c.Phone), rest.OrNull(c.LID)}
}

// optional reads a field that may be absent, but not null. want describes its type in the error message.
func optional[T any](r *api.Fields, name, want string) *T {
	value := api.Field[*T](r, name, want)
	if _, present := r.Raw[name]; present && value == nil {
		r.Fail("%s must be %s", name, want)
	}
	return value
}

// hashOf returns the hash that tells a retry from another request with the same idempotency key.
func hashOf(values ...any) [sha256.Size]byte {
	encoded, err := json.Marshal(values)
	if err != nil {
		panic(err) // the values were decoded from JSON
	}
	return sha256.Sum256(encoded)
}
