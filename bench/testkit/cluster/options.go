package cluster

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"session-manager/bench/testkit/ports"
)

// Values of Options.Store for which Start creates the store.
const (
	SQLite   = "sqlite"   // one file that all nodes share; works on a single machine only
	Postgres = "postgres" // a temporary server
	Patroni  = "patroni"  // one server for each etcd member, with automatic failover; needs root, and a Place with its own address for each
)

// Options configures a cluster.
type Options struct {
	Nodes  int    // number of nodes to start; AddNode adds more
	BinDir string // directory of the programs; defaults to "bin"
	// Program is the path of the program that nodes run until Node.SetProgram changes it. The default is the one in
	// BinDir.
	Program string
	Dir     string // directory for data and logs; defaults to a temporary one that Close removes
	// Store is SQLite (the default), Postgres, Patroni, or the URL of an existing store.
	Store string
	// StoreDir is the data directory of a store that Start creates. The default is Dir for SQLite, and a temporary
	// directory for Postgres.
	StoreDir string
	// PatroniConfig is the path of deploy/patroni/patroni.yml, and PatroniSettings replaces settings in its section bootstrap.dcs.
	PatroniConfig   string
	PatroniSettings string // such as "ttl: 30, loop_wait: 5"
	// Etcd is the number of etcd members, 1 by default. If Embedded is set, there are none, and the single node
	// coordinates by itself.
	Etcd     int
	Embedded bool
	// BorrowedEtcd, if set, is a member of another cluster that the nodes use in place of their own. Close leaves it running.
	BorrowedEtcd *Etcd
	// Emulator starts the emulator and points the nodes at it. Without it, nodes would connect to the real WhatsApp, so
	// leave it off only if no account is used.
	Emulator bool
	// FewPrekeys reduces the cost of pairing to an eighth (see emulator.Options).
	FewPrekeys bool
	// RefreshCodes makes the emulator reject the first scan of each device's QR code (see emulator.Options).
	RefreshCodes bool
	NodeArgs     []string // extra flags for every node
	EtcdArgs     []string // extra flags for every etcd member

	MediaDirs map[string]string // --media-dir by node name; optional

	// Place returns the network of a process, given its name: node1, etcd1, patroni1, emulator or postgres. If Place is nil, all
	// processes use this machine's loopback interface.
	Place func(name string) (Place, error)
	Log   *slog.Logger
}

// Place is the network that a process runs in. The zero value is the loopback interface of the current process.
type Place struct {
	Host  string   // address to listen on; defaults to 127.0.0.1
	Enter []string // command prefix that enters the network; not supported for postgres
}

// WithFileLimit returns a Place on loopback whose process may open at most limit files.
func WithFileLimit(limit int) Place {
	return Place{Enter: []string{"sh", "-c", fmt.Sprintf(`ulimit -n %d && exec "$@"`, limit), "sh"}}
}

func (o *Options) place(name string) (Place, error) {
	if o.Place == nil {
		return Place{Host: ports.Loopback}, nil
	}
	p, err := o.Place(name)
	if p.Host == "" {
		p.Host = ports.Loopback
	}
	return p, err
}

// ErrNotBuilt means that a program is missing from BinDir.
var ErrNotBuilt = errors.New("program is not built: run make build")

const (
	nodeProgram     = "session-manager"
	etcdProgram     = "etcd"
	emulatorProgram = "whatsapp-emulator"
)

func (o *Options) setDefaults() error {
	if o.Log == nil {
		o.Log = slog.New(slog.DiscardHandler)
	}
	if o.BinDir == "" {
		o.BinDir = "bin"
	}
	if o.Store == "" {
		o.Store = SQLite
	}
	if o.Etcd == 0 {
		o.Etcd = 1
	}
	switch {
	case o.Nodes < 0:
		return fmt.Errorf("cluster of %d nodes: want 0 or more", o.Nodes)
	case o.Etcd < 0:
		return fmt.Errorf("cluster of %d etcd members: want 1 or more", o.Etcd)
	case o.Embedded && o.Nodes > 1:
		return fmt.Errorf("cluster of %d nodes with embedded etcd: want one node", o.Nodes)
	}
	abs, err := filepath.Abs(o.BinDir)
	if err != nil {
		return err
	}
	o.BinDir = abs
	var programs []string
	if o.Nodes > 0 {
		programs = append(programs, nodeProgram)
	}
	if !o.Embedded {
		programs = append(programs, etcdProgram)
	}
	if o.Emulator {
		programs = append(programs, emulatorProgram)
	}
	for _, name := range programs {
		if info, err := os.Stat(filepath.Join(o.BinDir, name)); err != nil || info.IsDir() {
			return fmt.Errorf("%s in %s: %w", name, o.BinDir, ErrNotBuilt)
		}
	}
	return nil
}
