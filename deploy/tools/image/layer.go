package main

import (
	"archive/tar"
	"bytes"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"
)

// buildDir is the output directory of the Dockerfile's build stage.
const buildDir = "/out/"

// pack returns a tar archive of files. It reads the build stage's outputs from the directory programs, and all other
// files from the host.
func pack(files []file, programs string, modTime time.Time) ([]byte, error) {
	var buffer bytes.Buffer
	archive := tar.NewWriter(&buffer)
	created := map[string]bool{"/": true}
	directory := func(name string, user int) error {
		created[name] = true
		return archive.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: strings.TrimPrefix(name, "/") + "/", Mode: 0o755,
			Uid: user, Gid: user, ModTime: modTime})
	}
	for _, f := range files {
		var parents []string
		for dir := path.Dir(f.to); !created[dir]; dir = path.Dir(dir) {
			parents = append([]string{dir}, parents...)
		}
		for _, dir := range parents {
			if err := directory(dir, 0); err != nil {
				return nil, err
			}
		}
		if f.from == buildDir+"data" { // an empty directory
			if err := directory(f.to, f.user); err != nil {
				return nil, err
			}
			continue
		}
		from := f.from
		if name, ok := strings.CutPrefix(from, buildDir); ok {
			from = filepath.Join(programs, name)
		}
		content, err := os.ReadFile(from)
		if err != nil {
			return nil, err
		}
		mode := int64(0o644)
		if path.Dir(f.to) == "/" {
			mode = 0o755 // files in the root directory are executables
		}
		if err := archive.WriteHeader(&tar.Header{Typeflag: tar.TypeReg, Name: strings.TrimPrefix(f.to, "/"), Mode: mode,
			Uid: f.user, Gid: f.user, ModTime: modTime, Size: int64(len(content))}); err != nil {
			return nil, err
		}
		if _, err := archive.Write(content); err != nil {
			return nil, err
		}
	}
	if err := archive.Close(); err != nil {
		return nil, err
	}
	return buffer.Bytes(), nil
}
