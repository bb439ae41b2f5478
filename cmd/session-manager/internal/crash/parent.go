package crash

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"session-manager/node/lib/platform"
)

// pipeVariable tells the child of RunChild to which file descriptor it must write its WatcherConfig.
const pipeVariable = "CRASH_WATCHER_FD"

// parentPipe leads to the parent process if that is the watcher, and is nil otherwise.
var parentPipe = inheritPipe()

// inheritPipe runs during initialization, so that no program that the node starts inherits the pipe.
func inheritPipe() *os.File {
	fd, err := strconv.Atoi(os.Getenv(pipeVariable))
	if err != nil {
		return nil
	}

	_ = os.Unsetenv(pipeVariable) // can't fail, because the name is valid
	syscall.CloseOnExec(fd)
	return os.NewFile(uintptr(fd), "crash watcher")
}

// containerInits are the programs that run as process 1 of a container, as with docker run --init, and exit when their child does.
var containerInits = []string{"docker-init", "podman-init", "tini", "tini-static", "catatonit", "dumb-init"}

// EndsContainer reports whether this process's exit ends a container, which would kill a watcher that runs as its child.
func EndsContainer() bool {
	if parentPipe != nil {
		return false
	}

	if os.Getppid() == 1 {
		name, _ := os.ReadFile("/proc/1/comm") // only Linux has the file, and containers
		return slices.Contains(containerInits, strings.TrimSpace(string(name)))
	}
	return os.Getppid() == 0 // the parent is outside: this is process 1, or a container of a pod with a shared process namespace
}

// RunChild runs program with this process's arguments, forwards signals to it, and reaps orphans until it exits. It returns the child's
// exit code, or 128 plus the number of the signal that killed it. c is what the child passed to [Watch], if it got that far.
func RunChild(program string) (code int, c WatcherConfig, err error) {
	signals := make(chan os.Signal, 8)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP, syscall.SIGQUIT, syscall.SIGABRT)
	exits := make(chan os.Signal, 1)
	signal.Notify(exits, syscall.SIGCHLD)

	runtime.LockOSThread() // the child ends with the thread that started it
	defer runtime.UnlockOSThread()

	child, pipe, err := startChild(program)
	if err != nil {
		return 0, c, fmt.Errorf("starting the node's process: %w", err)
	}
	defer pipe.Close()
	debug.FreeOSMemory() // stay small while waiting

	for {
		select {
		case s := <-signals:
			_ = syscall.Kill(child, s.(syscall.Signal)) // the child exists until it is reaped
		case <-exits:
			if code, hasExited := reap(child); hasExited {
				_ = json.NewDecoder(pipe).Decode(&c)
				return code, c, nil
			}
		}
	}
}

func startChild(program string) (pid int, pipe *os.File, err error) {
	// The child inherits the pipe under a free number. A fixed one could replace a file that a flag names, such as /dev/fd/3.
	var ends [2]int
	if err := syscall.Pipe(ends[:]); err != nil {
		return 0, nil, err
	}
	syscall.CloseOnExec(ends[0])
	defer syscall.Close(ends[1])

	attributes := platform.EndWithParent(syscall.SIGKILL)
	attributes.Setsid = true // otherwise Ctrl-C would arrive twice, which cuts the drain short
	env := append(os.Environ(), pipeVariable+"="+strconv.Itoa(ends[1]))

	pid, err = syscall.ForkExec(program, os.Args, &syscall.ProcAttr{Env: env, Files: []uintptr{0, 1, 2}, Sys: attributes})
	if err != nil {
		return 0, nil, errors.Join(err, syscall.Close(ends[0]))
	}
	return pid, os.NewFile(uintptr(ends[0]), "node"), nil
}

// reap collects the processes that have exited, and reports whether child is among them.
func reap(child int) (code int, hasExited bool) {
	for {
		var status syscall.WaitStatus
		pid, _ := syscall.Wait4(-1, &status, syscall.WNOHANG, nil) // fails only without children

		switch {
		case pid <= 0:
			return 0, false
		case pid == child && status.Signaled():
			return 128 + int(status.Signal()), true
		case pid == child:
			return status.ExitStatus(), true
		}
	}
}
