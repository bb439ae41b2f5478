package cluster

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"session-manager/bench/testkit/process"
)

// Node is one session-manager process. It keeps its name, addresses and data across restarts.
type Node struct {
	*Process
	data string // the data directory

	mu    sync.Mutex // guards ready
	ready map[string]string
}

// URL returns the base URL of the public API.
func (n *Node) URL() string { return "http://" + n.readyField("listen") }

// PeerURL returns the base URL of the peer port.
func (n *Node) PeerURL() string { return "http://" + n.readyField("peer") }

// GossipAddr returns the memberlist address as host:port.
func (n *Node) GossipAddr() string { return n.readyField("gossip") }

// readyField returns a field of the node's ready line, or "" before the first start.
func (n *Node) readyField(key string) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.ready[key]
}

// Client returns a client for this node only.
func (n *Node) Client() *Client { return NewClient(n.URL()) }

// Crash kills the process. After its third crash in a row, a node rests for minutes.
func (n *Node) Crash() { n.Process.Kill() }

// Kill is like Crash, but the node's next process doesn't count it, so that tests and benchmarks can kill a node many times.
func (n *Node) Kill() {
	n.Crash()
	_ = os.Remove(filepath.Join(n.data, "running")) // absent if the node had shut down
}

// Restart kills the process if it is running, and starts it again.
func (n *Node) Restart(ctx context.Context) error {
	n.Kill()
	return n.Start(ctx)
}

// newNode creates the next node without starting it. Nodes are named node1, node2 and so on.
func (c *Cluster) newNode() (*Node, error) {
	c.mu.Lock()
	name := fmt.Sprintf("node%d", len(c.nodes)+1)
	c.mu.Unlock()
	place, err := c.o.place(name)
	if err != nil {
		return nil, err
	}
	n := &Node{data: filepath.Join(c.dir, name)}
	args := []string{"serve", "--node-name", name, "--data", n.data, "--store", c.Store.URL()}
	for _, flag := range []string{"--listen", "--peer-listen", "--gossip-listen"} {
		addr, err := c.freeAddr(place.Host)
		if err != nil {
			return nil, err
		}
		args = append(args, flag, addr)
	}
	if dir := c.o.MediaDirs[name]; dir != "" {
		args = append(args, "--media-dir", dir)
	}
	if !c.o.Embedded {
		args = append(args, "--etcd", c.endpoints())
	}
	if c.o.Emulator {
		args = append(args, "--whatsapp-endpoint", c.about.Endpoint, "--whatsapp-root-key", c.about.RootKey)
	}
	p, err := c.newProcess(name, place, nodeProgram, append(args, c.o.NodeArgs...), n.isReady)
	if err != nil {
		return nil, err
	}
	if c.o.Program != "" {
		p.SetProgram(c.o.Program)
	}
	n.Process = p
	c.mu.Lock()
	defer c.mu.Unlock()
	c.nodes = append(c.nodes, n)
	return n, nil
}

func (n *Node) isReady(_ context.Context, out string) (bool, error) {
	fields, ok := process.ReadyLine(out)
	if !ok {
		return false, nil
	}
	for _, key := range []string{"listen", "peer", "gossip", "node"} {
		if fields[key] == "" {
			return false, fmt.Errorf("ready line lacks %s=", key)
		}
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.ready = fields
	return true, nil
}
