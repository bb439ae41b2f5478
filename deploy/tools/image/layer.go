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

// built is where the build stage of the Dockerfile leaves what it makes.
const built = "/out/"

// pack returns the files as a tar: those of the build stage are in the directory programs, and others are this machine's.
func pack(files []file, programs string, at time.Time) ([]byte, error) {
	var buffer bytes.Buffer
	archive := tar.NewWriter(&buffer)
	made := map[string]bool{"/": true}
	directory := func(name string, user int) error {
		made[name] = true
		return archive.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: strings.TrimPrefix(name, "/") + "/", Mode: 0o755,
			Uid: user, Gid: user, ModTime: at})
	}
	for _, f := range files {
		var above []string
		for dir := path.Dir(f.to); !made[dir]; dir = path.Dir(dir) {
			above = append([]string{dir}, above...)
		}
		for _, dir := range above {
			if err := directory(dir, 0); err != nil {
				return nil, err
			}
		}
		if f.from == built+"data" { // which is empty
			if err := directory(f.to, f.user); err != nil {
				return nil, err
			}
			continue
		}
		from := f.from
		if name, ok := strings.CutPrefix(from, built); ok {
			from = filepath.Join(programs, name)
		}
		content, err := os.ReadFile(from)
		if err != nil {
			return nil, err
		}
		mode := int64(0o644)
		if path.Dir(f.to) == "/" {
			mode = 0o755 // a program
		}
		if err := archive.WriteHeader(&tar.Header{Typeflag: tar.TypeReg, Name: strings.TrimPrefix(f.to, "/"), Mode: mode,
			Uid: f.user, Gid: f.user, ModTime: at, Size: int64(len(content))}); err != nil {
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
