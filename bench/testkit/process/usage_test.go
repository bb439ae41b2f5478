package process

import (
	"errors"
	"os"
	"os/exec"
	"runtime/debug"
	"testing"
	"time"
)

// A shell's CPU time includes its child's, both while the child runs and after it has been reaped.
func TestCPUCountsChildren(t *testing.T) {
	cmd := exec.Command("sh", "-c", "sh -c 'while :; do :; done' & child=$!; read line; kill $child; wait $child; echo; read line")
	stdin, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _, _ = stdin.Close(), cmd.Wait() }()
	var whileRunning time.Duration
	for whileRunning < 10*tick { // bounded by the test timeout
		if whileRunning, err = CPU(cmd.Process.Pid); err != nil {
			t.Fatal(err)
		}
	}
	if n, err := Resident(cmd.Process.Pid); err != nil || n < 64<<10 || n > 64<<20 {
		t.Errorf("Resident of two shells: got %d bytes, %v", n, err)
	}
	if _, err := stdin.Write([]byte("\n")); err != nil {
		t.Fatal(err)
	}
	if _, err := stdout.Read(make([]byte, 1)); err != nil { // the child has been reaped
		t.Fatal(err)
	}
	afterExit, err := CPU(cmd.Process.Pid)
	if err != nil || afterExit < whileRunning-2*tick { // user and system time are each rounded down
		t.Errorf("got %v, %v after the child exited, want at least %v", afterExit, err, whileRunning)
	}
	both, err := CPU(cmd.Process.Pid, os.Getpid(), os.Getpid())
	if err != nil || both < afterExit {
		t.Errorf("got %v, %v including this process, want at least %v", both, err, afterExit)
	}
}

func TestUsageOfExitedProcessFails(t *testing.T) {
	cmd := exec.Command("true")
	if err := cmd.Run(); err != nil {
		t.Fatal(err)
	}
	if _, err := CPU(cmd.Process.Pid); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("CPU: got %v, want os.ErrNotExist", err)
	}
	if _, err := Resident(cmd.Process.Pid); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("Resident: got %v, want os.ErrNotExist", err)
	}
}

func TestResidentGrowsWithWrittenMemory(t *testing.T) {
	debug.FreeOSMemory() // otherwise the block could reuse resident pages, or the runtime could release some during the test
	before, err := Resident(os.Getpid())
	if err != nil {
		t.Fatal(err)
	}
	const size = 32 << 20
	block := make([]byte, size)
	for i := 0; i < size; i += 4096 {
		block[i] = 1
	}
	after, err := Resident(os.Getpid())
	if err != nil || after-before < size*9/10 {
		t.Errorf("grew by %d bytes, %v; want about %d", after-before, err, size)
	}
	if block[0] != 1 {
		t.Error("the block was overwritten")
	}
}
