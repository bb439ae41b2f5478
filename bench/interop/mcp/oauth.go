package mcp

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"strings"
	"sync/atomic"

	"session-manager/bench/testkit/cluster"
	"session-manager/router/keys"
)

// The steps of a client. Each is also the index of the node that serves it.
const (
	stepAuthorize = iota
	stepRedeem
	stepRefresh
	stepCall // and discovery
	steps
)

// stepProxy is a reverse proxy that gives each step its own node.
type stepProxy struct {
	path     string // of the public URL
	nodes    []*cluster.Node
	requests [steps]atomic.Int32
}

func (p *stepProxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	path, ok := strings.CutPrefix(r.URL.Path, p.path)
	if !ok && path != "/.well-known/oauth-authorization-server"+p.path { // the manual asks for no other rule
		http.NotFound(w, r)
		return
	}

	body, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	r.Body = io.NopCloser(bytes.NewReader(body))

	step := stepCall
	switch {
	case path == "/oauth/authorize":
		step = stepAuthorize
	case bytes.Contains(body, []byte("grant_type=authorization_code")):
		step = stepRedeem
	case bytes.Contains(body, []byte("grant_type=refresh_token")):
		step = stepRefresh
	}
	p.requests[step].Add(1)

	forward := httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.Out.URL.Scheme, r.Out.URL.Host, _ = strings.Cut(p.nodes[step].URL(), "://")
		r.Out.URL.Path = path
	}}
	forward.ServeHTTP(w, r)
}

// checkOAuth starts a cluster whose public URL has the given path, and has each program sign in, refresh its token and send.
func checkOAuth(ctx context.Context, o Options, path string) (err error) {
	proxy := &stepProxy{path: path}
	server := httptest.NewUnstartedServer(proxy)
	defer server.Close()
	base := "http://" + server.Listener.Addr().String() + path
	callback := base + "/callback" // never requested

	operator := keys.Generate()
	c, err := cluster.Start(ctx, cluster.Options{Nodes: steps, BinDir: o.BinDir, Emulator: true, FewPrekeys: true,
		NodeArgs: []string{"--admin-key", operator, "--public-url", base, "--mcp-oauth", "--mcp-oauth-redirect", callback}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	proxy.nodes = c.Nodes()
	server.Start()

	if err := addPhones(ctx, c, operator); err != nil {
		return err
	}
	api := c.Client()
	api.APIKey = operator
	key, err := api.CreateKey(ctx, "assistant", accountID.String(), "read,send")
	if err != nil {
		return err
	}

	for _, p := range o.programs("oauth") {
		assistant, err := startClient(ctx, append(p.command, callback), base+"/mcp", key)
		if err != nil {
			return fmt.Errorf("%s: %w", p.language, err)
		}
		_, err = assistant.call("send_message", arguments{"to": customer, "text": p.language})
		if err := errors.Join(err, assistant.close()); err != nil {
			return fmt.Errorf("%s: %w", p.language, err)
		}
		if err := c.WaitShownOnce(ctx, customer, p.language); err != nil {
			return err
		}

		// A client whose refresh fails signs in again, and would still send.
		for step, name := range []string{"authorization", "code", "refresh"} {
			if n := proxy.requests[step].Swap(0); n != 1 {
				return fmt.Errorf("%s: the client made %d %s requests, want 1", p.language, n, name)
			}
		}
		fmt.Fprintf(o.Out, "ok      the %s client signs in, refreshes and sends at %s/mcp, with each step on another node\n", p.language, path)
	}
	return nil
}
