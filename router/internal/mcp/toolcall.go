package mcp

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
)

// toolCall is one call of a tool.
type toolCall struct {
	*handler
	req     *call.Request
	args    arguments
	account ownership.Cliente // 0 for list_accounts
	phones  map[string]string // the numbers of the LIDs that have been looked up; "" if unknown
	names   map[string]string // the results of nameAt
}

// callTool runs a tool. A failure is a result and not a protocol error, so that the model gets to read it.
func (h *handler) callTool(ctx context.Context, t *tool, raw json.RawMessage) (result *sdk.CallToolResult) {
	c := &toolCall{handler: h, req: requestOf(ctx)}
	defer func() { // the SDK runs tools on its own goroutines, where a panic would end the process
		if p := recover(); p != nil {
			result = errorResult(failureOf(h.OnPanic(c.req, p)))
		}
	}()
	var err error
	if c.args, err = parseArguments(raw, t.params); err != nil {
		return errorResult(err)
	}
	if t.name != "list_accounts" {
		if c.account, err = c.chooseAccount(); err != nil {
			return errorResult(err)
		}
	}
	value, err := t.run(c, ctx)
	if err != nil {
		return errorResult(err)
	}
	if result, ok := value.(*sdk.CallToolResult); ok {
		return result
	}
	body := encode(value)
	return &sdk.CallToolResult{Content: []sdk.Content{&sdk.TextContent{Text: string(body)}}, StructuredContent: json.RawMessage(body)}
}

// chooseAccount returns the account of the call. Each nested request checks that the key covers it.
func (c *toolCall) chooseAccount() (ownership.Cliente, error) {
	if given := c.args["account"]; given != "" {
		account, err := ownership.ParseCliente(given)
		if err != nil {
			return 0, invalid("account must be an account from list_accounts")
		}
		return account, nil
	}
	if account := c.req.Caller.DefaultAccount(); account != 0 {
		return account, nil
	}
	if g := c.req.Grant; g != nil && !g.All && len(g.Clientes) <= defaultLimit {
		return 0, invalid("account is required; this key covers the accounts %v", g.Clientes)
	}
	return 0, invalid("account is required; get it from list_accounts or from the user. %s", linkAdvice)
}

// now returns the current time for a model, which has no clock.
func now() string { return time.Now().UTC().Format(time.RFC3339) }

// encode returns value as JSON. It leaves <, > and & unescaped, because a model reads the text.
func encode(value any) []byte {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(value); err != nil {
		panic(err) // all results and bodies can be marshaled
	}
	return bytes.TrimSpace(b.Bytes())
}

// run makes a nested request for the call's account. If it fails, the error is a *failure.
func (c *toolCall) run(n call.Nested) (call.Response, error) {
	n.Cliente = c.account
	resp := c.req.Caller.Run(n)
	if resp.Status >= http.StatusMultipleChoices {
		return resp, failureOf(resp)
	}
	return resp, nil
}

// get requests a route with parameters given as pairs of names and values, and decodes the response into out.
func (c *toolCall) get(route string, out any, pairs ...string) error {
	resp, err := c.run(call.Nested{Route: route, Args: argsOf(pairs...)})
	if err != nil {
		return err
	}
	return decode(resp, out)
}

func decode(resp call.Response, out any) error {
	if err := json.Unmarshal(resp.Body, out); err != nil {
		return &failure{code: codes.InternalError.Name, message: fmt.Sprintf("The response can't be read: %v", err)}
	}
	return nil
}

// argsOf converts pairs of names and values to parameters, and omits the empty ones.
func argsOf(pairs ...string) (args []call.Arg) {
	for i := 0; i < len(pairs); i += 2 {
		if pairs[i+1] != "" {
			args = append(args, call.Arg{Name: pairs[i], Value: pairs[i+1]})
		}
	}
	return args
}

// defaultLimit is the default size of a page. It is smaller than the API's, because every item takes up a model's context.
const defaultLimit = 20

// getPage is like get, and adds the call's limit and cursor.
func (c *toolCall) getPage(route string, out any, pairs ...string) error {
	limit := strconv.FormatInt(c.args.integer("limit", defaultLimit), 10)
	return c.get(route, out, append(pairs, "limit", limit, "cursor", c.args["cursor"])...)
}
