package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"time"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/node/lib/platform"
)

const (
	// emulatorProgram runs as a child process, so that the production binary doesn't link the emulator.
	emulatorProgram       = "whatsapp-emulator"
	defaultEmulatorListen = "127.0.0.1:4000"

	emulatorStartTimeout = time.Minute
	emulatorStopTimeout  = 5 * time.Second // after this, SIGKILL follows SIGTERM

	accountPhone = "5491100000051"
	contactPhone = "5491100000001"
)

// emulatedPhones are the phones that exist from the start: two to link accounts to, and two contacts.
var emulatedPhones = []struct{ number, name string }{
	{accountPhone, "Account 51"}, {"5491100000052", "Account 52"}, {contactPhone, "Ana"}, {"5491100000002", "Ben"},
}

// checkEmulator rejects the flags that would connect an emulated node to real data. The emulator doesn't know real accounts, so it would
// report them as logged out, and the node would delete their credentials.
func (c *serveCmd) checkEmulator(o *app.Options) error {
	if !c.Emulator {
		if c.EmulatorListen != "" {
			return errors.New("--emulator-listen: requires --emulator")
		}
		return nil
	}

	// The image names its volume as both the data directory and the temporary one, and users can't unset that.
	isImageDefault := c.Data == os.Getenv("SESSION_MANAGER_DATA") && c.Data == os.Getenv("TMPDIR")
	if _, err := os.Lstat(filepath.Join(c.Data, "store.db")); isImageDefault && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("--emulator: %s may hold the data of real accounts; start the container without that volume", c.Data)
	}

	for _, f := range []struct {
		name  string
		isSet bool
	}{
		{"--data", c.explicit["data"] && !isImageDefault}, {"--store", c.Store != ""}, {"--etcd", len(c.Etcd) > 0},
		{"--media-dir", c.Media.Dir != ""}, {"--whatsapp-endpoint", c.WhatsappEndpoint != ""}, {"--proxy", c.Proxy != ""},
	} {
		if f.isSet {
			return fmt.Errorf("--emulator: can't be combined with %s, because it uses only its own emulator and temporary data; "+
				"remove that setting from the command line, the environment or --config", f.name)
		}
	}
	address := c.emulatorAddress(o.Listen)
	if err := checkHostPort(address); err != nil {
		return fmt.Errorf("--emulator-listen: %w", err)
	}
	if !isLoopback(address) && !c.Insecure {
		return fmt.Errorf("--emulator-listen: the emulator has no authentication, so %s requires --insecure", address)
	}
	return nil
}

// emulatorAddress returns the address for the emulator. If the node picks a free port, the emulator does too, so that several can run.
func (c *serveCmd) emulatorAddress(listen string) string {
	if strings.HasSuffix(listen, ":0") {
		return cmp.Or(c.EmulatorListen, "127.0.0.1:0")
	}
	return cmp.Or(c.EmulatorListen, defaultEmulatorListen)
}

// emulator is a running emulator process, and the temporary directory that it shares with the node. The emulator keeps its phones in
// memory, so the node's data is useless once it has exited.
type emulator struct {
	dir     string
	address string
	rootKey []byte

	terminate context.CancelFunc
	exited    chan struct{}
	exitErr   error // valid once exited is closed
}

// startEmulator starts the emulator and creates its phones. The caller must call Close.
func startEmulator(ctx context.Context, listen string, log io.Writer) (*emulator, error) {
	program, err := findEmulator()
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "session-manager-emulator-")
	if err != nil {
		return nil, err
	}
	lifetime, terminate := context.WithCancel(context.Background()) // the emulator must outlive the node's drain
	e := &emulator{dir: dir, terminate: terminate, exited: make(chan struct{})}
	command := exec.CommandContext(lifetime, program, "--listen", listen, "--media-dir", dir)
	command.Stderr = log
	command.Cancel = func() error { return command.Process.Signal(syscall.SIGTERM) }
	command.WaitDelay = emulatorStopTimeout
	command.SysProcAttr = platform.EndWithParent(syscall.SIGTERM)
	command.SysProcAttr.Setpgid = true // keeps Ctrl-C from reaching the emulator
	ready := make(chan string, 1)
	go e.run(command, ready)

	ctx, cancel := context.WithTimeout(ctx, emulatorStartTimeout)
	defer cancel()
	select {
	case line := <-ready:
		err = e.setUp(ctx, line)
	case <-e.exited:
		err = fmt.Errorf("%s failed to start (%v); if %s is in use, choose another address with --emulator-listen", program, e.exitErr, listen)
	case <-ctx.Done():
		err = fmt.Errorf("waiting for %s: %w", program, ctx.Err())
	}
	if err != nil {
		e.Close()
		return nil, err
	}
	return e, nil
}

// findEmulator returns the path of the emulator. It prefers the one beside this program, which is from the same release.
func findEmulator() (string, error) {
	if self, err := os.Executable(); err == nil {
		if path, err := exec.LookPath(filepath.Join(filepath.Dir(self), emulatorProgram)); err == nil {
			return path, nil
		}
	}
	path, err := exec.LookPath(emulatorProgram)
	if err != nil {
		return "", fmt.Errorf("%s was not found beside session-manager or on PATH; the packages, the default image and "+
			"'make install' include it", emulatorProgram)
	}
	return path, nil
}

// run runs command until it exits, and sends its first line of output to ready.
func (e *emulator) run(command *exec.Cmd, ready chan<- string) {
	defer close(e.exited)
	runtime.LockOSThread() // the emulator ends with the thread that started it
	defer runtime.UnlockOSThread()
	stdout, err := command.StdoutPipe()
	if err == nil {
		err = command.Start()
	}
	if err != nil {
		e.exitErr = err
		return
	}
	if line, err := bufio.NewReader(stdout).ReadString('\n'); err == nil {
		ready <- line
	}
	e.exitErr = cmp.Or(command.Wait(), errors.New("exit status 0"))
}

// setUp parses the emulator's ready line and creates the phones.
func (e *emulator) setUp(ctx context.Context, ready string) error {
	var key string
	_, err := fmt.Sscanf(ready, "ready listen=%s root_key=%s", &e.address, &key)
	if err == nil {
		e.rootKey, err = hex.DecodeString(key)
	}
	if err != nil {
		return fmt.Errorf("unexpected output from %s: %q", emulatorProgram, ready)
	}
	e.address = dialAddress(e.address)
	for _, phone := range emulatedPhones {
		body := fmt.Appendf(nil, `{"number":%q,"name":%q}`, phone.number, phone.name)
		if err := (remote{URL: "http://" + e.address, timeout: emulatorStartTimeout}).do(ctx, http.MethodPost, "/phones", body, nil); err != nil {
			return fmt.Errorf("creating the emulated phone %s: %w", phone.number, err)
		}
	}
	return nil
}

// Close stops the emulator and deletes the temporary directory.
func (e *emulator) Close() {
	e.terminate()
	<-e.exited
	_ = os.RemoveAll(e.dir) // a leftover holds only emulated data
}

// attach points a node at the emulator and its temporary directory. The node prints instructions to out when it is ready.
func (e *emulator) attach(o *app.Options, out io.Writer) {
	o.Data = filepath.Join(e.dir, "data")
	o.ConsoleEmulator = e.address
	o.WhatsAppEndpoint = "ws://" + e.address + "/ws/chat"
	o.WhatsAppRootKey = e.rootKey

	ready := o.Ready
	exit := o.Exit
	needsKey := o.APIKeys != nil
	blocksLocalWebhooks := needsKey && !o.Webhooks.AllowPrivate
	scheme := "http://"
	if o.TLS != nil {
		scheme = "https://"
	}
	o.Ready = func(a app.Addresses) {
		a.Emulator = e.address
		ready(a)
		fmt.Fprint(out, emulatorInstructions(invocation(), scheme+dialAddress(a.Public), "http://"+e.address, needsKey))
		if blocksLocalWebhooks {
			fmt.Fprint(out, "To receive webhooks on this machine, start the node with --webhook-allow-private.\n\n")
		}
	}
	o.Exit = func(code int) { e.Close(); exit(code) }
}

// supervise runs a node until ctx is done or the emulator exits.
func (e *emulator) supervise(ctx context.Context, o app.Options) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	done := make(chan error, 1)
	go func() { done <- runNode(ctx, o) }()
	select {
	case err := <-done:
		return err
	case <-e.exited:
	}
	if ctx.Err() != nil { // a service manager signals all processes at once
		return <-done
	}
	cancel()
	return errors.Join(fmt.Errorf("%s exited unexpectedly: %w", emulatorProgram, e.exitErr), <-done)
}

// emulatorInstructions returns commands that link an account, and send and receive a message. They always include --url, because
// SESSION_MANAGER_URL may point to a real node.
func emulatorInstructions(program, node, emulator string, needsKey bool) string {
	headers := "-H 'X-Cliente-Id: 51'"
	terminal := "another terminal"
	if needsKey {
		terminal += ", with an API key exported as SESSION_MANAGER_API_KEY"
		headers += ` -H "X-API-Key: $SESSION_MANAGER_API_KEY"`
	}
	return strings.NewReplacer("PROGRAM", program, "NODE", node, "EMULATOR", emulator, "HEADERS", headers, "TERMINAL", terminal,
		"OWN", accountPhone, "ANA", contactPhone).Replace(`
This node uses an emulator instead of WhatsApp. Press Ctrl-C to stop it and delete its data.
  API and console:  NODE
  Emulator:         EMULATOR (GET /calls lists its API)

Open the console in a browser, and choose "Link an emulated phone" to play both sides of a chat.

Or run these commands in TERMINAL.
Link account 51 by scanning its QR code with an emulated phone:
    curl -sS HEADERS NODE/session/qr | curl -sS EMULATOR/phones/OWN/scan -d @-
Send a message to Ana:
    PROGRAM send 51 ANA 'Hello, Ana' --url NODE
Reply from Ana's phone:
    curl -sS EMULATOR/phones/ANA/messages -d '{"to":"OWN","text":"Hello back"}'
Read the reply:
    PROGRAM events 51 --after 0 --types message --count 1 --url NODE

`)
}

// invocation returns the shell word that runs this program from any directory.
func invocation() string {
	const name = "session-manager"
	self, err := os.Executable()
	if err != nil {
		return name
	}
	if path, err := exec.LookPath(name); err == nil {
		if path, err = filepath.EvalSymlinks(path); err == nil && path == self {
			return name
		}
	}
	return "'" + strings.ReplaceAll(self, "'", `'\''`) + "'"
}

// dialAddress returns the address at which programs on this machine reach a listener.
func dialAddress(listen string) string {
	if _, port, _ := net.SplitHostPort(listen); isWildcard(listen) {
		return net.JoinHostPort("127.0.0.1", port)
	}
	return listen
}
