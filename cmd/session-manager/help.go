package main

import (
	"fmt"

	"github.com/alecthomas/kong"
)

// helpGroups are the flag groups of serve. The help shows them in the order in which the flags are declared.
var helpGroups = []kong.Group{
	{Key: "cluster", Title: "A cluster: each of its nodes is given these"},
	{Key: "store", Title: "Files, store and etcd"},
	{Key: "callers", Title: "Callers"},
	{Key: "whatsapp", Title: "WhatsApp"},
	{Key: "events", Title: "Events, webhooks and files"},
	{Key: "nodes", Title: "Between nodes"},
	{Key: "logs", Title: "Logs and profiles"},
}

// longHelp sets the help of each command and flag that is tagged about:"NAME" to helpTexts[NAME]. Kong variables would
// add 50 ms to every start, because kong expands all variables again for each flag.
var longHelp = kong.PostBuild(func(k *kong.Kong) error {
	fill := func(tag *kong.Tag, help *string) error {
		if tag == nil || !tag.Has("about") {
			return nil
		}
		if *help = helpTexts[tag.Get("about")]; *help == "" {
			return fmt.Errorf("there is no help text %q", tag.Get("about"))
		}
		return nil
	}
	return kong.Visit(k.Model.Node, func(v kong.Visitable, next kong.Next) error {
		switch v := v.(type) {
		case *kong.Node:
			return next(fill(v.Tag, &v.Help))
		case *kong.Value:
			return next(fill(v.Tag, &v.Help))
		}
		return next(nil)
	})
})

// helpTexts holds the help texts that are too long for a struct tag.
var helpTexts = map[string]string{
	"store": "The cluster's credential store, as the nodes have it: postgres://USER@HOST/DATABASE or sqlite:FILE. " +
		"Default: SQLite in --data.",
	"serve_store":        "Credential store: postgres://USER@HOST/DATABASE or sqlite:FILE. Default: SQLite in --data.",
	"gossip_listen":      "Membership, UDP and TCP, HOST:PORT. Port 0: any free one.",
	"etcd_password_file": "File with the password of --etcd-user, read again at each login.",
	"serve_etcd":         "etcd endpoints, separated by commas. Default: none, for a node that runs alone.",
	"etcd_cert":          "This node's certificate for etcd (PEM).",
	"config": "YAML file with flags as keys (dashes stay), under their command's name or by themselves; a key that is no " +
		"flag is refused.",
	"pair": "Link a cliente to a phone: shows the QR code in the terminal, until the phone has scanned one.",
	"new_generation": "Let the cluster go on after etcd was wiped or restored from an old copy, or its store was moved to " +
		"another database.",
	"accept_backup": "Let the cluster go on with a credential store that was restored from a backup.",
	"import":        "Move accounts of another gateway here, without a new QR code. Without --as it lists them.",
	"import_from":   "The other gateway's database: sqlite:FILE, postgres://USER@HOST/DATABASE or baileys:DIRECTORY.",
	"from_password_file": "File with the password of the role in --from and --keys-from. Default: the password is in the URL, or in a libpq " +
		"passfile.",
	"keys_from": "The second database of a gateway that keeps its encryption keys apart, such as GOWA with DB_KEYS_URI.",
	"import_as": "An account, by its phone number or its whole JID, and the cliente that it becomes. Can be repeated. " +
		"@FILE: a file with one of these on each line.",
	"keep_source": "Leave the accounts in the other database, if that is read-only. Starting the other gateway then ruins them.",
	"clientes": "The clientes that it is for: numbers separated by commas; * for all clientes; *,operator for all and the operator's " +
		"routes: whoever has it moves clientes and drains nodes.",
	"scopes": "What it may do: read (states, QR codes, events), send, control (start, pair and end sessions), webhooks, metrics " +
		"(/metrics alone); separated by commas. With --clientes *, operator too.",
	"key": "API key, where the node asks for one. On a command line everybody on this machine can read it: better " +
		"--key-file, or the environment.",
	"ca": "Authority of the node's certificate (PEM). Default: those of this machine.",
	"listen": "Public HTTP, HOST:PORT. PORT in the environment sets the port. A non-loopback address needs " +
		"--api-keys-file, or --insecure.",
	"node_name":   "Name of this node: unique in the cluster, the same at each start. Default: the host name.",
	"peer_listen": "HTTP between nodes, HOST:PORT. Port 0: any free one. A non-loopback address needs --cluster-secret-file.",
	"peer_advertise": "HOST:PORT at which other nodes reach --peer-listen. Default: what it listens on; for 0.0.0.0, this " +
		"machine's private address.",
	"cluster_secret_file": "File of 32 bytes, the same on all nodes: encrypts gossip and authenticates nodes to one another.",
	"secret_also": "Another secret by which nodes are accepted while the cluster's is changed: first here on all nodes, then " +
		"there, then gone.",
	"store_password_file": "File with the password of the role in --store, read again for each connection. Default: the password is " +
		"in --store, or in a libpq passfile.",
	"store_connections": "Connections to Postgres for this node's statements, 2 to 1000; four more are kept for when etcd is away. " +
		"All nodes' together must be below Postgres's max_connections.",
	"max_connections": "Connections of callers at --listen at a time; 0: a quarter of the files that this process may open " +
		"(ulimit -n), or less where those are few. Further callers wait, and silent connections make room for them.",
	"max_connections_per_source": "The same for one address, at --listen and --trusted-listen; 0: seven eighths of all. A load balancer is " +
		"one address: leave room for all its callers.",
	"idle_timeout": "How long a connection of a caller may stay open without a request. Let it be longer than the load balancer keeps " +
		"its own: some keep them for 600s, and lose the request that meets the end of one.",
	"allowed_host": "Names with a dot by which ports that ask for no key may be called (Host), separated by commas. Addresses " +
		"and names without a dot always may: no page in a browser can make them its own.",
	"public_url": "Where callers reach this cluster, as https://whatsapp.example: links in events begin with it. Without it " +
		"they are paths.",
	"cors_origin":   "Origins whose pages may call this node from a browser, as https://hub.example, separated by commas.",
	"api_keys_file": "API keys that callers of --listen must show; see 'session-manager keys --help'.",
	"trusted_listen": "HOST:PORT for callers that cannot send a key: the same routes, no API key, plain HTTP. A loopback " +
		"address, or one that a firewall keeps to trusted callers; never one behind a load balancer. Default: " +
		"none.",
	"default_cliente": "Cliente that requests without X-Cliente-Id mean, for callers who know of one account only. Default: none, " +
		"such requests are refused.",
	"access_log": "Log one line for each request, with its ID, method, route, account, status and duration. " +
		"The line never contains a body, key, query string or phone number.",
	"pprof_listen": "HOST:PORT for Go's profiles (net/http/pprof) at /debug/pprof/, a loopback address: no key is asked for, " +
		"and the command line is shown. Default: none.",
	"insecure": "Allow a non-loopback --listen without API keys, a --trusted-listen on all addresses, and non-loopback " +
		"peers without a cluster secret.",
	"lease_ttl": "Lease of this node at etcd, whole seconds, 5s to 60s. A node that dies is replaced after it.",
	"drain_grace": "How long a node with others serves on after /readyz has turned 503, at least: load balancers notice " +
		"meanwhile.",
	"rebalance": "Clientes a second that this node hands over to where the ring places them, idle ones first; 0: none.",
	"rate_limit": "Requests a second that this node takes with one API key, and for one cliente; a second's worth may come at once, " +
		"and further ones are answered by 429. 0: any number.",
	"max_sessions": "Clientes that this node keeps at a time; others get 503 where no other node has room. 0: as many as its limit of " +
		"open files allows.",
	"send_pace": "Least time between two messages of one account; up to half as much comes on top by chance. A message that comes too " +
		"early is answered by 429, or waits where its caller sends Prefer: wait=SECONDS. 0: none.",
	"whatsapp_version": "Version of WhatsApp Web to log in with, for when WhatsApp refuses this node's. It stands until it is changed and " +
		"the node restarted. Default: the newest one known, which is looked up daily.",
	"proxy": "The way to WhatsApp: socks5://HOST:PORT or http://HOST:PORT, with USER:PASSWORD@ before the host if need be. Accounts may " +
		"have another one (PATCH /session/settings). Other users of this machine can read a command line: better the environment.",
	"proxy_allow_private": "Let any key with the scope control set proxies with private, loopback and link-local addresses for its " +
		"accounts; an operator's key always may. Default: as --webhook-allow-private.",
	"max_unpaired": "Clientes that are not paired which this node keeps at a time; a request for a further one is answered " +
		"503. One that nobody asks for goes after 3 minutes. 0: any number.",
	"retention": "How long an Idempotency-Key is remembered after its last use, in hours or minutes (168h is 7 days), 1h at " +
		"least; 0: for ever. After that it counts as a new one.",
	"events_retention": "How long events are kept for who has not had them, with the texts of messages in clear, in hours or minutes, 1h at " +
		"least; 0: for ever. Of one cliente the last million at most.",
	"webhook_max_age": "How old an event gets that no endpoint takes, in hours or minutes. If its endpoint has accepted " +
		"nothing for half that time, it is a dead letter then, which POST /webhooks/ID/redrive delivers once more.",
	"files_allow_private": "Let callers send files from URLs with private, loopback and link-local addresses. Any key that may send " +
		"can then read what this machine reaches.",
	"media_max":   "Largest file that callers may send, and that is fetched for them from WhatsApp: 1MiB to 2000MiB.",
	"media_space": "Space on the disk for files on their way, twice --media-max at least. One account may take three quarters of it.",
	"media_cache": "Space on the disk for files from WhatsApp that may be asked for again; 0: none is kept.",
	"media_dir":   "Directory for both. They lie there in clear, as they do on a phone. Default: --data.",
	"webhook_allow_private": "Let webhooks, and accounts' proxies unless there is --no-proxy-allow-private, lead to private, loopback " +
		"and link-local addresses. Callers then reach what this machine reaches. Default: webhooks to loopback addresses alone, and only " +
		"where all callers are on this machine: with a single node that listens on loopback, without API keys, --allowed-host, --public-url " +
		"and --cors-origin. Where a proxy passes other callers on to such a node, give --no-webhook-allow-private.",
	"webhook_retry": "Pause between the first eight calls for an event that can't connect or get a 503, doubled for each further one. " +
		"Other failures are retried more slowly.",
	"webhook_defer": "How long an event that fails while others are accepted is retried beside the queue, before it is a dead letter.",
	"cert": "Certificate of --listen (PEM), with those that link it to its authority. Default: plain HTTP. Read again " +
		"when it changes, as are those below.",
	"peer_cert": "This node's certificate for --peer-listen and for connections to other nodes (PEM): for server and client " +
		"authentication.",
	"peer_tls": "How nodes with these certificates use them. accept: they take connections with and without TLS, and open those without; " +
		"offer: they take both, and open those with TLS; require, the default: TLS alone. " +
		"To turn TLS on in a running cluster, take these steps one after the other, each on all nodes.",
	"peer_ca": "Authority of all nodes' certificates (PEM). It must be the cluster's own: whoever has a certificate of it " +
		"passes for a node, under any name.",
}
