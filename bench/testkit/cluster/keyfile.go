package cluster

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
)

// KeyFile is a file of API keys. Pass its Path to the nodes with --api-keys-file.
type KeyFile struct {
	Path    string
	program string
}

// NewKeyFile returns a key file in dir, which the program in binDir writes. The file exists once it has a key.
func NewKeyFile(binDir, dir string) KeyFile {
	return KeyFile{Path: filepath.Join(dir, "keys"), program: filepath.Join(binDir, "session-manager")}
}

// Add creates a key for the accounts in clientes, and returns it. flags are further flags of the "keys make" command.
func (f KeyFile) Add(ctx context.Context, name, clientes string, flags ...string) (string, error) {
	args := append([]string{"keys", "make", "--file", f.Path, "--name", name, "--clientes", clientes}, flags...)
	command := exec.CommandContext(ctx, f.program, args...)
	var stderr strings.Builder
	command.Stderr = &stderr
	key, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("create the API key %s: %w: %s", name, err, stderr.String())
	}
	return strings.TrimSpace(string(key)), nil
}

// AddOperator creates a key for all accounts and the operator's routes, and returns it.
func (f KeyFile) AddOperator(ctx context.Context) (string, error) {
	return f.Add(ctx, "ops", "*,operator")
}
