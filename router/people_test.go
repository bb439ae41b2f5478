package router

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
)

// people are the contacts of every account.
var people = []account.KnownContact{
	{Person: address.Person{Phone: "5491100000001", LID: "1@lid"}, Name: "José Núñez", PushName: "Pepe"},
	{Person: address.Person{Phone: "5511900000002"}, BusinessName: "ÓPTICA SUR"},
	{Person: address.Person{LID: "9@lid"}, PushName: "Анна"},
}

func (b *fakeStore) Contacts(
	_ context.Context, _ ownership.Cliente, after string, limit int, want func(*account.KnownContact) bool,
) (list []account.KnownContact, next string, err error) {
	for _, p := range people {
		switch at := p.Phone + p.LID; {
		case at <= after || !want(&p):
		case len(list) == limit:
			return list, next, nil
		default:
			list, next = append(list, p), at
		}
	}
	return list, "", nil
}

func (b *fakeStore) ContactsAt(_ context.Context, _ ownership.Cliente, jids []string) ([]account.KnownContact, error) {
	return slices.DeleteFunc(slices.Clone(people), func(p account.KnownContact) bool {
		return !slices.Contains(jids, p.Phone+"@s.whatsapp.net")
	}), nil
}

// Any node lists an account's contacts in pages, and searches them by partial names and numbers.
func TestKnownContacts(t *testing.T) {
	t.Parallel()
	w := newFixture()
	r := start(t, w, nil)
	get := func(query string, code int, want string) string {
		t.Helper()
		got := fetch(t, "GET", "http://"+r.public+"/contacts"+query, "", cliente)
		if got.code != code || !strings.Contains(got.body, want) {
			t.Errorf("%s: %d %s, want %d %s", query, got.code, got.body, code, want)
		}
		return got.body
	}
	const jose = `{"phone":"5491100000001","lid":"1@lid","jid":"5491100000001@s.whatsapp.net",` +
		`"name":"José Núñez","push_name":"Pepe","business_name":null}`
	const shop = `{"phone":"5511900000002","lid":null,"jid":"5511900000002@s.whatsapp.net",` +
		`"name":null,"push_name":null,"business_name":"ÓPTICA SUR"}`
	const anna = `{"phone":null,"lid":"9@lid","jid":"9@lid","name":null,"push_name":"Анна","business_name":null}`
	_, rest, _ := strings.Cut(get("?limit=1", 200, `{"contacts":[`+jose+`],"next_cursor":"`), `"next_cursor":"`)
	get("?limit=2&cursor="+strings.TrimSuffix(rest, `"}`), 200, `{"contacts":[`+shop+`,`+anna+`],"next_cursor":null}`)
	for q, want := range map[string]string{
		"jose nu": jose, "JOSÉ": jose, "pep": jose, "+54 9 11": jose, "optica": shop, "11-9000": shop,
		"анна": anna, "nobody": "", "  ": jose + "," + shop + "," + anna,
	} {
		get("?q="+url.QueryEscape(q), 200, `{"contacts":[`+want+`],"next_cursor":null}`)
	}
	get("?limit=0", 400, "limit must be 1 to 500")
	get("?cursor=%00", 400, "cursor must be the next_cursor of a previous response")
	get("?cursor=%FF", 400, "cursor is not valid UTF-8")
	get("?q="+strings.Repeat("a", 101), 400, "q must be at most 100 characters")
	w.known = false
	get("", 404, "SESSION_NOT_FOUND")
}

// peopleSession handles commands about people, or fails with err.
type peopleSession struct {
	*fakeSession
	err error
}

func (s *peopleSession) Do(_ context.Context, command account.Command) error {
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	ana := address.Person{Phone: "5491100000001", LID: "1@lid"}
	switch c := command.(type) {
	case *account.ReadPicture:
		c.Picture = account.PictureLink{URL: "https://pps.whatsapp.net/1", ID: "7", Expires: at}
		return s.handle(fmt.Sprint("picture ", c.Of, " ", c.Full))
	case *account.SetPicture:
		c.PictureID = "8"
		if c.File == nil {
			return s.handle("remove " + c.ID)
		}
		return s.handle(fmt.Sprint("set ", c.ID, " ", c.File.URL, c.File.Size))
	case *account.ReadAbout:
		c.Text, c.Since = "hola", at
		return s.handle("about " + c.Of)
	case *account.Block:
		return s.handle(fmt.Sprint("block ", c.Who, " ", !c.Unblock))
	case *account.ListBlocked:
		c.People = []address.Person{ana, {LID: "2@lid"}}
		return s.handle("blocked")
	}
	return fmt.Errorf("no command %T", command)
}

func (s *peopleSession) handle(command string) error {
	if s.err != nil {
		return s.err
	}
	return s.record(command)
}

// Requests about people reach the owner, and each error maps to its own code.
func TestPictureAboutAndBlockRoutes(t *testing.T) {
	t.Parallel()
	s := &peopleSession{fakeSession: newFakeSession(account.Snapshot{State: account.Ready})}
	w := newFixture()
	w.session = s
	r := start(t, w, nil)
	w.move(51, account.OwnerLocation{Owner: "n1", Mine: true})
	const group = "/groups/120363000000000001@g.us/picture"
	const link = `{"url":"https://pps.whatsapp.net/1","id":"7","expires_at":"2026-01-02T03:04:05.000Z"}`
	for _, c := range []struct {
		method, path, body string
		code               int
		wantText, command  string
	}{
		{"GET", "/contacts/+54%209/picture", "", 200, link, "picture +54 9 false"},
		{"GET", "/contacts/549/picture?size=full", "", 200, link, "picture 549 true"},
		{"GET", "/contacts/549/picture?size=huge", "", 400, "size must be preview or full", ""},
		{"GET", "/contacts/1@g.us/picture", "", 400, "/groups/{id}/picture", ""},
		{"GET", group, "", 200, link, "picture 120363000000000001@g.us false"},
		{"GET", "/groups/549/picture", "", 400, "The group ID must be a JID", ""},
		{"PUT", group, `{"file":{"url":"https://hub/1.png"}}`, 200, `{"id":"8"}`, "set 120363000000000001@g.us https://hub/1.png0"},
		{"PUT", group, `{"file":{"data":"aG9sYQ=="}}`, 200, `{"id":"8"}`, "set 120363000000000001@g.us 4"},
		{"PUT", group, `{"file":{"message_id":"A"}}`, 400, "exactly one of url and data", ""},
		{"PUT", group, `{}`, 400, "file must be", ""},
		{"DELETE", group, "", 204, "", "remove 120363000000000001@g.us"},
		{"GET", "/contacts/549/about", "", 200, `{"about":"hola","changed_at":"2026-01-02T03:04:05.000Z","hidden":false}`, "about 549"},
		{"PUT", "/contacts/549/block", "", 204, "", "block 549 true"},
		{"DELETE", "/contacts/549/block", "", 204, "", "block 549 false"},
		{"GET", "/blocklist", "", 200, `{"contacts":[{"phone":"5491100000001","lid":"1@lid","jid":"5491100000001@s.whatsapp.net"},` +
			`{"phone":null,"lid":"2@lid","jid":"2@lid"}]}`, "blocked"},
	} {
		s.resetCommands()
		got := fetch(t, c.method, "http://"+r.public+c.path, c.body, cliente)
		if got.code != c.code || !strings.Contains(got.body, c.wantText) || s.commandLog() != c.command {
			t.Errorf("%s %s %s: got %d %s with the commands %q", c.method, c.path, c.body, got.code, got.body, s.commandLog())
		}
	}
	s.resetCommands()
	const form = "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.png\"\r\n\r\nhola\r\n--b--\r\n"
	got := fetch(t, "PUT", "http://"+r.public+group, form, cliente, "Content-Type: multipart/form-data; boundary=b")
	if got.code != 200 || s.commandLog() != "set 120363000000000001@g.us 4" {
		t.Errorf("multipart form: got %d %s with the commands %q", got.code, got.body, s.commandLog())
	}
	for err, want := range map[error]string{
		account.ErrNoPicture: "404 PICTURE_NONE", account.ErrPictureHidden: "403 PICTURE_HIDDEN",
		account.ErrNoResponse:    "503 WHATSAPP_UNAVAILABLE",
		account.ErrNotOnWhatsApp: "404 NOT_ON_WHATSAPP", ownership.ErrUnknownOutcome: "504 OUTCOME_UNKNOWN",
		&account.RejectedError{Code: 429, Backoff: 42 * time.Second}: "429 WHATSAPP_RATE_LIMITED",
		account.ErrFileUnsupported:                                   "415 MEDIA_UNSUPPORTED",
	} {
		s.err = err
		got := fetch(t, "PUT", "http://"+r.public+"/contacts/549/block", "", cliente)
		code, name, _ := strings.Cut(want, " ")
		if fmt.Sprint(got.code) != code || !strings.Contains(got.body, `"`+name+`"`) || strings.Contains(got.body, "Idempotency-Key") {
			t.Errorf("%v: %d %s, want %s", err, got.code, got.body, want)
		}
	}
}
