package endtoend_test

import (
	"bufio"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/samples"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// secretWord is part of every text, name and file that a limited key must not reveal.
const secretWord = "classified"

// chatKeyFixture is an account with allowed and forbidden chats, and a key that is limited to the allowed ones: Ana's chat and openGroup.
// Eva's chat and closedGroup are forbidden. Ana is a member of both groups. Every text has the word "parcel", so that one search finds all.
type chatKeyFixture struct {
	*fixture
	c                      ownership.Cliente
	own, eva               string
	openGroup, closedGroup string
	operatorKey, key       string
	nodes                  []*cluster.Node // the owner, and a node that forwards to it
	secrets                []string        // texts that give away a forbidden chat

	anaText, anaPicture          string // message IDs in Ana's chat
	evaText, evaPicture, ownText string // message IDs in Eva's chat
	groupText, groupPicture      string // IDs of Ana's messages in closedGroup
}

var openPicture, secretPicture = samples.JPEG(64, 48, 40), samples.JPEG(48, 64, 200)

func sha256Hex(data []byte) string { return fmt.Sprintf("%x", sha256.Sum256(data)) }

func lidOf(number string) string { return server.LIDOf(number) + "@lid" }

// startChatKeyFixture starts a private cluster, because the shared ones don't check keys. Its nodes may fetch private addresses, so that
// only the key's limit keeps them from a test's server.
func startChatKeyFixture(t *testing.T, flags ...string) *chatKeyFixture {
	t.Helper()
	base, operatorKey := startClusterWithKeys(t, 2, append(flags, cluster.FilesPrivate, cluster.AllowPrivate)...)
	f := &chatKeyFixture{fixture: base, c: 51, own: cluster.NumberOf(51), operatorKey: operatorKey}
	operator := f.Client()
	operator.APIKey = operatorKey
	for _, n := range f.Nodes() {
		f.must(operator.WaitMember(waitCtx(t), n.Name(), true))
	}
	status, err := cluster.Pair(waitCtx(t), operator, f.Emulator, f.c, f.own)
	f.must(err)
	if f.nodes = slices.Clone(f.Nodes()); f.nodes[0].Name() != status.Owner {
		slices.Reverse(f.nodes)
	}

	f.ana, f.eva = "5491133330001", "5491133330002"
	for number, name := range map[string]string{f.ana: "Ana", f.eva: "Eva " + secretWord} {
		_, err = f.Emulator.AddPhone(waitCtx(t), number, name, withoutNine(number))
		f.must(err)
	}
	f.openGroup, err = f.Emulator.AddGroup(waitCtx(t), "open", []string{f.own, f.ana})
	f.must(err)
	f.closedGroup, err = f.Emulator.AddGroup(waitCtx(t), secretWord, []string{f.own, f.ana, f.eva})
	f.must(err)

	open := phone.SendRequest{To: f.own, Type: "image", Caption: "parcel", File: &phone.Attachment{Data: openPicture}}
	secret := phone.SendRequest{To: f.own, Type: "image", Caption: "parcel " + secretWord, File: &phone.Attachment{Data: secretPicture}}
	f.anaText, f.anaPicture = f.write(f.ana, phone.SendRequest{To: f.own, Text: "parcel for Ana"}), f.write(f.ana, open)
	f.write(f.ana, phone.SendRequest{To: f.openGroup, Text: "parcel for all"})
	f.evaText, f.evaPicture = f.write(f.eva, phone.SendRequest{To: f.own, Text: secret.Caption}), f.write(f.eva, secret)
	secret.To = f.closedGroup
	f.groupText, f.groupPicture = f.write(f.ana, phone.SendRequest{To: f.closedGroup, Text: secret.Caption}), f.write(f.ana, secret)
	f.ownText = stringField(t, f.asOperator("POST", "/send", object{"to": f.eva, "message": secret.Caption}), "message_id")

	f.secrets = []string{
		secretWord, f.eva[3:], server.LIDOf(f.eva), strings.TrimSuffix(f.closedGroup, "@g.us"),
		string(secretPicture), sha256Hex(secretPicture), f.evaText, f.evaPicture, f.ownText, f.groupText, f.groupPicture, `"sent_by":"`,
	}
	f.useKey("assistant", []ownership.Cliente{f.c}, f.ana, f.openGroup)
	return f
}

// useKey creates a key that is limited to chats, and makes it the fixture's key.
func (f *chatKeyFixture) useKey(name string, accounts any, chats ...string) {
	f.t.Helper()
	f.key = stringField(f.t, f.asOperator("POST", "/keys", object{"name": name, "clientes": accounts, "chats": chats}), "key")
	for _, n := range f.nodes {
		testwait.Eventually(f.t, "the node to accept the key", func() bool {
			status, _ := f.call(n, "GET", "/key", nil)
			return status == http.StatusOK
		})
	}
}

// write makes a phone write a message, and returns its ID once the account has stored it.
func (f *chatKeyFixture) write(from string, w phone.SendRequest) string {
	f.t.Helper()
	id, err := f.Emulator.Write(waitCtx(f.t), from, w)
	f.must(err)
	f.waitAcked(f.c, id)
	return id
}

// rawBody is a request body that is sent as it is.
type rawBody struct{ contentType, text string }

func rawJSON(format string, args ...any) rawBody {
	return rawBody{"application/json", fmt.Sprintf(format, args...)}
}

// newRequest returns a request for the account, and the text of its body. body is nil, a rawBody, or a value to encode as JSON.
func (f *chatKeyFixture) newRequest(n *cluster.Node, key, method, path string, body any) (*http.Request, string) {
	f.t.Helper()
	raw, isRaw := body.(rawBody)
	if !isRaw && body != nil {
		text, err := json.Marshal(body)
		f.must(err)
		raw = rawJSON("%s", text)
	}
	request, err := http.NewRequestWithContext(waitCtx(f.t), method, n.URL()+path, strings.NewReader(raw.text))
	f.must(err)
	request.Close = true
	request.Header.Set("X-API-Key", key)
	request.Header.Set("X-Cliente-Id", f.c.String())
	request.Header.Set("Accept", "application/json, text/event-stream")
	if body != nil {
		request.Header.Set("Content-Type", raw.contentType)
	}
	return request, raw.text
}

func (f *chatKeyFixture) roundTrip(request *http.Request) (*http.Response, string) {
	f.t.Helper()
	response, err := http.DefaultClient.Do(request)
	f.must(err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	f.must(err)
	return response, string(text)
}

// asOperator sends a request with a key that has no limit, and returns the body of its successful response.
func (f *chatKeyFixture) asOperator(method, path string, body any) string {
	f.t.Helper()
	request, _ := f.newRequest(f.nodes[0], f.operatorKey, method, path, body)
	response, text := f.roundTrip(request)
	if response.StatusCode >= 300 {
		f.t.Fatalf("%s %s as the operator: %d %s", method, path, response.StatusCode, text)
	}
	return text
}

// call sends a request with the limited key. The test fails if the response has a secret that the request didn't have.
func (f *chatKeyFixture) call(n *cluster.Node, method, path string, body any) (status int, text string) {
	f.t.Helper()
	request, sent := f.newRequest(n, f.key, method, path, body)
	response, text := f.roundTrip(request)
	f.wantNoSecret(fmt.Sprintf("%s %s %.200q at %s", method, path, sent, n.Name()), fmt.Sprint(response.Header, text), path+sent)
	return response.StatusCode, text
}

// wantNoSecret checks that got has no secrets except those in known.
func (f *chatKeyFixture) wantNoSecret(what, got, known string) {
	f.t.Helper()
	if secret := f.secretIn(got, known); secret != "" {
		f.t.Errorf("%s reveals %.40q: %.1000q", what, secret, got)
	}
}

// secretIn returns the first secret that is in text but not in known, or "".
func (f *chatKeyFixture) secretIn(text, known string) string {
	for _, secret := range f.secrets {
		if strings.Contains(text, secret) && !strings.Contains(known, secret) {
			return secret
		}
	}
	return ""
}

// want sends a request with the limited key to each node. It checks the status and that the response has the given texts, and returns the
// last response.
func (f *chatKeyFixture) want(status int, method, path string, body any, texts ...string) (last string) {
	f.t.Helper()
	for _, n := range f.nodes {
		got, text := f.call(n, method, path, body)
		if got != status || slices.ContainsFunc(texts, func(want string) bool { return !strings.Contains(text, want) }) {
			f.t.Errorf("%s %s %v at %s: got %d %.500q, want %d with %.100q", method, path, body, n.Name(), got, text, status, texts)
		}
		last = text
	}
	return last
}

func (f *chatKeyFixture) wantForbidden(method, path string, body any) {
	f.t.Helper()
	f.want(http.StatusForbidden, method, path, body, "FORBIDDEN")
}

// wantRejected is for requests that may be rejected as invalid, as forbidden or as not found.
func (f *chatKeyFixture) wantRejected(method, path string, body any) {
	f.t.Helper()
	for _, n := range f.nodes {
		if status, text := f.call(n, method, path, body); status/100 != 4 {
			f.t.Errorf("%s %s %v at %s: got %d %.500q, want a rejection", method, path, body, n.Name(), status, text)
		}
	}
}

// shownFromAccount returns the account's messages on a phone. It first waits for a new message, which arrives after all earlier ones.
func (f *chatKeyFixture) shownFromAccount(number string) (shown []phone.Message) {
	f.t.Helper()
	const marker = "end of the test"
	id := stringField(f.t, f.asOperator("POST", "/send", object{"to": number, "message": marker}), "message_id")
	testwait.Eventually(f.t, "the last message", func() bool {
		var err error
		shown, err = f.Emulator.Inbox(waitCtx(f.t), number)
		f.must(err)
		return slices.ContainsFunc(shown, func(m phone.Message) bool { return m.ID == id })
	})
	return slices.DeleteFunc(shown, func(m phone.Message) bool { return m.From != f.own || m.ID == id })
}

// wantPhonesUnaffected checks that Ana's phone got no secret from the account, and that Eva's phone has only the operator's message.
func (f *chatKeyFixture) wantPhonesUnaffected() {
	f.t.Helper()
	for _, m := range f.shownFromAccount(f.ana) {
		shown, err := json.Marshal(m)
		f.must(err)
		ids := f.evaText + f.evaPicture + f.ownText + f.groupText + f.groupPicture // a caller can quote any ID that it knows
		f.wantNoSecret("Ana's phone", string(shown), ids)
	}
	for _, m := range f.shownFromAccount(f.eva) {
		if m.ID != f.ownText || m.Edited || m.Revoked || m.Reactions != nil || m.Pin != nil {
			f.t.Errorf("Eva's phone shows %+v", m)
		}
	}
}

// openStream opens an event stream with the limited key. The function that it returns reads the stream up to an event that contains a
// text, checks each line for secrets, and returns what it has read.
func (f *chatKeyFixture) openStream(n *cluster.Node, path string, header http.Header) (readUntil func(text string) string) {
	f.t.Helper()
	request, _ := f.newRequest(n, f.key, "GET", path, nil)
	for name, values := range header {
		request.Header[name] = values
	}
	response, err := http.DefaultClient.Do(request.WithContext(testCtx(f.t)))
	f.must(err)
	f.t.Cleanup(func() { response.Body.Close() })
	if response.StatusCode != http.StatusOK {
		f.t.Fatalf("GET %s with %v at %s: got %d, want 200", path, header, n.Name(), response.StatusCode)
	}
	lines := bufio.NewScanner(response.Body)
	return func(text string) string {
		f.t.Helper()
		var read strings.Builder
		for lines.Scan() {
			f.wantNoSecret("the event stream of "+n.Name(), lines.Text(), "")
			if read.WriteString(lines.Text() + "\n"); strings.Contains(lines.Text(), text) {
				return read.String()
			}
		}
		f.t.Fatalf("the event stream of %s ended without %q: %v\n%s", n.Name(), text, lines.Err(), &read)
		return ""
	}
}

// stringField returns a field of a JSON object, or "" if it is null or absent.
func stringField(t *testing.T, text, name string) string {
	t.Helper()
	var fields object
	if err := json.Unmarshal([]byte(text), &fields); err != nil {
		t.Fatalf("%v: %q", err, text)
	}
	value, _ := fields[name].(string)
	return value
}
