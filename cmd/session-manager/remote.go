package main

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/alecthomas/kong"

	"session-manager/node/account"
	"session-manager/node/lib/textfile"
)

const (
	// requestTimeout limits each request that an operator command makes.
	requestTimeout = 5 * time.Second
	// accountTimeout limits a request for an account. A node responds within 25 s, even while the account moves.
	accountTimeout = 30 * time.Second
)

// remote holds the flags that select and authenticate to the node that an operator command talks to.
type remote struct {
	URL string `default:"http://127.0.0.1:3001" name:"url"`
	Key string `env:"SESSION_MANAGER_API_KEY"`

	cliente uint64        // sent as X-Cliente-Id, unless 0
	timeout time.Duration // replaces requestTimeout, unless 0

	KeyFile string `type:"path"`
	CA      string `type:"path" name:"ca-file"`
}

// forAccount returns a client for the account routes, which may wait for an account's owner. An ID of 0 selects no account.
func (r remote) forAccount(id accountID) remote {
	r.cliente, r.timeout = uint64(id), accountTimeout
	return r
}

// get sends a GET request for path and decodes the response into result, which may be nil.
func (r remote) get(ctx context.Context, path string, result any) error {
	return r.do(ctx, http.MethodGet, path, nil, result)
}

// list returns the items on all pages of a collection, whose name is both its path and the response's field.
func (r remote) list(ctx context.Context, collection string, query url.Values) ([]json.RawMessage, error) {
	all := []json.RawMessage{}
	for {
		var page map[string]json.RawMessage
		if err := r.get(ctx, strings.TrimSuffix("/"+collection+"?"+query.Encode(), "?"), &page); err != nil {
			return nil, err
		}
		var items []json.RawMessage
		var cursor string
		if err := errors.Join(json.Unmarshal(page[collection], &items), json.Unmarshal(page["next_cursor"], &cursor)); err != nil {
			return nil, fmt.Errorf("unexpected response from %s: %w", r.URL, err)
		}
		if all = append(all, items...); cursor == "" {
			return all, nil
		}
		query.Set("cursor", cursor)
	}
}

// do is like exchange, for a request with a timeout and without extra headers.
func (r remote) do(ctx context.Context, method, path string, body []byte, result any) error {
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(r.timeout, requestTimeout))
	defer cancel()
	return r.exchange(ctx, method, path, nil, bytes.NewReader(body), result)
}

// exchange sends one request and decodes the response into result, which may be nil.
func (r remote) exchange(ctx context.Context, method, path string, header http.Header, body io.Reader, result any) error {
	response, err := r.open(ctx, method, path, header, body)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	switch result := result.(type) {
	case nil:
		return nil
	case *[]byte: // the body is not JSON
		*result, err = io.ReadAll(response.Body)
		return err
	}
	if err := json.NewDecoder(response.Body).Decode(result); err != nil {
		return fmt.Errorf("unexpected response from %s: %w", r.URL, err)
	}
	return nil
}

// open sends one request. A status other than 2xx is returned as an *apiError. Otherwise the caller must close the response's body.
func (r remote) open(ctx context.Context, method, path string, header http.Header, body io.Reader) (*http.Response, error) {
	if u, err := url.Parse(r.URL); err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.Port() != "" &&
		checkHostPort(u.Host) != nil {
		return nil, usageError{fmt.Errorf("--url: %q is not http://HOST:PORT or https://HOST:PORT", r.URL)}
	}
	request, err := http.NewRequestWithContext(ctx, method, strings.TrimSuffix(r.URL, "/")+path, body)
	if err != nil {
		return nil, usageError{fmt.Errorf("--url: %w", err)}
	}
	key, err := r.key()
	if err != nil {
		return nil, usageError{err}
	}
	request.Header.Set("User-Agent", account.UserAgent)
	request.Header.Set("Accept", "application/json")
	maps.Copy(request.Header, header)
	if r.cliente != 0 {
		request.Header.Set("X-Cliente-Id", strconv.FormatUint(r.cliente, 10))
	}
	if key != "" {
		request.Header.Set("X-API-Key", key)
	}
	tlsConfig, err := r.tlsConfig()
	if err != nil {
		return nil, usageError{fmt.Errorf("--ca-file: %w", err)}
	}
	transport := &http.Transport{
		Proxy: http.ProxyFromEnvironment, TLSClientConfig: tlsConfig, DisableKeepAlives: true, ExpectContinueTimeout: time.Second,
	}
	response, err := (&http.Client{Transport: transport}).Do(request)
	if errors.Is(err, syscall.ECONNREFUSED) {
		return nil, fmt.Errorf("no node is listening at %s; start one or pass --url: %w", r.URL, syscall.ECONNREFUSED)
	}
	if err != nil {
		return nil, err
	}
	if response.StatusCode/100 != 2 {
		defer response.Body.Close()
		return nil, newAPIError(response, path, key != "")
	}
	return response, nil
}

// apiError is an error response from a node.
type apiError struct {
	Code         string `json:"code"`
	Message      string `json:"message"`
	WhatsAppCode int    `json:"whatsapp_code"`

	status    int
	requestID string
	hint      string
}

func newAPIError(response *http.Response, path string, sentKey bool) *apiError {
	e := &apiError{status: response.StatusCode, requestID: response.Header.Get("X-Request-Id")}
	_ = json.NewDecoder(io.LimitReader(response.Body, 1<<20)).Decode(e) // a proxy's error page isn't JSON
	needsOperator := path == "/cluster" || strings.HasPrefix(path, "/owners/") || strings.HasPrefix(path, "/drains/")
	switch {
	case e.status == http.StatusUnauthorized && !sentKey:
		e.hint = "Pass an API key with --key-file or SESSION_MANAGER_API_KEY"
	case e.status == http.StatusForbidden && sentKey && needsOperator:
		e.hint = "Create an operator key with: session-manager keys make --file FILE --name NAME --clientes '*,operator'"
	}
	return e
}

func (e *apiError) Error() string {
	details := strings.TrimSpace(fmt.Sprintf("HTTP %d %s", e.status, e.Code))
	if e.requestID != "" {
		details += ", request " + e.requestID
	}
	text := fmt.Sprintf("%s (%s)", strings.TrimSuffix(cmp.Or(e.Message, http.StatusText(e.status)), "."), details)
	if e.hint != "" {
		text += ". " + e.hint
	}
	return tableCell(text)
}

// AfterApply is a kong hook. It warns if the API key is on the command line, where other users can see it.
func (r remote) AfterApply(app *kong.Kong, ctx *kong.Context) error {
	for _, argument := range ctx.Args {
		if argument == "--key" || strings.HasPrefix(argument, "--key=") {
			fmt.Fprintln(app.Stderr, "session-manager: warning: other users can see --key in the process list; "+
				"use --key-file or SESSION_MANAGER_API_KEY")
			return nil
		}
	}
	return nil
}

// key returns the API key, or "" if there is none. Its errors name the flag.
func (r remote) key() (string, error) {
	if r.KeyFile == "" {
		return r.Key, nil
	}
	text, err := textfile.Read(r.KeyFile)
	if err != nil {
		return "", fmt.Errorf("--key-file: %w", err)
	}
	key := strings.TrimSpace(string(text))
	if key == "" || strings.ContainsAny(key, " \t\r\n") {
		return "", fmt.Errorf("--key-file: %s must contain one line with the API key", r.KeyFile)
	}
	return key, nil
}

func (r remote) tlsConfig() (*tls.Config, error) {
	c := &tls.Config{MinVersion: tls.VersionTLS12}
	if r.CA == "" {
		return c, nil
	}
	text, err := textfile.Read(r.CA)
	if err != nil {
		return nil, err
	}
	c.RootCAs = x509.NewCertPool()
	if !c.RootCAs.AppendCertsFromPEM(text) {
		return nil, errors.New("no certificate found in " + r.CA)
	}
	return c, nil
}
