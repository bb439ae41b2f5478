package database

import (
	"bytes"
	"cmp"
	"fmt"
	"net/url"
	"os"
	"strings"
	"sync"

	"github.com/jackc/pgx/v5/pgxpool"

	"session-manager/node/lib/platform"
	"session-manager/node/lib/textfile"
)

// certificateFiles maps the URL parameters for PEM files to the libpq environment variables that provide their
// defaults.
var certificateFiles = map[string]string{"sslrootcert": "PGSSLROOTCERT", "sslcert": "PGSSLCERT", "sslkey": "PGSSLKEY"}

// parseURL parses a Postgres URL and reads the files that it names. pgx cannot read certificates in UTF-16 or with a
// byte-order mark, so it is given an in-memory UTF-8 copy of such a file.
func parseURL(text string) (*pgxpool.Config, error) {
	base, query, _ := strings.Cut(text, "?")
	params, _ := url.ParseQuery(query) // pgx reports errors
	for parameter, variable := range certificateFiles {
		raw, err := os.ReadFile(cmp.Or(params.Get(parameter), os.Getenv(variable)))
		decoded := textfile.Decode(raw)
		if err != nil || bytes.Equal(decoded, raw) {
			continue
		}
		file, err := memoryFile(decoded)
		if err != nil {
			return nil, err
		}
		query += "&" + parameter + "=" + file.Name() // replaces an earlier value
		text = base + "?" + strings.TrimPrefix(query, "&")
	}
	return pgxpool.ParseConfig(text)
}

// memoryFiles maps contents to their *os.File. The files stay open, because pgx reads a client certificate again at each handshake.
var memoryFiles sync.Map

// memoryFile returns an anonymous in-memory file with the given content. The caller must not close it.
func memoryFile(content []byte) (*os.File, error) {
	file, err := platform.MemoryFile()
	if err != nil {
		return nil, fmt.Errorf("converting a certificate to UTF-8: %w", err)
	}
	if _, err := file.Write(content); err != nil {
		_ = file.Close()
		return nil, err
	}

	kept, exists := memoryFiles.LoadOrStore(string(content), file)
	if exists {
		_ = file.Close()
	}
	return kept.(*os.File), nil
}
