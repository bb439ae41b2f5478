package main

import (
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"session-manager/cmd/session-manager/internal/app"
)

// exposureOf describes how other users can read or modify path, or returns "" if they can't. It ignores files that
// another user owns, such as secrets mounted into a container.
func exposureOf(path string) string {
	info, err := os.Stat(path)
	if err != nil {
		return ""
	}
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok || int(stat.Uid) != os.Geteuid() {
		return ""
	}
	const worldReadable, writableByOthers = 0o004, 0o022
	mode := info.Mode().Perm()
	switch {
	case mode&writableByOthers != 0:
		return fmt.Sprintf("%s is writable by other users (mode %04o)", path, mode)
	case mode&worldReadable == 0:
		return ""
	case info.IsDir():
		return fmt.Sprintf("%s is readable by other users (mode %04o)", path, mode)
	}
	// A world-readable file is safe inside a directory that others can't enter.
	if dir, err := os.Stat(filepath.Dir(path)); err == nil && dir.Mode().Perm()&0o001 == 0 {
		return ""
	}
	return fmt.Sprintf("%s is readable by other users (mode %04o)", path, mode)
}

// secretPaths returns the node's files and directories that must stay private.
func (c *serveCmd) secretPaths(o app.Options) []string {
	paths := []string{
		c.ClusterSecretFile, c.ClusterSecretAlso, c.EtcdPasswordFile, c.StorePasswordFile, c.EtcdKey, c.TLS.Key, c.TLS.PeerKey, c.APIKeysFile,
		c.AdminKeyFile, c.StoreKeyFile, c.Transcribe.KeyFile, o.Data, filepath.Join(o.Data, "secret"), filepath.Join(o.Data, "store.db"),
	}
	if file, ok := strings.CutPrefix(o.Store, "sqlite:"); ok {
		paths = append(paths, strings.TrimPrefix(file, "//"))
	}
	if u, err := url.Parse(o.Store); err == nil && u.Scheme != "sqlite" {
		paths = append(paths, u.Query().Get("passfile"), u.Query().Get("sslkey"))
	}
	paths = slices.DeleteFunc(paths, func(p string) bool { return p == "" })
	slices.Sort(paths)
	return slices.Compact(paths)
}

// warnExposed logs a warning for each secret that other users of the machine can access.
func (c *serveCmd) warnExposed(o app.Options, args []string, log *slog.Logger) {
	for _, path := range c.secretPaths(o) {
		if why := exposureOf(path); why != "" {
			log.Warn("secret is accessible to other users; chmod files to 0600 and directories to 0700", "why", why)
		}
	}
	isArgument := func(value string) bool {
		return slices.ContainsFunc(args, func(arg string) bool { return strings.Contains(arg, value) })
	}
	if c.AdminKey != "" && isArgument(c.AdminKey) {
		log.Warn("--admin-key is visible in the process list: use --admin-key-file, SESSION_MANAGER_ADMIN_KEY, or --config")
	}
	if u, err := url.Parse(c.Store); err == nil && u.User != nil {
		if _, has := u.User.Password(); has && isArgument(c.Store) {
			log.Warn("--store contains a password that is visible in the process list: " +
				"use ?passfile=FILE in it, SESSION_MANAGER_STORE, or --config")
		}
	}
}
