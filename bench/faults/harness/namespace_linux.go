package harness

import (
	"os/exec"
	"syscall"
)

// unshare makes a command start in new network and mount namespaces.
func unshare(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNET | syscall.CLONE_NEWNS, Pdeathsig: syscall.SIGKILL}
}

func mountTmpfs(dir, options string) error { return syscall.Mount("none", dir, "tmpfs", 0, options) }

func detachMount(dir string) error { return syscall.Unmount(dir, syscall.MNT_DETACH) }

func bindMount(source, target string) error {
	return syscall.Mount(source, target, "", syscall.MS_BIND, "")
}

func remountWritable(dir string) error { return syscall.Mount("none", dir, "", syscall.MS_REMOUNT, "") }

func remountReadOnly(dir string) error {
	return syscall.Mount("none", dir, "", syscall.MS_REMOUNT|syscall.MS_RDONLY, "")
}
