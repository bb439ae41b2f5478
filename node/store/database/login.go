package database

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/jackc/pgpassfile"
	"github.com/jackc/pgx/v5"

	"session-manager/node/lib/textfile"
)

// ErrLogin means that the database rejects the login.
var ErrLogin = errors.New("the database rejected the login")

// IsLoginError reports whether the database rejected the login: SQLSTATE class 28.
func IsLoginError(err error) bool { return IsCode(err, "28000") || IsCode(err, "28P01") }

// setPassword sets the password for a new connection from its source: PasswordFile, or whatever the URL and libpq's
// environment name (a passfile, a service file). The password may have changed since the process started.
func (c Config) setPassword(_ context.Context, connection *pgx.ConnConfig) error {
	if c.PasswordFile != "" {
		text, err := textfile.Read(c.PasswordFile)
		if err != nil {
			return fmt.Errorf("read the database password: %w", err)
		}
		connection.Password = strings.TrimSpace(string(text))
		return nil
	}
	if parsed, err := parseURL(c.URL); err == nil {
		connection.Password = parsed.ConnConfig.Password
	}
	if connection.Password == "" {
		connection.Password = c.fromPassfile(connection)
	}
	return nil
}

// fromPassfile looks up the password in a passfile that pgx can't read because it has a byte-order mark or is in
// UTF-16. It returns "" if there is none.
func (c Config) fromPassfile(connection *pgx.ConnConfig) string {
	home, _ := os.UserHomeDir()
	path := cmp.Or(os.Getenv("PGPASSFILE"), filepath.Join(home, ".pgpass"))
	if u, err := url.Parse(c.URL); err == nil {
		path = cmp.Or(u.Query().Get("passfile"), path)
	}
	text, err := textfile.Read(path)
	if err != nil {
		return ""
	}
	file, err := pgpassfile.ParsePassfile(bytes.NewReader(text))
	if err != nil {
		return ""
	}
	return file.FindPassword(connection.Host, strconv.Itoa(int(connection.Port)), connection.Database, connection.User)
}
