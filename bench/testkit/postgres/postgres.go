// Package postgres runs a temporary Postgres server on a free port, for tests, the demo and the benchmarks. [Start]
// returns a server that can be paused, killed and failed over. [Tests] gives each test of a package its own database on
// one server.
package postgres

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"

	"github.com/jackc/pgx/v5"

	"session-manager/bench/testkit/ports"
	"session-manager/bench/testkit/process"
	"session-manager/node/lib/platform"
)

// ErrMissing means that Postgres is not installed.
var ErrMissing = errors.New("postgres is not installed: run deploy/scripts/install-dev-tools.sh postgres")

// Options configures a server.
type Options struct {
	Dir     string // data directory, which may hold existing data; defaults to a temporary one that Close removes
	Durable bool   // turns fsync on, as in production; tests are faster without it
	// Host is the address to listen on, 127.0.0.1 by default. The server trusts every client on that network, so the
	// network must be private to the caller.
	Host string
	// Primary, if set, makes the server a streaming standby of that one. It is asynchronous unless the primary is set to wait for it.
	Primary *Server
}

// Server is a Postgres server.
type Server struct {
	dir        string
	ownsDir    bool // Close removes dir
	bin        string
	host       string
	port       *ports.Port
	durable    bool
	credential *syscall.Credential // user to run as; nil means the current one
	process    *process.Process    // nil before the first Run
}

// Start initializes the data directory and starts a server. Postgres refuses to run as root, so under root the server
// runs as an unprivileged user.
func Start(ctx context.Context, o Options) (*Server, error) {
	bin, err := findBinDir()
	if err != nil {
		return nil, err
	}
	s := &Server{dir: o.Dir, bin: bin, durable: o.Durable, host: cmp.Or(o.Host, ports.Loopback)}
	if s.dir == "" {
		if s.dir, err = os.MkdirTemp("", "postgres-"); err != nil {
			return nil, err
		}
		s.ownsDir = true
	} else if err := os.MkdirAll(s.dir, 0o700); err != nil {
		return nil, err
	}
	if os.Geteuid() == 0 {
		if s.credential, err = unprivileged(); err != nil {
			return nil, err
		}
		if err := os.Chown(s.dir, int(s.credential.Uid), int(s.credential.Gid)); err != nil {
			return nil, err
		}
	}
	if err := s.initAndRun(ctx, o.Primary); err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// initAndRun initializes the data directory if necessary, reserves a port and starts the server.
func (s *Server) initAndRun(ctx context.Context, primary *Server) error {
	if _, err := os.Stat(filepath.Join(s.data(), "PG_VERSION")); errors.Is(err, os.ErrNotExist) {
		if err := s.create(ctx, primary); err != nil {
			return err
		}
	}
	var err error
	if s.port, err = ports.Reserve(s.host); err != nil {
		return err
	}
	return s.Run(ctx)
}

// findBinDir returns the directory of initdb and postgres. It prefers the newest Debian installation, and falls back to
// PATH.
func findBinDir() (string, error) {
	dirs, _ := filepath.Glob("/usr/lib/postgresql/*/bin")
	slices.SortFunc(dirs, func(a, b string) int { return version(b) - version(a) })
	for _, dir := range dirs {
		if _, err := os.Stat(filepath.Join(dir, "initdb")); err == nil {
			return dir, nil
		}
	}
	if path, err := exec.LookPath("initdb"); err == nil {
		return filepath.Dir(path), nil
	}
	return "", ErrMissing
}

func version(dir string) int {
	n, _ := strconv.Atoi(filepath.Base(filepath.Dir(dir)))
	return n
}

func unprivileged() (*syscall.Credential, error) {
	for _, name := range []string{"postgres", "nobody"} {
		u, err := user.Lookup(name)
		if err != nil {
			continue
		}
		uid, err1 := strconv.ParseUint(u.Uid, 10, 32)
		gid, err2 := strconv.ParseUint(u.Gid, 10, 32)
		if err := errors.Join(err1, err2); err != nil {
			return nil, err
		}
		return &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}, nil
	}
	return nil, errors.New("postgres refuses to run as root, and there is no user postgres or nobody to run it as")
}

func (s *Server) command(ctx context.Context, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, filepath.Join(s.bin, name), args...)
	cmd.Dir = s.dir
	cmd.SysProcAttr = platform.EndWithParent(syscall.SIGQUIT)
	cmd.SysProcAttr.Setpgid = true
	cmd.SysProcAttr.Credential = s.credential
	return cmd
}

func (s *Server) data() string { return filepath.Join(s.dir, "data") }

func (s *Server) create(ctx context.Context, primary *Server) error {
	if primary != nil {
		return s.clone(ctx, primary)
	}

	out, err := s.command(ctx, "initdb", "--pgdata", s.data(), "--username=postgres", "--auth=trust", "--encoding=UTF8", "--locale=C",
		"--no-sync").CombinedOutput()
	if err != nil {
		return fmt.Errorf("initdb: %w: %s", err, bytes.TrimSpace(out))
	}
	if s.host == ports.Loopback {
		return nil
	}
	hba, err := os.OpenFile(filepath.Join(s.data(), "pg_hba.conf"), os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = hba.WriteString("host all all samenet trust\n")
	return errors.Join(err, hba.Close())
}

// Restart stops the server and starts it again with the same port and data.
func (s *Server) Restart(ctx context.Context) error {
	s.Stop()
	return s.Run(ctx)
}

// Run starts the server and waits until it accepts connections. After Stop or Kill, it reuses the port and the data.
func (s *Server) Run(ctx context.Context) error {
	if s.process == nil {
		onOff := map[bool]string{true: "on", false: "off"}[s.durable]
		s.process = process.New(process.Spec{
			Name: "postgres", Path: filepath.Join(s.bin, "postgres"), Dir: s.dir, Log: s.LogPath(),
			Args: []string{"-D", s.data(), "-h", s.host, "-p", strconv.Itoa(s.port.Number()), "-k", "",
				"-c", "fsync=" + onOff, "-c", "full_page_writes=" + onOff, "-c", "max_connections=200"},
			Ready: s.acceptsConnections, ParentDeathSignal: syscall.SIGQUIT, Credential: s.credential,
		})
	}
	return s.process.Start(ctx)
}

func (s *Server) acceptsConnections(ctx context.Context, _ string) (bool, error) {
	conn, err := pgx.Connect(ctx, s.URL())
	if err != nil {
		return false, nil // not ready yet
	}
	return true, conn.Close(ctx)
}

// Running reports whether the server process is running.
func (s *Server) Running() bool { return s.process != nil && s.process.Running() }

// PID returns the process ID of the server. The backends are its children.
func (s *Server) PID() int { return s.process.PID() }

// LogPath returns the path of the server's log file.
func (s *Server) LogPath() string { return filepath.Join(s.dir, "log") }

// URL returns the URL of the maintenance database.
func (s *Server) URL() string { return s.url("postgres") }

func (s *Server) url(database string) string {
	return fmt.Sprintf("postgres://postgres@%s/%s?sslmode=disable", s.port.Address(), database)
}

// NewDatabase creates an empty database and returns its URL.
func (s *Server) NewDatabase(ctx context.Context, name string) (string, error) {
	return s.CopyDatabase(ctx, name, "template1")
}

// CopyDatabase copies a database and returns the URL of the copy. The template must have no open connections.
func (s *Server) CopyDatabase(ctx context.Context, name, template string) (string, error) {
	conn, err := pgx.Connect(ctx, s.URL())
	if err != nil {
		return "", err
	}
	defer conn.Close(ctx)
	statement := "CREATE DATABASE " + pgx.Identifier{name}.Sanitize() + " TEMPLATE " + pgx.Identifier{template}.Sanitize()
	if _, err := conn.Exec(ctx, statement); err != nil {
		return "", err
	}
	return s.url(name), nil
}

// Close stops the server, and removes the data directory if Start created it.
func (s *Server) Close() {
	s.Stop()
	if s.port != nil {
		s.port.Close()
	}
	s.removeDir()
}

func (s *Server) removeDir() {
	if s.ownsDir {
		_ = os.RemoveAll(s.dir)
	}
}
