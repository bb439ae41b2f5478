package rivals

import (
	"context"
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

//go:embed server.js
var expressServer []byte

// debianModules is where Debian installs Node.js modules. Other builds of Node.js don't search there by default.
const debianModules = "/usr/share/nodejs"

// Express runs the predecessor's GET /status handler, which reports the given accounts as READY.
func Express(ctx context.Context, dir string, accounts []string) (*Rival, error) {
	node, err := find("node", "node-express")
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(filepath.Join(debianModules, "express")); err != nil {
		return nil, fmt.Errorf("express: %w: run deploy/scripts/install-dev-tools.sh node-express", ErrMissing)
	}
	file := filepath.Join(dir, "server.js")
	if err := os.WriteFile(file, expressServer, 0o644); err != nil {
		return nil, err
	}
	env := []string{"NODE_ENV=production", "NODE_PATH=" + debianModules}
	return start(ctx, "express", dir, env, func(address string) ([]string, error) {
		return []string{node, file, address, strings.Join(accounts, ",")}, nil
	})
}
