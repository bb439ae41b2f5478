package harness

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"

	"session-manager/bench/testkit/cluster"
)

// Network partitions need an isolated network. The harness re-executes itself in new network and mount namespaces,
// which the kernel removes when their last process exits, even after a crash. Each node gets a further namespace,
// connected by a veth pair to a bridge on which etcd, Postgres and the emulator listen. Packets are dropped silently
// and per direction inside the node's namespace. This needs root and Debian's iproute2, nftables and util-linux.

const (
	namespaceEnv = "BENCH_FAULTS_NETWORK" // set in the re-executed process
	bridgeName   = "hub"
	netnsDir     = "/run/netns" // where ip keeps named namespaces
)

// BridgeHost is the address at which the nodes reach the harness and the emulator.
const BridgeHost = "10.77.0.1"

// InNamespace reports whether this process was started by Reexec.
func InNamespace() bool { return os.Getenv(namespaceEnv) != "" }

// Reexec runs this program with the given arguments in new network and mount namespaces, and returns its exit code.
func Reexec(ctx context.Context, args ...string) (code int, err error) {
	if os.Geteuid() != 0 {
		return 0, errors.New("this scenario needs root to create network namespaces")
	}
	cmd := exec.CommandContext(ctx, "/proc/self/exe", args...)
	cmd.Env = append(os.Environ(), namespaceEnv+"=own")
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) } // let it clean up
	unshare(cmd)
	var exit *exec.ExitError
	if err = cmd.Run(); errors.As(err, &exit) && exit.ExitCode() >= 0 {
		return exit.ExitCode(), nil
	}
	return 0, err
}

// PrepareNamespace sets up the namespaces that Reexec created: a private directory for ip, and the loopback interface.
func PrepareNamespace(ctx context.Context) error {
	if err := os.MkdirAll(netnsDir, 0o755); err != nil {
		return err
	}
	if err := mountTmpfs(netnsDir, ""); err != nil {
		return fmt.Errorf("mount %s: %w", netnsDir, err)
	}
	return command(ctx, "", "ip", "link", "set", "lo", "up")
}

// Network is a bridge and the node namespaces attached to it.
type Network struct {
	dir     string       // holds the cluster secret
	stopDNS func() error // nil before ServeDNS

	mu    sync.Mutex // guards hosts
	hosts map[string]string
}

func newNetwork(ctx context.Context) (n *Network, err error) {
	if !InNamespace() {
		return nil, errors.New("not in a private network namespace")
	}
	n = &Network{hosts: make(map[string]string)}
	if n.dir, err = os.MkdirTemp("", "faults-"); err != nil {
		return nil, err
	}
	for _, line := range []string{"link add " + bridgeName + " type bridge", "addr add " + BridgeHost + "/24 dev " + bridgeName,
		"link set " + bridgeName + " up"} {
		if err := command(ctx, "", "ip", strings.Fields(line)...); err != nil {
			return n, err
		}
	}
	return n, nil
}

// nodeArgs returns the flags that nodes need to listen on a non-loopback address. API keys are unnecessary on this
// isolated network.
func (n *Network) nodeArgs() ([]string, error) {
	secret := make([]byte, 32)
	_, _ = rand.Read(secret) // never fails
	file := filepath.Join(n.dir, "secret")
	return []string{"--insecure", "--cluster-secret-file", file}, os.WriteFile(file, secret, 0o600)
}

// place gives each node a namespace named after it. All other processes listen on the bridge.
func (n *Network) place(name string) (cluster.Place, error) {
	if !strings.HasPrefix(name, "node") {
		return cluster.Place{Host: BridgeHost}, nil
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	place := cluster.Place{Enter: []string{"nsenter", "--net=" + filepath.Join(netnsDir, name)}}
	if host, ok := n.hosts[name]; ok {
		place.Host = host
		return place, nil
	}
	host := fmt.Sprintf("10.77.0.%d", 11+len(n.hosts))
	n.hosts[name], place.Host = host, host
	for _, line := range []string{
		"netns add " + name,
		"link add to-" + name + " type veth peer name eth0 netns " + name,
		"link set to-" + name + " master " + bridgeName + " up",
		"-n " + name + " addr add " + host + "/24 dev eth0",
		"-n " + name + " link set eth0 up",
		"-n " + name + " link set lo up",
	} {
		if err := command(context.Background(), "", "ip", strings.Fields(line)...); err != nil {
			return place, err
		}
	}
	return place, nil
}

// placeOnMachines is like place, but etcd1 and patroni1 share the namespace of node1, and so on.
func (n *Network) placeOnMachines(name string) (cluster.Place, error) {
	return n.place(strings.NewReplacer("etcd", "node", "patroni", "node").Replace(name))
}

// Drop installs nft rules for a node's outgoing and incoming packets, replacing any earlier ones.
func (n *Network) Drop(ctx context.Context, node string, out, in []string) error {
	return n.DropInTable(ctx, node, "cut", out, in)
}

// DropInTable is like Drop, but replaces only the rules in the named table, so that faults can overlap.
func (n *Network) DropInTable(ctx context.Context, node, table string, out, in []string) error {
	text := fmt.Sprintf(`table inet %[1]s
delete table inet %[1]s
table inet %[1]s {
	chain out { type filter hook output priority 0; policy accept; %s; }
	chain in { type filter hook input priority 0; policy accept; %s; }
}
`, table, statements(out), statements(in))
	return command(ctx, text, "ip", "netns", "exec", node, "nft", "-f", "-")
}

// statements joins nft rules. For an empty list it returns a counter, which drops nothing.
func statements(rules []string) string {
	if len(rules) == 0 {
		return "counter"
	}
	return strings.Join(rules, "; ")
}

// Heal removes all of a node's drop rules.
func (n *Network) Heal(ctx context.Context, node string) error { return n.Drop(ctx, node, nil, nil) }

// Others returns the addresses of the other nodes as an nft set.
func (n *Network) Others(node string) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	var all []string
	for _, name := range SortedKeys(n.hosts) {
		if name != node {
			all = append(all, n.hosts[name])
		}
	}
	return "{ " + strings.Join(all, ", ") + " }"
}

// close removes the interfaces and namespaces, whose names later scenarios reuse.
func (n *Network) close() error {
	var errs []error
	if n.stopDNS != nil {
		errs = append(errs, n.stopDNS())
	}

	errs = append(errs, os.RemoveAll(n.dir))
	for _, name := range SortedKeys(n.hosts) {
		// Delete the veth pair first, because the kernel tears down a namespace's interfaces asynchronously.
		errs = append(errs, command(context.Background(), "", "ip", "link", "del", "to-"+name),
			command(context.Background(), "", "ip", "netns", "del", name))
	}
	return errors.Join(append(errs, command(context.Background(), "", "ip", "link", "del", bridgeName))...)
}

func command(ctx context.Context, input, name string, args ...string) error {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Stdin = strings.NewReader(input)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s %s: %w: %s", name, strings.Join(args, " "), err, bytes.TrimSpace(out))
	}
	return nil
}
