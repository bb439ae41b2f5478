// Package balancer runs HAProxy with the shipped configuration in front of a test cluster.
package balancer

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/process"
)

// dockerDNS matches the parts of the shipped configuration that find the nodes with Docker's DNS server.
var dockerDNS = regexp.MustCompile(`(?s)resolvers docker\n.*?\n\n| resolvers docker resolve-prefer ipv4 init-addr none`)

// Start runs HAProxy at address, in front of the cluster's nodes. The configuration is the shipped one, except for its
// addresses and for a connection limit that fits any limit on open files. The caller kills the process.
func Start(ctx context.Context, configFile, address string, c *cluster.Cluster) (*process.Process, error) {
	path, err := exec.LookPath("haproxy")
	if err != nil {
		if path, err = exec.LookPath("/usr/sbin/haproxy"); err != nil { // only root has this directory in its PATH
			return nil, fmt.Errorf("find HAProxy, which deploy/scripts/install-dev-tools.sh haproxy installs: %w", err)
		}
	}
	shipped, err := os.ReadFile(configFile)
	if err != nil {
		return nil, err
	}
	config := dockerDNS.ReplaceAllString(string(shipped), "")
	var servers strings.Builder
	for _, n := range c.Nodes() {
		fmt.Fprintf(&servers, "    server %s %s\n", n.Name(), strings.TrimPrefix(n.URL(), "http://"))
	}
	for old, replacement := range map[string]string{
		"bind :3001": "bind " + address, "maxconn 8000": "maxconn 100", "    server-template node 16 node:3001\n": servers.String(),
	} {
		if !strings.Contains(config, old) {
			return nil, fmt.Errorf("%s doesn't contain %q", configFile, old)
		}
		config = strings.ReplaceAll(config, old, replacement)
	}
	file := filepath.Join(c.Dir(), "haproxy.cfg")
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		return nil, err
	}
	balancer := process.New(process.Spec{
		Name: "haproxy", Path: path, Args: []string{"-db", "-f", file}, Log: filepath.Join(c.Dir(), "haproxy.log"),
		Ready: func(ctx context.Context, _ string) (bool, error) { return isReady(ctx, "http://"+address), nil },
	})
	if err := balancer.Start(ctx); err != nil {
		balancer.Kill()
		return nil, err
	}
	return balancer, nil
}

func isReady(ctx context.Context, url string) bool {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/readyz", nil)
	if err != nil {
		return false
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return false
	}
	resp.Body.Close()
	return resp.StatusCode == http.StatusOK
}
