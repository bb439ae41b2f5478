package database

import (
	"bytes"
	"cmp"
	"net/url"
	"os"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sys/unix"

	"session-manager/node/lib/textfile"
)

// certificateFiles are the URL's parameters for PEM files, and libpq's variables that stand in for them.
var certificateFiles = map[string]string{"sslrootcert": "PGSSLROOTCERT", "sslcert": "PGSSLCERT", "sslkey": "PGSSLKEY"}

// parse reads the URL and the files that it names. pgx reads certificates by itself, but neither UTF-16 nor a byte-order
// mark: it gets a copy of such a file as UTF-8, in memory.
func parse(text string) (*pgxpool.Config, error) {
	base, query, _ := strings.Cut(text, "?")
	given, _ := url.ParseQuery(query) // pgx reports errors
	for parameter, variable := range certificateFiles {
		saved, err := os.ReadFile(cmp.Or(given.Get(parameter), os.Getenv(variable)))
		clean := textfile.Decode(saved)
		if err != nil || bytes.Equal(clean, saved) {
			continue
		}
		file, err := inMemory(clean)
		if err != nil {
			return nil, err
		}
		defer file.Close()
		query += "&" + parameter + "=" + file.Name() // replaces an earlier value
		text = base + "?" + strings.TrimPrefix(query, "&")
	}
	return pgxpool.ParseConfig(text)
}

// inMemory returns a file without a place on a disk, for this process alone. It is gone once it is closed.
func inMemory(content []byte) (*os.File, error) {
	fd, err := unix.MemfdCreate("certificate", unix.MFD_CLOEXEC)
	if err != nil {
		return nil, os.NewSyscallError("memfd_create", err)
	}
	file := os.NewFile(uintptr(fd), "/proc/self/fd/"+strconv.Itoa(fd))
	if _, err := file.Write(content); err != nil {
		_ = file.Close()
		return nil, err
	}
	return file, nil
}
