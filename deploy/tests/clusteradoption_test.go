package tests_test

import "testing"

// A cluster that 1.1's guide has built without Patroni must keep its accounts through a manual promotion, the adoption of Patroni, and
// its adoption by "make cluster".
func TestClusterAdoption(t *testing.T) {
	m := startMachines(t)
	oldDocs := m.cloneRelease(t, "1.1") + "/deploy/docs/"

	// That guide doesn't work on machines with a second private address, which eth0 has.
	out := m.run(t,
		"for n in node1 node2 node3; do emulator_defaults $n; ssh -n root@$n ip link delete eth0; done",
		`cd ~/1.1; sudo() { "$@"; }`,
		commandsInFile(t, oldDocs+"cluster.md", "1.", "2.", "3."),
		"rm ~/cluster/patroni_* ~/cluster/rewind_password", // release 0.4 didn't generate them
		commandsInFile(t, oldDocs+"postgres.md", "Without Patroni"),
		commandsInFile(t, oldDocs+"cluster.md", "5.", "6."),
		"trust ~/cluster/site_cert",
		"start_traffic",
	)
	expectOutput(t, out, "node1: primary, standbys: node2, node3\n")

	out = m.run(t,
		// The page promotes node2, so node3 must not be ahead of it.
		`ssh -n root@node3 "systemctl stop postgresql 'postgresql@*'"`,
		"send_text one-standby",
		"power off 10.0.0.1",
		"ssh -n root@node3 systemctl start postgresql",
		commands(t, "old-upgrades.md", "Promote a standby"),
		"send_text promotion",
		"power on 10.0.0.1",
		"ssh -n root@node1 'ip link delete eth0; systemctl restart --no-block session-manager'",
		"await sh -c 'ssh root@node1 sh -s status <deploy/postgres.sh'",
		commands(t, "old-upgrades.md", "Rejoin the former primary"),

		commands(t, "cluster-backups.md", "Make a dump"),
		commands(t, "old-upgrades.md", "Prepare the machines"),
		"not ssh -n root@node2 /etc/patroni/setup.sh clone",
		"not ssh -n root@node3 /etc/patroni/setup.sh adopt",
		commands(t, "old-upgrades.md", "Hand Postgres over"),
		"await has_standbys",
		commands(t, "postgres.md", "Switch over"),
		"await prints ^node1 primary",
		awaitRedundancy,
		"check_traffic",
	)
	expectOutput(t, out,
		"node2 is the primary\n",
		"node1: primary, standbys: none\n",
		"node2: primary, standbys: node1, node3\n",
		"Postgres on node2 has data",
		"set up the primary first",
	)

	m.run(t,
		"inventory; unset_variable settings; set_variable certificate_files '[~/cluster/site.pem]'",
		"refuses whatsapp.endpoint",
		"grep -i whatsapp.root.key ~/output; grep -i webhook.allow.private ~/output",

		"settings; cluster",
		`await all_nodes_run "$PROGRAMS"`,
		"for n in node1 node2 node3; do serves $n ~/cluster/site_cert; done",
		`[ "$(encryption)" = plain ]`,
		"check_traffic",

		"cluster ENCRYPT=1",
		`[ "$(encryption)" = encrypted ]`,
		"changes_nothing cluster",
		"check_traffic",
	)
}
