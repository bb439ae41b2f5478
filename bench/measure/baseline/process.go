package baseline

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"session-manager/bench/testkit/process"
)

// Program is the program that has the floor subcommand.
const Program = "bench"

const (
	startTimeout = 30 * time.Second
	// commandTimeout limits each command. 10,000 logins take 90 s on a busy machine.
	commandTimeout = 5 * time.Minute
	// LoginConcurrency is the number of concurrent logins. More are no faster.
	LoginConcurrency = 32
)

// Process controls a Pool that runs in a child process.
type Process struct {
	*process.Process
	base string
}

// Start starts the program from binDir with its log in dir, and waits until it accepts commands. No account is logged
// in yet.
func Start(ctx context.Context, binDir, dir, store, emulatorURL string) (*Process, error) {
	file, err := os.CreateTemp(dir, "floor-*.log")
	if err != nil {
		return nil, err
	}
	if err := file.Close(); err != nil {
		return nil, err
	}
	p := &Process{}
	p.Process = process.New(process.Spec{
		Name: "plain whatsmeow", Path: filepath.Join(binDir, Program), Log: file.Name(),
		Args: []string{"floor", "--store", store, "--emulator", emulatorURL},
		Ready: func(_ context.Context, out string) (bool, error) {
			words, ok := process.ReadyLine(out)
			p.base = "http://" + words["listen"]
			return ok, nil
		},
	})
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	if err := p.Start(ctx); err != nil {
		p.Kill()
		return nil, err
	}
	return p, nil
}

// Stop shuts the process down gracefully, so that its clients close their sockets.
func (p *Process) Stop(ctx context.Context) error {
	ctx, cancel := withTimeout(ctx)
	defer cancel()
	_, err := p.Terminate(ctx)
	if err != nil {
		p.Kill()
	}
	return err
}

// Pair links a new device to the phone of each number.
func (p *Process) Pair(ctx context.Context, numbers []string, concurrency int) error {
	return p.call(ctx, http.MethodPost, "/pair", Logins{Numbers: numbers, Concurrency: concurrency}, nil)
}

// Connect logs in the stored accounts with the given numbers, or all if there are none.
func (p *Process) Connect(ctx context.Context, numbers ...string) error {
	return p.call(ctx, http.MethodPost, "/connect", Logins{Numbers: numbers, Concurrency: LoginConcurrency}, nil)
}

// Send sends texts.
func (p *Process) Send(ctx context.Context, t Texts) (out Sent, err error) {
	err = p.call(ctx, http.MethodPost, "/send", t, &out)
	return out, err
}

// SendFiles sends documents.
func (p *Process) SendFiles(ctx context.Context, f Files) (out Sent, err error) {
	err = p.call(ctx, http.MethodPost, "/files", f, &out)
	return out, err
}

// Collect runs the garbage collector in the process.
func (p *Process) Collect(ctx context.Context) error {
	return p.call(ctx, http.MethodPost, "/collect", struct{}{}, nil)
}

// Report returns the current state of the process.
func (p *Process) Report(ctx context.Context) (out Report, err error) {
	err = p.call(ctx, http.MethodGet, "/report", struct{}{}, &out)
	return out, err
}

func withTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, commandTimeout, fmt.Errorf("timed out after %v", commandTimeout))
}

func (p *Process) call(ctx context.Context, method, path string, in, out any) error {
	ctx, cancel := withTimeout(ctx)
	defer cancel()
	raw, err := json.Marshal(in)
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, method, p.base+path, bytes.NewReader(raw))
	if err != nil {
		return err
	}
	transport := &http.Transport{DisableKeepAlives: true}
	resp, err := transport.RoundTrip(req)
	if err != nil {
		return fmt.Errorf("send command to plain whatsmeow: %w", err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return err
	}
	if resp.StatusCode != http.StatusOK {
		return errors.New("plain whatsmeow: " + strings.TrimSpace(string(body)))
	}
	if out == nil {
		return nil
	}
	return json.Unmarshal(body, out)
}
