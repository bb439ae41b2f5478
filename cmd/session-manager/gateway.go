package main

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"session-manager/node/importexport"
	"session-manager/node/importexport/baileys"
	"session-manager/node/importexport/whatsmeowdb"
	"session-manager/node/lib/textfile"
)

// gateway is another gateway's database, opened for reading.
type gateway struct {
	source       importexport.Source
	displayName  string // for messages, without a password
	undetectable bool   // no way to detect whether the gateway is running
}

// openSource opens another gateway's database.
func openSource(ctx context.Context, from, passwordFile, keys string, warn func(string)) (g gateway, err error) {
	if dir, ok := strings.CutPrefix(from, "baileys:"); ok {
		if keys != "" || passwordFile != "" {
			return g, usageError{errors.New("--keys-from and --from-password-file can't be used with baileys:DIR")}
		}
		if g.displayName, err = filepath.Abs(dir); err != nil {
			return g, err
		}
		g.undetectable = true
		g.source, err = baileys.Open(ctx, g.displayName)
		return g, err
	}
	mainURL, displayName, err := resolveDatabase("--from", from, passwordFile)
	if err != nil {
		return g, err
	}
	if keys != "" {
		if keys, _, err = resolveDatabase("--keys-from", keys, passwordFile); err != nil {
			return g, err
		}
	}
	g.displayName = displayName
	g.source, err = whatsmeowdb.Open(ctx, mainURL, whatsmeowdb.Options{Keys: keys, Warn: warn})
	return g, err
}

// resolveDatabase returns the full URL of the database that a flag refers to, and a name without the password for use
// in messages.
func resolveDatabase(flag, location, passwordFile string) (fullURL, displayName string, err error) {
	if file, ok := sqlitePath(location); ok {
		if file == "" || file == ":memory:" {
			return "", "", usageError{fmt.Errorf("%s: expected sqlite:FILE; an in-memory database can't be read", flag)}
		}
		displayName, err = filepath.Abs(file)
		return "sqlite:" + displayName, displayName, err
	}
	u, err := url.Parse(location)
	if err != nil || u.Scheme != "postgres" && u.Scheme != "postgresql" { // err may contain the password
		return "", "", usageError{fmt.Errorf("%s: expected sqlite:FILE or postgres://USER@HOST/DATABASE", flag)}
	}
	redacted := url.URL{Scheme: "postgres", User: url.User(u.User.Username()), Host: u.Host, Path: u.Path}
	if passwordFile != "" {
		password, err := textfile.Read(passwordFile)
		if err != nil {
			return "", "", usageError{err}
		}
		u.User = url.UserPassword(u.User.Username(), strings.TrimSpace(string(password)))
	}
	return u.String(), redacted.String(), nil
}

// sqlitePath returns the path in sqlite:FILE, or in a URI as gateways configure it, such as file:storages/whatsapp.db?_foreign_keys=on.
// It ignores the parameters, which are for the other gateway's driver.
func sqlitePath(location string) (path string, ok bool) {
	path, isOurs := strings.CutPrefix(location, "sqlite:")
	path, isURI := strings.CutPrefix(path, "file:")
	if !isOurs && !isURI {
		return "", false
	}
	path, _, _ = strings.Cut(strings.TrimPrefix(path, "//"), "?")
	if decoded, err := url.PathUnescape(path); isURI && err == nil {
		path = decoded
	}
	return path, true
}

// openDestination opens another gateway's database, or a new SQLite file, for writing.
func openDestination(ctx context.Context, to, passwordFile string) (importexport.Destination, string, error) {
	fullURL, displayName, err := resolveDatabase("--to", to, passwordFile)
	if err != nil {
		return nil, "", err
	}
	if strings.HasPrefix(fullURL, "sqlite:") {
		if _, err := os.Stat(filepath.Dir(displayName)); err != nil {
			return nil, "", usageError{fmt.Errorf("--to: %w. The file's directory must exist", err)}
		}
	}
	d, err := whatsmeowdb.OpenDestination(ctx, fullURL)
	return d, displayName, err
}
