package call

import (
	"bytes"
	"slices"
	"strings"

	"session-manager/node/account"
	"session-manager/node/address"
)

// readableGroupsArg is the argument that lists the groups that a private reply may quote. It grants access instead of limiting it, so
// a request without it can quote no group.
const readableGroupsArg = "readable_groups"

// SetReadableGroups records in a reply which groups the caller's key may read. Only the node that received the request may call it.
func (req *Request) SetReadableGroups() {
	if req.Action.Flags&AcceptsFile == 0 || !bytes.Contains(req.Body, []byte(`"reply_to"`)) || !req.CanRead() {
		return
	}

	groups := []string{account.AllGroups}
	if req.Grant != nil && req.Grant.Chats != nil {
		groups = slices.DeleteFunc(slices.Clone(req.Grant.Chats), func(jid string) bool { return !address.IsGroup(jid) })
	}
	req.Set(readableGroupsArg, strings.Join(groups, " "))
}

// ReadableGroups returns the value of account.Reference.ReadableGroups that SetReadableGroups has recorded.
func (req *Request) ReadableGroups() []string {
	return slices.Collect(strings.FieldsSeq(req.Arg(readableGroupsArg)))
}
