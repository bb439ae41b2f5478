package deploy_test

import (
	"context"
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

// The commands in docs/cluster.md must build a cluster that sends messages, both before and after the Postgres
// primary's machine fails. They run unmodified, with Linux namespaces as machines and with fake ssh, scp, sudo and
// systemctl (testdata/machines).
func TestFirstCluster(t *testing.T) {
	testbin.Slow(t)
	testbin.RequireRoot(t)
	testbin.Require(t, "curl", "curl")
	before, after, found := strings.Cut(read(t, "docs/cluster.md"), "\n## When a machine fails\n")
	failover := shellBlocks(after)
	if !found || len(shellBlocks(before)) < 9 || len(failover) != 2 {
		t.Fatal("docs/cluster.md does not have the expected shell blocks")
	}
	// Retry until the nodes have reconnected to the new primary.
	const send = `
until curl -sf -m 30 --cacert ~/cluster/site_cert -H "X-API-Key: $SESSION_MANAGER_API_KEY" -H 'X-Cliente-Id: 51' \
	-H 'Idempotency-Key: again' https://node2/send -d '{"to":"5491100000001","message":"otra vez"}'; do sleep 1; done
`
	page := strings.Join(shellBlocks(before), "\n") + "\npower off 10.0.0.1\n" + failover[0] + send +
		"\npower on 10.0.0.1\n" + failover[1] +
		"\nssh root@node2 sh -s status < deploy/postgres.sh\n"
	dir := t.TempDir()
	write(t, dir+"/page", page)
	here, err := filepath.Abs(".")
	must(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	command := exec.CommandContext(ctx, "unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc",
		"testdata/machines/run.sh", dir, built.Dir(t), here)
	command.SysProcAttr = platform.EndWithParent(syscall.SIGKILL)
	out, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, want := range []string{
		`{"health":"true"`, "\nnode1: primary, standbys: node2, node3\n", `(?m)^node3 +ready +true .* etcd$`, "Account 51 is READY",
		`"message_id"`, "\nnode2 is the primary\n", "\nnode2: primary, standbys: node1, node3\n", `shown: .*"hola".*"otra vez"`,
	} {
		if !regexp.MustCompile(want).Match(out) {
			t.Errorf("output does not match %s", want)
		}
	}
	if t.Failed() {
		t.Logf("%s", out)
	}
}

// shellBlocks returns the shell code blocks of a Markdown page.
func shellBlocks(page string) (blocks []string) {
	for _, m := range regexp.MustCompile("(?s)\n```sh\n(.*?)```\n").FindAllStringSubmatch(page, -1) {
		blocks = append(blocks, m[1])
	}
	return blocks
}
