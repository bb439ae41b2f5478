package n8n

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"session-manager/bench/testkit/postgres"
	"session-manager/bench/testkit/process"
)

const (
	packageName = "n8n-nodes-session-manager"
	// n8n's default port is always free, because the network namespace is new and package ports reserves only higher ones.
	serverURL = "http://127.0.0.1:5678"
)

// server is a running n8n and its database.
type server struct {
	*process.Process
	database *postgres.Server
}

// startServer installs the community node and starts n8n, with its files in dir. n8n registers webhooks under publicURL.
func startServer(ctx context.Context, o Options, dir, publicURL string) (*server, error) {
	node, program := filepath.Join(o.Dir, "node"), filepath.Join(o.Dir, "node_modules", "n8n", "bin", "n8n")
	if _, err := os.Stat(program); err != nil {
		return nil, fmt.Errorf("n8n is missing: run make test-n8n: %w", err)
	}
	if err := installPackage(ctx, o.BinDir, filepath.Join(dir, ".n8n", "nodes", "node_modules", packageName)); err != nil {
		return nil, err
	}
	// n8n's default, SQLite, needs a native module that only an install script would build.
	database, err := postgres.Start(ctx, postgres.Options{})
	if err != nil {
		return nil, err
	}
	address, err := url.Parse(database.URL())
	if err != nil {
		database.Close()
		return nil, err
	}
	s := &server{database: database, Process: process.New(process.Spec{
		Name: "n8n", Path: node, Args: []string{program, "start"}, Dir: dir, Log: filepath.Join(dir, "n8n.log"),
		Env: []string{
			"PATH=" + o.Dir + string(os.PathListSeparator) + os.Getenv("PATH"), // n8n starts its task runner with the node on PATH
			"N8N_USER_FOLDER=" + dir, "N8N_LISTEN_ADDRESS=127.0.0.1", "N8N_SECURE_COOKIE=false", "N8N_WEBHOOK_URL=" + publicURL,
			"DB_TYPE=postgresdb", "DB_POSTGRESDB_HOST=" + address.Hostname(), "DB_POSTGRESDB_PORT=" + address.Port(),
			"DB_POSTGRESDB_USER=postgres", "DB_POSTGRESDB_DATABASE=postgres",
			"N8N_DIAGNOSTICS_ENABLED=false", "N8N_VERSION_NOTIFICATIONS_ENABLED=false", "N8N_TEMPLATES_ENABLED=false",
			"N8N_DYNAMIC_BANNERS_ENABLED=false", "N8N_LICENSE_AUTO_RENEW_ENABLED=false",
		},
		Ready: func(_ context.Context, out string) (bool, error) {
			return strings.Contains(out, "Editor is now accessible"), nil
		},
	})}
	if err := s.Start(ctx); err != nil {
		s.close()
		return nil, err
	}
	return s, nil
}

func (s *server) close() {
	s.Kill()
	s.database.Close()
}

// installPackage unpacks the tarball in binDir into dir. The package has no dependencies, so npm would do nothing more.
func installPackage(ctx context.Context, binDir, dir string) error {
	tarballs, err := filepath.Glob(filepath.Join(binDir, packageName+"-*.tgz"))
	if err != nil {
		return err
	}
	if len(tarballs) != 1 {
		return fmt.Errorf("%s has %d tarballs of %s, want one: run make n8n-package", binDir, len(tarballs), packageName)
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	if out, err := exec.CommandContext(ctx, "tar", "-xzf", tarballs[0], "-C", dir, "--strip-components=1").CombinedOutput(); err != nil {
		return fmt.Errorf("unpack %s: %w: %s", tarballs[0], err, out)
	}
	return nil
}
