package groupchat

import (
	"cmp"
	"slices"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/codes"
)

// Reasons why a change wasn't applied to a person, as the API reports them.
var (
	alreadyMember = "ALREADY_MEMBER"
	notMember     = "NOT_MEMBER"
	Privacy       = "PRIVACY" // the person's settings, or a block
	leftRecently  = "LEFT_RECENTLY"
	NotOnWhatsApp = codes.NotOnWhatsApp.Name
	banned        = codes.Banned.Name
	full          = "FULL"
	requested     = "REQUESTED" // an admin must approve the person
	owner         = "OWNER"
	Unknown       = "UNKNOWN"
)

// reasons maps WhatsApp's error codes for a participant to reasons, by action.
var reasons = map[string]map[int]string{
	"add": {
		401: Privacy, 402: banned, 403: Privacy, 404: NotOnWhatsApp, 408: leftRecently, 409: alreadyMember, 419: full, 421: requested,
		451: Privacy, // an invitation isn't possible either
	},
	"remove":  {404: notMember, 406: owner},
	"promote": {404: notMember, 406: owner},
	"demote":  {404: notMember, 406: owner},
	"approve": {409: alreadyMember, 419: full},
	"reject":  {409: alreadyMember},
}

// setReason sets the code, reason and invitation of r from a participant row. A row without an error means success.
func setReason(r *account.MemberResult, action string, row *waBinary.Node) {
	if r.Code = row.AttrGetter().OptionalInt("error"); r.Code == 0 {
		return
	}
	r.Reason = cmp.Or(reasons[action][r.Code], Unknown)
	if invitation, ok := row.GetOptionalChildByTag("add_request"); ok {
		attrs := invitation.AttrGetter()
		r.Invite = &account.Invite{Code: attrs.OptionalString("code"), Expires: attrs.OptionalUnixTime("expiration")}
	}
}

// CurrentResults returns the results of an earlier change, judged by the group's current state. rows are the children
// of its <group> node. People who aren't in the requested state get the reason Unknown: the change was rejected for
// them, or has been undone.
func CurrentResults(
	action string, people []Candidate, rows []waBinary.Node, personID func(jid, other types.JID) address.Person,
) []account.MemberResult {
	rows = slices.DeleteFunc(slices.Clone(rows), func(row waBinary.Node) bool {
		isAdmin := row.AttrGetter().OptionalString("type") != ""
		return action == "promote" && !isAdmin || action == "demote" && isAdmin
	})
	results := Results(action, people, rows, personID)
	for i := range results {
		switch r := &results[i]; {
		case action != "remove":
		case r.Reason == "":
			r.Reason = Unknown
		case r.Reason == Unknown:
			r.Reason = ""
		}
	}
	return results
}

// IgnoreAlreadyApplied clears the errors of people who are already in the requested state, which an earlier attempt has
// brought about.
func IgnoreAlreadyApplied(action string, results []account.MemberResult) {
	alreadyApplied := map[string]string{"add": alreadyMember, "remove": notMember}[action]
	for i := range results {
		if r := &results[i]; r.Reason == alreadyApplied {
			r.Code, r.Reason = 0, ""
		}
	}
}
