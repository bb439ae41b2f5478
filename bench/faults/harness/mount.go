package harness

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
)

// mount creates a tmpfs of the given size, which disappears with this process's mount namespace.
func mount(megabytes int) (dir string, err error) {
	if !InNamespace() {
		return "", errors.New("not in a private mount namespace")
	}
	if dir, err = os.MkdirTemp("", "disk-"); err != nil {
		return "", err
	}
	if err := mountTmpfs(dir, fmt.Sprintf("size=%dm,mode=755", megabytes)); err != nil {
		return "", fmt.Errorf("mount %s: %w", dir, err)
	}
	return dir, nil
}

func unmount(dir string) error {
	return errors.Join(detachMount(dir), os.Remove(dir))
}

// FillDisk writes a file until the disk is full, and returns its name.
func FillDisk(dir string) (string, error) {
	f, err := os.CreateTemp(dir, "ballast-")
	if err != nil {
		return "", err
	}
	defer f.Close()
	for size := 1 << 20; size > 0; size /= 2 {
		for err = nil; err == nil; {
			_, err = f.Write(make([]byte, size))
		}
		if !errors.Is(err, syscall.ENOSPC) {
			return "", err
		}
	}
	return f.Name(), nil
}

// mountMediaDisks gives each node a file system for its media directory.
func (fx *Fixture) mountMediaDisks(megabytes int) error {
	fx.MediaDisks = make(map[string]string)
	for i := range NodeCount {
		dir, err := mount(megabytes)
		if err != nil {
			return err
		}
		fx.MediaDisks[fmt.Sprint("node", i+1)] = dir
	}
	return nil
}

// MakeReadOnly remounts a node's media disk. It fails while a file on it is open for writing.
func (fx *Fixture) MakeReadOnly(node string) error { return remountReadOnly(fx.MediaDisks[node]) }

// repairDisk undoes MakeReadOnly and FillDisk.
func repairDisk(dir string) error {
	ballast, err := filepath.Glob(filepath.Join(dir, "ballast-*"))
	err = errors.Join(err, remountWritable(dir))
	for _, file := range ballast {
		err = errors.Join(err, os.Remove(file))
	}
	return err
}
