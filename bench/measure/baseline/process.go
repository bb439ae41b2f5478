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

// Program is the name of the program whose subcommand floor is.
const Program = "bench"

const (
	startLimit = 30 * time.Second
	// orderLimit bounds each order: 10,000 logins take a minute and a half on a busy machine.
	orderLimit = 5 * time.Minute
	// LoginsAtOnce is how many logins are under way; more are no faster.
	LoginsAtOnce = 32
)

// Process is a Floor in a process of its own.
type Process struct {
	*process.Process
	base string
}

// Start starts the process and waits until it takes orders. It has logged nobody in. Its program is in binDir, and its log goes to dir.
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
		Name: "bare whatsmeow", Path: filepath.Join(binDir, Program), Log: file.Name(),
		Args: []string{"floor", "--store", store, "--emulator", emulatorURL},
		Ready: func(_ context.Context, out string) (bool, error) {
			words, ok := process.ReadyLine(out)
			p.base = "http://" + words["listen"]
			return ok, nil
		},
	})
	ctx, cancel := context.WithTimeout(ctx, startLimit)
	defer cancel()
	if err := p.Start(ctx); err != nil {
		p.Kill()
		return nil, err
	}
	return p, nil
}

// Stop has the process end in its own way: its clients close their sockets.
func (p *Process) Stop(ctx context.Context) error {
	ctx, cancel := limited(ctx)
	defer cancel()
	_, err := p.Terminate(ctx)
	if err != nil {
		p.Kill()
	}
	return err
}

// Pair links a new device to the phone of each number.
func (p *Process) Pair(ctx context.Context, numbers []string, atOnce int) error {
	return p.order(ctx, http.MethodPost, "/pair", Logins{Numbers: numbers, AtOnce: atOnce}, nil)
}

// Connect logs in what is stored: all of it, or the numbers.
func (p *Process) Connect(ctx context.Context, numbers ...string) error {
	return p.order(ctx, http.MethodPost, "/connect", Logins{Numbers: numbers, AtOnce: LoginsAtOnce}, nil)
}

// Send sends texts.
func (p *Process) Send(ctx context.Context, t Texts) (out Sent, err error) {
	err = p.order(ctx, http.MethodPost, "/send", t, &out)
	return out, err
}

// SendFiles sends documents.
func (p *Process) SendFiles(ctx context.Context, f Files) (out Sent, err error) {
	err = p.order(ctx, http.MethodPost, "/files", f, &out)
	return out, err
}

// Collect collects garbage.
func (p *Process) Collect(ctx context.Context) error {
	return p.order(ctx, http.MethodPost, "/collect", struct{}{}, nil)
}

// Report tells how the process stands.
func (p *Process) Report(ctx context.Context) (out Report, err error) {
	err = p.order(ctx, http.MethodGet, "/report", struct{}{}, &out)
	return out, err
}

func limited(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, orderLimit, fmt.Errorf("waited %v", orderLimit))
}

func (p *Process) order(ctx context.Context, method, path string, in, out any) error {
	ctx, cancel := limited(ctx)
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
		return fmt.Errorf("order to bare whatsmeow: %w", err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return err
	}
	if resp.StatusCode != http.StatusOK {
		return errors.New("bare whatsmeow: " + strings.TrimSpace(string(body)))
	}
	if out == nil {
		return nil
	}
	return json.Unmarshal(body, out)
}
