package confine

import (
	"fmt"
	"runtime"
	"slices"
	"unsafe"

	"golang.org/x/net/bpf"
	"golang.org/x/sys/unix"
)

// deniedCalls fail with EPERM. Landlock covers them only on recent kernels, or not at all.
var deniedCalls = slices.Concat(legacyCalls, []uint32{
	// The network. io_uring can create sockets too.
	unix.SYS_SOCKET, unix.SYS_SOCKETPAIR, unix.SYS_IO_URING_SETUP,
	// Other processes, and the kernel's key store.
	unix.SYS_PTRACE, unix.SYS_PROCESS_VM_READV, unix.SYS_PROCESS_VM_WRITEV, unix.SYS_PIDFD_OPEN, unix.SYS_PIDFD_SEND_SIGNAL,
	unix.SYS_KILL, unix.SYS_TKILL, unix.SYS_RT_SIGQUEUEINFO, unix.SYS_RT_TGSIGQUEUEINFO, unix.SYS_SETPRIORITY, unix.SYS_KEYCTL,
	// Changes to files that the program can't open.
	unix.SYS_TRUNCATE, unix.SYS_FCHMODAT, unix.SYS_FCHMODAT2, unix.SYS_FCHOWNAT, unix.SYS_SETXATTR, unix.SYS_LSETXATTR,
})

// Offsets in the kernel's struct seccomp_data. The supported architectures are little-endian.
const (
	offsetNumber        = 0
	offsetArchitecture  = 4
	offsetFirstArgument = 16
)

// filter returns the seccomp program for the process with an ID.
func filter(pid uint32) []bpf.Instruction {
	const x32 = 1 << 30 // marks another set of numbers for the same calls on amd64
	var (
		allow   = bpf.RetConstant{Val: unix.SECCOMP_RET_ALLOW}
		deny    = bpf.RetConstant{Val: unix.SECCOMP_RET_ERRNO | uint32(unix.EPERM)}
		missing = bpf.RetConstant{Val: unix.SECCOMP_RET_ERRNO | uint32(unix.ENOSYS)}
	)
	program := []bpf.Instruction{
		bpf.LoadAbsolute{Off: offsetArchitecture, Size: 4}, bpf.JumpIf{Cond: bpf.JumpEqual, Val: architecture, SkipTrue: 1}, deny,
		bpf.LoadAbsolute{Off: offsetNumber, Size: 4}, bpf.JumpIf{Cond: bpf.JumpBitsSet, Val: x32, SkipFalse: 1}, deny,
	}
	on := func(call uint32, then ...bpf.Instruction) {
		program = append(append(program, bpf.JumpIf{Cond: bpf.JumpEqual, Val: call, SkipFalse: uint8(len(then))}), then...)
	}
	allowIf := func(call uint32, test bpf.JumpTest, value uint32) {
		on(call, bpf.LoadAbsolute{Off: offsetFirstArgument, Size: 4}, bpf.JumpIf{Cond: test, Val: value, SkipFalse: 1}, allow, deny)
	}
	for _, call := range deniedCalls {
		on(call, deny)
	}
	on(unix.SYS_CLONE3, missing) // a filter can't see its flags; the C library falls back to clone
	allowIf(unix.SYS_CLONE, bpf.JumpBitsSet, unix.CLONE_THREAD)
	allowIf(unix.SYS_TGKILL, bpf.JumpEqual, pid)
	allowIf(unix.SYS_PRLIMIT64, bpf.JumpEqual, 0)                    // only its own limits
	allowIf(unix.SYS_PRCTL, bpf.JumpNotEqual, unix.PR_SET_PDEATHSIG) // it must not outlive the node
	return append(program, allow)
}

// restrictSystemCalls applies the filter to the calling thread.
func restrictSystemCalls() error {
	if architecture == 0 {
		return fmt.Errorf("there is no system call filter for %s", runtime.GOARCH)
	}
	code, err := bpf.Assemble(filter(uint32(unix.Getpid())))
	if err != nil {
		return err
	}
	program := unix.SockFprog{Len: uint16(len(code)), Filter: (*unix.SockFilter)(unsafe.Pointer(&code[0]))} // both have the kernel's layout
	_, _, errno := unix.Syscall(unix.SYS_PRCTL, unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER, uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return fmt.Errorf("applying the system call filter: %w", errno)
	}
	return nil
}
