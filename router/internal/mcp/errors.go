package mcp

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"session-manager/node/codes"
	"session-manager/router/call"
)

// failure is an error as a model reads it.
type failure struct {
	code, message string
	advice        string // what to do next; optional
	status        int    // of the nested request; 0 if there was none
}

func (f *failure) Error() string {
	return strings.TrimSpace(f.code + ": " + strings.TrimSuffix(f.message, ".") + ". " + f.advice)
}

func errorResult(err error) *sdk.CallToolResult {
	return &sdk.CallToolResult{IsError: true, Content: []sdk.Content{&sdk.TextContent{Text: err.Error()}}}
}

// invalid returns the error for a bad argument.
func invalid(format string, args ...any) error {
	return &failure{code: codes.InvalidRequest.Name, message: fmt.Sprintf(format, args...)}
}

// temporary returns the error for a condition that is likely to pass.
func temporary(code *codes.Code) error {
	return &failure{code: code.Name, message: code.Text, advice: "Try again in a few seconds.", status: code.Status}
}

// hasCode reports whether err is a failure with the given code.
func hasCode(err error, code *codes.Code) bool {
	f, ok := errors.AsType[*failure](err)
	return ok && f.code == code.Name
}

const linkAdvice = "If there are no accounts, the user must link one first; no tool can do that."

// rewording replaces the parts of the API's messages that name a route or parameter by what a model can use.
var rewording = strings.NewReplacer(
	"GET /key lists them", "check that a number has its country code, or use a chat from list_chats",
	"not valid for this account", "not valid for this account; list_accounts shows its accounts",
	"q must ", "query must ",
)

// explanations replaces the API's messages where they are in Spanish, or speak of headers and routes that a model can't use.
var explanations = map[string]failure{
	codes.SessionNotFound.Name: {message: "The account doesn't exist", advice: "Use an account from list_accounts. " + linkAdvice},
	codes.MessageNotFound.Name: {advice: "Use the id of a message that read_chat returns for this chat."},
	codes.SessionNotReady.Name: {message: "The account isn't connected to WhatsApp", advice: "Ask the user to check that it is linked."},
	codes.SessionStopped.Name:  {message: "The account is stopped", advice: "Ask the user to start it."},
	codes.Unauthorized.Name:    {message: "The API key was revoked or has expired", advice: "Tell the user."},
	codes.Forbidden.Name:       {advice: "Unless an argument was mistaken, tell the user, and don't try to work around this."},
	codes.InvalidRecipient.Name: {
		advice: "Pass a number with its country code, or a chat value from list_chats, find_contact or list_groups. Names don't work.",
	},
	codes.EventsExpired.Name: {
		message: "The cursor has expired, so you may have missed messages", advice: "Call read_chat, and continue from its wait_cursor.",
	},
	codes.KeyReused.Name: {
		message: "This idempotency_key belongs to a different message", advice: "Nothing was sent. Use a new key for a new message.",
	},
}

// failureOf converts an error response.
func failureOf(resp call.Response) *failure {
	var body call.FullErrorBody
	_ = json.Unmarshal(resp.Body, &body) // the defaults below cover a body of another form
	body.Message = rewording.Replace(body.Message)
	known := explanations[body.Code]
	f := &failure{
		code: cmp.Or(body.Code, codes.InternalError.Name), message: cmp.Or(known.message, body.Message, http.StatusText(resp.Status)),
		advice: known.advice, status: resp.Status,
	}
	if body.Retryable && f.advice == "" {
		f.advice = fmt.Sprintf("Nothing was done. Try again in %d s.", max(1, resp.RetryAfter))
	}
	return f
}

// adviseIfUnknown adds advice to the error of a request that may have taken effect. It returns other errors unchanged.
func adviseIfUnknown(err error, advice string) error {
	f, ok := errors.AsType[*failure](err)
	if ok && (f.status == http.StatusBadGateway || f.status == http.StatusGatewayTimeout || f.code == codes.InternalError.Name) {
		f.advice = advice
	}
	return err
}
