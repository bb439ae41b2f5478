package tests_test

import (
	"strings"
	"testing"
)

// "make cluster" must take three empty machines through a cluster's life, without losing or doubling a message. A stage that is selected
// with -run, such as TestFirstCluster/replace, gets a new cluster.
func TestFirstCluster(t *testing.T) {
	m := startMachines(t)
	m.cloneRelease(t, "1.2")

	// A stage's cluster runs the programs of 1.2, or today's.
	const (
		old     = "PROGRAMS=~/1.2/bin"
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
		{"rollback", current, rollBack},
		{"setting", old, applyBadSetting},
		{"heartbeat", current, checkHeartbeat},
		{"rebuild", current, rebuildStandby},
		{"replace", current, replacePrimary},
		{"secrets", current, recoverSecrets(t)},
		{"remove", current, removeNode},
		{"room", current, runOutOfRoom},
		{"manual", current, followManual(t)},
	}

	created := false
	for _, stage := range stages {
		passed := t.Run(stage.name, func(t *testing.T) {
			if !created {
				m.run(t, stage.programs, "start_receiver; inventory; settings 'send-pace: 10ms'", failFirstRun, "cluster", "start_traffic")
				created = true
			}
			m.run(t, append([]string{stage.programs}, stage.script...)...)
		})
		if !passed {
			return
		}
	}
}

// failFirstRun leaves the machines with other secrets, and with an etcd that rejects its key.
const failFirstRun = `
	deploy/secrets.sh bin/session-manager ~/cluster DNS:node1,DNS:node2,DNS:node3
	openssl ec -in ~/cluster/etcd_key -param_enc explicit -out ~/cluster/etcd_key
	not cluster
	grep "etcd isn't healthy" ~/output
	find ~/cluster -type f ! -name cluster.yml -delete`

const awaitRedundancy = "await prints 'Survives the loss of a machine: yes' status; await has_standbys"

var checkNewCluster = []string{
	"grep store_key ~/output",
	`[ "$(stat -c %a ~/cluster)" = 700 ]`,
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

// systemPython makes a run use the system's Python, which is 3.11 on Debian 12, instead of the newest.
const systemPython = "ANSIBLE=bin/ansible-system"

var repeatRun = []string{
	"changes_nothing cluster",
	"changes_nothing cluster ARGS='--check --diff' " + systemPython,

	// The traffic needs its key, so the playbook gets another home.
	"mkdir -p ~/other/cluster ~/other/tmp; cp ~/cluster/cluster.yml ~/other/cluster/",
	"(HOME=~/other; refuses secrets; [ ! -e ~/cluster/admin_key ])",
	"check_traffic",
}

var addNode = []string{
	"power on 10.0.0.4",
	`sed -i '/^    node3:/a\    node4: {address: 10.0.0.4, settings: {device-name: 007}}' ~/cluster/cluster.yml`,
	"cluster",
	`await all_nodes_run "$PROGRAMS"`,
	`ssh -n root@node4 "grep send-pace /etc/session-manager.yaml && grep device-name:..007 /etc/session-manager.yaml"`,
	`not ssh -n root@node4 "pgrep -x 'etcd|postgres|patroni|haproxy'"`,
	"await prints '^node4 +ready +true +[^ ]+ +[0-9]+ +[1-9]' status", // it owns accounts
	"check_traffic",
}

var removeNode = []string{
	"if ! grep -q '^    node4:' ~/cluster/cluster.yml; then", strings.Join(addNode, "\n"), "fi",
	"sed -i '/^    node4:/d' ~/cluster/cluster.yml",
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
	`cluster PROGRAMS="$MACHINES/programs" ` + systemPython,
	"grep 'replace version 1.2.* with 1.3' ~/output",
	`await all_nodes_run "$MACHINES/programs"`,
	`not all_nodes_run "$PROGRAMS"`,
	"processes etcd patroni | diff ~/before -",
	"check_traffic",
}

var rollBack = []string{
	"settings 'send-pace: 2000'",
	"refuses 'missing unit'",

	"settings",
	"changes_nothing not cluster_on_terminal no PROGRAMS=~/1.2/bin",
	"grep 'remove send-pace' ~/output; grep 'downgrade from 1.3.* to 1.2' ~/output",
	"cluster_on_terminal yes PROGRAMS=~/1.2/bin",
	"await all_nodes_run ~/1.2/bin",
	"check_traffic",
}

// With the program of 1.2, the plan can't find a bad value.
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

	`PROGRAMS=$MACHINES/programs`,
	"settings 'send-pace: 20ms'",
	"cluster",
	`await all_nodes_run "$PROGRAMS"`,
	"for n in $(running); do ssh -n root@$n grep send-pace.*20ms /run/credentials/session-manager.service/config; done",
	"check_traffic",
}

// With node3 drained, node2's restart leaves four of the eight accounts without a node.
var runOutOfRoom = []string{
	"bin/session-manager drain node3 --url $site --key-file ~/cluster/admin_key",
	"settings 'max-sessions: 2'",
	"not cluster; grep 'no node has room for 4 accounts' ~/output",
	"not ssh -n root@node3 grep max-sessions /etc/session-manager.yaml",

	"settings; cluster",
	"bin/session-manager drain node3 --undo --url $site --key-file ~/cluster/admin_key",
	"check_traffic",
}

var checkHeartbeat = []string{
	"set_variable heartbeat_url http://monitor.example:8000/cluster",
	"processes >~/before; cluster; processes | diff ~/before -",
	"await grep /cluster ~/requests", // from the timer

	"bin/session-manager drain node3 --url $site --key-file ~/cluster/admin_key",
	"beats; not grep 'No heartbeat' ~/reasons",
	"bin/session-manager drain node3 --undo --url $site --key-file ~/cluster/admin_key",

	`for unit in haproxy session-manager etcd; do
		ssh -n root@node3 systemctl stop $unit
		await is_silent 'node3\|redundancy'
		ssh -n root@node3 systemctl start $unit
		await beats
	done`,

	// A certificate with three days left is fine if it is new, but not after 87 days.
	`serve_certificate_since() {
		ssh -n root@node3 "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=x -addext subjectAltName=DNS:$2 -keyout - \
			-not_before $(date -ud $1 +%Y%m%d%H%M%SZ) -not_after $(date -ud 3days +%Y%m%d%H%M%SZ) >/etc/haproxy/site.pem &&
			systemctl reload haproxy"
	}`,
	"serve_certificate_since -87days whatsapp.example; await is_silent 'node3 expires'",
	"serve_certificate_since -1hour other.example; await is_silent 'no certificate for'",
	"serve_certificate_since -1hour whatsapp.example; await beats",
	"cat ~/tls/site.pem ~/tls/site.key | ssh root@node3 'cat >/etc/haproxy/site.pem; systemctl reload haproxy'",

	// After an update of a library, needrestart restarts the system's services, but not ours.
	"processes session-manager etcd patroni >~/before",
	"ssh -n root@node3 'apt-get install -qy needrestart; cd /usr/lib/*-linux-gnu; cp libssl.so.3 new; mv new libssl.so.3'",
	"prints 'restart patroni' ssh -n root@node3 needrestart -l -r a", // as a deferred restart
	"processes session-manager etcd patroni | diff ~/before -",
	"check_traffic",
}

var rebuildStandby = []string{
	awaitRedundancy,
	`strand "$(primary)"`,
	"cluster",
	"grep 'copy of the primary' ~/output",
	awaitRedundancy,
	"check_traffic",
}

func recoverSecrets(t *testing.T) []string {
	return []string{
		"mkdir -p ~/new/tmp; old=$HOME",
		"(HOME=~/new",
		commands(t, "cluster-backups.md", "Recover the secrets"),
		"cp $old/cluster/cluster.yml ~/cluster/",
		"cluster ROTATE=api_keys; status)",
		"cp ~/new/cluster/api_keys ~/cluster/",
		"check_traffic", // with the old key
	}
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
	`sed -i "s/^    $lost:.*/    $lost: {address: 10.0.0.5}/" ~/cluster/cluster.yml`,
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

		commands(t, "postgres.md", "Upgrade Patroni"),
		awaitRedundancy,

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
		"authorities='/etc/haproxy/node_ca /etc/session-manager/postgres_ca ~postgres/.postgresql/root.crt'",
		`ssh -n root@node3 "tar -cPf authorities.tar $authorities; tee $authorities </etc/etcd/etcd_ca"`,
		"ssh -n root@node3 'systemctl restart haproxy; systemctl restart --no-block session-manager patroni'",
		"not via node3 curl -sf $site/livez",
		"await logged node3 session-manager unknown.authority",
		"await logged node3 patroni certificate.verify.failed",

		// Repaired, the cluster sends and receives after all machines have lost power.
		"ssh -n root@node3 tar -xPf authorities.tar",
		"machines=$(running); for state in off on; do for n in $machines; do power $state $n; done; done",
		awaitRedundancy,
		"send_text rebooted",
		"receive_text rebooted",
	}
}
