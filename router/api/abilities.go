package api

import (
	"encoding/json"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/phonenumber"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
)

// sendNeeds returns the abilities that a node must have to handle a request to POST /send. It returns none for a malformed request,
// which every node rejects.
func sendNeeds(req *call.Request) account.Abilities {
	in, err := jsonbody.Object(req.Body)
	markdown, _ := jsonbody.Bool(in["markdown"])
	unlessBotPaused, _ := jsonbody.Bool(in["unless_bot_paused"])
	if markdown || unlessBotPaused { // a node that has an ability has the older ones too
		return account.Bots
	}
	if isMisreadByOlderNodes(in) || string(in["type"]) == autoType {
		return account.Spellings
	}
	if byPerson, _ := jsonbody.Bool(in["by_person"]); byPerson {
		return account.Origins
	}
	if req.File != nil && req.File.Parts != nil { // an older node would take the parts for one file
		return account.RichMessages
	}
	if err != nil {
		return 0
	}
	r := Fields{Raw: in}
	if account.IsChannel(r.Text("to")) {
		return account.Channels
	}
	choices := Field[map[string]json.RawMessage](&r, "choices", "")
	isRich := choices["native"] != nil
	if isTextType(in["type"]) {
		isRich = isRich || wantsPreview(in["link_preview"])
	} else {
		isRich = isRich || in["view_once"] != nil || in["convert"] != nil ||
			slices.Contains([]string{"gif", "video_note", "album"}, r.Text("type"))
	}
	if isRich {
		return account.RichMessages
	}
	return 0
}

// isMisreadByOlderNodes reports whether a node without account.Spellings would send a message wrongly instead of rejecting it.
func isMisreadByOlderNodes(in map[string]json.RawMessage) bool {
	to, _ := jsonbody.Text(in["to"])
	return phonenumber.TrimFraction(to) != to || IsRespelledPreview(in["link_preview"]) ||
		call.CannotSchedule(in) != "" && !jsonbody.IsFutureTime(in["send_at"], time.Now())
}

// reactionNeeds is like sendNeeds, for POST /messages/{id}/reaction.
func reactionNeeds(req *call.Request) account.Abilities {
	if r := ReadFields(req, "chat", "emoji", "sender"); account.IsChannel(r.Text("chat")) {
		return account.Channels
	}
	return 0
}
