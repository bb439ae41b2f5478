package groups

import (
	"crypto/sha256"
	"encoding/json"
	"slices"
	"strings"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/router/api"
	"session-manager/router/internal/rest"
)

// WhatsApp's limits.
const (
	maxSubject     = 100 // characters
	maxDescription = 2048
	maxPeople      = 1023 // per request; a group has at most 1,024 members
)

// groupFields are the settings of a group.
var groupFields = []string{"subject", "description", "announce", "locked", "join_approval", "members_can_add", "disappearing_seconds"}

// groupSettings reads groupFields. null leaves a setting unchanged, except that it deletes the description.
func groupSettings(r *api.Fields) account.GroupSettings {
	const yesOrNo = "true or false"
	set := account.GroupSettings{
		Subject: api.Field[*string](r, "subject", "a string"), Description: api.Field[*string](r, "description", "a string"),
		Announce: api.Field[*bool](r, "announce", yesOrNo), Locked: api.Field[*bool](r, "locked", yesOrNo),
		JoinApproval: api.Field[*bool](r, "join_approval", yesOrNo), MembersAdd: api.Field[*bool](r, "members_can_add", yesOrNo),
		Disappearing: api.Field[*int](r, "disappearing_seconds", "a number of seconds"),
	}
	if set.Subject != nil && (strings.TrimSpace(*set.Subject) == "" || utf8.RuneCountInString(*set.Subject) > maxSubject) {
		r.Fail("subject must be 1 to %d characters", maxSubject)
	}
	if _, ok := r.Raw["description"]; ok && set.Description == nil {
		set.Description = new("")
	}
	if set.Description != nil && utf8.RuneCountInString(*set.Description) > maxDescription {
		r.Fail("description must be at most %d characters", maxDescription)
	}
	if set.Disappearing != nil && !slices.Contains(api.Lifetimes, *set.Disappearing) {
		r.Fail("disappearing_seconds must be 0, 86400, 604800 or 7776000")
	}
	return set
}

// people reads the participants field.
func people(r *api.Fields) []string {
	list := api.Fields{Raw: r.Raw}
	people := list.Texts("participants", maxPeople)
	switch {
	case len(people) > maxPeople:
		r.Fail("%s", list.Problem)
	case len(people) == 0 || list.Problem != "": // other gateways accept objects with an "id", so show the expected form
		r.Fail(`participants must be a list of numbers or JIDs, such as ["5491100000001"]`)
	}
	return people
}

// hashOfRequest returns the hash that compares requests with the same idempotency key.
func hashOfRequest(values any) [sha256.Size]byte {
	encoded, err := json.Marshal(values)
	if err != nil {
		panic(err) // the values were decoded from JSON
	}
	return sha256.Sum256(encoded)
}

// resultBody is the result for one participant.
type resultBody struct {
	Phone  *string     `json:"phone"`
	LID    *string     `json:"lid"`
	OK     bool        `json:"ok"`
	Code   *int        `json:"code"` // WhatsApp's error code
	Reason *string     `json:"reason"`
	Invite *inviteBody `json:"invite"`
}

type inviteBody struct {
	MessageID *string `json:"message_id"`
	OutboxID  string  `json:"outbox_id,omitempty"`
	Expires   *string `json:"expires_at"`
}

func resultsOf(list []account.MemberResult) []resultBody {
	results := make([]resultBody, len(list))
	for i, m := range list {
		results[i] = resultBody{Phone: rest.OrNull(m.Phone), LID: rest.OrNull(m.LID), OK: m.Reason == "", Reason: rest.OrNull(m.Reason)}
		if m.Code != 0 {
			results[i].Code = &m.Code
		}
		if m.Invite != nil {
			results[i].Invite = &inviteBody{rest.OrNull(m.Invite.MessageID), m.Invite.OutboxID, rest.TimeOrNull(m.Invite.Expires)}
		}
	}
	return results
}
