package signatures

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/process"
)

// endpoint is a webhook receiver written in another language.
type endpoint struct {
	*process.Process
	secretFile string // file that the endpoint reads for each request
}

// verdict is an endpoint's result for one request.
type verdict struct {
	ID      string  `json:"id"`
	Text    string  `json:"text"`
	Refused *string `json:"refused"` // reason for rejection; nil if the signature is valid
}

// language describes how to run an endpoint.
type language struct {
	name    string
	program string // if empty, name is looked up in PATH
	args    []string
	library string // a path that make signatures creates
}

func (o Options) languages() []language {
	return []language{
		{name: "node", args: []string{filepath.Join(o.Dir, "js", "receiver.mjs")},
			library: filepath.Join(o.Dir, "js", "node_modules", "standardwebhooks")},
		{name: "python", program: filepath.Join(o.Python, "bin", "python"), args: []string{filepath.Join(o.Dir, "python", "receiver.py")},
			library: filepath.Join(o.Python, "bin", "python")},
	}
}

// newEndpoint returns an endpoint that has not been started, or ErrMissing.
func newEndpoint(l language, dir string) (*endpoint, error) {
	if _, err := os.Stat(l.library); err != nil {
		return nil, fmt.Errorf("%w: the library for %s: run make signatures", ErrMissing, l.name)
	}
	program := l.program
	if program == "" {
		var err error
		if program, err = exec.LookPath(l.name); err != nil {
			return nil, fmt.Errorf("%w: %s: run make signatures", ErrMissing, l.name)
		}
	}
	secretFile := filepath.Join(dir, l.name+".secret")
	return &endpoint{secretFile: secretFile, Process: process.New(process.Spec{
		Name: l.name, Path: program, Args: append(l.args, secretFile), Log: filepath.Join(dir, l.name+".log"),
		Ready: func(_ context.Context, out string) (bool, error) { _, ok := process.ReadyLine(out); return ok, nil },
	})}, nil
}

// url returns the endpoint's webhook URL.
func (e *endpoint) url() string {
	words, _ := process.ReadyLine(e.Log())
	return "http://" + words["listen"] + "/events"
}

// setSecret sets the secret with which the endpoint verifies later requests.
func (e *endpoint) setSecret(secretFile string) error {
	if secretFile == "" {
		return errors.New("the webhook has no secret")
	}
	return os.WriteFile(e.secretFile, []byte(secretFile), 0o600)
}

// verdicts returns the verdicts that the endpoint has printed so far.
func (e *endpoint) verdicts() (all []verdict) {
	for line := range strings.Lines(e.Log()) {
		var v verdict
		if strings.HasSuffix(line, "\n") && json.Unmarshal([]byte(line), &v) == nil {
			all = append(all, v)
		}
	}
	return all
}

// await waits until the endpoint has printed a matching verdict.
func (e *endpoint) await(ctx context.Context, what string, match func(verdict) bool) error {
	return testkit.Await(ctx, e.Name()+": "+what, func(context.Context) (bool, string, error) {
		for _, v := range e.verdicts() {
			if match(v) {
				return true, "", nil
			}
		}
		return false, e.Tail(), nil
	})
}
