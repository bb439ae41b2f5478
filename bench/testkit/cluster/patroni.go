package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

// Member is one server of a Patroni store. Its process is Patroni, and Postgres ends with it, as under deploy/patroni/patroni.service.
type Member struct {
	*Process
	host string
	dir  string // configuration and data
}

const (
	patroniStartTimeout = 5 * time.Minute // for initdb and two copies of its result, on a busy machine
	switchoverTimeout   = time.Minute
	commitTimeout       = 10 * time.Second
)

// patroniScript runs Patroni in new process and mount namespaces. It mounts the member's directory, $0, where postgres can reach it.
const patroniScript = `
chown -R postgres "$0"
mount --bind "$0" /var/lib/postgresql
mount -t tmpfs none /dev/shm
cd /var/lib/postgresql
export HOME="$PWD" PATH="$(ls -dv /usr/lib/postgresql/*/bin | tail -n 1):$PATH"
exec setpriv --reuid postgres --regid postgres --clear-groups --pdeathsig keep "$@"`

// patroniOverrides stands in for the file that deploy/patroni/setup.sh writes. It also removes TLS and passwords, because the network is
// private. Its arguments are the member's name and host, etcd's addresses and Options.PatroniSettings.
const patroniOverrides = `
name: %[1]s
etcd3: {hosts: "%[3]s", protocol: http, cacert: null, cert: null, key: null}
restapi: {connect_address: "%[2]s:8008", verify_client: null, cafile: null, certfile: null, keyfile: null}
ctl: null
bootstrap:
  dcs: {%[4]s}
  initdb: [no-sync, {encoding: UTF8}, {locale: C}]
postgresql:
  listen: 0.0.0.0:5432
  connect_address: %[2]s:5432
  data_dir: /var/lib/postgresql/data
  parameters: {unix_socket_directories: /dev/shm}
  basebackup: {checkpoint: fast}
  pg_hba: [host all all all trust, host replication all all trust]
  authentication: {superuser: {username: postgres}, replication: {username: standby}}
`

// startPatroni starts a member for each member of etcd, the primary first, and creates the nodes' role and database.
func (c *Cluster) startPatroni(ctx context.Context) error {
	ctx, cancel := context.WithTimeoutCause(ctx, patroniStartTimeout, fmt.Errorf("waited %v", patroniStartTimeout))
	defer cancel()

	var hosts []string
	for i := range c.Etcd {
		m, err := c.newMember(fmt.Sprint("patroni", i+1))
		if err != nil {
			return err
		}
		if err := m.Start(ctx); err != nil {
			return err
		}
		c.Store.Members = append(c.Store.Members, m)
		hosts = append(hosts, m.host)
	}
	c.Store.url = "postgres://session_manager@" + strings.Join(hosts, ",") + "/session_manager?target_session_attrs=read-write"

	primary := c.Store.Members[0]
	if err := primary.exec(ctx, "CREATE ROLE session_manager LOGIN IN ROLE pg_read_all_stats"); err != nil {
		return err
	}
	return primary.exec(ctx, "CREATE DATABASE session_manager OWNER session_manager")
}

func (c *Cluster) newMember(name string) (*Member, error) {
	program, err := exec.LookPath("patroni")
	if err != nil {
		return nil, fmt.Errorf("%w: run deploy/scripts/install-dev-tools.sh patroni", err)
	}
	place, err := c.o.place(name)
	if err != nil {
		return nil, err
	}

	m := &Member{host: place.Host, dir: filepath.Join(c.dir, name)}
	if err := c.configureMember(name, m); err != nil {
		return nil, err
	}

	place.Enter = slices.Concat(place.Enter,
		[]string{"unshare", "--pid", "--ipc", "--mount-proc", "--kill-child", "sh", "-ec", patroniScript, m.dir})
	m.Process, err = c.newProcess(name, place, program, []string{"/var/lib/postgresql"}, func(_ context.Context, out string) (bool, error) {
		return strings.Contains(out, "no action. I am"), nil // Patroni's heartbeat, once Postgres runs in its role
	})
	return m, err
}

// configureMember writes the shipped configuration and the overrides, which Patroni merges in the order of their names.
func (c *Cluster) configureMember(name string, m *Member) error {
	shipped, err := os.ReadFile(c.o.PatroniConfig)
	if err != nil {
		return err
	}

	overrides := fmt.Appendf(nil, patroniOverrides, name, m.host, strings.ReplaceAll(c.endpoints(), "http://", ""), c.o.PatroniSettings)
	return errors.Join(
		os.Mkdir(m.dir, 0o755),
		os.WriteFile(filepath.Join(m.dir, "1-shipped.yml"), shipped, 0o644),
		os.WriteFile(filepath.Join(m.dir, "2-overrides.yml"), overrides, 0o644))
}

func (m *Member) exec(ctx context.Context, statement string) error {
	conn, err := pgx.Connect(ctx, "postgres://postgres@"+m.host+":5432/postgres?sslmode=disable")
	if err != nil {
		return err
	}
	defer conn.Close(ctx)

	_, err = conn.Exec(ctx, statement)
	return err
}

// Primary returns the index of the member that accepts commits, or -1.
func (s *Store) Primary(ctx context.Context) int {
	return slices.IndexFunc(s.Members, func(m *Member) bool {
		ctx, cancel := context.WithTimeout(ctx, commitTimeout)
		defer cancel()

		// This needs no table, and waits for a standby like any other write.
		return m.Running() && m.exec(ctx, "SELECT pg_logical_emit_message(true, 'probe', '')") == nil
	})
}

// Switchover asks Patroni to move the primary to a standby of its choice, and waits for the result.
func (s *Store) Switchover(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, switchoverTimeout)
	defer cancel()

	// patronictl exits with 0 even if the switchover fails.
	out, err := exec.CommandContext(ctx, "patronictl", "-c", s.Members[0].dir, "switchover", "--force").CombinedOutput()
	if !strings.Contains(string(out), "Successfully switched over") {
		return errors.Join(fmt.Errorf("patronictl switchover: %s", out), err)
	}
	return nil
}
