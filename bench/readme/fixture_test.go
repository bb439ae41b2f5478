package readme_test

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/control"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/ports"
	"session-manager/bench/testkit/process"
	"session-manager/node/lib/testwait"
)

const (
	cliente = 51                                  // the account that README.md uses
	friend  = "5491100000001"                     // the recipient of its messages
	release = "session-manager_1.0.0_linux_amd64" // name of the release archive, and of the directory in it
)

// fixture is the machine of a reader who follows README.md.
type fixture struct {
	t      *testing.T
	dir    string            // holds the release archive, and the parts of a clone that make needs
	env    []string          // points the node at the emulator, and sets its port
	ports  *strings.Replacer // replaces the usual ports with free ones
	node   string            // URL of the node
	hook   string            // URL of the reader's webhook endpoint
	phones *control.Client
	server *process.Process // the foreground process in the reader's first terminal, or nil
	secret string           // secret of the latest webhook
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) ctx() context.Context {
	ctx, cancel := context.WithTimeout(f.t.Context(), testwait.Timeout)
	f.t.Cleanup(cancel)
	return ctx
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{t: t, dir: t.TempDir()}
	programs := built.Dir(t)
	clone, err := filepath.Abs(repoRoot)
	f.must(err)
	f.must(os.Symlink(programs, filepath.Join(f.dir, "bin")))
	f.must(os.Symlink(filepath.Join(clone, "Makefile"), filepath.Join(f.dir, "Makefile")))
	archive := exec.Command("tar", "czf", release+".tar.gz", "-C", f.fakeRelease(programs), release)
	archive.Dir = f.dir
	out, err := archive.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	var free []string
	for range 2 {
		port, err := ports.Reserve(ports.Loopback)
		f.must(err)
		t.Cleanup(port.Close)
		free = append(free, fmt.Sprint(port.Number()))
	}
	f.ports = strings.NewReplacer("3001", free[0], "8080", free[1], "https://hub.example", "http://127.0.0.1:"+free[1])
	f.node, f.hook = "http://127.0.0.1:"+free[0], "http://127.0.0.1:"+free[1]+"/"

	emulator := f.start("emulator", nil, "ready listen=",
		filepath.Join(programs, "whatsapp-emulator"), "--listen", "127.0.0.1:0", "--few-prekeys")
	words, _ := process.ReadyLine(emulator.Log())
	f.phones = control.Dial("http://" + words["listen"])
	t.Cleanup(f.phones.Close)
	_, err = f.phones.AddPhone(f.ctx(), friend, "Beto")
	f.must(err)
	f.env = []string{
		"PORT=" + free[0], "SESSION_MANAGER_URL=" + f.node, "MAKEFLAGS=GO=true", // the programs are already built
		"SESSION_MANAGER_WHATSAPP_ENDPOINT=ws://" + words["listen"] + "/ws/chat", "SESSION_MANAGER_WHATSAPP_ROOT_KEY=" + words["root_key"],
	}
	return f
}

// fakeRelease returns a directory with the contents of a release archive. The programs are symbolic links, because
// compressing them would take seconds.
func (f *fixture) fakeRelease(programs string) string {
	dir := f.t.TempDir()
	f.must(os.Mkdir(filepath.Join(dir, release), 0o700))
	for _, name := range []string{"session-manager", "whatsapp-emulator"} {
		f.must(os.Symlink(filepath.Join(programs, name), filepath.Join(dir, release, name)))
	}
	return dir
}

// start starts a program that runs until the test ends, and waits until its output contains ready.
func (f *fixture) start(name string, env []string, ready string, command ...string) *process.Process {
	f.t.Helper()
	p := process.New(process.Spec{
		Name: name, Path: command[0], Args: command[1:], Env: env, Dir: f.dir, Log: filepath.Join(f.t.TempDir(), name+".log"),
		Ready: func(_ context.Context, out string) (bool, error) { return strings.Contains(out, ready), nil },
	})
	f.t.Cleanup(p.Kill)
	f.must(p.Start(f.ctx()))
	return p
}

// servers lists the commands that run until Ctrl-C, and what each one prints when it is ready.
var servers = []struct{ command, ready string }{
	{"./session-manager serve", "\nready listen="}, {"make run", "\nready listen="}, {"bin/session-manager cluster", "/calls\n"},
}

// shell runs a code block. A server must be the last command, because it blocks the reader's terminal.
func (f *fixture) shell(block string) {
	f.t.Helper()
	gate := strings.Split(read(f.t, ".ci/run"), "\n")
	lines := strings.SplitAfter(strings.TrimSuffix(block, "\n"), "\n")
	lines = slices.DeleteFunc(lines, func(line string) bool { // skip the commands that the gate runs anyway
		command, _, _ := strings.Cut(line, "#")
		return slices.Contains(gate, strings.TrimSpace(command))
	})
	last := lines[len(lines)-1]
	for _, s := range servers {
		if strings.HasPrefix(last, s.command) {
			f.run(strings.Join(lines[:len(lines)-1], ""))
			f.serve(last, s.ready)
			return
		}
	}
	if strings.Contains(block, " pair ") {
		paired := make(chan error, 1)
		go func() {
			_, err := cluster.Pair(f.ctx(), cluster.NewClient(f.node), f.phones, cliente, cluster.NumberOf(cliente))
			paired <- err
		}()
		defer func() { f.must(<-paired) }()
	}
	f.run(block)
}

// run runs commands to completion. It fails the test if one of them fails or prints an API error.
func (f *fixture) run(commands string) {
	f.t.Helper()
	if commands == "" {
		return
	}
	command := exec.CommandContext(f.ctx(), "sh", "-ec", f.ports.Replace(commands))
	command.Dir, command.Env = f.dir, append(os.Environ(), f.env...)
	var errOut bytes.Buffer
	command.Stderr = &errOut
	out, err := command.Output()
	if err != nil || bytes.Contains(out, []byte(`"error":true`)) {
		f.t.Fatalf("%s\n%v: %s%s\n%s", commands, err, out, &errOut, f.server.Tail())
	}
	if secret := regexp.MustCompile(`"secret":"(.+?)"`).FindSubmatch(out); secret != nil {
		f.secret = string(secret[1])
	}
}

// serve stops the previous server, as Ctrl-C would, and starts another.
func (f *fixture) serve(command, ready string) {
	f.t.Helper()
	if f.server != nil {
		_, err := f.server.Terminate(f.ctx())
		f.must(err)
	}
	f.server = f.start("server", f.env, ready, "/bin/sh", "-c", "exec "+f.ports.Replace(command))
	if log := f.server.Log(); ready == "\nready listen=" && !strings.Contains(firstLogLine(log), " page="+f.node+"/ ") {
		f.t.Errorf("%s: the first log line lacks the URL of the console:\n%s", command, log)
	}
}

func firstLogLine(log string) string { return regexp.MustCompile(`(?m)^time=.*`).FindString(log) }

// runReceiver runs an example program that sends a message, and then prints the signed messages that are posted to it.
func (f *fixture) runReceiver(interpreter, program string) {
	f.t.Helper()
	if lines := strings.Count(program, "\n"); lines > 20 {
		f.t.Errorf("the %s example has %d lines, want at most 20", interpreter, lines)
	}
	path, err := exec.LookPath(interpreter)
	if err != nil {
		f.t.Run(interpreter, func(t *testing.T) { t.Skip(err) })
		return
	}
	file := filepath.Join(f.t.TempDir(), "program.mjs")
	f.must(os.WriteFile(file, []byte(f.ports.Replace(program)), 0o600))
	before, err := f.phones.Inbox(f.ctx(), friend)
	f.must(err)
	p := f.start(interpreter, []string{"WEBHOOK_SECRET=" + f.secret, "PYTHONUNBUFFERED=1"}, "message_id", path, file)
	defer p.Kill()
	after, err := f.phones.Inbox(f.ctx(), friend)
	if f.must(err); len(after) != len(before)+1 {
		f.t.Errorf("the %s example sent %d messages, want 1", interpreter, len(after)-len(before))
	}
	const text = "¿qué tal? 你好"
	_, err = f.phones.SendMessage(f.ctx(), friend, cluster.NumberOf(cliente), text)
	f.must(err)
	f.must(testkit.Await(f.ctx(), interpreter+" prints the message", func(context.Context) (bool, string, error) {
		return strings.Contains(p.Log(), text), p.Log() + f.server.Tail(), nil
	}))
	f.checkRejectsForgeries(interpreter, p)
}

// checkRejectsForgeries posts messages with invalid signatures. The second signature has the right length in
// characters, but not in bytes.
func (f *fixture) checkRejectsForgeries(interpreter string, p *process.Process) {
	f.t.Helper()
	for _, letter := range []string{"A", "\xe9"} {
		request, err := http.NewRequestWithContext(f.ctx(), http.MethodPost, f.hook, strings.NewReader(`{"payload":{"text":"forged"}}`))
		f.must(err)
		request.Header.Set("webhook-id", "evt_1")
		request.Header.Set("webhook-timestamp", fmt.Sprint(time.Now().Unix()))
		request.Header.Set("webhook-signature", "v1,"+strings.Repeat(letter, 43)+"=")
		response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
		if err != nil {
			f.t.Fatalf("%s: %v\n%s", interpreter, err, p.Log())
		}
		_ = response.Body.Close()
		if response.StatusCode != http.StatusUnauthorized || strings.Contains(p.Log(), "forged") {
			f.t.Errorf("the %s example responded with %s to an invalid signature, want 401:\n%s", interpreter, response.Status, p.Log())
		}
	}
}
