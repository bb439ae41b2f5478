package harness

import (
	"errors"
	"fmt"
	"os"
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
