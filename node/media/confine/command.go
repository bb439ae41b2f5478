package confine

import (
	"errors"
	"os"
	"time"
)

// The paths under which a program opens its files.
const (
	InputPath  = "/proc/self/fd/3"
	OutputPath = "/proc/self/fd/4"
)

// Command is a program with its files and limits.
type Command struct {
	Path   string // absolute
	Args   []string
	Input  *os.File // the program can read it as InputPath
	Output *os.File // the program can read and write it as OutputPath; optional
	Limits Limits
}

// Limits bounds the resources of a program. The context of Run supplies the deadline.
type Limits struct {
	Memory   int64         // bytes of address space
	FileSize int64         // bytes of output
	CPU      time.Duration // whole seconds
	Idle     time.Duration // a program that uses no CPU for this long is considered hung
	Nice     int           // 0 to 19; higher values yield more to other processes
}

// Errors for a program that has exceeded one of its Limits.
var (
	ErrFileSize = errors.New("the output is too large")
	ErrCPU      = errors.New("the program exceeded its CPU time")
	ErrHung     = errors.New("the program stopped responding")
)

// ExitError means that the program ran and failed.
type ExitError struct {
	Status string // such as "exit status 1"
	Stderr string // the beginning of its standard error; untrusted
}

func (e *ExitError) Error() string { return e.Status + ": " + e.Stderr }
