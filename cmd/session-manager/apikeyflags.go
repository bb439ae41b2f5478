package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/node/lib/textfile"
	"session-manager/router/keys"
)

// validAdminKey matches a key that fits in a header and is too long to guess.
var validAdminKey = regexp.MustCompile(`^[!-~]{24,200}$`)

// requiresKey reports whether callers of --listen need an API key.
func (c *serveCmd) requiresKey() bool { return c.APIKeysFile != "" || c.hasAdminKey() }

func (c *serveCmd) hasAdminKey() bool { return c.AdminKey != "" || c.AdminKeyFile != "" }

func (c *serveCmd) checkAPIKeys(*app.Options) (err error) {
	switch {
	case c.APIKeysFile != "" && c.hasAdminKey():
		err = errors.New("--api-keys-file: can't be combined with --admin-key or --admin-key-file")
	case c.AdminKey != "":
		_, err = parseAdminKey("--admin-key", c.AdminKey)
	}
	return err
}

// loadAPIKeys loads the keys that the node accepts in addition to those in the database.
func (c *serveCmd) loadAPIKeys(o *app.Options) (err error) {
	switch {
	case c.APIKeysFile != "":
		o.APIKeys, err = openKeysFile(c.APIKeysFile)
	case c.AdminKey != "":
		o.APIKeys, err = parseAdminKey("--admin-key", c.AdminKey)
	case c.AdminKeyFile != "":
		if o.APIKeys, err = openAdminKeyFile(c.AdminKeyFile); err == nil {
			o.AdminKeyRef = o.APIKeys.AdminReference()
		}
		if filepath.Dir(c.AdminKeyFile) == filepath.Clean(c.Data) {
			err = app.ExplainDataPermission(c.Data, err)
		}
	}
	return err
}

func openKeysFile(path string) (*keys.File, error) {
	file, err := keys.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("--api-keys-file: %s does not exist; create it with: "+
			"session-manager keys make --file %[1]s --name app --clientes '*'", path)
	}
	if err != nil {
		return nil, fmt.Errorf("--api-keys-file: %w", err)
	}
	return file, nil
}

// parseAdminKey validates a key. Its error names the source, and never contains the key.
func parseAdminKey(source, key string) (*keys.File, error) {
	key = strings.TrimSpace(key)
	if !validAdminKey.MatchString(key) {
		return nil, fmt.Errorf("%s: the key must have 24 to 200 ASCII characters and no spaces; generate one with: openssl rand -hex 24", source)
	}
	return keys.Admin(key), nil
}

// openAdminKeyFile reads the key in a file, which it creates if necessary.
func openAdminKeyFile(path string) (*keys.File, error) {
	key, err := textfile.Read(path)
	if errors.Is(err, fs.ErrNotExist) {
		key = []byte(keys.Generate() + "\n")
		err = createSecretFile(path, key)
	}
	if err != nil {
		return nil, fmt.Errorf("--admin-key-file: %w", err)
	}
	return parseAdminKey("--admin-key-file: "+path, string(key))
}

// createSecretFile creates a file that only its owner can read. It fails if the file exists, and leaves no partial file behind.
func createSecretFile(path string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}

	_, err = file.Write(content)
	if err := errors.Join(err, file.Sync(), file.Close()); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return nil
}
