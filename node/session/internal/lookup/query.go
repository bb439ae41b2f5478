package lookup

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/proto/waVnameCert"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"
)

// Result is WhatsApp's result for one number.
type Result struct {
	Registration
	Err error // a *RejectedError if WhatsApp didn't look this number up
}

// RejectedError is an error inside the response to a lookup.
type RejectedError struct {
	Code    int
	Text    string
	Backoff time.Duration // how long WhatsApp rejects further lookups; 0 if unknown
}

func (r *RejectedError) Error() string {
	return fmt.Sprintf("number query rejected with code %d %s", r.Code, r.Text)
}

// Query returns the stanza that looks up numbers, which are digits including the country code. Unlike a query by JID,
// it also finds other national forms. id must be unique for the client.
func Query(id string, numbers []string) []waBinary.Node {
	users := make([]waBinary.Node, 0, len(numbers))
	for _, n := range numbers {
		users = append(users, waBinary.Node{Tag: "user", Content: []waBinary.Node{
			{Tag: "contact", Content: []byte("+" + n)}, // without the plus, WhatsApp finds no account
		}})
	}
	return usyncQuery(id, users, []waBinary.Node{
		{Tag: "contact", Attrs: waBinary.Attrs{"addressing_mode": "lid"}},
		{Tag: "business", Content: []waBinary.Node{{Tag: "verified_name"}}},
		{Tag: "disappearing_mode"}, // unused, but whatsmeow asks for it
		{Tag: "username"},
	})
}

func usyncQuery(id string, users, protocols []waBinary.Node) []waBinary.Node {
	return []waBinary.Node{{
		Tag:   "usync",
		Attrs: waBinary.Attrs{"sid": id, "index": "0", "last": "true", "mode": "query", "context": "interactive"},
		Content: []waBinary.Node{
			{Tag: "query", Content: protocols},
			{Tag: "list", Content: users},
		},
	}}
}

// Read parses the response to Query and returns the result for each number. A number without a row has no account. Read
// returns a *RejectedError if WhatsApp rejected the whole lookup, which it reports in an otherwise empty result.
func Read(resp *waBinary.Node, numbers []string) (map[string]Result, error) {
	usync, ok := resp.GetOptionalChildByTag("usync")
	if !ok {
		return nil, fmt.Errorf("the number query's response has no usync element")
	}
	if errNode, ok := usync.GetOptionalChildByTag("result", "contact", "error"); ok {
		return nil, parseRejection(&errNode)
	}
	list, ok := usync.GetOptionalChildByTag("list")
	if !ok {
		return nil, fmt.Errorf("the number query's response has no list")
	}
	rows := make(map[string]Result, len(numbers))
	var unlisted Result // for numbers without a row: they have no account, unless a row has failed
	for _, user := range list.GetChildren() {
		contact, ok := user.GetOptionalChildByTag("contact")
		if !ok {
			continue
		}
		// A stanza holds either text or children, so a row with an error doesn't repeat its number.
		if errNode, ok := contact.GetOptionalChildByTag("error"); ok {
			unlisted.Err = parseRejection(&errNode)
			continue
		}
		// Rows come in any order, and may give another address than the query did.
		requested, _, _ := strings.Cut(text(&contact), "@")
		if len(numbers) == 1 && len(list.GetChildren()) == 1 { // the row may have another form of the number, or none
			requested = numbers[0]
		}

		var res Result
		if requested = strings.TrimPrefix(requested, "+"); contact.AttrGetter().OptionalString("type") == "in" {
			res.Registration = parsePerson(&user, requested)
		}
		rows[requested] = res
	}
	found := make(map[string]Result, len(numbers))
	for _, n := range numbers {
		res, ok := rows[n]
		if !ok {
			res = unlisted
		}
		found[n] = res
	}
	return found, nil
}

// parsePerson parses the row of a number that has an account.
func parsePerson(user *waBinary.Node, requested string) Registration {
	p := Registration{Phone: requested}
	attrs := user.AttrGetter()
	for _, jid := range []types.JID{attrs.OptionalJIDOrEmpty("jid"), attrs.OptionalJIDOrEmpty("pn_jid")} {
		switch {
		case jid.User == "":
		case jid.Server == types.HiddenUserServer:
			p.LID = jid.User
		case jid.Server == types.DefaultUserServer:
			p.Phone = jid.User
		}
	}
	if name, ok := user.GetOptionalChildByTag("username"); ok {
		p.Username = text(&name)
	}
	if name, ok := user.GetOptionalChildByTag("business", "verified_name"); ok {
		var certificate waVnameCert.VerifiedNameCertificate
		var details waVnameCert.VerifiedNameCertificate_Details
		if proto.Unmarshal([]byte(text(&name)), &certificate) == nil && proto.Unmarshal(certificate.GetDetails(), &details) == nil {
			p.Business = details.GetVerifiedName()
		}
	}
	return p
}

func parseRejection(n *waBinary.Node) *RejectedError {
	attrs := n.AttrGetter()
	code, _ := strconv.Atoi(attrs.OptionalString("code"))
	backoff, _ := strconv.Atoi(attrs.OptionalString("backoff"))
	return &RejectedError{Code: code, Text: attrs.OptionalString("text"), Backoff: time.Duration(max(backoff, 0)) * time.Second}
}

func text(n *waBinary.Node) string {
	b, _ := n.Content.([]byte)
	return string(b)
}
