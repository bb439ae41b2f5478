package storetest

import (
	"io/fs"
	"os"
)

// sourceDir returns the directory of package store. A test runs either there or in the directory of one of its parts.
func sourceDir() fs.FS {
	if _, err := os.Stat("migrations"); err == nil {
		return os.DirFS(".")
	}
	return os.DirFS("..")
}
