package tests_test

import (
	"strings"
	"testing"
)

// "make cluster" must take three empty machines through a cluster's life, without losing or doubling a message. A stage that is selected
// with -run, such as TestFirstCluster/replace, gets a new cluster.
func TestFirstCluster(t *testing.T) {
	m := startMachines(t)
	m.cloneRelease11(t)

	// A stage's cluster runs the programs of 1.1, or today's.
	const (
		old     = "PROGRAMS=~/1.1/bin"
		current = ""
	)
	stages := []struct {
		name     string
		programs string
		script   []string
	}{
		{"create", old, checkNewCluster},
		{"repeat", old, repeatRun},
		{"add", old, addNode},
		{"upgrade", old, upgradeNodes},
		{"setting", current, applyBadSetting},
		{"replace", current, replacePrimary},
		{"remove", current, removeNode},
		{"manual", current, followManual(t)},
	}

	created := false
	for _, stage := range stages {
		passed := t.Run(stage.name, func(t *testing.T) {
			if !created {
				m.run(t, stage.programs, "inventory; settings 'send-pace: 10ms'", "cluster", "start_traffic")
				created = true
			}
			m.run(t, append([]string{stage.programs}, stage.script...)...)
		})
		if !passed {
			return
		}
	}
}

const awaitRedundancy = "await prints 'Survives the loss of a machine: yes' status; await has_standbys"

var checkNewCluster = []string{
	"grep store_key ~/output",
	`await all_nodes_run "$PROGRAMS"`,
	awaitRedundancy,
	"for n in node1 node2 node3; do serves $n ~/tls/site.pem; done",
	`[ "$(encryption)" = encrypted ]`,

	// The audit log has the caller's address, and no balancer's.
	`for n in node1 node2 node3; do via $n api $site/webhooks -d "{\"url\":\"http://10.0.0.100/$n\",\"events\":[\"call.ended\"]}"; done`,
	`await prints '"10\.0\.0\.100[":]' api $site/audit`,
	`not prints '"(10\.0\.0\.[123]|127\.[0-9.]+)[":]' api $site/audit`,

	"not curl -sS --cacert ~/cluster/patroni_ca https://node1:8008/config",
	`prints 'no pg_hba.conf entry for host "10.0.0.100"' psql -w -h node1 -U session_manager`,
	"check_traffic",
}

var repeatRun = []string{
	"changes_nothing cluster",
	"changes_nothing cluster ARGS='--check --diff'",

	// The traffic needs its key, so the playbook gets another home.
	"mkdir ~/other",
	"(HOME=~/other; refuses secrets; [ ! -e ~/cluster/admin_key ])",
	"check_traffic",
}

var addNode = []string{
	"power on 10.0.0.4",
	`sed -i '/^    node3:/a\    node4: {address: 10.0.0.4}' cluster.yml`,
	"cluster",
	`await all_nodes_run "$PROGRAMS"`,
	`not ssh -n root@node4 "pgrep -x 'etcd|postgres|patroni|haproxy'"`,
	"await prints '^node4 +ready +true +[^ ]+ +[0-9]+ +[1-9]' status", // it owns accounts
	"check_traffic",
}

var removeNode = []string{
	"if ! grep -q '^    node4:' cluster.yml; then", strings.Join(addNode, "\n"), "fi",
	"sed -i '/^    node4:/d' cluster.yml",
	"refuses 'node4 still runs'",
	"ssh -n root@node4 systemctl disable --now session-manager",
	"cluster",
	"destroy 10.0.0.4",
	`[ "$(status | grep -c ' 10\.0\.0\.[0-9]:3001 ')" = 3 ]`, // not the unreachable addresses
	`not prints node4 ssh -n root@node2 'cat /etc/hosts /etc/haproxy/haproxy.cfg /etc/postgresql/*/*/pg_hba.conf'`,
	"check_traffic",
}

var upgradeNodes = []string{
	"processes etcd patroni >~/before",
	`cluster PROGRAMS="$MACHINES/programs"`,
	`await all_nodes_run "$MACHINES/programs"`,
	`not all_nodes_run "$PROGRAMS"`,
	"processes etcd patroni | diff ~/before -",
	"check_traffic",
}

var applyBadSetting = []string{
	"processes >~/before",
	"settings 'send-pace: soon'",
	`for run in first second; do
		not cluster
		grep send-pace ~/output
		[ "$(processes | grep -cvxFf ~/before)" -le 1 ]
		[ "$(for n in $(running); do ssh -n root@$n grep send-pace /etc/session-manager.yaml; done | grep -c soon)" -le 1 ]
	done`,
	"check_traffic",

	"settings 'send-pace: 20ms'",
	"cluster",
	`await all_nodes_run "$PROGRAMS"`,
	"for n in $(running); do ssh -n root@$n grep send-pace.*20ms /run/credentials/session-manager.service/config; done",
	"check_traffic",
}

var replacePrimary = []string{
	awaitRedundancy,
	"lost=$(primary)",
	"ssh -n root@$lost grep send-pace /etc/session-manager.yaml >~/before",
	"sha256sum ~/cluster/*_ca ~/cluster/*_password ~/cluster/admin_key ~/cluster/store_key >~/secrets",
	"[ $lost != node2 ] || point whatsapp.example 10.0.0.3",
	`destroy "$(address $lost)"`,
	"check_traffic",

	"power on 10.0.0.5; point $lost 10.0.0.5",
	`sed -i "s/^    $lost:.*/    $lost: {address: 10.0.0.5}/" cluster.yml`,
	"refuses REPLACE=",
	"cluster REPLACE=$lost",
	`await all_nodes_run "$PROGRAMS"`,
	awaitRedundancy,
	`for n in node1 node2 node3; do
		serves $n ~/tls/site.pem
		ssh -n root@$n grep send-pace /etc/session-manager.yaml | diff ~/before -
	done`,
	"sha256sum -c ~/secrets",

	// The primary's Patroni must find the candidate at its new address.
	"prints Successfully ssh -n root@$lost patronictl switchover --candidate $lost --force",
	awaitRedundancy,
	"check_traffic",
}

// followManual returns the manual's other procedures. Their examples have node1 as the primary.
func followManual(t *testing.T) []string {
	switchOver := commands(t, "postgres.md", "Switch over") + "await prints ^node1 primary; await has_standbys"
	return []string{
		"await has_standbys",
		`if [ "$(primary)" != node1 ]; then`, switchOver, "fi",
		"prints 'Patroni manages Postgres on node3' ssh root@node3 sh -s standby <deploy/postgres.sh",

		`power off "$(address node1)"`,
		"send_text failover",
		`power on "$(address node1)"`,
		"await logged node1 patroni pg_rewind.exit.code=0",
		awaitRedundancy,
		switchOver,
		"check_traffic",

		commands(t, "cluster-backups.md", "Make a dump", "Replace etcd under Patroni"),
		"send_text new-etcd",
		"check_traffic",

		"stop_traffic", // a restore loses the messages since the dump
		commands(t, "cluster-backups.md", "Restore a dump"),
		"await is_on_hold",
		commands(t, "cluster-backups.md", "End the hold"),
		"send_text restore",
		"await has_standbys",

		// HAProxy, nodes and standbys reject a certificate from another CA.
		"ssh -n root@node3 'tee /etc/haproxy/node_ca /etc/session-manager/postgres_ca ~postgres/.postgresql/root.crt </etc/etcd/etcd_ca'",
		"ssh -n root@node3 'systemctl restart haproxy; systemctl restart --no-block session-manager patroni'",
		"not via node3 curl -sf $site/livez",
		"await logged node3 session-manager unknown.authority",
		"await logged node3 patroni certificate.verify.failed",
	}
}
