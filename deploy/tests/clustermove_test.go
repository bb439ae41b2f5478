package tests_test

import (
	"strings"
	"testing"
)

// The manual's commands must move a Compose server to a cluster, and that cluster to new machines. The account keeps its link, its keys,
// its webhook and its queued items.
func TestClusterFromOneServer(t *testing.T) {
	m := startMachines(t)
	setUp := strings.Replace(commands(t, "server.md", "Set it up"), " --build", "", 1)

	m.run(t,
		"start_receiver; prepare_compose_server",
		"ssh server 'cd session-manager; sudo sh -e' <<'END'\n"+setUp+"END",
		"ssh -n server sudo cat session-manager/deploy/.env | sed -n 's/^ADMIN_KEY=//p' | tee ~/operator_key >~/cluster/admin_key",
		"site=$server; link_account 51",
		`api $site/webhooks -d '{"url":"http://10.0.0.100:8000/hook","events":["message"]}'`,
		`api $site/keys -d '{"name":"shop","clientes":[51]}' | jq -er .key >~/tenant_key`,
		`for move in first second; do
			api $site/outbox -d "{\"to\":\"$contact\",\"message\":\"queued-$move\",\"tag\":\"$move\",
				\"send_at\":\"$(date -ud 1min +%FT%TZ)\"}"
			api -X PATCH $site/batches/$move -d '{"paused":true}'
		done`,
		"rm ~/cluster/admin_key",
	)

	// The tunnel outlives the commands, and must not keep the test's output open.
	move := commands(t, "sqlite-to-postgres.md", "Prepare the cluster", "Move the data")
	m.run(t, "inventory", strings.Replace(move, "sleep 300", "sleep 300 >/dev/null 2>&1", 1), "[ $? = 0 ]", "move=first", checkMove)

	m.run(t,
		`for n in 1 2 3; do
			power on 10.0.0.1$n
			point node$n 10.0.0.1$n
			echo "10.0.0.$n old$n" >>/etc/hosts
			sed -i "s/address: 10.0.0.$n/address: 10.0.0.1$n/" ~/cluster/cluster.yml
		done`,
		"point whatsapp.example 10.0.0.12",
		commands(t, "postgres.md", "Move to a newer system"), "[ $? = 0 ]",
		"move=second", checkMove,
	)
}

const checkMove = awaitRedundancy + `
	[ "$(encryption)" = encrypted ]
	for key in operator tenant; do await prints READY curl -sSf -H "X-API-Key: $(cat ~/${key}_key)" -H 'X-Cliente-Id: 51' $site/status; done

	not prints queued-$move shown
	api -X PATCH $site/batches/$move -d '{"paused":false}'
	await prints queued-$move shown

	receive_text $move
	await grep -E "^($(address node1)|$(address node2)|$(address node3)) .*POST /hook" ~/requests
	[ "$(counter ratchet_forks)" = 0 ]`
