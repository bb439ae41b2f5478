package main

// commandDocs holds the help of each command. After a change here, run the tests with -update to regenerate the manual's tables.
var commandDocs = map[string]commandDoc{
	"": {"A self-hosted WhatsApp gateway that runs many accounts behind one HTTP API.", `Get started:
  session-manager serve --emulator    # try it without a phone
  session-manager serve               # run a node against WhatsApp

Every node serves the manual at /manual, by default http://127.0.0.1:3001/manual.`},
	"serve": {"Run a node.", `Examples:
  # Try it without a phone
  session-manager serve --emulator

  # Run a single node on 127.0.0.1:3001, with SQLite in ./data
  session-manager serve

  # Accept requests from other machines
  session-manager keys make --file keys --name app --clientes '*'
  session-manager serve --listen 0.0.0.0:3001 --api-keys-file keys

  # Run one node of a cluster
  session-manager serve --node-name node1 --listen 10.0.0.1:3001 --api-keys-file keys \
    --etcd http://10.0.0.9:2379 --store postgres://app@10.0.0.9/whatsapp \
    --peer-listen 10.0.0.1:7001 --gossip-listen 10.0.0.1:7946 --cluster-secret-file secret

Flags can also be set in --config or in the environment: --node-name is SESSION_MANAGER_NODE_NAME.
Run 'session-manager manual flags' for the details.`},
	"pair":            {"Link an account to a phone by showing a QR code in the terminal.", ""},
	"accounts":        {"List and control accounts.", ""},
	"accounts list":   {"List all accounts.", "Requires a key that covers all accounts."},
	"accounts show":   {"Show an account's state, without starting it.", ""},
	"accounts start":  {"Start an account.", "An account that doesn't exist yet is created and waits to be linked."},
	"accounts stop":   {"Disconnect an account until it is started again. It stays linked.", ""},
	"accounts logout": {"Unlink an account from its phone and delete its credentials.", logoutHelp},
	"send": {"Send a text or a file.", `Examples:
  session-manager send 51 5491100000001 'Your order has shipped'
  session-manager send 51 5491100000001 'Your invoice' --file invoice.pdf
  session-manager send 51 5491100000001 --file greeting.ogg --type voice
  session-manager send 51 5491100000001 -- '-10% today'`},
	"events": {"Print events as they happen.", `If the connection breaks, the command reconnects and resumes after the last event.

Examples:
  session-manager events                                # all accounts
  session-manager events 51 --types message --json      # incoming messages, as JSON lines
  session-manager events 51 --after 0                   # stored events first`},
	"webhooks":      {"Inspect webhooks.", ""},
	"webhooks list": {"List webhooks and their delivery status.", ""},
	"selftest":      {"Check the features between two of your own numbers.", selftestHelp},
	"status":        {"Show the cluster's nodes and any problems.", ""},
	"move":          {"Move an account to a node and pin it there.", ""},
	"drain":         {"Move all accounts off a node and keep new ones away.", ""},
	"new-generation": {"Resume the cluster after etcd lost its data or the database moved.",
		"Run this when the nodes ask for it: after etcd was wiped or restored from an old snapshot,\n" +
			"or after a move to another database.\nIf the database was restored from a backup, run accept-backup instead."},
	"backup":        {"Back up a SQLite database while the node runs.", "For Postgres, it prints the pg_dump command to use and fails."},
	"accept-backup": {"Let the cluster use a database that was restored from a backup.", ""},
	"resume":        {"End the hold that accept-backup --hold has stored.", "Never run it in a drill: the copy would connect to WhatsApp."},
	"migrate":       {"Move a stopped node's data from SQLite to Postgres.", migrateHelp},
	"import":        {"Import accounts from another gateway without linking them again.", importHelp},
	"export":        {"Export accounts to another gateway or cluster without linking them again.", exportHelp},
	"health":        {"Exit with code 0 if a node is ready. Use it for container health checks.", ""},
	"cluster": {"Run a temporary cluster on this machine, for development.",
		"Requires the programs that 'make build' puts in bin/. For a single node, use 'serve --emulator'."},
	"keys":            {"Manage the API keys in a key file.", ""},
	"keys make":       {"Create an API key and print it. The key is shown only once.", ""},
	"keys list":       {"List the keys in a key file, with their accounts, scopes and chats.", ""},
	"keys revoke":     {"Revoke a key. Running nodes reject it within seconds.", ""},
	"keys app-secret": {"Print a key's app secret, which verifies webhooks in the Cloud API format.", ""},
	"store-key":       {"Manage the master keys that encrypt the database.", ""},
	"store-key new": {"Create a key file for --store-key-file.",
		"A new database is encrypted from its first start with this file. For an existing one, use 'encrypt'."},
	"store-key add":    {"Add a master key to a key file, as the first step of a rotation.", ""},
	"store-key rotate": {"Switch the database to the last master key in the key file.", rotateHelp},
	"encrypt":          {"Encrypt the credentials and secrets in an existing database.", encryptHelp},
	"decrypt":          {"Turn off the encryption of the database.", decryptHelp},
	"version":          {"Print the version.", ""},
	"manual":           {"Print a page of the manual.", "A running node also serves the manual at /manual, with a search."},
	"licenses":         {"Print the license notices of all components.", ""},
}

const selftestHelp = `One account acts, and a check passes when the other sees the result. Use spare numbers, and first
send a message from one phone to the other. Without --yes, the command only reads.

Examples:
  session-manager selftest 51 52                        # print the plan
  session-manager selftest 51 52 --yes --report selftest.json
  session-manager selftest 51 52 --yes --with groups,profile,history,status`

const logoutHelp = `The phone's owner must link the account again before it can send or receive messages. Its webhooks
and settings are kept. To disconnect an account and keep it linked, use 'accounts stop'.`

const migrateHelp = `Stop the node first, and create an empty Postgres database. The command copies and verifies all
data, and then marks the SQLite file so that no node starts on it. Accounts stay linked. If the
command is interrupted, run it again.

Example:
  session-manager migrate --data /var/lib/session-manager --to postgres://app@10.0.0.9/whatsapp`

const rotateHelp = `Accounts keep running. If the command is interrupted, run it again.

To replace a master key:
  1. Add a key with 'store-key add', and put the file on every node.
  2. Run this command. It refuses unless every running node has the new key.
  3. Remove the old key's line from the file on every node.`

const encryptHelp = `Accounts keep running, on Postgres and on SQLite. Every running node must have the same
--store-key-file. If the command is interrupted, run it again.

Examples:
  session-manager encrypt --data /var/lib/session-manager --store-key-file FILE --yes
  session-manager encrypt --store URL --etcd URL --store-key-file FILE --yes`

const decryptHelp = `Accounts keep running. Afterwards the nodes need no key file. If the command is interrupted,
run it again.`

const importHelp = `Stop the other gateway first, without logging out. Without --as, the command lists the accounts it
finds. Each imported account is deleted from the source. If the command is interrupted, run it
again: the account stays stopped until then.

Where gateways store their accounts:
  GOWA            sqlite:storages/whatsapp.db, or DB_URI; pass DB_KEYS_URI as --keys-from
  wuzapi          sqlite:dbdata/main.db, or Postgres (DB_HOST, DB_NAME, ...)
  Evolution Go    Postgres (POSTGRES_AUTH_DB), otherwise sqlite:dbdata/main.db
  WAHA with GOWS  sqlite:gows.db in each session's directory
  Baileys         baileys:DIR, the directory with creds.json or the parent of several

--from also accepts a gateway's SQLite URI, such as 'file:storages/whatsapp.db?_foreign_keys=on'.
Accounts in browser profiles (whatsapp-web.js, WPPConnect) can't be imported. Link them again.`

const exportHelp = `Stop the accounts ('accounts stop') and the other gateway first. That gateway must be based on
whatsmeow, such as GOWA, wuzapi, Evolution Go or WAHA with GOWS. 'import --help' lists where each
stores its accounts. If the command is interrupted, run it again.

To move accounts to another cluster, export them to a new SQLite file, and import that file there.
It has the only copy of their keys, unencrypted.`

// valueDocs holds the help of flags and arguments, except for the flags that only serve has. A key that starts with a command applies to
// that command only.
var valueDocs = map[string]valueDoc{
	"--help":    {"", "Show this help.", ""},
	"--version": {"", "Print the version.", ""},
	"--config":  {"FILE", "YAML file of flags, such as 'listen: 127.0.0.1:3001'.", ""},

	"--url":      {"URL", "Address of any node.", ""},
	"--key":      {"KEY", "API key. Other users can see command lines, so prefer --key-file.", "$SESSION_MANAGER_API_KEY"},
	"--key-file": {"FILE", "File that contains the API key.", ""},
	"--ca-file":  {"FILE", "CA that issued the node's certificate (PEM).", "the system's CAs"},
	"--json":     {"", "Print JSON instead of text.", ""},

	"--store":               {"URL", "Database: postgres://USER@HOST/DATABASE or sqlite:FILE.", "SQLite in --data"},
	"--store-password-file": {"FILE", "File that contains the Postgres password.", "the URL's password or a libpq passfile"},
	"--store-key-file":      {"FILE", "Master keys that encrypt the credentials in the database. Keep the file outside --data.", ""},
	"--data":                {"DIR", "The node's data directory.", ""},

	"ACCOUNT":               {"", "Account ID, such as 51.", ""},
	"pair --wait":           {"DURATION", "How long to wait for the phone to scan a code.", ""},
	"accounts list --state": {"STATE", "List only accounts in this state, such as READY.", "all states"},
	"accounts list --owner": {"NODE", "List only the accounts on this node.", "all nodes"},
	"accounts logout --yes": {"", "Confirm the logout.", ""},

	"send NUMBER":            {"", "Recipient: a phone number with its country code, or a chat ID.", ""},
	"send TEXT":              {"", "The message, or the caption of --file.", ""},
	"send --file":            {"FILE", "File to send.", ""},
	"send --type":            {"TYPE", "Send the file as image, video, audio, voice, sticker or document.", "detected from the file"},
	"send --idempotency-key": {"KEY", "Repeating a send with the same key doesn't deliver it twice.", "a random key"},

	"selftest FIRST":    {"", "Account that sends most of the messages.", ""},
	"selftest SECOND":   {"", "Account that receives them. It is stopped and started once.", ""},
	"selftest --yes":    {"", "Send the messages, 40 at most.", ""},
	"selftest --with":   {"NAME,...", "More checks: groups, profile, history or status.", ""},
	"selftest --force":  {"", "Run although an account has active webhooks or queued messages.", ""},
	"selftest --pace":   {"DURATION", "Time between two messages.", ""},
	"selftest --wait":   {"DURATION", "How long each check waits for a result.", ""},
	"selftest --report": {"FILE", "Write the results as JSON, without numbers or content.", ""},

	"events ACCOUNT": {"", "Account ID. Omit it to follow every account.", ""},
	"events --types": {"NAME,...", "Event types to print, such as message,message.ack.", "the default types"},
	"events --after": {"ID", "Start after this stream ID. With an account, 0 starts at its first event.", "only new events"},
	"events --count": {"N", "Exit after this many events.", "no limit"},
	"events --json":  {"", "Print each event as one line of JSON.", ""},

	"webhooks list ACCOUNT": {"", "Account ID. Omit it to list the webhooks that cover all accounts.", ""},

	"move --to":    {"NODE", "Name of the destination node.", ""},
	"move --undo":  {"", "Unpin the account, so that the cluster places it automatically.", ""},
	"move --wait":  {"DURATION", "How long to wait for the move. 0 returns immediately.", ""},
	"drain NODE":   {"", "Name of the node.", ""},
	"drain --undo": {"", "Let the node run accounts again.", ""},
	"drain --yes":  {"", "Don't ask before draining the last working node.", ""},
	"drain --wait": {"DURATION", "How long to wait until the node has no accounts. 0 returns immediately.", ""},

	"manual PAGE": {"", "Name of the page, such as backups. Omit it for the table of contents.", ""},

	"new-generation --yes":        {"", "Confirm that all accounts will briefly disconnect.", ""},
	"backup FILE":                 {"", "A file that doesn't exist yet, or - for standard output.", ""},
	"accept-backup --hold":        {"", "Connect no account, call no webhook and prune nothing until you run resume.", ""},
	"accept-backup --keep-outbox": {"", "Leave due outbox items queued instead of failing them. Only for continuous backups.", ""},
	"accept-backup --yes":         {"", "Confirm that the database was restored on purpose.", ""},

	"status --check": {"", "Exit with 1 if there is any trouble, such as a failing backup.", ""},

	"migrate --store":                {"URL", "The source, as sqlite:FILE.", "SQLite in --data"},
	"migrate --to":                   {"URL", "An empty database: postgres://USER@HOST/DATABASE.", ""},
	"migrate --to-password-file":     {"FILE", "File that contains the password for --to.", "the URL's password or a libpq passfile"},
	"migrate --replace-invalid-text": {"", "Replace NUL and invalid UTF-8 in texts with U+FFFD instead of failing.", ""},
	"migrate --undo":                 {"", "Go back to SQLite, provided that the Postgres database was never used.", ""},

	"import --from":               {"URL", "The source: sqlite:FILE, postgres://USER@HOST/DATABASE or baileys:DIR.", ""},
	"import --from-password-file": {"FILE", "File with the password for --from and --keys-from.", "the URL's password or a libpq passfile"},
	"import --keys-from":          {"URL", "Separate database of encryption keys, such as GOWA's DB_KEYS_URI.", ""},
	"import --as":                 {"PHONE=ID", "Import this phone number or JID as account ID. Repeatable. @FILE reads one per line.", ""},
	"import --yes":                {"", "Perform the import. Without it, the command is a dry run.", ""},
	"import --keep-source":        {"", "Don't delete from a read-only source. Starting that gateway again breaks the accounts.", ""},
	"export ACCOUNT":              {"", "IDs of the accounts, which must be stopped.", ""},
	"export --to":                 {"URL", "A gateway's database or a new file: sqlite:FILE or postgres://USER@HOST/DATABASE.", ""},
	"export --to-password-file":   {"FILE", "File that contains the password for --to.", "the URL's password or a libpq passfile"},

	"cluster --nodes":         {"N", "Number of nodes.", ""},
	"cluster --emulator":      {"", "Connect the nodes to an emulator instead of WhatsApp.", ""},
	"cluster --api-keys-file": {"FILE", "Require an API key from this file.", ""},
	"cluster --store":         {"KIND", "Database: sqlite, or postgres for a temporary server.", ""},

	"store-key new --file":    {"FILE", "Path of the key file, outside the data directory. The file must not exist.", ""},
	"store-key add --file":    {"FILE", "Key file, as passed to --store-key-file.", ""},
	"store-key rotate --wait": {"DURATION", "How long to wait for the nodes to load the new key.", ""},

	"encrypt --etcd": {"URL,...", "The cluster's etcd, which also reveals nodes that can't reach the database now.", ""},
	"encrypt --yes":  {"", "Confirm that you have a copy of the key file.", ""},
	"decrypt --etcd": {"URL,...", "The cluster's etcd, which also reveals nodes that can't reach the database now.", ""},
	"decrypt --yes":  {"", "Confirm that credentials will be stored unencrypted.", ""},

	"keys make --scopes": {"SCOPE,...", "Permissions: read, send, control, webhooks, metrics, and operator with --clientes '*'.",
		"read,send,control,webhooks; with --chats, read,send"},
	"keys make --file":           {"FILE", "Key file, as passed to --api-keys-file. It is created if necessary.", ""},
	"keys make --name":           {"NAME", "Name of the key: letters, digits, dots, dashes and underscores.", ""},
	"keys make --clientes":       {"ID,...", "Accounts that the key covers: IDs, '*' for all, or '*,operator' for an operator key.", ""},
	"keys make --chats":          {"CHAT,...", "Limit the key to these chats, given as phone numbers or JIDs.", "all chats"},
	"keys list --file":           {"FILE", "Key file, as passed to --api-keys-file.", ""},
	"keys revoke --file":         {"FILE", "Key file, as passed to --api-keys-file.", ""},
	"keys revoke --name":         {"NAME", "Name of the key.", ""},
	"keys app-secret --key-file": {"FILE", "File that contains the API key.", "the key in $SESSION_MANAGER_API_KEY"},
}
