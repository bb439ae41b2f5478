package tests_test

import (
	"testing"

	"session-manager/bench/testkit/testbin"
)

// The commands in docs/cluster-backups.md must rehearse a restore without disturbing production, and recover from the loss of all
// machines, after a failover and an outage of the bucket. testdata/machines/backups.sh has the shell functions.
func TestClusterBackups(t *testing.T) {
	testbin.Slow(t)
	testbin.Require(t, "weed", "seaweedfs")

	const page = "cluster-backups.md"
	out := startMachines(t).run(t,
		". deploy/tests/testdata/machines/backups.sh",
		"start_s3; start_receiver; inventory",
		`set_variable backup "{endpoint: s3.example, region: us-east-1, bucket: whatsapp-backups, key: WRITER_ID, secret: WRITER_SECRET, \
heartbeat_url: 'http://monitor.example:8000/heartbeat'}"`,
		"set_variable heartbeat_url http://monitor.example:8000/cluster",
		"cluster",
		"ssh -n root@node1 pgbackrest info",
		"await has_standbys",
		"changes_nothing cluster",
		"link_account 51; send_text hola",
		`api $site/webhooks -d '{"url":"http://10.0.0.100:8000/hook"}'`,
		"not ssh -n root@node2 /etc/pgbackrest/setup.sh restore",

		// The cluster's heartbeat needs the backups.
		"await grep /cluster ~/requests",
		"ssh -n root@node1 'systemctl stop database-backup; touch -d -4min ~postgres/last-good-backup'",
		"await is_silent 'no backup check'",
		"ssh -n root@node1 systemctl start database-backup",
		"await beats",

		// Backups continue after a failover, and bridge the gap that an outage leaves.
		"power off 10.0.0.1",
		"send_text failover",
		"await_heartbeat",
		"timed_traffic & traffic=$!",
		"bucket_outage",
		"await_heartbeat",

		// The drill, first with production's etcd by mistake.
		"logins=$(counter logins)",
		"power on 10.0.0.4; emulator_defaults 10.0.0.4",
		commands(t, page, "Rehearse a restore"),
		"not ssh -n root@$spare /etc/pgbackrest/setup.sh restore",
		"start_copy_on_production_etcd",
		"await prints 'other nodes are alive' ssh -n root@$spare curl -s http://127.0.0.1:3001/readyz",
		"ssh -n root@$spare 'systemctl stop session-manager; mv /root/session-manager.yaml /etc/'",
		commands(t, page, "Inspect the copy"),
		"await prints ON_HOLD ssh -n root@$spare curl -s http://127.0.0.1:3001/sessions",
		"await_heartbeat; await_incoming",
		`[ "$(sql 10.0.0.4 'SHOW archive_mode')" = off ]`,
		`[ "$(counter logins)" = "$logins" ]`,
		"grep -q /hook ~/requests",
		"not grep '^10.0.0.4 ' ~/requests",
		"not cat ~/failed",

		// The machines are destroyed between two uploads, so the backup's ratchets are outdated.
		"sleep 40; stored >~/before; disaster=$(date +%s)",
		`for n in 2 3 4; do power off 10.0.0.$n; done; rm -r "$MACHINES"/disks/10.0.0.?`,
		"touch ~/stop; wait $traffic",
		"for n in 1 2 3; do power on 10.0.0.$n; done",
		"not cluster; grep RESTORE= ~/output",
		"cluster RESTORE=latest",
		"check_loss 120",
		"await is_on_hold",
		commands(t, page, "End the hold"),
		"send_text recovered",
		`[ "$(counter ratchet_forks)" = 0 ]`,
		"await has_standbys",
		"await_heartbeat",
	)

	expectOutput(t, out, "status: ok", "so restore on a new machine", "which restore would delete", `"on_hold_since":"`)
}
