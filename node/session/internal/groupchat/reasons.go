package groupchat

import (
	"cmp"
	"slices"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/codes"
)

// Reasons why a change didn't concern somebody, as callers are told.
var (
	alreadyMember = "ALREADY_MEMBER"
	notMember     = "NOT_MEMBER"
	Privacy       = "PRIVACY" // the person's settings, or a block
	leftRecently  = "LEFT_RECENTLY"
	notOnWhatsApp = codes.NotOnWhatsApp.Name
	banned        = codes.Banned.Name
	full          = "FULL"
	requested     = "REQUESTED" // an admin has to let the person in
	owner         = "OWNER"
	Unknown       = "UNKNOWN"
)

// reasons are the meanings of WhatsApp's codes for a person, which depend on the change.
var reasons = map[string]map[int]string{
	"add": {
		401: Privacy, 402: banned, 403: Privacy, 404: notOnWhatsApp, 408: leftRecently, 409: alreadyMember, 419: full, 421: requested,
		451: Privacy, // and no invitation may be made either
	},
	"remove":  {404: notMember, 406: owner},
	"promote": {404: notMember, 406: owner},
	"demote":  {404: notMember, 406: owner},
	"approve": {409: alreadyMember, 419: full},
	"reject":  {409: alreadyMember},
}

// refuse sets the reason why the row in an answer refuses somebody. Without an error in the row it was done.
func refuse(r *account.MemberResult, action string, row *waBinary.Node) {
	if r.Code = row.AttrGetter().OptionalInt("error"); r.Code == 0 {
		return
	}
	r.Reason = cmp.Or(reasons[action][r.Code], Unknown)
	if invitation, ok := row.GetOptionalChildByTag("add_request"); ok {
		attrs := invitation.AttrGetter()
		r.Invite = &account.Invite{Code: attrs.OptionalString("code"), Expires: attrs.OptionalUnixTime("expiration")}
	}
}

// Standing returns who is as a change wanted them that was made before. rows are the nodes in the <group> node of today. Unknown are the
// others: the change was refused for them, or somebody has undone it.
func Standing(
	action string, people []Person, rows []waBinary.Node, someone func(jid, other types.JID) account.Someone,
) []account.MemberResult {
	rows = slices.DeleteFunc(slices.Clone(rows), func(row waBinary.Node) bool {
		isAdmin := row.AttrGetter().OptionalString("type") != ""
		return action == "promote" && !isAdmin || action == "demote" && isAdmin
	})
	results := Results(action, people, rows, someone)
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

// Settle drops the refusals of people who are as the change would have them: an earlier attempt at it has done that.
func Settle(action string, results []account.MemberResult) {
	asWanted := map[string]string{"add": alreadyMember, "remove": notMember}[action]
	for i := range results {
		if r := &results[i]; r.Reason == asWanted {
			r.Code, r.Reason = 0, ""
		}
	}
}
