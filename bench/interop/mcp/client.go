package mcp

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"syscall"

	"session-manager/node/codes"
	"session-manager/node/lib/platform"
)

// errTemporary marks a failed call that an assistant may repeat.
var errTemporary = errors.New("temporary failure")

// client is a running program that holds one connection of an official MCP client.
//
// The program reads and writes one JSON object per line. It first writes a greeting. Then it reads the parameters of a tool call, and
// writes either the tool's result or {"exception":TEXT}, until its input ends.
type client struct {
	greeting struct {
		Protocol string   // the negotiated version
		Tools    []string // names
	}
	command *exec.Cmd
	in      io.WriteCloser
	out     *json.Decoder
	stderr  bytes.Buffer // may be read only after the program has exited
}

// arguments are the arguments of a tool.
type arguments map[string]any

// result has the fields that the conversation needs from the results of all tools.
type result struct {
	Messages   []message
	WaitCursor string `json:"wait_cursor"`
	MessageID  string `json:"message_id"`
}

type message struct{ ID, From, Text string }

// startClient runs a program and waits until it has connected to url. The caller must close the client.
func startClient(ctx context.Context, command []string, url, key string) (*client, error) {
	c := &client{command: exec.CommandContext(ctx, command[0], command[1:]...)}
	c.command.Env = append(os.Environ(), "MCP_URL="+url, "API_KEY="+key)
	c.command.Stderr = &c.stderr
	c.command.SysProcAttr = platform.EndWithParent(syscall.SIGKILL)
	stdout, err := c.command.StdoutPipe()
	if err != nil {
		return nil, err
	}
	c.out = json.NewDecoder(stdout)
	if c.in, err = c.command.StdinPipe(); err != nil {
		return nil, err
	}
	if err := c.command.Start(); err != nil {
		return nil, err
	}
	if err := c.out.Decode(&c.greeting); err != nil {
		return nil, errors.Join(fmt.Errorf("connect: %w", err), c.close())
	}
	return c, nil
}

// close ends the program's input, and waits until it has disconnected and exited.
func (c *client) close() error {
	c.in.Close()
	if err := c.command.Wait(); err != nil {
		return fmt.Errorf("the client's program: %w\n%s", err, &c.stderr)
	}
	return nil
}

// call calls a tool once.
func (c *client) call(tool string, args arguments) (result, error) {
	if err := json.NewEncoder(c.in).Encode(map[string]any{"name": tool, "arguments": args}); err != nil {
		return result{}, fmt.Errorf("%s: %w", tool, err)
	}
	var response struct {
		Exception         string
		IsError           bool
		Content           []struct{ Text string }
		StructuredContent result
	}
	switch err := c.out.Decode(&response); {
	case err != nil:
		return result{}, fmt.Errorf("%s: %w", tool, err)
	case response.Exception != "":
		return result{}, fmt.Errorf("%s: %w: %s", tool, errTemporary, response.Exception)
	case len(response.Content) == 0:
		return result{}, fmt.Errorf("%s: the result has no content", tool)
	case response.IsError:
		return result{}, fmt.Errorf("%s: %w", tool, toolError(response.Content[0].Text))
	}
	return response.StructuredContent, nil
}

// toolError converts the text of a failed tool, which starts with an error code. The error wraps errTemporary if a failover can cause
// that code.
func toolError(text string) error {
	name, _, _ := strings.Cut(text, ":")
	for _, code := range codes.All {
		if code.Name == name && code.Status >= http.StatusBadGateway {
			return fmt.Errorf("%w: %s", errTemporary, text)
		}
	}
	return errors.New(text)
}
