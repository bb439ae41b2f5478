package store_test

import (
	"context"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"session-manager/node/store/storetest"
)

// frequentStatements are the statements that run for each event or delivery, with sample arguments.
var frequentStatements = map[string]struct{ statement, args string }{
	"put_event": {storetest.SQL("device.putEventSQL"), "7, 1, 1, 'a', 'b', NULL, 'ID', 501, 'evt', 'message', 1, '{}', NULL, 'n1', false"},
	"received": {storetest.SQL("device.putReceivedSQL"), "7, 1, 1, 'a', 'b', NULL, 'ID', 501, 'evt', 'message', 1, '{}', NULL, 'n1', false, " +
		"'jid', '{a:1}', '{x}', NULL, NULL, NULL, 'h', 't', 1, 1, 'jid', 'c', 's', 'ID', 'k', 1, 'c', 'ID', 0, false, false"},
	"add_event": {storetest.SQL("eventlog.addEventSQL"), "7, 1, 1, 501, 'evt', 'e', 'once', 1, '{}', 'n1', true"},
	"send": {storetest.SQL("device.sendSQL"), "7, 1, 1, 'jid', '{a:1}', '{x}', true, 'key', 'ID', 'h', 1, 'c', 'ID', 'f', 't', 1, " +
		"501, 'evt', '{}', 'n1', 'message.sent', 'out_1', 1, 'c', 'ID', 1, true, false"},
	"add_acks": {storetest.SQL("eventlog.addAcksSQL"),
		"'{7,8}', '{1,1}', '{1,1}', '{501,501}', '{a,b}', '{ID,ID}', '{2,3}', '{1,1}', '{x,y}', 'n1'"},
	"acknowledge":  {storetest.SQL("eventlog.acknowledgeSQL"), "'{7}', '{1}', '{1}', '{1}', '{1}', '{true}'"},
	"handled":      {storetest.SQL("device.clearPlaintextsSQL"), "'{7}', '{1}', '{1}', '{7}', '{h}'"},
	"identities":   {storetest.SQL("device.identitiesSQL"), "'7', '{a:1}'"},
	"prefetch":     {storetest.SQL("device.prefetchSQL"), "'7', '{a:1}', '{a}'"},
	"events":       {storetest.SQL("eventlog.eventsSQL"), "7, 490, 100"},
	"tail":         {storetest.SQL("eventlog.tailSQL"), "499000, 7, 3, 100"},
	"last_number":  {storetest.SQL("eventlog.lastSequenceSQL"), "7"},
	"device":       {storetest.SQL("device.deviceSQL"), "'{7}', 'a', 'b', 1, 10, 10, 'c', 'd', 10"},
	"no_device":    {storetest.SQL("device.noDeviceSQL"), "7"},
	"pick":         {storetest.SQL("eventlog.eventsAtSQL"), "7, '{1,2}'"},
	"numbers":      {storetest.SQL("eventlog.sequenceRangeSQL"), "7"},
	"acks":         {storetest.SQL("eventlog.acksSQL"), "7, '{ack:ID:1,ack:ID:2}'"},
	"by phone":     {storetest.SQL("contacts.pairsByPhoneSQL"), "7, '7', '{5490001,5490002}'"},
	"by LID":       {storetest.SQL("contacts.pairsByLIDSQL"), "7, '7', '{9000001,9000002}'"},
	"contact page": {storetest.SQL("contacts.contactsSQL"), "'7', '1', 50"},
	"contact rows": {storetest.SQL("contacts.contactsAtSQL"), "'7', '{1,2}'"},
	"known pairs":  {storetest.SQL("contacts.knownPairsSQL"), "7, '7', '{5490001,5490002}', '{9000001,9000002}'"},
	"own":          {storetest.SQL("contacts.ownAddressesSQL"), "7"},
	"sent":         {storetest.SQL("eventlog.deliveryStateSQL"), "7, '{sent:ID,ack:ID:1}', 'ID'"},
	"messages":     {storetest.SQL("eventlog.messagesSQL"), "7, '{sent:ID,1@lid/ID}'"},
	"by identity":  {storetest.SQL("eventlog.eventsByIdentitySQL"), "7, '{sent:ID,1@lid/ID}'"},
	"put_cursors":  {storetest.SQL("webhooks.putCursorsSQL"), "'{7,8}', '{1,1}', '{1,1}', '{wh_1,wh_1}', '{5,6}'"},
	"forget":       {storetest.SQL("purge.pruneEventsSQL"), "2000, 500, 0"},
	"trim":         {storetest.SQL("purge.trimEventsSQL"), "7, 500, 400"},
	"longest log":  {storetest.SQL("purge.longestLogSQL"), "400, 100000000"},
	"plan files":   {storetest.SQL("purge.planFilesSQL"), "7, 100, 2000"},
	"erase":        {storetest.SQL("purge.eraseEventsSQL"), "7, 100"},
	"erase sends":  {storetest.SQL("schema.account[sends]"), "7, 100"},
	"erase dead":   {storetest.SQL("schema.account[webhook_deliveries]"), "7, 100"},
	"take turn":    {storetest.SQL("contacts.advisoryLockSQL"), "'{9000001,9000002}', '{5490002,5490001}'"},
	"lock pairs":   {storetest.SQL("contacts.lockPairsSQL"), "'{9000001,9000002}', '{5490002,5490001}'"},
	"drop pairs":   {storetest.SQL("contacts.deleteReplacedSQL"), "'{9000001,9000002}', '{5490002,5490001}'"},
	"put_pairs":    {storetest.SQL("contacts.putPairsSQL"), "'{9000001,9000002}', '{5490002,5490001}', 7"},
	"erase known":  {storetest.SQL("purge.eraseKnownNumbersSQL"), "7, 100"},
	"lock by LID":  {storetest.SQL("contacts.lockPairsByLIDSQL"), "'{9000001,9040000}'"},
	"erase pairs":  {storetest.SQL("contacts.deleteUnknownPairsSQL"), "'{9000001,9040000}'"},
	"erase marks":  {storetest.SQL("contacts.deleteUnknownMarksSQL"), "'{9000001,9040000}'"},
	"sweep hashes": {storetest.SQL("purge.hashesPageSQL"), "'7', 'a', 500"},
	"prune hashes": {storetest.SQL("purge.pruneHashesSQL"), "'7', 'a', 'b', 1"},
	"sweep pairs":  {storetest.SQL("purge.pairsPageSQL"), "'9000001', 500"},
	"erase files":  {storetest.SQL("schema.account[files]"), "7, 100"},
	"erase asked":  {storetest.SQL("schema.account[questions]"), "7, 100"},
	"remarks":      {storetest.SQL("eventlog.annotationsSQL"), "'{7,8}', '{sent:ID,sent:ID}'"},
	"put_file":     {storetest.SQL("eventlog.putFileSQL"), "7, 1, 1, 'ID', 'a@lid', 'a@lid', false, 1, 'm', true"},
	"files":        {storetest.SQL("eventlog.filesSQL"), "7, 'ID'"},
	"forget files": {storetest.SQL("purge.pruneFilesSQL"), "2000, 500, 0"},
	"forget texts": {storetest.SQL("purge.pruneTextsSQL"), "1, 500, '{7,8}'"},
	"old texts":    {storetest.SQL("purge.devicesWithTextsSQL"), "'1', 100"},
	"trim texts":   {storetest.SQL("device.trimTextsSQL"), "7, 1, 1, '7', 100, 500"},
	"measure":      {storetest.SQL("device.measureTextsSQL"), "'7', 400, 100"},
	"contacts":     {storetest.SQL("schema.device[whatsmeow_contacts]"), "'7', 100"},
	"queues":       {storetest.SQL("admin.queuesSQL"), "7, 1, 100"},
	"backlog":      {storetest.SQL("admin.backlogSQL"), "'{7,8}'"},
	"count":        {storetest.SQL("webhooks.countWebhookSQL"), "'wh_1', 7, '{message}', 100"},
	"count all":    {storetest.SQL("webhooks.countWebhookSQL"), "'wh_1', 0, '{message}', 100"},
	"behind":       {storetest.SQL("webhooks.measureWebhookSQL"), "'wh_1', 0, 100000000"},
	"redrive":      {storetest.SQL("webhooks.redriveSQL"), "'wh_1', 0, 5, 10"},
	"told pairs":   {storetest.SQL("contacts.disclosedPairsSQL"), "7, '9000001', 50"},
	"met pairs":    {storetest.SQL("contacts.legacyPairsSQL"), "7, '7', '5490001@s.whatsapp.net', 50"},
	"events of":    {storetest.SQL("purge.eventsOfSQL"), "7, 1, 500, '%549%', '%900%', 50, true"},
	"drop letters": {storetest.SQL("purge.deleteDeadLettersSQL"), "7, '{1,2}'"},
	"place_cursor": {storetest.SQL("webhooks.placeCursorsSQL"), "'wh_2', 0, 0"},
	"since":        {storetest.SQL("webhooks.cursorsSinceSQL"), "0, 400000"},
	"gone webhook": {storetest.SQL("purge.deletedWebhookSQL"), ""},
	"erase gone":   {storetest.SQL("purge.eraseDeadLettersSQL"), "'wh_1', 100"},
	"pending":      {storetest.SQL("webhooks.withPendingSQL"), "'{7,8}'"},
	"has written":  {storetest.SQL("newchats.hasWrittenSQL"), "7, '9000001@lid', '9000001@lie'"},
	"new chat":     {storetest.SQL("newchats.matchesSQL"), "7, '{1,2}', '{3}'"},
	"new chats":    {storetest.SQL("newchats.startsSQL"), "7, 1"},
	"reschedule":   {storetest.SQL("outbox.rescheduleSQL"), "7, 100, 200"},
	"opt-out":      {storetest.SQL("optouts.matchesSQL"), "7, '{1,2}', '{3}'"},
	"opt-outs":     {storetest.SQL("optouts.pageSQL"), "7, '1', '', 50"},
	"due items":    {storetest.SQL("outbox.dueItemsSQL"), "7, 100, false, false, 20"},
	"queue status": {storetest.SQL("outbox.statusSQL"), "7"},
	"need owner":   {storetest.SQL("outbox.needingOwnerSQL"), "0, 100"},
	"next range":   {storetest.SQL("chatindex.nextRangeSQL"), "7, 1000"},
	"unindexed":    {storetest.SQL("chatindex.unindexedEventsSQL"), "7, 1, 256"},
	"search":       {storetest.SQL("searchindex.sourcesSQL"), "7, '{1,2}', 3"},
	"edited":       {storetest.SQL("searchindex.targetsSQL"), "7, '{ID}'"},
	"stored since": {storetest.SQL("eventlog.oldestMessageSQL"), "7, 1"},
	"blocks":       {storetest.SQL("searchindex.occupiedBlocksSQL"), "7, 512"},
	"backfill":     {storetest.SQL("chatindex.backfillMessagesSQL"), "7, '{1}', '{c}', '{ID}', '{0}', '{false}', '{1}'"},
	"own changes":  {storetest.SQL("chatindex.ownChangesSQL"), "7, 1, 256"},
	"next pending": {storetest.SQL("webhooks.pendingSQL"), "'wh_1', 7, 5, 100"},
}

// TestNewDatabasesReadNoWholeLog checks the plans that Postgres makes without statistics. It keeps them until it has
// analyzed the tables.
func TestNewDatabasesReadNoWholeLog(t *testing.T) {
	t.Parallel()
	url := storetest.EmptyPostgres(t)
	storetest.Open(t, url, "n1")
	ctx := storetest.Context(t)
	conn, err := pgx.Connect(ctx, url)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.WithoutCancel(ctx))
	whole := regexp.MustCompile(`(?m)on events\w*(?: \w+)? .*\n +(Index|Recheck) Cond: \(cliente = [\w.$]+\)$`)
	const fill = `INSERT INTO events (cliente, sequence, id, event, identity, happened_at, payload, node, generation, revision, created_at)
		SELECT 7, s, 'evt_' || s, 'e', 'sent:' || md5(s::text), 1, repeat(' ', 500), 'n1', 1, 1, 1
		FROM generate_series(1, $1::int) s ON CONFLICT DO NOTHING`
	for _, events := range []int{0, 150, 400} { // the plans depend on the size of the table and its indexes
		if _, err := conn.Exec(ctx, fill, pgx.QueryExecModeSimpleProtocol, events); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"add_event", "send", "add_acks", "acks", "sent", "messages", "remarks", "by identity", "has written",
			"received"} {
			c := frequentStatements[name]
			if plan := storetest.PlanOf(t, conn, "force_generic_plan", c.statement, c.args); whole.MatchString(plan) {
				t.Errorf("with %d events, %s reads all of them:\n%s", events, name, plan)
			}
		}
	}
}

// TestFrequentStatementsUseIndexes checks that no statement that runs for each event or delivery scans a whole log,
// however long the logs are, and that those of messages and logins aren't planned for every call.
func TestFrequentStatementsUseIndexes(t *testing.T) {
	t.Parallel()
	url := storetest.NewPostgres(t)
	ctx := storetest.Context(t)
	conn, err := pgx.Connect(ctx, url)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.WithoutCancel(ctx))
	exec := func(query string) {
		t.Helper()
		if _, err := conn.Exec(ctx, query); err != nil {
			t.Fatalf("%s: %v", query, err)
		}
	}
	exec(`INSERT INTO fences (cliente, generation, revision, node, incarnation) SELECT c, 1, 1, 'n1', 'i' FROM generate_series(1, 200) c;
		INSERT INTO clientes (cliente, created_at) SELECT c, 1 FROM generate_series(1, 200) c;
		INSERT INTO webhooks (id, cliente, active, config) VALUES ('wh_1', 0, true, '{}');
		INSERT INTO events (cliente, sequence, id, event, identity, happened_at, payload, node, generation, revision, created_at)
		SELECT c, n, 'evt_' || c || '/' || n, 'message', 'x@lid/' || n, 1, repeat('payload ', 40), 'n1', 1, 1, n * 1000
		FROM generate_series(1, 200) c, generate_series(1, 500) n`)
	exec(`INSERT INTO webhook_deliveries (webhook, cliente, sequence, number, event_id, tries, status, reason, state, events)
		SELECT 'wh_1', c, n, n, 'evt', 1, 0, '', 'dead', '[1]' FROM generate_series(1, 200) c, generate_series(1, 100) n;
		INSERT INTO sends (cliente, key, message_id, body_hash, sent_at, created_at, done) SELECT c, n, n, '', 0, 1, true
		FROM generate_series(1, 200) c, generate_series(1, 100) n;
		INSERT INTO whatsmeow_device (jid, registration_id, noise_key, identity_key, signed_pre_key, signed_pre_key_id, signed_pre_key_sig,
			adv_key, adv_details, adv_account_sig, adv_account_sig_key, adv_device_sig)
		SELECT n, 1, k, k, k, 1, k || k, k, k, k || k, k, k || k FROM generate_series(1, 200) n, decode(repeat('00', 32), 'hex') k;
		INSERT INTO whatsmeow_contacts (our_jid, their_jid) SELECT c, n FROM generate_series(1, 200) c, generate_series(1, 100) n;
		INSERT INTO whatsmeow_retry_buffer (our_jid, chat_jid, message_id, format, plaintext, timestamp)
		SELECT c, 'chat', n, 'wa', 'text', n FROM generate_series(1, 200) c, generate_series(1, 500) n;
		INSERT INTO whatsmeow_lid_map (lid, pn) SELECT 9000000 + n, 5490000 + n FROM generate_series(1, 50000) n;
		INSERT INTO known_numbers (cliente, lid, pn) SELECT 0, lid, pn FROM whatsmeow_lid_map;
		INSERT INTO known_numbers (cliente, lid, pn) SELECT c, 9000000 + n, 5490000 + n
		FROM generate_series(1, 200) c, generate_series(1, 500) n;
		INSERT INTO files (cliente, id, sender, chat, mine, sent_at, message, created_at) SELECT c, n, 'a@lid', 'a@lid', false, n, 'm', n * 1000
		FROM generate_series(1, 200) c, generate_series(1, 200) n`)
	exec(`INSERT INTO settings (cliente, settings) SELECT c, '{}' FROM generate_series(1, 200) c;
		INSERT INTO opt_outs (cliente, phone, other_phone, lid, source, created_at) SELECT c, n, -n, 9000000 + n, 'api', 1
		FROM generate_series(1, 200) c, generate_series(1, 100) n;
		INSERT INTO new_chats (cliente, phone, other_phone, lid, started_at) SELECT cliente, phone, other_phone, lid, phone::bigint * 1000
		FROM opt_outs;
		INSERT INTO outbox_queues (cliente, due_at, version, paced_until, open_items)
			SELECT c, c * 100, 1, 0, 0 FROM generate_series(1, 200) c;
		INSERT INTO outbox_items (cliente, id, key, body_hash, state, recipient, chat, tag, phone, api_key, created_at, send_at, expires_at,
			deadline, finished_at)
		SELECT c, 'out_' || n, n, '', CASE WHEN n % 2 = 0 THEN 'queued' ELSE 'sent' END, n, n, '', '', '', n, n, 1000 + n, 1000 + n, n % 2
		FROM generate_series(1, 200) c, generate_series(1, 100) n`)
	exec(`INSERT INTO fences (cliente, generation, revision, node, incarnation) SELECT c, 1, 1, 'n1', 'i' FROM generate_series(201, 3000) c`)
	exec("ANALYZE")
	all := regexp.MustCompile("Seq Scan on (events|webhook_deliveries|sends|whatsmeow_contacts|whatsmeow_retry_buffer|whatsmeow_lid_map|" +
		"known_numbers|files|opt_outs|new_chats|outbox_items)")
	for name, c := range frequentStatements {
		for _, mode := range []string{"force_generic_plan", "force_custom_plan"} {
			if plan := storetest.PlanOf(t, conn, mode, c.statement, c.args); all.MatchString(plan) {
				t.Errorf("%s, %s: the plan scans a whole table:\n%s", name, mode, plan)
			} else if testing.Verbose() {
				t.Log(name, mode, plan[:strings.IndexByte(plan+"\n", '\n')])
			}
		}
	}

	for _, name := range []string{"received", "send", "add_acks", "acknowledge", "handled", "put_cursors", "by phone", "prefetch", "device"} {
		if c := frequentStatements[name]; !reusesPlan(t, conn, c.statement, c.args) {
			t.Errorf("%s is planned again for every call", name)
		}
	}
}

// reusesPlan reports whether Postgres settles on one plan for a statement. It decides that after five calls.
func reusesPlan(t *testing.T, conn *pgx.Conn, statement, args string) bool {
	t.Helper()
	storetest.PlanOf(t, conn, "auto", statement, args)
	if _, err := conn.Exec(t.Context(), strings.Repeat("EXPLAIN EXECUTE p("+args+");", 5)); err != nil {
		t.Fatal(err)
	}

	var reused bool
	const query = "SELECT generic_plans > 0 FROM pg_prepared_statements WHERE name = 'p'"
	if err := conn.QueryRow(t.Context(), query, pgx.QueryExecModeSimpleProtocol).Scan(&reused); err != nil {
		t.Fatal(err)
	}
	return reused
}
