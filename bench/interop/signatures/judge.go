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

// judge is an endpoint in another language.
type judge struct {
	*process.Process
	secret string // file that it reads at each call
}

// verdict is what a judge says of a call.
type verdict struct {
	ID      string  `json:"id"`
	Text    string  `json:"text"`
	Refused *string `json:"refused"` // why; nil: it is signed as it must be
}

// language says how an endpoint is run.
type language struct {
	name    string
	program string // "": found in PATH by its name
	args    []string
	library string // what make signatures has installed
}

func (o Options) languages() []language {
	return []language{
		{name: "node", args: []string{filepath.Join(o.Dir, "js", "receiver.mjs")},
			library: filepath.Join(o.Dir, "js", "node_modules", "standardwebhooks")},
		{name: "python", program: filepath.Join(o.Python, "bin", "python"), args: []string{filepath.Join(o.Dir, "python", "receiver.py")},
			library: filepath.Join(o.Python, "bin", "python")},
	}
}

// newJudge returns an endpoint that has not been started, or ErrMissing.
func newJudge(l language, dir string) (*judge, error) {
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
	secret := filepath.Join(dir, l.name+".secret")
	return &judge{secret: secret, Process: process.New(process.Spec{
		Name: l.name, Path: program, Args: append(l.args, secret), Log: filepath.Join(dir, l.name+".log"),
		Ready: func(_ context.Context, out string) (bool, error) { _, ok := process.ReadyLine(out); return ok, nil },
	})}, nil
}

// url returns where it listens.
func (j *judge) url() string {
	words, _ := process.ReadyLine(j.Log())
	return "http://" + words["listen"] + "/events"
}

// trust has it verify the next call by another secret.
func (j *judge) trust(secret string) error {
	if secret == "" {
		return errors.New("the webhook has no secret")
	}
	return os.WriteFile(j.secret, []byte(secret), 0o600)
}

// verdicts returns what it has said so far.
func (j *judge) verdicts() (all []verdict) {
	for line := range strings.Lines(j.Log()) {
		var v verdict
		if strings.HasSuffix(line, "\n") && json.Unmarshal([]byte(line), &v) == nil {
			all = append(all, v)
		}
	}
	return all
}

// await waits until it has said what is looked for.
func (j *judge) await(ctx context.Context, what string, is func(verdict) bool) error {
	return testkit.Await(ctx, j.Name()+": "+what, func(context.Context) (bool, string, error) {
		for _, v := range j.verdicts() {
			if is(v) {
				return true, "", nil
			}
		}
		return false, j.Tail(), nil
	})
}
