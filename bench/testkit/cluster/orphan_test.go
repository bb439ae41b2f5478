package cluster_test

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/process"
	"session-manager/node/lib/testwait"
)

// fakeParent is the name under which the test binary starts a cluster and never closes it.
const fakeParent = "cluster-parent"

func parent(bin, dir string) int {
	ctx, cancel := context.WithTimeout(context.Background(), testwait.Timeout)
	defer cancel()
	c, err := cluster.Start(ctx, cluster.Options{Nodes: 1, Embedded: true, BinDir: bin, Dir: dir})
	if err != nil {
		fmt.Println(err)
		return 1
	}
	fmt.Println(c.Nodes()[0].PID())
	select {}
}

func TestProcessesDieWithTheirParent(t *testing.T) {
	bin, dir := fakeDir(t), t.TempDir()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	link := filepath.Join(t.TempDir(), fakeParent)
	if err := os.Symlink(self, link); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(link, bin, dir)
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	line, err := bufio.NewReader(out).ReadString('\n')
	_ = cmd.Process.Kill()
	_ = cmd.Wait() // fails, because it was killed
	if err != nil {
		t.Fatal(err)
	}
	pid, err := strconv.Atoi(strings.TrimSpace(line))
	if err != nil {
		t.Fatal(line)
	}
	testwait.Eventually(t, "the orphaned node to exit", func() bool { return process.Gone(pid) })
}
