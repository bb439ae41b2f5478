package deploy_test

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/platform"
)

// The commands in docs/cluster.md must build a cluster that survives the loss of the primary's machine without an operator. The manual's
// other procedures for that cluster must work on it too.
func TestFirstCluster(t *testing.T) {
	out := runOnMachines(t,
		commands(t, "cluster.md", "1.", "2.", "3.", "Install Patroni", "Create the database", "5.", "6.", "7."),
		refused("ssh root@node3 sh -s standby < deploy/postgres.sh"),
		refused("curl -sS --cacert ~/cluster/patroni_ca https://node1:8008/config"),
		refused("psql -w -h node1 -U session_manager"),

		"power off 10.0.0.1",
		sendText("failover"),
		"power on 10.0.0.1",
		awaitStandbys,
		"ssh -n root@node1 grep 'pg_rewind.exit.code=0' /var/log/services/patroni",
		commands(t, "cluster.md", "When a machine fails"),

		commands(t, "postgres.md", "Switch over"),
		awaitSwitchover,
		sendText("switchover"),
		awaitStandbys,

		commands(t, "cluster-backups.md", "Make a dump", "Replace etcd under Patroni"),
		sendText("new-etcd"),
		commands(t, "cluster-backups.md", "Restore a dump"),
		awaitHold,
		commands(t, "cluster-backups.md", "End the hold"),
		sendText("restore"),
		awaitStandbys,

		// HAProxy, nodes and standbys reject a certificate from another CA.
		"ssh -n root@node3 'tee /etc/haproxy/node_ca /etc/session-manager/postgres_ca ~postgres/.postgresql/root.crt </etc/etcd/etcd_ca'",
		"for service in haproxy session-manager patroni; do ssh -n root@node3 systemctl restart $service; done",
		refused("curl -sf --cacert ~/cluster/site_cert https://node3/livez"),
		"until ssh -n root@node3 grep unknown.authority /var/log/services/session-manager; do sleep 1; done",
		"until ssh -n root@node3 grep certificate.verify.failed /var/log/services/patroni; do sleep 1; done",
	)

	expectOutput(t, out,
		`{"health":"true"`,
		`(?m)^node3 +ready +true .* etcd +\S+$`,
		"Account 51 is READY",
		`no pg_hba.conf entry for host "10.0.0.100"`,
		"Patroni manages Postgres on node3",
		`shown: .*"hola".*"failover".*"switchover".*"new-etcd".*"restore"`,
	)
}

// A cluster that postgres.sh has set up must keep its linked account through a manual promotion and the adoption of Patroni.
func TestClusterAdoptsPatroni(t *testing.T) {
	out := runOnMachines(t,
		commands(t, "cluster.md", "1.", "2.", "3."),
		"rm ~/cluster/patroni_* ~/cluster/rewind_password", // release 0.4 didn't generate them
		commands(t, "postgres.md", "Without Patroni"),
		commands(t, "cluster.md", "5.", "6.", "7."),

		// The page promotes node2, so node3 must not be ahead of it.
		"ssh -n root@node3 systemctl stop postgresql",
		sendText("one-standby"),
		"power off 10.0.0.1",
		"ssh -n root@node3 systemctl start postgresql",
		commands(t, "postgres.md", "Promote a standby"),
		sendText("promotion"),
		"power on 10.0.0.1",
		"until ssh root@node1 sh -s status < deploy/postgres.sh; do sleep 1; done",
		commands(t, "postgres.md", "Rejoin the former primary"),

		commands(t, "cluster-backups.md", "Make a dump"),
		commands(t, "postgres.md", "Prepare the machines"),
		refused("ssh -n root@node2 /etc/patroni/setup.sh clone"),
		refused("ssh -n root@node3 /etc/patroni/setup.sh adopt"),
		commands(t, "postgres.md", "Hand Postgres over"),
		sendText("adoption"),

		commands(t, "postgres.md", "Switch over"),
		awaitSwitchover,
		sendText("switchover"),
		awaitStandbys,
	)

	expectOutput(t, out,
		"node1: primary, standbys: node2, node3\n",
		"node2 is the primary\n",
		"node1: primary, standbys: none\n",
		"node2: primary, standbys: node1, node3\n",
		"Postgres on node2 has data",
		"set up the primary first",
		`shown: .*"hola".*"promotion".*"adoption".*"switchover"`,
	)
}

const (
	awaitStandbys   = `until [ "$(ssh -n root@node2 patronictl list | grep -c 'Quorum Standby | streaming')" = 2 ]; do sleep 1; done`
	awaitSwitchover = `until ssh -n root@node2 patronictl list | grep 'node1 | Leader'; do sleep 1; done`
	awaitHold       = `until curl -s --cacert ~/cluster/site_cert -H "X-API-Key: $SESSION_MANAGER_API_KEY" https://node2/sessions |
	grep ON_HOLD; do sleep 1; done`
)

// sendText returns a command that retries a message until account 51 has sent it, and waits until the recipient has decrypted it.
func sendText(text string) string {
	return fmt.Sprintf(`until curl -sf -m 5 --cacert ~/cluster/site_cert -H "X-API-Key: $SESSION_MANAGER_API_KEY" -H 'X-Cliente-Id: 51' \
	-H 'Idempotency-Key: %[1]s' https://node2/send -d '{"to":"5491100000001","message":"%[1]s"}'; do sleep 1; done
until curl -s http://10.0.0.100:4000/phones/5491100000001/inbox | grep -q '"%[1]s"'; do sleep 1; done`, text)
}

// refused returns a command that fails the test if the given command succeeds.
func refused(command string) string {
	return "if " + command + "; then exit 1; fi"
}

// runOnMachines runs shell commands unmodified and returns their output. The machines are Linux namespaces, with fake ssh, scp, sudo and
// systemctl (testdata/machines). They have no internet access, and find the host's packages and Patroni already installed.
func runOnMachines(t *testing.T, script ...string) []byte {
	t.Helper()
	testbin.Slow(t)
	testbin.RequireRoot(t)
	testbin.Require(t, "curl", "curl")
	testbin.Require(t, "/opt/patroni/bin/patroni", "patroni")
	testbin.DependOn(t, ".")

	dir := t.TempDir()
	write(t, dir+"/page", strings.Join(script, "\n"))
	here, err := filepath.Abs(".")
	must(t, err)

	ctx, cancel := context.WithTimeout(t.Context(), 22*time.Minute) // run.sh gives up earlier, and prints the machines' logs
	defer cancel()
	command := exec.CommandContext(ctx, "unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc",
		"testdata/machines/run.sh", dir, built.Dir(t), here)
	command.SysProcAttr = platform.EndWithParent(syscall.SIGKILL)
	out, err := command.CombinedOutput()
	t.Logf("%s", out)
	must(t, err)
	return out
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
	var all []string
	for _, heading := range headings {
		_, rest, _ := strings.Cut(read(t, "docs/"+page), "## "+heading)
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
