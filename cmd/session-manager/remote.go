package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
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

// requestTimeout limits each request that an operator command makes.
const requestTimeout = 5 * time.Second

// remote holds the flags that select and authenticate to the node that an operator command talks to.
type remote struct {
	URL string `default:"http://127.0.0.1:3001" name:"url" help:"A node's public or trusted address; https where it has a certificate."`
	Key string `env:"SESSION_MANAGER_API_KEY" about:"key"`

	cliente uint64 // sent as X-Cliente-Id, unless 0

	KeyFile string `type:"path" help:"File with the API key." placeholder:"FILE"`
	CA      string `type:"path" name:"ca-file" about:"ca" placeholder:"FILE"`
}

// get sends a GET request for path and decodes the response into result, which may be nil.
func (r remote) get(ctx context.Context, path string, result any) error {
	return r.do(ctx, http.MethodGet, path, nil, result)
}

// do sends one request and decodes the response into result, which may be nil. A status other than 200 is returned as
// an error.
func (r remote) do(ctx context.Context, method, path string, body []byte, result any) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	if u, err := url.Parse(r.URL); err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.Port() != "" &&
		checkHostPort(u.Host) != nil {
		return usageError{fmt.Errorf("--url: %q is not http://HOST:PORT or https://HOST:PORT", r.URL)}
	}
	address := strings.TrimSuffix(r.URL, "/") + path
	request, err := http.NewRequestWithContext(ctx, method, address, bytes.NewReader(body))
	if err != nil {
		return usageError{fmt.Errorf("--url: %w", err)}
	}
	key, err := r.key()
	if err != nil {
		return usageError{err}
	}
	request.Header.Set("User-Agent", account.UserAgent)
	request.Header.Set("Accept", "application/json")
	if r.cliente != 0 {
		request.Header.Set("X-Cliente-Id", strconv.FormatUint(r.cliente, 10))
	}
	if key != "" {
		request.Header.Set("X-API-Key", key)
	}
	tlsConfig, err := r.tlsConfig()
	if err != nil {
		return usageError{fmt.Errorf("--ca-file: %w", err)}
	}
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: tlsConfig, DisableKeepAlives: true}
	response, err := (&http.Client{Transport: transport}).Do(request)
	if errors.Is(err, syscall.ECONNREFUSED) {
		return fmt.Errorf("no node listens at %s: start one, or name another with --url: %w", r.URL, err)
	}
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		var failure struct {
			Message string `json:"message"`
		}
		_ = json.NewDecoder(response.Body).Decode(&failure)
		switch response.StatusCode {
		case http.StatusUnauthorized:
			return fmt.Errorf("%s wants the API key of an operator: give --key-file, or set SESSION_MANAGER_API_KEY", address)
		case http.StatusForbidden:
			return fmt.Errorf("%s does not take this API key here: %s: session-manager keys make --clientes '*,operator' makes one for operators",
				address, failure.Message)
		}
		return fmt.Errorf("%s answers %s: %s", address, response.Status, failure.Message)
	}
	switch result := result.(type) {
	case nil:
		return nil
	case *[]byte: // the body is not JSON
		*result, err = io.ReadAll(response.Body)
		return err
	}
	return json.NewDecoder(response.Body).Decode(result)
}

// AfterApply is a kong hook. It warns if the API key is on the command line, where other users can see it.
func (r remote) AfterApply(app *kong.Kong, ctx *kong.Context) error {
	for _, argument := range ctx.Args {
		if argument == "--key" || strings.HasPrefix(argument, "--key=") {
			fmt.Fprintln(app.Stderr, "session-manager: warning: everybody on this machine who lists its processes can read --key: "+
				"use --key-file, or SESSION_MANAGER_API_KEY")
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
		return "", fmt.Errorf("--key-file: %s holds no API key: want one line", r.KeyFile)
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
		return nil, errors.New("no certificate in " + r.CA)
	}
	return c, nil
}
