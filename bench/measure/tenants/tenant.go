package tenants

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"session-manager/bench/measure/testbed"
	"session-manager/node/ownership"
)

func joinIDs(ids []ownership.Cliente) string {
	texts := make([]string, len(ids))
	for i, c := range ids {
		texts[i] = c.String()
	}
	return strings.Join(texts, ",")
}

// tenant calls the node with one API key, over connections of its own.
type tenant struct {
	*testbed.Accounts
	key  string
	ids  []ownership.Cliente
	http *http.Client
}

func newTenant(a *testbed.Accounts, key string, ids []ownership.Cliente) *tenant {
	return &tenant{Accounts: a, key: key, ids: ids, http: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 32}}}
}

func (t *tenant) close() { t.http.CloseIdleConnections() }

// account returns the account whose turn it is for the n-th request.
func (t *tenant) account(n int) ownership.Cliente { return t.ids[n%len(t.ids)] }

// recipient returns the phone that an account sends to. It isn't the one that writes to the account, so that messages don't cross.
func (t *tenant) recipient(c ownership.Cliente) string { return t.Friends[int(c-1)%len(t.Friends)] }

// writer returns the phone that writes to an account.
func (t *tenant) writer(c ownership.Cliente) string { return t.recipient(c + 1) }

// apiError is a response with an error status.
type apiError struct {
	status        int
	Code, Message string
}

func (e apiError) Error() string { return fmt.Sprintf("%d %s: %s", e.status, e.Code, e.Message) }

// hasCode reports whether err is a response with the given error code.
func hasCode(err error, code string) bool {
	e, ok := errors.AsType[apiError](err)
	return ok && e.Code == code
}

// object is a JSON object in a request.
type object = map[string]any

// call sends a request with a JSON body, unless body is nil. It decodes the response into into, unless that is nil.
func (t *tenant) call(ctx context.Context, c ownership.Cliente, method, path string, body object, into any) error {
	var text []byte
	if body != nil {
		text, _ = json.Marshal(body) // can't fail: the scenario's bodies hold only strings and numbers
	}
	return t.do(ctx, c, method, path, "application/json", bytes.NewReader(text), into)
}

// sendText sends a text.
func (t *tenant) sendText(ctx context.Context, c ownership.Cliente, text string) error {
	return t.call(ctx, c, http.MethodPost, "/send", object{"to": t.recipient(c), "message": text}, nil)
}

// sendURL sends a document that the node downloads.
func (t *tenant) sendURL(ctx context.Context, c ownership.Cliente, url string) error {
	return t.call(ctx, c, http.MethodPost, "/send", object{"to": t.recipient(c), "type": "document", "file": object{"url": url}}, nil)
}

// upload sends a document in a multipart form.
func (t *tenant) upload(ctx context.Context, c ownership.Cliente, content io.Reader) error {
	const part = "--boundary\r\nContent-Disposition: form-data; name="
	head := part + "\"to\"\r\n\r\n" + t.recipient(c) + "\r\n" + part + "\"type\"\r\n\r\ndocument\r\n" +
		part + "\"file\"; filename=\"file.txt\"\r\n\r\n"
	form := io.MultiReader(strings.NewReader(head), content, strings.NewReader("\r\n--boundary--\r\n"))
	return t.do(ctx, c, http.MethodPost, "/send", "multipart/form-data; boundary=boundary", form, nil)
}

func (t *tenant) do(ctx context.Context, c ownership.Cliente, method, path, contentType string, body io.Reader, into any) error {
	request, err := http.NewRequestWithContext(ctx, method, t.FirstNode().URL()+path, body)
	if err != nil {
		return err
	}
	request.Header = http.Header{"X-Api-Key": {t.key}, "X-Cliente-Id": {c.String()}, "Content-Type": {contentType}}
	response, err := t.http.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode/100 != 2 {
		e := apiError{status: response.StatusCode}
		_ = json.NewDecoder(response.Body).Decode(&e) // the status is enough if the body isn't JSON
		return fmt.Errorf("%s %s: %w", method, path, e)
	}
	if into != nil {
		return json.NewDecoder(response.Body).Decode(into)
	}
	_, err = io.Copy(io.Discard, response.Body)
	return err
}
