package endtoend_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"testing"

	"session-manager/bench/testkit/testbin"
)

const clientsDir = "../../router/clients"

// pythonWithClient returns the command for a program that imports the Python client.
func pythonWithClient(t *testing.T, program string) []string {
	testbin.DependOn(t, clientsDir, program)
	return []string{"env", "PYTHONPATH=" + clientsDir, testbin.Require(t, "python3", "python"), "-B", program}
}

// typeScriptWithClient compiles a program beside the TypeScript client, and returns its command.
func typeScriptWithClient(t *testing.T, program string) []string {
	testbin.Slow(t) // it downloads the compiler
	testbin.DependOn(t, clientsDir, botDir, program)

	const script = `cp -L "$0"/*.* "$0"/.npmrc "$1" && cp "$3" "$1/main.ts" && cd "$1" && "$2" ci && "$2" run build`
	dir := t.TempDir()
	build := exec.CommandContext(t.Context(), "sh", "-c", script, botDir, dir, testbin.Require(t, "npm", "npm"), program)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return []string{testbin.Require(t, "node", "node"), filepath.Join(dir, "dist/main.js")}
}

// clientCall is one call for a clientDriver to make.
type clientCall struct {
	Route                     string // "send", "verify", "download PATH" or "METHOD PATH"
	URL, Account, APIKey, Key string
	Body, Secret              any
	Options, Headers          object
}

// clientResult is a call's value, or the fields of its error.
type clientResult struct {
	Value     any
	Status    int
	Code, Key string
	Unknown   bool
}

func (r clientResult) String() string {
	switch {
	case r.Code == "":
		return fmt.Sprint(r.Value)
	case r.Unknown:
		return fmt.Sprintf("%d %s unknown", r.Status, r.Code)
	}
	return fmt.Sprintf("%d %s", r.Status, r.Code)
}

// clientDriver is the command of a program in testdata/clients.
type clientDriver []string

// withClients runs a test with the driver of each client.
func withClients(t *testing.T, test func(*testing.T, clientDriver)) {
	t.Run("Python", func(t *testing.T) {
		t.Parallel()
		test(t, pythonWithClient(t, "testdata/clients/driver.py"))
	})
	t.Run("TypeScript", func(t *testing.T) {
		t.Parallel()
		test(t, typeScriptWithClient(t, "testdata/clients/driver.ts"))
	})
}

// start makes the calls in order, in the background.
func (d clientDriver) start(t *testing.T, calls ...clientCall) (wait func() []clientResult) {
	input, err := json.Marshal(calls)
	if err != nil {
		t.Fatal(err)
	}

	var output, log bytes.Buffer
	command := exec.CommandContext(testCtx(t), d[0], d[1:]...)
	command.Stdin = bytes.NewReader(input)
	command.Stdout = &output
	command.Stderr = &log
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}

	return func() (results []clientResult) {
		if err := command.Wait(); err != nil || json.Unmarshal(output.Bytes(), &results) != nil || len(results) != len(calls) {
			t.Fatalf("%v: %s%s", err, &output, &log)
		}
		return results
	}
}

func (d clientDriver) run(t *testing.T, calls ...clientCall) []clientResult {
	return d.start(t, calls...)()
}

// serveHandler starts a server until the test ends, and returns its URL.
func serveHandler(t *testing.T, handler http.HandlerFunc) string {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.URL
}

func dropResponse(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

func cutResponse(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Length", "100")
	fmt.Fprint(w, `{"ok":tr`)
}

// fixedResponse returns a handler for one response. headers has names and values in turn.
func fixedResponse(status int, body string, headers ...string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		for i := 0; i < len(headers); i += 2 {
			w.Header().Set(headers[i], headers[i+1])
		}
		w.WriteHeader(status)
		fmt.Fprint(w, body)
	}
}
