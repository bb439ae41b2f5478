package storetest

import (
	"io/fs"
	"os"
)

// sourceDir returns the directory of package store. A test runs either there or up to two levels below it.
func sourceDir() fs.FS {
	for _, dir := range []string{".", ".."} {
		if _, err := os.Stat(dir + "/migrations"); err == nil {
			return os.DirFS(dir)
		}
	}
	return os.DirFS("../..")
}
