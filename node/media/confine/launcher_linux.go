package confine

import (
	"encoding/json"
	"fmt"
	"os"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

const (
	launcherName      = "session-manager-confine" // the launcher's argv[0]
	landlockAvailable = "landlock"                // the launcher's response to Check
	exitNotStarted    = 127                       // the dynamic linker uses the same code for a missing library
)

// job is the launcher's only argument, as JSON. Both sides are always the same executable.
type job struct {
	Argv      []string // empty for Check
	HasOutput bool
	Limits    Limits
}

// Initialization runs on the main thread. That matters, because the restrictions and Pdeathsig belong to a thread, and exec keeps only
// those of the thread that calls it.
func init() {
	if len(os.Args) != 2 || os.Args[0] != launcherName {
		return
	}
	if err := runLauncher(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(exitNotStarted)
	}
	syscall.Exit(0) // os.Exit takes a second under the race detector
}

// runLauncher restricts the process and replaces it with the job's program. It returns nil only for a job without a program.
func runLauncher(encoded string) error {
	var j job
	if err := json.Unmarshal([]byte(encoded), &j); err != nil {
		return err
	}
	// Both are best effort. Setting the priority fails if the node's own is even lower.
	_ = unix.Setpriority(unix.PRIO_PROCESS, 0, j.Limits.Nice)
	_ = os.WriteFile("/proc/self/oom_score_adj", []byte("1000"), 0)

	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return fmt.Errorf("giving up new privileges: %w", err)
	}
	version := landlockVersion()
	if len(j.Argv) == 0 {
		if version > 0 {
			fmt.Print(landlockAvailable)
		}
		return restrictSystemCalls()
	}
	if version > 0 {
		if err := restrictFiles(version, j.Argv[0], j.HasOutput); err != nil {
			return fmt.Errorf("applying Landlock: %w", err)
		}
	}
	return execute(j.Argv, j.Limits)
}

// execute applies the system call filter and the limits, and replaces the process. The Go runtime may already have more address space
// than the limit allows, so nothing is allocated once the limits apply.
func execute(args []string, limits Limits) error {
	argv, err := syscall.SlicePtrFromStrings(args)
	if err != nil {
		return err
	}
	environment := []*byte{nil}
	errorPrefix := args[0] + ": "

	if err := restrictSystemCalls(); err != nil {
		return err
	}
	for _, l := range []struct {
		resource int
		max      uint64
	}{
		{unix.RLIMIT_CORE, 0}, {unix.RLIMIT_FSIZE, uint64(limits.FileSize)}, {unix.RLIMIT_CPU, uint64(limits.CPU.Seconds())},
		{unix.RLIMIT_AS, uint64(limits.Memory)},
	} {
		var inherited unix.Rlimit
		if err := unix.Getrlimit(l.resource, &inherited); err != nil {
			return fmt.Errorf("reading a resource limit: %w", err)
		}
		limit := min(l.max, inherited.Max)
		if err := unix.Setrlimit(l.resource, &unix.Rlimit{Cur: limit, Max: limit}); err != nil {
			return fmt.Errorf("setting a resource limit: %w", err)
		}
	}

	_, _, errno := unix.RawSyscall(unix.SYS_EXECVE,
		uintptr(unsafe.Pointer(argv[0])), uintptr(unsafe.Pointer(&argv[0])), uintptr(unsafe.Pointer(&environment[0])))

	// Building an error could crash the runtime, and Run would take the crash for the program's own failure.
	_, _ = os.Stderr.WriteString(errorPrefix)
	_, _ = os.Stderr.WriteString(errno.Error())
	syscall.Exit(exitNotStarted)
	panic("unreachable")
}
