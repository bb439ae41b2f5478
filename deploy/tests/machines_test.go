package tests_test

import (
	"bytes"
	"context"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/platform"
)

// releases has the commits of earlier releases.
var releases = map[string]string{"1.1": "126febb7", "1.2": "80d17685"}

// machines is a private network of Debian containers with systemd and sshd. See testdata/machines/run.sh.
type machines struct{ dir string }

// startMachines boots three empty machines, which end with the test. With KEEP_MACHINES=1, those of a failed test keep running. With
// BARE_MACHINES=1, they don't come with Patroni.
func startMachines(t *testing.T) machines {
	t.Helper()
	testbin.Slow(t)
	testbin.RequireRoot(t)
	testbin.DependOn(t, "..", "../../Makefile")
	t.Log("BARE_MACHINES=" + os.Getenv("BARE_MACHINES")) // the test cache tracks only the variables that a test reads
	runLogged(t, "../scripts/install-dev-tools.sh", "machines")
	runLogged(t, "make", "-C", "../..", "ansible")
	runLogged(t, "make", "-C", "../..", "ansible", "ANSIBLE=bin/ansible-newest", "PYTHON=python3.15")

	// The paths of t.TempDir are too long for SSH's control sockets.
	dir, err := os.MkdirTemp("", "machines")
	must(t, err)
	runLogged(t, "cp", "-rL", built.Dir(t), dir+"/programs")
	log, err := os.Create(dir + "/log")
	must(t, err)
	defer log.Close()

	keep := os.Getenv("KEEP_MACHINES") != ""
	network := exec.Command("testdata/machines/run.sh", dir, dir+"/programs")
	network.Stdout = log
	network.Stderr = log
	if !keep {
		network.SysProcAttr = platform.EndWithParent(syscall.SIGTERM)
	}
	must(t, network.Start())
	t.Logf("To run a command as the operator: %s/operator COMMAND", dir)

	t.Cleanup(func() {
		if keep && t.Failed() {
			t.Logf("The machines keep running. To end them: kill %d; rm -r %s", network.Process.Pid, dir)
			return
		}
		_ = network.Process.Signal(syscall.SIGTERM)
		_ = network.Wait() // it reports the signal
		must(t, os.RemoveAll(dir))
	})

	for range 300 {
		if _, err := os.Stat(dir + "/ready"); err == nil {
			return machines{dir}
		}
		time.Sleep(time.Second)
	}
	t.Fatalf("the machines didn't boot:\n%s", read(t, log.Name()))
	return machines{}
}

// run runs commands in a new shell of the operator, and returns their output. testdata/machines/operator.sh has the shell's functions.
func (m machines) run(t *testing.T, script ...string) []byte {
	t.Helper()
	defer func() {
		if t.Failed() {
			runLogged(t, m.dir+"/operator", "journals")
		}
	}()
	return runLogged(t, m.dir+"/operator", "set -x\n"+strings.Join(script, "\n"))
}

// cloneRelease puts the deploy and bin directories of a release into the operator's home, as in ~/1.2, and returns that path.
func (m machines) cloneRelease(t *testing.T, release string) string {
	t.Helper()
	clone := m.dir + "/home/" + release
	runLogged(t, "install", "-D", testbin.BuildRelease(t, releases[release]), clone+"/bin/session-manager")
	runLogged(t, "cp", m.dir+"/programs/etcd", clone+"/bin/")
	runLogged(t, "git", "-C", "../..", "archive", "--output", clone+".tar", releases[release], "deploy")
	runLogged(t, "tar", "-C", clone, "-xf", clone+".tar")
	return clone
}

// runLogged runs a program and returns its output, which "go test -v" also prints immediately.
func runLogged(t *testing.T, program string, args ...string) []byte {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 40*time.Minute)
	defer cancel()

	var out bytes.Buffer
	command := exec.CommandContext(ctx, program, args...)
	command.Stdout = io.MultiWriter(&out, t.Output())
	command.Stderr = command.Stdout
	command.WaitDelay = 10 * time.Second // a failed script's background jobs can keep its output open
	must(t, command.Run())
	return out.Bytes()
}

func expectOutput(t *testing.T, out []byte, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).Match(out) {
			t.Errorf("output does not match %s", pattern)
		}
	}
}

// commands returns the shell code in the sections of a page whose headings start with the given texts, without their subsections.
func commands(t *testing.T, page string, headings ...string) string {
	t.Helper()
	return commandsInFile(t, "../docs/"+page, headings...)
}

func commandsInFile(t *testing.T, page string, headings ...string) string {
	t.Helper()
	var all []string
	for _, heading := range headings {
		_, rest, _ := strings.Cut(read(t, page), "## "+heading)
		section, _, _ := strings.Cut(rest, "\n##")
		blocks := shellBlocks(section)
		if len(blocks) == 0 {
			t.Fatalf("%s has no commands under %q", page, heading)
		}
		all = append(all, blocks...)
	}
	return strings.Join(all, "\n")
}

// shellBlocks returns the shell code blocks of a Markdown page.
func shellBlocks(page string) (blocks []string) {
	for _, m := range regexp.MustCompile("(?s)\n```sh\n(.*?)```\n").FindAllStringSubmatch(page, -1) {
		blocks = append(blocks, m[1])
	}
	return blocks
}
