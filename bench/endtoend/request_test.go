package endtoend_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// do sends a request without a body for an account.
func (f *fixture) do(n *cluster.Node, method, path string, c ownership.Cliente) (status int, body string, err error) {
	return f.doBody(n, method, path, c, "")
}

// doBody sends a request for an account, and validates the response against the OpenAPI document. In the path, the
// segments N and sender_N stand for the account's ID. A request for account 0 names no account. header has names and values.
func (f *fixture) doBody(
	n *cluster.Node, method, path string, c ownership.Cliente, requestBody string, header ...string,
) (int, string, error) {
	parts := strings.Split(path, "/")
	for i, part := range parts {
		if part == "N" || part == "sender_N" {
			parts[i] = strings.Replace(part, "N", c.String(), 1)
		}
	}
	request, err := http.NewRequest(method, n.URL()+strings.Join(parts, "/"), strings.NewReader(requestBody))
	if err != nil {
		return 0, "", err
	}
	if c != 0 {
		request.Header.Set("X-Cliente-Id", c.String())
	}
	for pair := range slices.Chunk(header, 2) {
		request.Header.Set(pair[0], pair[1])
	}
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: testwait.FileTimeout}
	response, err := client.Do(request)
	if err != nil {
		return 0, "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err == nil {
		f.must(spec.load())
		if operationID, err := spec.check(request, requestBody, response, text); err != nil {
			f.t.Error(err)
		} else if f.operations != nil {
			f.operations.Store(operationID, true)
		}
	}
	return response.StatusCode, string(text), err
}

// mustDo sends a request with an optional JSON body, checks the status, and returns the response body. It also decodes
// the response into out, unless out is nil.
func (f *fixture) mustDo(n *cluster.Node, method, path string, c ownership.Cliente, body any, want int, out any) string {
	f.t.Helper()
	text := []byte(nil)
	if body != nil {
		var err error
		text, err = json.Marshal(body)
		f.must(err)
	}
	status, response, err := f.doBody(n, method, path, c, string(text))
	f.must(err)
	if status != want {
		f.t.Fatalf("%s %s %s: %d %s, want %d", method, path, text, status, response, want)
	}
	if out != nil {
		f.must(json.Unmarshal([]byte(response), out))
	}
	return response
}

// mustCommand sends a request without a body, checks the status, and returns the response body.
func (f *fixture) mustCommand(n *cluster.Node, method, path string, c ownership.Cliente, want int) string {
	f.t.Helper()
	status, body, err := f.do(n, method, path, c)
	f.must(err)
	if status != want {
		f.t.Fatalf("%s %s: %d %s, want %d", method, path, status, body, want)
	}
	return body
}

type object = map[string]any

// operate runs a session-manager command against the first node, and returns its output.
func (f *fixture) operate(args ...string) string {
	f.t.Helper()
	args = append(args, "--url", f.Nodes()[0].URL())
	out, err := exec.CommandContext(waitCtx(f.t), filepath.Join(built.Dir(f.t), "session-manager"), args...).CombinedOutput()
	if err != nil {
		f.t.Fatalf("session-manager %q: %v\n%s", args, err, out)
	}
	return string(bytes.TrimSpace(out))
}

// runCLI runs session-manager and returns its output.
func (f *fixture) runCLI(args ...string) string {
	f.t.Helper()
	return f.runProgram(currentProgram(f.t), args...)
}

// runProgram runs a program that must succeed, and returns its output.
func (f *fixture) runProgram(program string, args ...string) string {
	f.t.Helper()
	out, err := exec.CommandContext(waitCtx(f.t), program, args...).CombinedOutput()
	if err != nil {
		f.t.Fatalf("%v: %v\n%s", args, err, out)
	}
	return string(out)
}

// waitBody waits until every node responds to a GET request with a body that contains all the given texts.
func (f *fixture) waitBody(c ownership.Cliente, path string, want ...string) {
	f.t.Helper()
	for _, n := range f.Nodes() {
		f.must(testkit.Await(waitCtx(f.t), fmt.Sprint(path, " to contain ", want), func(context.Context) (bool, string, error) {
			status, body, err := f.do(n, http.MethodGet, path, c)
			missing := slices.ContainsFunc(want, func(text string) bool { return !strings.Contains(body, text) })
			return status == http.StatusOK && !missing, body, err
		}))
	}
}
