package main

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strings"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/node/importexport/topostgres"
	"session-manager/node/ownership"
)

type migrateCmd struct {
	Data               string `default:"./data"`
	Store              string
	To                 string `required:""`
	ToPasswordFile     string `type:"path"`
	ReplaceInvalidText bool
	Undo               bool `env:"-"`
}

// leftBehind names what a node has outside its database.
const leftBehind = `These are not in the database, and were not copied:
  - Files that flags name, such as --api-keys-file and --store-key-file. Give them to every node.
  - The generated cluster secret. Nodes on several machines need --cluster-secret-file.
  - Pinned accounts and drained nodes, in the local etcd. Repeat 'move' and 'drain' if you need them.
  - Cached files, which nodes download again, and crash reports.
`

// Run moves a stopped node's store from SQLite to Postgres, or undoes that.
func (c *migrateCmd) Run(ctx context.Context, s streams) error {
	file, err := c.checkFlags()
	if err != nil {
		return usageError{err}
	}
	m := &topostgres.Migration{
		File: file, To: c.To, PasswordFile: c.ToPasswordFile, ReplaceInvalidText: c.ReplaceInvalidText,
		CheckSource: func(ctx context.Context, state ownership.BootstrapState) error {
			return app.CheckStoreIsCurrent(ctx, c.Data, state)
		},
		Progress: func(line string) { fmt.Fprintln(s.out, line) },
	}
	do := m.Run
	if c.Undo {
		do = m.Undo
	}
	result, err := do(ctx)
	switch {
	case err != nil && ctx.Err() != nil:
		return errors.New("interrupted; run the same command again")
	case errors.Is(err, topostgres.ErrTargetUsed):
		return fmt.Errorf("%w. Nothing was changed. Keep using Postgres, or restore the backup from before the migration", err)
	case err != nil:
		return err
	}
	_, err = fmt.Fprint(s.out, c.summary(file, result))
	return err
}

// checkFlags returns the SQLite file. Its errors don't quote URLs, which may contain passwords.
func (c *migrateCmd) checkFlags() (file string, err error) {
	if !strings.HasPrefix(c.To, "postgres://") && !strings.HasPrefix(c.To, "postgresql://") {
		return "", errors.New("--to: expected postgres://USER@HOST/DATABASE")
	}
	// A password with an unescaped slash can parse as a port and a path, which messages would show.
	if u, err := url.Parse(c.To); err == nil && strings.Contains(u.Path+u.Fragment, "@") {
		return "", errors.New("--to: percent-encode special characters in the password, or use --to-password-file")
	}
	file, ok := (&storeFlags{Store: c.Store, Data: c.Data}).sqliteFile()
	if !ok {
		return "", errors.New("--store: the source must be sqlite:FILE. If the configuration already names Postgres, pass --store ''")
	}
	if _, err := os.Stat(file); err != nil {
		return "", fmt.Errorf("database not found: %w. Pass the same --data or --store as the node", err)
	}
	return file, nil
}

func (c *migrateCmd) summary(file string, result topostgres.Result) string {
	switch {
	case c.Undo && result.Changed:
		return fmt.Sprintf("A node can start on %s again. The copy in %s is blocked; drop that database, or migrate to it again.\n",
			file, result.Target)
	case c.Undo:
		return fmt.Sprintf("%s is not marked as migrated, so there is nothing to undo.\n", file)
	case !result.Changed:
		return fmt.Sprintf("%s was already migrated to %s. Nothing was changed.\n", file, result.Target)
	}
	var replaced string
	if result.Replaced > 0 {
		replaced = fmt.Sprintf("Texts in which invalid bytes were replaced: %d\n", result.Replaced)
	}
	return fmt.Sprintf("%sThe migration is complete. Start the nodes with --store %s and an empty etcd.\n"+
		"No node can start on %s now. It still contains the accounts' keys, so delete it once the cluster works.\n%s",
		replaced, result.Target, file, leftBehind)
}
