package cluster

import (
	"context"
	"fmt"
	"io"
	"sync"
)

// PrintAddresses writes one line for each running process, with its address and process ID.
func (c *Cluster) PrintAddresses(w io.Writer) {
	line := func(name, where string, p *Process) {
		fmt.Fprintf(w, "    %-9s %s  pid %d\n", name, where, p.PID())
	}
	for _, n := range c.Nodes() {
		if n.Running() {
			line(n.Name(), n.URL()+"  (console; /cluster, /metrics)", n.Process)
		}
	}
	if c.EmulatorProcess != nil {
		line("emulator", c.EmulatorURL()+"  (/events, /stats, /devices)", c.EmulatorProcess)
	}
	for _, e := range c.Etcd {
		line(e.Name(), "http://"+e.Endpoint(), e.Process)
	}
	fmt.Fprintf(w, "    %-9s %s\n    %-9s %s\n", "database", c.Store.URL(), "logs", c.Dir())
}

// ReportExits writes a line whenever a node exits, until ctx is done.
func (c *Cluster) ReportExits(ctx context.Context, w io.Writer) {
	var wg sync.WaitGroup
	for _, n := range c.Nodes() {
		wg.Go(func() {
			if code, err := n.Wait(ctx); err == nil {
				fmt.Fprintf(w, "%s exited with code %d; its log is %s\n", n.Name(), code, n.LogPath())
			}
		})
	}
	<-ctx.Done()
	wg.Wait()
}
