package rivals

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/valyala/fasthttp"
)

// Command is the command line of the rivals that are built into the bench program. Each serves until its process ends.
type Command struct {
	Answer respondCommand `cmd:"" help:"Run a fasthttp server that returns a fixed response."`
	Proxy  proxyCommand   `cmd:"" help:"Run a minimal fasthttp proxy that routes by X-Cliente-Id."`
}

type respondCommand struct {
	Listen string   `required:"" help:"Address to listen on, as HOST:PORT."`
	Body   string   `required:"" type:"existingfile" help:"File that contains the response body."`
	Header []string `sep:"none" placeholder:"NAME=VALUE" help:"Response header. Can be repeated."`
}

// Run serves the fixed response.
func (c *respondCommand) Run() error {
	body, err := os.ReadFile(c.Body)
	if err != nil {
		return err
	}
	headers, err := parsePairs(c.Header)
	if err != nil {
		return err
	}
	return fasthttp.ListenAndServe(c.Listen, func(ctx *fasthttp.RequestCtx) {
		for _, h := range headers {
			ctx.Response.Header.Set(h[0], h[1])
		}
		ctx.SetBody(body)
	})
}

type proxyCommand struct {
	Listen string   `required:"" help:"Address to listen on, as HOST:PORT."`
	Route  []string `sep:"none" placeholder:"ACCOUNT=ADDRESS" help:"Upstream address for an account's requests. Can be repeated."`
}

// Run serves the proxy.
func (c *proxyCommand) Run() error {
	routes, err := parsePairs(c.Route)
	if err != nil {
		return err
	}
	nodes := make(map[string]*fasthttp.HostClient) // by account ID
	shared := make(map[string]*fasthttp.HostClient)
	for _, r := range routes {
		if shared[r[1]] == nil {
			shared[r[1]] = &fasthttp.HostClient{Addr: r[1], MaxConns: 4096, NoDefaultUserAgentHeader: true, DialDualStack: true}
		}
		nodes[r[0]] = shared[r[1]]
	}
	return fasthttp.ListenAndServe(c.Listen, func(ctx *fasthttp.RequestCtx) {
		node, ok := nodes[string(ctx.Request.Header.Peek("X-Cliente-Id"))]
		if !ok {
			ctx.SetStatusCode(fasthttp.StatusNotFound)
			return
		}
		ctx.Request.Header.Del(fasthttp.HeaderConnection)
		if err := node.Do(&ctx.Request, &ctx.Response); err != nil {
			ctx.Error(err.Error(), fasthttp.StatusBadGateway)
			return
		}
		ctx.Response.Header.Del(fasthttp.HeaderConnection)
	})
}

var errNoPair = errors.New("want NAME=VALUE")

func parsePairs(words []string) ([][2]string, error) {
	var out [][2]string
	for _, w := range words {
		name, value, ok := strings.Cut(w, "=")
		if !ok || name == "" {
			return nil, fmt.Errorf("%q: %w", w, errNoPair)
		}
		out = append(out, [2]string{name, value})
	}
	return out, nil
}
