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

// gateway is another gateway's database, for reading.
type gateway struct {
	source importexport.Source
	place  string // for messages, without a password
	quiet  bool   // nothing shows whether the gateway runs
}

// openSource opens another gateway's database.
func openSource(ctx context.Context, from, passwordFile, keys string, warn func(string)) (g gateway, err error) {
	if dir, ok := strings.CutPrefix(from, "baileys:"); ok {
		if keys != "" || passwordFile != "" {
			return g, usageError{errors.New("--keys-from and --from-password-file are for databases, and baileys:DIRECTORY is none")}
		}
		if g.place, err = filepath.Abs(dir); err != nil {
			return g, err
		}
		g.quiet = true
		g.source, err = baileys.Open(ctx, g.place)
		return g, err
	}
	main, place, err := locate("--from", from, passwordFile)
	if err != nil {
		return g, err
	}
	if keys != "" {
		if keys, _, err = locate("--keys-from", keys, passwordFile); err != nil {
			return g, err
		}
	}
	g.place = place
	g.source, err = whatsmeowdb.Open(ctx, main, whatsmeowdb.Options{Keys: keys, Warn: warn})
	return g, err
}

// locate returns the whole URL of a database that a flag names, and how messages name it.
func locate(flag, where, passwordFile string) (whole, place string, err error) {
	if file, ok := sqlitePath(where); ok {
		if file == "" || file == ":memory:" {
			return "", "", usageError{fmt.Errorf("%s: name a file: sqlite:FILE. A database in memory ends with the other gateway", flag)}
		}
		place, err = filepath.Abs(file)
		return "sqlite:" + place, place, err
	}
	u, err := url.Parse(where)
	if err != nil || u.Scheme != "postgres" && u.Scheme != "postgresql" { // err may contain the password
		return "", "", usageError{fmt.Errorf("%s: want sqlite:FILE or postgres://USER@HOST/DATABASE", flag)}
	}
	shown := url.URL{Scheme: "postgres", User: url.User(u.User.Username()), Host: u.Host, Path: u.Path}
	if passwordFile != "" {
		password, err := textfile.Read(passwordFile)
		if err != nil {
			return "", "", usageError{err}
		}
		u.User = url.UserPassword(u.User.Username(), strings.TrimSpace(string(password)))
	}
	return u.String(), shown.String(), nil
}

// sqlitePath returns the path in sqlite:FILE, or in a URI as gateways configure it, such as file:storages/whatsapp.db?_foreign_keys=on.
// It ignores the parameters, which are for the other gateway's driver.
func sqlitePath(where string) (path string, ok bool) {
	path, isOurs := strings.CutPrefix(where, "sqlite:")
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

// openDestination opens another gateway's database, for writing. The file must exist: a mistyped name would begin a new one.
func openDestination(ctx context.Context, to, passwordFile string) (importexport.Destination, string, error) {
	whole, place, err := locate("--to", to, passwordFile)
	if err != nil {
		return nil, "", err
	}
	if strings.HasPrefix(whole, "sqlite:") {
		if _, err := os.Stat(place); err != nil {
			return nil, "", usageError{fmt.Errorf("--to: %w. Start the other gateway once, so that it makes its database, and stop it", err)}
		}
	}
	d, err := whatsmeowdb.OpenDestination(ctx, whole)
	return d, place, err
}
