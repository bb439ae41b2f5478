package confine

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"unsafe"

	"golang.org/x/sys/unix"
)

// systemPaths holds the system's programs and libraries, and the dynamic linker's index of them.
var systemPaths = []string{"/bin", "/lib", "/lib64", "/usr/bin", "/usr/lib", "/usr/lib64", "/nix/store", "/etc/ld.so.cache"}

// programPaths returns what a program needs to start, and the directories that it may list to find plugins. Outside the system's
// directories, only libraries are included, because an operator may keep data or keys next to the program.
func programPaths(program string) (executable, listable []string) {
	if resolved, err := filepath.EvalSymlinks(program); err == nil {
		program = resolved
	}
	executable = append(slices.Clone(systemPaths), program)
	listable = []string{"/usr/lib", "/usr/lib64"}

	for _, dir := range []string{"/usr/local/lib", filepath.Join(program, "../../lib")} {
		if slices.Contains(systemPaths, dir) {
			continue
		}

		listable = append(listable, filepath.Join(dir, "libheif"))
		for _, subdirectory := range []string{".", "*", "libheif/plugins"} {
			libraries, _ := filepath.Glob(filepath.Join(dir, subdirectory, "lib*.so*")) // a malformed pattern matches nothing
			executable = append(executable, libraries...)
		}
	}
	return executable, listable
}

// landlockVersion returns the version of the kernel's Landlock interface, or 0 if it is missing or disabled.
func landlockVersion() int {
	version, _, errno := unix.Syscall(unix.SYS_LANDLOCK_CREATE_RULESET, 0, 0, unix.LANDLOCK_CREATE_RULESET_VERSION)
	if errno != 0 {
		return 0
	}
	return int(version)
}

// knownRights returns the file access rights of a Landlock version. A ruleset denies only the rights that it names.
func knownRights(version int) uint64 {
	last := uint64(unix.LANDLOCK_ACCESS_FS_MAKE_SYM)
	switch {
	case version >= 5:
		last = unix.LANDLOCK_ACCESS_FS_IOCTL_DEV
	case version >= 3:
		last = unix.LANDLOCK_ACCESS_FS_TRUNCATE
	case version == 2:
		last = unix.LANDLOCK_ACCESS_FS_REFER
	}
	return last<<1 - 1
}

// restrictFiles denies the calling thread access to all files except those that the program needs.
func restrictFiles(version int, program string, hasOutput bool) error {
	const (
		read    = unix.LANDLOCK_ACCESS_FS_READ_FILE
		write   = unix.LANDLOCK_ACCESS_FS_WRITE_FILE | unix.LANDLOCK_ACCESS_FS_TRUNCATE
		execute = unix.LANDLOCK_ACCESS_FS_EXECUTE
	)
	rules := map[string]uint64{InputPath: read}
	if hasOutput {
		rules[OutputPath] = read | write // moving an MP4's index to the front reads the output
	}

	executable, listable := programPaths(program)
	for _, path := range executable {
		rules[path] = read | execute
	}
	for _, path := range listable {
		if info, err := os.Stat(path); err == nil && info.IsDir() { // Landlock rejects this right for anything else
			rules[path] |= unix.LANDLOCK_ACCESS_FS_READ_DIR
		}
	}

	attributes := unix.LandlockRulesetAttr{Handled_access_fs: knownRights(version)}
	ruleset, _, errno := unix.Syscall(unix.SYS_LANDLOCK_CREATE_RULESET, uintptr(unsafe.Pointer(&attributes)), unsafe.Sizeof(attributes), 0)
	if errno != 0 {
		return errno
	}
	defer unix.Close(int(ruleset))
	for path, rights := range rules {
		if err := allow(ruleset, path, rights&attributes.Handled_access_fs); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("%s: %w", path, err)
		}
	}
	if _, _, errno := unix.Syscall(unix.SYS_LANDLOCK_RESTRICT_SELF, ruleset, 0, 0); errno != 0 {
		return errno
	}
	return nil
}

// allow adds rights for a file, or for everything beneath a directory, to a ruleset.
func allow(ruleset uintptr, path string, rights uint64) error {
	fd, err := unix.Open(path, unix.O_PATH|unix.O_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer unix.Close(fd)
	rule := unix.LandlockPathBeneathAttr{Allowed_access: rights, Parent_fd: int32(fd)}
	_, _, errno := unix.Syscall6(unix.SYS_LANDLOCK_ADD_RULE, ruleset, unix.LANDLOCK_RULE_PATH_BENEATH, uintptr(unsafe.Pointer(&rule)), 0, 0, 0)
	if errno != 0 {
		return errno
	}
	return nil
}
