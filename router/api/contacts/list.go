package contacts

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/node/lib/fold"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// ContactStore holds the contacts that accounts know.
type ContactStore interface {
	// Contacts returns up to limit contacts that follow the address after and satisfy want. next is the cursor for the
	// next page, or "" at the end. A page may be short even if more follow.
	Contacts(
		ctx context.Context, c ownership.Cliente, after string, limit int, want func(*account.KnownContact) bool,
	) (list []account.KnownContact, next string, err error)
	// ContactsAt returns those of the people with these JIDs whose name the account knows.
	ContactsAt(ctx context.Context, c ownership.Cliente, jids []string) ([]account.KnownContact, error)
}

// isAddress matches the cursors of ContactStore.Contacts.
var isAddress = regexp.MustCompile(`^[0-9A-Za-z.:@_-]{0,200}$`)

var isPersonJID = regexp.MustCompile(`^[0-9]+@(s\.whatsapp\.net|lid)$`)

// maxQuery limits the length of a search text, in characters.
const maxQuery = 100

// knownContactBody is the JSON form of a stored contact.
type knownContactBody struct {
	Phone        *string `json:"phone"` // digits
	LID          *string `json:"lid"`
	JID          string  `json:"jid"` // address to send messages to
	Name         *string `json:"name"`
	PushName     *string `json:"push_name"`
	BusinessName *string `json:"business_name"`
}

// ListContacts handles GET /contacts, which lists the account's stored contacts.
func (h *handler) ListContacts(ctx context.Context, req *call.Request) call.Response {
	limit, _, err := rest.Page(req, false)
	after := req.Arg("cursor")
	switch {
	case err != nil:
		return rest.RejectError(h.api.Log, req, err)
	case !isAddress.MatchString(after):
		return rest.RejectError(h.api.Log, req, rest.InvalidError("cursor must be the next_cursor of a previous response"))
	case utf8.RuneCountInString(req.Arg("q")) > maxQuery:
		return rest.RejectError(h.api.Log, req, rest.InvalidError("q must be at most 100 characters"))
	}
	return h.readStores(ctx, req, func(stores Stores) (any, error) {
		list, next, err := contactsPage(ctx, req, stores.Contacts, after, limit)
		contacts := make([]knownContactBody, len(list))
		for i, c := range list {
			contacts[i] = knownContactBody{
				rest.OrNull(c.Phone), rest.OrNull(c.LID), jidOf(c), rest.OrNull(c.Name), rest.OrNull(c.PushName), rest.OrNull(c.BusinessName),
			}
		}
		return struct {
			Contacts []knownContactBody `json:"contacts"`
			Next     *string            `json:"next_cursor"`
		}{contacts, rest.OrNull(next)}, err
	})
}

func jidOf(c account.KnownContact) string { return PersonOf(c.Person).JID }

// contactsPage returns a page of the contacts that a request asks for, and the cursor of the next page.
func contactsPage(
	ctx context.Context, req *call.Request, store ContactStore, after string, limit int,
) (list []account.KnownContact, next string, err error) {
	if q := req.Arg("q"); isPersonJID.MatchString(q) {
		list, err = store.ContactsAt(ctx, req.Cliente, []string{q})
		return slices.DeleteFunc(list, func(c account.KnownContact) bool { return !req.AllowsChat(jidOf(c)) }), "", err
	}

	query := fold.ParseQuery(req.Arg("q"))
	matches := func(c *account.KnownContact) bool { return query.Matches(c.Phone, c.Name, c.PushName, c.BusinessName) }
	if req.Chats == nil {
		return store.Contacts(ctx, req.Cliente, after, limit, matches)
	}
	// The store's cursor is the address of any contact, which a key that is limited to chats must not see. Such a key has few contacts, so
	// they are all read, and divided into pages here.
	want := func(c *account.KnownContact) bool {
		return req.AllowsChat(jidOf(*c)) && jidOf(*c) > after && matches(c)
	}
	for more := true; more; more = next != "" {
		var found []account.KnownContact
		if found, next, err = store.Contacts(ctx, req.Cliente, next, len(req.Chats), want); err != nil {
			return nil, "", err
		}
		list = append(list, found...)
	}
	slices.SortFunc(list, func(a, b account.KnownContact) int { return strings.Compare(jidOf(a), jidOf(b)) })
	if len(list) > limit {
		return list[:limit], jidOf(list[limit-1]), nil
	}
	return list, "", nil
}
