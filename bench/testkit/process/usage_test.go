package process

import (
	"errors"
	"os"
	"os/exec"
	"testing"
	"time"
)

// A shell that waits while its child works has used what the child has: while the child lives
// and once it was waited for.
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
	var living time.Duration
	for living < 10*tick { // ends with the test's time at the latest
		if living, err = CPU(cmd.Process.Pid); err != nil {
			t.Fatal(err)
		}
	}
	if n, err := Resident(cmd.Process.Pid); err != nil || n < 64<<10 || n > 64<<20 {
		t.Errorf("two shells hold %d bytes, %v", n, err)
	}
	if _, err := stdin.Write([]byte("\n")); err != nil {
		t.Fatal(err)
	}
	if _, err := stdout.Read(make([]byte, 1)); err != nil { // waited for, by now
		t.Fatal(err)
	}
	ended, err := CPU(cmd.Process.Pid)
	if err != nil || ended < living-2*tick { // its user time and its system time are each rounded down
		t.Errorf("%v after the child has ended, %v; it was %v before", ended, err, living)
	}
	both, err := CPU(cmd.Process.Pid, os.Getpid(), os.Getpid())
	if err != nil || both < ended {
		t.Errorf("%v with this process, %v; want %v at least", both, err, ended)
	}
}

func TestProcessThatIsGone(t *testing.T) {
	cmd := exec.Command("true")
	if err := cmd.Run(); err != nil {
		t.Fatal(err)
	}
	if _, err := CPU(cmd.Process.Pid); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("its CPU: %v, want os.ErrNotExist", err)
	}
	if _, err := Resident(cmd.Process.Pid); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("its memory: %v, want os.ErrNotExist", err)
	}
}

// What is allocated and written to is resident.
func TestResidentGrows(t *testing.T) {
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
		t.Errorf("%d bytes more, %v; want about %d", after-before, err, size)
	}
	if block[0] != 1 {
		t.Error("block is gone")
	}
}
