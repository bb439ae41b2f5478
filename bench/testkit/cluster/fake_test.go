package cluster_test

import (
	"flag"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"syscall"
	"testing"
)

// fakeProgram is the name under which the test binary acts as a node.
const fakeProgram = "session-manager"

// fakeDir returns a directory with a fake node and the named real programs.
func fakeDir(t *testing.T, real ...string) string {
	t.Helper()
	dir := t.TempDir()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	links := map[string]string{fakeProgram: self}
	for _, name := range real {
		links[name] = filepath.Join(built.Dir(t), name)
	}
	for name, target := range links {
		if err := os.Symlink(target, filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// fakeNode accepts a node's flags, prints the ready line, and exits with code 0 on SIGTERM. Files in the parent of its
// --data directory make it misbehave:
//   - "end": exit with code 7 at startup
//   - "deaf": ignore SIGTERM
//   - "mute": never become ready
//   - "parent": start a child process
func fakeNode(args []string) int {
	flags := flag.NewFlagSet(fakeProgram, flag.ContinueOnError)
	values := map[string]*string{}
	for _, name := range []string{"node-name", "data", "store", "listen", "peer-listen", "gossip-listen", "etcd", "whatsapp-endpoint",
		"whatsapp-root-key"} {
		values[name] = flags.String(name, "", "")
	}
	if len(args) == 0 || args[0] != "serve" || flags.Parse(args[1:]) != nil {
		return 2
	}
	hasFault := func(what string) bool {
		_, err := os.Stat(filepath.Join(filepath.Dir(*values["data"]), what))
		return err == nil
	}
	if hasFault("end") {
		fmt.Fprintln(os.Stderr, "told to end")
		return 7
	}
	if hasFault("parent") {
		child := exec.Command("sleep", "600")
		if err := child.Start(); err != nil {
			return 1
		}
		fmt.Println("child", child.Process.Pid)
	}
	l, err := net.Listen("tcp", *values["listen"])
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer l.Close()
	term := make(chan os.Signal, 1)
	signal.Notify(term, syscall.SIGTERM)
	fmt.Println("not ready yet")
	if !hasFault("mute") {
		fmt.Printf("ready listen=%s peer=%s gossip=%s node=%s\n", l.Addr(), *values["peer-listen"], *values["gossip-listen"],
			*values["node-name"])
	}
	for range term {
		if !hasFault("deaf") {
			return 0
		}
	}
	return 0
}
