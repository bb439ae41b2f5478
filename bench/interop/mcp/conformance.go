package mcp

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"

	"session-manager/bench/testkit/cluster"
)

const conformancePackage = "@modelcontextprotocol/conformance"

// scenarios are the parts of the conformance suite that apply to any server. Most others need the suite's own example tools.
var scenarios = []string{"server-initialize", "ping", "tools-list", "dns-rebinding-protection"}

// allPassed matches the suite's summary. The exit code alone would also accept a scenario that checked nothing.
var allPassed = regexp.MustCompile(`Passed: [1-9]\d*/\d+, 0 failed, 0 warnings`)

// checkConformance runs the scenarios against a node without API keys, because the suite can't send one. Such a node is also the only
// kind that DNS rebinding threatens.
func checkConformance(ctx context.Context, o Options) (err error) {
	c, err := cluster.Start(ctx, cluster.Options{Nodes: 1, Embedded: true, BinDir: o.BinDir, Emulator: true})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	suite, err := filepath.Abs(filepath.Join(o.Dir, "js", "node_modules", conformancePackage, "dist", "index.js"))
	if err != nil {
		return err
	}
	for _, scenario := range scenarios {
		command := exec.CommandContext(ctx, o.Node, suite, "server", "--url", c.Nodes()[0].URL()+"/mcp", "--scenario", scenario)
		command.Dir = c.Dir()
		out, err := command.CombinedOutput()
		if err == nil && !allPassed.Match(out) {
			err = errors.New("not all checks passed")
		}
		if err != nil {
			return fmt.Errorf("conformance scenario %s: %w\n%s", scenario, err, out)
		}
		fmt.Fprintf(o.Out, "ok      conformance: %s\n", scenario)
	}
	return nil
}
