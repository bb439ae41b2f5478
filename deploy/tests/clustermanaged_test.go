package tests_test

import "testing"

// "make cluster" must work with a managed Postgres, and get every balancer a certificate although DNS points only at node2.
func TestClusterWithManagedPostgresAndACME(t *testing.T) {
	startMachines(t).run(t,
		"sed -i /node/d /etc/hosts", // the playbook must not need the machines' names here
		"start_pebble; start_managed_postgres",
		"inventory; unset_variable certificate_files",
		"set_variable acme_email you@whatsapp.example",
		"set_variable acme_server https://acme.example:14000/dir",
		"cp ~/database_password ~/tls/ca.pem ~/cluster/",
		`set_variable postgres "{url: 'postgres://app@db.example:5432/whatsapp', password_file: database_password, ca_file: ca.pem}"`,

		// While DNS is wrong, only the first machine asks for a certificate.
		"point whatsapp.example 10.0.0.100",
		"not cluster; grep 'node1 got no certificate' ~/output; not grep item=node2 ~/output",
		"point whatsapp.example 10.0.0.2",
		"cluster",
		"link_account 51; send_text managed",
		`export PGPASSWORD="$(cat ~/database_password)"`,
		"prints ^encrypted psql -At postgres://app@db.example/whatsapp -c 'SELECT mode FROM encryption'",

		`for n in 10.0.0.1 10.0.0.2 10.0.0.3; do
			not ssh -n root@$n "pgrep -x 'postgres|patroni'"
			before=$(served_certificate $n)
			ssh -n root@$n systemctl is-active certbot.timer
			ssh -n root@$n certbot renew --cert-name session-manager --force-renewal --no-random-sleep-on-renew
			scp root@$n:/etc/letsencrypt/live/session-manager/cert.pem ~/renewed.pem
			await serves $n ~/renewed.pem
			[ "$(served_certificate $n)" != "$before" ]
		done`,
		"changes_nothing cluster",
		"send_text renewed",
	)
}
