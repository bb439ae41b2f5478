package confine

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// The test binary also plays the roles of a confined program and of its parent.
func TestMain(m *testing.M) {
	switch {
	case len(os.Args) == 4 && os.Args[1] == "dial":
		_, err := net.Dial(os.Args[2], os.Args[3])
		fmt.Print(err)
		syscall.Exit(0)
	case len(os.Args) == 2 && os.Args[1] == "parent":
		c := shell(`echo $$ > ` + OutputPath + `; exec sleep 3600`)
		c.Input, c.Output = os.Stdout, os.Stdout
		_, err := Run(context.Background(), c)
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(m.Run())
}

func shell(script string) Command {
	limits := Limits{Memory: 1 << 30, FileSize: 1 << 20, CPU: time.Minute, Idle: time.Hour}
	return Command{Path: "/bin/sh", Args: []string{"-c", script}, Limits: limits}
}

// withFiles gives a command an input and an output that have no names, like those of the spool.
func withFiles(t *testing.T, c Command) Command {
	t.Helper()
	c.Input, c.Output = newFile(t, "the input\n"), newFile(t, "")
	must(t, errors.Join(os.Remove(c.Input.Name()), os.Remove(c.Output.Name())))
	return c
}

func newFile(t *testing.T, content string) *os.File {
	t.Helper()
	f, err := os.CreateTemp(t.TempDir(), "")
	must(t, err)
	t.Cleanup(func() { _ = f.Close() })
	_, err = f.WriteString(content)
	must(t, err)
	return f
}

func contentOf(f *os.File) string {
	b := make([]byte, 100)
	n, _ := f.ReadAt(b, 0)
	return string(b[:n])
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestProgramReadsItsInputAndWritesItsOutput(t *testing.T) {
	t.Parallel()
	c := withFiles(t, shell("exec cat "+InputPath+" > "+OutputPath))
	if _, err := Run(t.Context(), c); err != nil || contentOf(c.Output) != "the input\n" {
		t.Errorf("got %q, %v", contentOf(c.Output), err)
	}
}

func TestProgramReachesNoOtherFile(t *testing.T) {
	t.Parallel()
	hasLandlock, err := Check(t.Context())
	must(t, err)
	if hasLandlock != (landlockVersion() > 0) {
		t.Fatalf("Check returned %v for Landlock version %d", hasLandlock, landlockVersion())
	} else if !hasLandlock {
		testbin.Unsupported(t, "a kernel with Landlock")
	}
	secret := newFile(t, "secret")
	dir := filepath.Dir(secret.Name())
	for name, script := range map[string]string{
		"read":                    "exec cat " + secret.Name(),
		"list":                    "exec ls " + dir,
		"overwrite":               "echo x > " + secret.Name(),
		"create":                  "echo x > " + dir + "/new",
		"delete":                  "exec rm " + secret.Name(),
		"change permissions":      "exec chmod 644 " + secret.Name(),
		"overwrite the input":     "echo x > " + InputPath,
		"write to its descriptor": "echo x >&3",
		"use the parent's file":   fmt.Sprintf("exec cat /proc/%d/fd/%d", os.Getpid(), secret.Fd()),
	} {
		// The program is next to the secret, which must not make the secret readable.
		c := withFiles(t, shell(""))
		c.Path, c.Args = filepath.Join(dir, "program"), nil
		writeProgram(t, c.Path, script)
		if out, err := Run(t.Context(), c); !isExitError(err) {
			t.Errorf("%s: got %q, %v; want an ExitError", name, out, err)
		}
	}
}

func TestProgramFindsItsLibrariesAndPlugins(t *testing.T) {
	t.Parallel()
	prefix := t.TempDir()
	for _, dir := range []string{"bin", "lib/pulseaudio", "lib/libheif/plugins"} {
		must(t, os.MkdirAll(filepath.Join(prefix, dir), 0o700))
	}
	must(t, os.WriteFile(prefix+"/lib/pulseaudio/libpulsecommon.so", nil, 0o600))

	for _, command := range []string{"cat lib/pulseaudio/libpulsecommon.so", "ls lib/libheif/plugins", "ls /usr/lib"} {
		c := withFiles(t, shell(""))
		c.Path = prefix + "/bin/program"
		writeProgram(t, c.Path, "cd "+prefix+"; exec "+command)

		if _, err := Run(t.Context(), c); err != nil {
			t.Errorf("%s: %v", command, err)
		}
	}
}

// writeProgram writes a shell script. It keeps other tests from forking meanwhile, since a child that inherits the open file would make
// it "text file busy".
func writeProgram(t *testing.T, path, script string) {
	t.Helper()
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	must(t, os.WriteFile(path, []byte("#!/bin/sh\n"+script), 0o700))
}

func isExitError(err error) bool {
	_, ok := errors.AsType[*ExitError](err)
	return ok
}

func TestProgramHasNoNetwork(t *testing.T) {
	t.Parallel()
	tcp, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer tcp.Close()
	udp, err := net.ListenPacket("udp", "127.0.0.1:0")
	must(t, err)
	defer udp.Close()
	local, err := net.Listen("unix", filepath.Join(t.TempDir(), "s"))
	must(t, err)
	defer local.Close()
	self, err := os.Executable()
	must(t, err)
	for _, address := range []net.Addr{tcp.Addr(), udp.LocalAddr(), local.Addr()} {
		c := withFiles(t, shell(""))
		c.Path, c.Args = self, []string{"dial", address.Network(), address.String()}
		c.Limits.Memory = -1 // the race detector reserves terabytes
		if out, err := Run(t.Context(), c); err != nil || !strings.Contains(string(out), "socket: operation not permitted") {
			t.Errorf("%s: got %q, %v", address.Network(), out, err)
		}
	}
}

func TestProgramCannotStartOrSignalProcesses(t *testing.T) {
	t.Parallel()
	for _, script := range []string{"/bin/true && /bin/true", "kill -0 $PPID"} {
		if _, err := Run(t.Context(), withFiles(t, shell(script))); !isExitError(err) {
			t.Errorf("%s: got %v, want an ExitError", script, err)
		}
	}
}

func TestProgramStartsWithItsLimitsAndNoEnvironment(t *testing.T) {
	t.Parallel()
	c := withFiles(t, shell("ulimit -v; ulimit -c; exec nice"))
	c.Limits.Nice = 19
	if out, err := Run(t.Context(), c); err != nil || string(out) != "1048576\n0\n19\n" {
		t.Errorf("got %q, %v; want 1 GiB, no core dumps and a niceness of 19", out, err)
	}
	c.Path, c.Args = "/usr/bin/env", nil
	if out, err := Run(t.Context(), c); err != nil || len(out) > 0 {
		t.Errorf("got %q, %v; want an empty environment", out, err)
	}
}

func TestExceededLimitsAreNamed(t *testing.T) {
	t.Parallel()
	spinning, sleeping := shell("while :; do :; done"), shell("exec sleep 3600")
	spinning.Limits.CPU, sleeping.Limits.Idle = time.Second, 10*time.Millisecond
	for want, c := range map[error]Command{ErrCPU: spinning, ErrHung: sleeping, ErrFileSize: shell("exec yes > " + OutputPath)} {
		if _, err := Run(t.Context(), withFiles(t, c)); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
}

func TestMissingProgramIsNoExitError(t *testing.T) {
	t.Parallel()
	c := withFiles(t, shell(""))
	c.Path = filepath.Join(t.TempDir(), "missing")
	if _, err := Run(t.Context(), c); err == nil || isExitError(err) || !strings.Contains(err.Error(), "no such file") {
		t.Errorf("got %v", err)
	}
}

// awaitProcess returns the process ID that a program writes to its output.
func awaitProcess(t *testing.T, output *os.File) (pid int) {
	t.Helper()
	testwait.Eventually(t, "the program's start", func() bool {
		pid, _ = strconv.Atoi(strings.TrimSpace(contentOf(output)))
		return pid > 0
	})
	return pid
}

func isRunning(pid int) bool {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	return err == nil && !strings.Contains(string(stat), ") Z ")
}

func TestProgramEndsWithItsContext(t *testing.T) {
	t.Parallel()
	c := withFiles(t, shell(`trap "" TERM INT; echo $$ > `+OutputPath+`; exec sleep 3600`))
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { _, err := Run(ctx, c); ended <- err }()
	pid := awaitProcess(t, c.Output)
	cancel()
	if err := <-ended; !errors.Is(err, context.Canceled) || isRunning(pid) {
		t.Errorf("got %v, and running is %v", err, isRunning(pid))
	}
}

func TestProgramDiesWithItsParent(t *testing.T) {
	t.Parallel()
	output := newFile(t, "")
	parent := exec.CommandContext(t.Context(), "/proc/self/exe", "parent")
	parent.Stdout, parent.Stderr = output, os.Stderr
	must(t, parent.Start())
	pid := awaitProcess(t, output)
	if !isRunning(pid) {
		t.Fatal("the program exited before it was killed")
	}
	must(t, parent.Process.Kill())
	_ = parent.Wait()
	testwait.Eventually(t, "the program's end", func() bool { return !isRunning(pid) })
}
