CREATE TABLE goose_db_version (
		id INTEGER PRIMARY KEY AUTOINCREMENT,
		version_id INTEGER NOT NULL,
		is_applied INTEGER NOT NULL,
		tstamp TIMESTAMP DEFAULT (datetime('now'))
	);
INSERT INTO goose_db_version VALUES(1,0,1,'2026-12-21 06:18:11');
INSERT INTO goose_db_version VALUES(2,1,1,'2026-12-21 06:18:11');
INSERT INTO goose_db_version VALUES(3,2,1,'2026-12-21 06:18:11');
INSERT INTO goose_db_version VALUES(4,3,1,'2026-12-21 06:18:11');
INSERT INTO goose_db_version VALUES(5,4,1,'2026-12-21 06:18:11');
INSERT INTO goose_db_version VALUES(6,5,1,'2026-12-21 06:18:11');
INSERT INTO goose_db_version VALUES(7,6,1,'2026-12-21 06:18:11');
INSERT INTO goose_db_version VALUES(8,7,1,'2026-12-21 06:18:11');
INSERT INTO goose_db_version VALUES(9,8,1,'2026-12-21 06:18:11');
INSERT INTO goose_db_version VALUES(10,9,1,'2026-12-21 06:18:11');
INSERT INTO goose_db_version VALUES(11,10,1,'2026-12-21 06:18:11');
INSERT INTO goose_db_version VALUES(12,11,1,'2026-12-21 06:18:11');
INSERT INTO goose_db_version VALUES(13,12,1,'2026-12-21 06:18:11');
CREATE TABLE birth (
	id         INTEGER PRIMARY KEY CHECK (id = 1),
	uuid       TEXT    NOT NULL,
	generation BIGINT  NOT NULL,
	born       BOOLEAN NOT NULL,
	revision   BIGINT  NOT NULL -- the highest of etcd's revisions that was seen
, system_id TEXT NOT NULL DEFAULT '', timeline BIGINT NOT NULL DEFAULT 0);
INSERT INTO birth VALUES(1,'7c9e6679-7425-40de-944b-e07fc1f90ae7',1,1,9,'',0);
CREATE TABLE clientes (
	cliente    BIGINT PRIMARY KEY,
	jid        TEXT,
	created_at BIGINT NOT NULL -- microseconds since 1970, as all moments here
, restriction INTEGER NOT NULL DEFAULT 0, restriction_reason TEXT NOT NULL DEFAULT '', restricted_at BIGINT NOT NULL DEFAULT 0, paired BOOLEAN NOT NULL DEFAULT false, desired TEXT NOT NULL DEFAULT 'running');
INSERT INTO clientes VALUES(5,'5491100000001:1@s.whatsapp.net',1797833891916374,0,'',0,1,'running');
INSERT INTO clientes VALUES(6,NULL,1797833891949874,0,'',0,0,'running');
INSERT INTO clientes VALUES(7,'5491100000007:1@s.whatsapp.net',1797833891954448,406,'406: banned',1796126400000000,1,'running');
INSERT INTO clientes VALUES(8,'5491100000008:1@s.whatsapp.net',1797833891972881,0,'',0,1,'stopped');
INSERT INTO clientes VALUES(9,NULL,1797833891986309,0,'',0,1,'running');
CREATE TABLE fences (
	cliente     BIGINT PRIMARY KEY,
	generation  BIGINT NOT NULL,
	revision    BIGINT NOT NULL,
	node        TEXT   NOT NULL,
	incarnation TEXT   NOT NULL
, settled BOOLEAN NOT NULL DEFAULT true, former_generation BIGINT NOT NULL DEFAULT 0, former_revision BIGINT NOT NULL DEFAULT 0, former_node TEXT NOT NULL DEFAULT '', former_incarnation TEXT NOT NULL DEFAULT '', stopped_generation BIGINT NOT NULL DEFAULT 0, stopped_revision BIGINT NOT NULL DEFAULT 0);
INSERT INTO fences VALUES(5,1,10,'n1','of-n1',0,0,0,'','',0,0);
INSERT INTO fences VALUES(6,1,10,'n1','of-n1',0,0,0,'','',0,0);
INSERT INTO fences VALUES(7,1,10,'n1','of-n1',0,0,0,'','',0,0);
INSERT INTO fences VALUES(8,1,10,'n1','of-n1',0,0,0,'','',0,0);
INSERT INTO fences VALUES(9,1,10,'n1','of-n1',0,0,0,'','',0,0);
INSERT INTO fences VALUES(11,1,10,'n1','of-n1',0,0,0,'','',0,0);
CREATE TABLE sends (
	cliente    BIGINT  NOT NULL,
	key        TEXT    NOT NULL,
	message_id TEXT    NOT NULL,
	body_hash  BLOB      NOT NULL,
	done       BOOLEAN NOT NULL, -- WhatsApp has acknowledged it
	sent_at    BIGINT  NOT NULL,
	created_at BIGINT  NOT NULL, told BOOLEAN,
	PRIMARY KEY (cliente, key)
);
INSERT INTO sends VALUES(5,'done','3EB0DONE',X'0100000000000000000000000000000000000000000000000000000000000000',1,1796126400000000,1797833891934453,0);
INSERT INTO sends VALUES(5,'minted 01MABM0830SKQ5T8TQB30QC5MB','3EB0OPEN',X'0300000000000000000000000000000000000000000000000000000000000000',0,0,1797833891936552,0);
INSERT INTO sends VALUES(5,'pending','3EB0PENDING',X'0200000000000000000000000000000000000000000000000000000000000000',0,0,1797833891937624,0);
CREATE TABLE outbox (
	cliente    BIGINT NOT NULL,
	message_id TEXT   NOT NULL,
	chat       TEXT   NOT NULL,
	sender     TEXT   NOT NULL,
	sent_at    BIGINT NOT NULL,
	kind       TEXT   NOT NULL,
	payload    BLOB     NOT NULL,
	created_at BIGINT NOT NULL,
	PRIMARY KEY (cliente, message_id)
);
CREATE TABLE notes (
	incarnation        TEXT   PRIMARY KEY,
	node               TEXT   NOT NULL,
	noted_at           BIGINT NOT NULL, -- by the database's clock; 0: it does not ride
	stopped_generation BIGINT NOT NULL, -- none of its sessions runs under a token up to this one
	stopped_revision   BIGINT NOT NULL
, touched_at BIGINT NOT NULL DEFAULT 0);
INSERT INTO notes VALUES('of-n1','n1',1797833891915000,0,0,1797833891915000);
CREATE TABLE events (
	cliente     BIGINT NOT NULL,
	sequence    BIGINT NOT NULL, -- counted by the owner, under its fence; it may have gaps
	id          TEXT   NOT NULL,
	event       TEXT   NOT NULL, -- message, message.edited, ...
	identity    TEXT,            -- of what comes once: sender and message ID, see incoming.go; NULL: it may repeat
	happened_at BIGINT NOT NULL,
	payload     TEXT   NOT NULL, -- JSON
	message     BLOB,           -- as protobuf, where it is one
	node        TEXT   NOT NULL,
	generation  BIGINT NOT NULL, -- with revision, the owner's token
	revision    BIGINT NOT NULL,
	created_at  BIGINT NOT NULL,
	PRIMARY KEY (cliente, sequence)
);
INSERT INTO events VALUES(5,1,'evt_01mabm082y20craemqrqm4pjgd','message.sent','sent:3EB0DONE',1797833891934391,'{"id":"3EB0DONE"}',NULL,'n1',1,10,1797833891935000);
INSERT INTO events VALUES(5,2,'evt_01mabm0830skq5t8tqb53mb8ky','message.sent','sent:3EB0OPEN',1797833891936506,'{"id":"3EB0OPEN"}',NULL,'n1',1,10,1797833891936000);
INSERT INTO events VALUES(5,3,'evt_01mabm0831r0n4xgaeypc2m44s','message.sent','sent:3EB0PENDING',1797833891937558,'{"id":"3EB0PENDING"}',NULL,'n1',1,10,1797833891937000);
INSERT INTO events VALUES(5,4,'evt_01mabm08321zmskz4admpqhgwh','message','900000000002@lid/IN1',1796126400000000,'{"text":"hola"}',X'0a04686f6c61','n1',1,10,1797833891939000);
INSERT INTO events VALUES(5,5,'evt_01mabm0834p0fzqr2szr33czqt','session.status','session.status:b1fb01f4f892e2cdcdda40530f74baaf',1796126400000000,'{"state":"READY"}',NULL,'n1',1,10,1797833891940000);
INSERT INTO events VALUES(5,6,'evt_01mabm084q0gmvq5gywzqx1cjj','message.ack','ack:3EB0DONE:3',1796126400000000,'{"id":"3EB0DONE","chat":"","phone":null,"lid":null,"is_group":false,"ack":3,"ack_name":"READ","by":"5491100000002@s.whatsapp.net","timestamp":"2026-12-01T12:00:00.000Z"}',NULL,'n1',1,10,1797833891992000);
CREATE TABLE probes (
	incarnation TEXT PRIMARY KEY,
	payload     BLOB NOT NULL
);
CREATE TABLE crashes (
	cliente     BIGINT PRIMARY KEY,
	incarnation TEXT   NOT NULL, -- the process that died: it counts once
	node        TEXT   NOT NULL,
	cause       TEXT   NOT NULL,
	crashed_at  BIGINT NOT NULL, -- by the database's clock
	rest        BIGINT NOT NULL, -- microseconds; doubled by the next crash
	rests_until BIGINT NOT NULL  -- by the database's clock
);
INSERT INTO crashes VALUES(5,'of-n0','n0','panic: x',1797833891991000,600000000,1797833891992000);
CREATE TABLE webhooks (
	id      TEXT    PRIMARY KEY,
	cliente BIGINT  NOT NULL, -- 0: every cliente
	active  BOOLEAN NOT NULL, -- it is enabled and not paused, so that its events are somebody's to deliver
	config  TEXT    NOT NULL  -- all of it, as JSON (account.Webhook)
);
INSERT INTO webhooks VALUES('wh_1',5,1,'{"id":"wh_1","cliente":5,"url":"https://hub.example","events":["*"],"headers":{"a":"b"},"metadata":null,"ignore":null,"signature":"","format":"","media":"","secret":"whsec_","former":"","former_ends":"0001-01-01T00:00:00Z","enabled":true,"paused":false,"reason":"","created_at":"2026-12-01T12:00:00Z","redriven_at":"0001-01-01T00:00:00Z"}');
CREATE TABLE deliveries (
	cliente  BIGINT NOT NULL,
	webhook  TEXT   NOT NULL,
	sequence BIGINT NOT NULL, -- of the last event that was delivered, skipped or given up
	PRIMARY KEY (cliente, webhook)
);
INSERT INTO deliveries VALUES(5,'wh_1',5);
CREATE TABLE dead_letters (
	webhook  TEXT    NOT NULL,
	cliente  BIGINT  NOT NULL,
	sequence BIGINT  NOT NULL,
	number   BIGINT  NOT NULL, -- when it was given up, in nanoseconds since 1970: the latest has the greatest
	event_id TEXT    NOT NULL,
	tries    INTEGER NOT NULL,
	status   INTEGER NOT NULL, -- of the last answer; 0: there was none
	reason   TEXT    NOT NULL,
	marked   BOOLEAN NOT NULL, -- it is to be delivered once more
	PRIMARY KEY (webhook, cliente, sequence)
);
INSERT INTO dead_letters VALUES('wh_1',5,4,1797833891944096664,'evt_1',9,500,'it answers 500',0);
CREATE TABLE expired (
	cliente  BIGINT PRIMARY KEY,
	sequence BIGINT NOT NULL
);
INSERT INTO expired VALUES(11,1);
CREATE TABLE states (
	cliente     BIGINT PRIMARY KEY,
	incarnation TEXT   NOT NULL, -- of the owner's process
	snapshot    TEXT   NOT NULL  -- JSON (account.Snapshot)
);
INSERT INTO states VALUES(5,'of-n1','{"State":"READY","Phone":"+5491100000001","LID":"900000000001","Name":"Uno"}');
CREATE TABLE api_keys (
	name       TEXT   PRIMARY KEY,
	grants     TEXT   NOT NULL, -- its line in a keys file (router/keys)
	expires_at BIGINT NOT NULL, -- 0: never
	created_at BIGINT NOT NULL,
	used_at    BIGINT NOT NULL  -- 0: never; behind by a minute
);
INSERT INTO api_keys VALUES('shop','shop 5 send hash',0,1796126400000000,0);
CREATE TABLE acts (
	id  TEXT PRIMARY KEY, -- a ULID, which sorts by time
	act TEXT NOT NULL     -- JSON (account.AuditEntry)
);
INSERT INTO acts VALUES('01M8RQKQG06K8K0D74S1Y3DQEN','{"id":"01M8RQKQG06K8K0D74S1Y3DQEN","at":"2026-12-01T12:00:00Z","key":"shop","from":"","method":"POST","path":"/session/stop","cliente_id":8,"status":200,"request_id":"","node":""}');
CREATE TABLE settings (
	cliente  BIGINT PRIMARY KEY,
	settings TEXT   NOT NULL -- JSON (account.Settings), with the proxy's password in clear
);
INSERT INTO settings VALUES(5,'{"mark_read":true,"send_pace_ms":1500}');
CREATE TABLE forgotten_devices (
	jid TEXT PRIMARY KEY
);
INSERT INTO forgotten_devices VALUES('5491100000009:1@s.whatsapp.net');
CREATE TABLE whatsmeow_version (version INTEGER, compat INTEGER);
INSERT INTO whatsmeow_version VALUES(15,8);
CREATE TABLE whatsmeow_device (
	jid TEXT PRIMARY KEY,
	lid TEXT,

	facebook_uuid uuid,

	registration_id BIGINT NOT NULL CHECK ( registration_id >= 0 AND registration_id < 4294967296 ),

	noise_key    bytea NOT NULL CHECK ( length(noise_key) = 32 ),
	identity_key bytea NOT NULL CHECK ( length(identity_key) = 32 ),

	signed_pre_key     bytea   NOT NULL CHECK ( length(signed_pre_key) = 32 ),
	signed_pre_key_id  INTEGER NOT NULL CHECK ( signed_pre_key_id >= 0 AND signed_pre_key_id < 16777216 ),
	signed_pre_key_sig bytea   NOT NULL CHECK ( length(signed_pre_key_sig) = 64 ),

	adv_key             bytea NOT NULL,
	adv_details         bytea NOT NULL,
	adv_account_sig     bytea NOT NULL CHECK ( length(adv_account_sig) = 64 ),
	adv_account_sig_key bytea NOT NULL CHECK ( length(adv_account_sig_key) = 32 ),
	adv_device_sig      bytea NOT NULL CHECK ( length(adv_device_sig) = 64 ),

	platform      TEXT NOT NULL DEFAULT '',
	business_name TEXT NOT NULL DEFAULT '',
	push_name     TEXT NOT NULL DEFAULT '',

	lid_migration_ts BIGINT NOT NULL DEFAULT 0,

	companion_meta_nonce TEXT NOT NULL DEFAULT ''
);
INSERT INTO whatsmeow_device VALUES('5491100000001:1@s.whatsapp.net','900000000001:1@lid',NULL,2391472873,X'903bf16ea1176de663550797fff1d68258936c7c6bd5bab7a897f917a8ed895a',X'd87e144be4848af39e0f6374fbf14358c258f1f803f919a7a3eb06fbbafc6347',X'606292f575eb237b5f52a962cbe85bffa2017c95455aa0a2dde0ef67c59a4456',1,X'13ff21f41795e5a96840905facfb76e37db39457c4a4d6c1eefe32382e2145b447ab95782b6e67694e678a104444ced4f5da354e4986d82f56f5c6e013b7e109',X'a79c5e70edacbbe861d1d0cde84fc6e5db50d7fbd9de7076116a80deb62c7425',X'01',X'00000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000',X'0000000000000000000000000000000000000000000000000000000000000000',X'00000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000','','','Uno',0,'');
INSERT INTO whatsmeow_device VALUES('5491100000008:1@s.whatsapp.net',NULL,NULL,77199281,X'7868ba61955a13e6c2c4252269d0d704f87c9d6dc0d8fa17d1522fd8b507aa4d',X'a866986b18ccaf417b44e9aac2aa55e833df5fda3bdc1c61096e2f78aac1f560',X'e083cae4a2272522d4dbee8dfc5dab4e89f3df988730096ac5cb31a1dd5c2e46',1,X'f3974cbe7e1cc78f94f855d00974daed70474996a90637ac608bb85b80058f2eeda68300b5138b052afe2933e3f544fe5219fc2d796d7be875b32eb29817f288',X'de4eb3ab23730578b57f8eb0d5ea25e63232d64247ccfdac238b0b9b0c3939c5',X'01',X'00000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000',X'0000000000000000000000000000000000000000000000000000000000000000',X'00000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000','','','',0,'');
INSERT INTO whatsmeow_device VALUES('5491100000009:1@s.whatsapp.net',NULL,NULL,354616979,X'401cc1072738026ca595e7ed588c2254842fcee54227a84e6fb036b11b2a4272',X'60f13f47e874e4e021db91e5b8b92da2fecf9ed1e33132f1a5e9471d8758c774',X'c831ea4e117d5b82d0dbefb007e95a727910b3f380ba2755df09d1de17acf455',1,X'669d324be96ba4306060e9beec6dec2e78103250ab248dd5036108b7e90deb2957347198afcac802940db60c8d0149c3af9a5125454c77fbae271d95755bb68d',X'fa82c54bb4265b4489596cb2113cfe7863f4833cbf8f0a26df4e57ef84a755a8',X'01',X'00000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000',X'0000000000000000000000000000000000000000000000000000000000000000',X'00000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000','','','',0,'');
CREATE TABLE whatsmeow_identity_keys (
	our_jid  TEXT,
	their_id TEXT,
	identity bytea NOT NULL CHECK ( length(identity) = 32 ),

	PRIMARY KEY (our_jid, their_id),
	FOREIGN KEY (our_jid) REFERENCES whatsmeow_device(jid) ON DELETE CASCADE ON UPDATE CASCADE
);
INSERT INTO whatsmeow_identity_keys VALUES('5491100000001:1@s.whatsapp.net','them:1',X'0100000000000000000000000000000000000000000000000000000000000000');
INSERT INTO whatsmeow_identity_keys VALUES('5491100000009:1@s.whatsapp.net','them:1',X'0100000000000000000000000000000000000000000000000000000000000000');
CREATE TABLE whatsmeow_pre_keys (
	jid      TEXT,
	key_id   INTEGER          CHECK ( key_id >= 0 AND key_id < 16777216 ),
	key      bytea   NOT NULL CHECK ( length(key) = 32 ),
	uploaded BOOLEAN NOT NULL,

	PRIMARY KEY (jid, key_id),
	FOREIGN KEY (jid) REFERENCES whatsmeow_device(jid) ON DELETE CASCADE ON UPDATE CASCADE
);
INSERT INTO whatsmeow_pre_keys VALUES('5491100000001:1@s.whatsapp.net',1,X'b830e4d15c650461f9410b9a4626eaf265dd271011e0117a74950d3e119bd541',0);
INSERT INTO whatsmeow_pre_keys VALUES('5491100000001:1@s.whatsapp.net',2,X'f8cdaf814b453a9dcd4c6707e0691bf40f9559384cab9a04c6edf0a5622fb45e',0);
CREATE TABLE whatsmeow_sessions (
	our_jid  TEXT,
	their_id TEXT,
	session  bytea,

	PRIMARY KEY (our_jid, their_id),
	FOREIGN KEY (our_jid) REFERENCES whatsmeow_device(jid) ON DELETE CASCADE ON UPDATE CASCADE
);
INSERT INTO whatsmeow_sessions VALUES('5491100000001:1@s.whatsapp.net','them:1',X'6f66203345423050454e44494e47');
CREATE TABLE whatsmeow_sender_keys (
	our_jid    TEXT,
	chat_id    TEXT,
	sender_id  TEXT,
	sender_key bytea NOT NULL,

	PRIMARY KEY (our_jid, chat_id, sender_id),
	FOREIGN KEY (our_jid) REFERENCES whatsmeow_device(jid) ON DELETE CASCADE ON UPDATE CASCADE
);
INSERT INTO whatsmeow_sender_keys VALUES('5491100000001:1@s.whatsapp.net','1203@g.us','them:1',X'73656e646572206b6579');
CREATE TABLE whatsmeow_app_state_sync_keys (
	jid         TEXT,
	key_id      bytea,
	key_data    bytea  NOT NULL,
	timestamp   BIGINT NOT NULL,
	fingerprint bytea  NOT NULL,

	PRIMARY KEY (jid, key_id),
	FOREIGN KEY (jid) REFERENCES whatsmeow_device(jid) ON DELETE CASCADE ON UPDATE CASCADE
);
INSERT INTO whatsmeow_app_state_sync_keys VALUES('5491100000001:1@s.whatsapp.net',X'6b',X'64',9,X'66');
CREATE TABLE whatsmeow_app_state_version (
	jid     TEXT,
	name    TEXT,
	version BIGINT NOT NULL,
	hash    bytea  NOT NULL CHECK ( length(hash) = 128 ),

	PRIMARY KEY (jid, name),
	FOREIGN KEY (jid) REFERENCES whatsmeow_device(jid) ON DELETE CASCADE ON UPDATE CASCADE
);
INSERT INTO whatsmeow_app_state_version VALUES('5491100000001:1@s.whatsapp.net','regular',3,X'0000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000');
CREATE TABLE whatsmeow_app_state_mutation_macs (
	jid       TEXT,
	name      TEXT,
	version   BIGINT,
	index_mac bytea          CHECK ( length(index_mac) = 32 ),
	value_mac bytea NOT NULL CHECK ( length(value_mac) = 32 ),

	PRIMARY KEY (jid, name, version, index_mac),
	FOREIGN KEY (jid, name) REFERENCES whatsmeow_app_state_version(jid, name) ON DELETE CASCADE ON UPDATE CASCADE
);
INSERT INTO whatsmeow_app_state_mutation_macs VALUES('5491100000001:1@s.whatsapp.net','regular',3,X'0000000000000000000000000000000000000000000000000000000000000000',X'0000000000000000000000000000000000000000000000000000000000000000');
CREATE TABLE whatsmeow_contacts (
	our_jid        TEXT,
	their_jid      TEXT,
	first_name     TEXT,
	full_name      TEXT,
	push_name      TEXT,
	business_name  TEXT,
	redacted_phone TEXT,

	PRIMARY KEY (our_jid, their_jid),
	FOREIGN KEY (our_jid) REFERENCES whatsmeow_device(jid) ON DELETE CASCADE ON UPDATE CASCADE
);
INSERT INTO whatsmeow_contacts VALUES('5491100000001:1@s.whatsapp.net','5491100000002@s.whatsapp.net','Ana','Ana Roja','Ana',NULL,NULL);
CREATE TABLE whatsmeow_chat_settings (
	our_jid       TEXT,
	chat_jid      TEXT,
	muted_until   BIGINT  NOT NULL DEFAULT 0,
	pinned        BOOLEAN NOT NULL DEFAULT false,
	archived      BOOLEAN NOT NULL DEFAULT false,

	PRIMARY KEY (our_jid, chat_jid),
	FOREIGN KEY (our_jid) REFERENCES whatsmeow_device(jid) ON DELETE CASCADE ON UPDATE CASCADE
);
INSERT INTO whatsmeow_chat_settings VALUES('5491100000001:1@s.whatsapp.net','5491100000002@s.whatsapp.net',0,1,0);
CREATE TABLE whatsmeow_message_secrets (
	our_jid    TEXT,
	chat_jid   TEXT,
	sender_jid TEXT,
	message_id TEXT,
	key        bytea NOT NULL,

	PRIMARY KEY (our_jid, chat_jid, sender_jid, message_id),
	FOREIGN KEY (our_jid) REFERENCES whatsmeow_device(jid) ON DELETE CASCADE ON UPDATE CASCADE
);
INSERT INTO whatsmeow_message_secrets VALUES('5491100000001:1@s.whatsapp.net','5491100000002@s.whatsapp.net','5491100000002@s.whatsapp.net','SECRET',X'0000000000000000000000000000000000000000000000000000000000000000');
CREATE TABLE whatsmeow_privacy_tokens (
	our_jid          TEXT,
	their_jid        TEXT,
	token            bytea  NOT NULL,
	timestamp        BIGINT NOT NULL,
	sender_timestamp BIGINT,
	PRIMARY KEY (our_jid, their_jid)
);
INSERT INTO whatsmeow_privacy_tokens VALUES('5491100000001:1@s.whatsapp.net','5491100000002@s.whatsapp.net',X'74',1,NULL);
CREATE TABLE whatsmeow_nct_salt (
	our_jid TEXT PRIMARY KEY,
	salt    bytea NOT NULL,
	FOREIGN KEY (our_jid) REFERENCES whatsmeow_device(jid) ON DELETE CASCADE ON UPDATE CASCADE
);
INSERT INTO whatsmeow_nct_salt VALUES('5491100000001:1@s.whatsapp.net',X'73616c74');
CREATE TABLE whatsmeow_lid_map (
	lid TEXT PRIMARY KEY,
	pn  TEXT UNIQUE NOT NULL
);
INSERT INTO whatsmeow_lid_map VALUES('900000000002','5491100000002');
CREATE TABLE whatsmeow_event_buffer (
	our_jid          TEXT   NOT NULL,
	ciphertext_hash  bytea  NOT NULL CHECK ( length(ciphertext_hash) = 32 ),
	plaintext        bytea,
	server_timestamp BIGINT NOT NULL,
	insert_timestamp BIGINT NOT NULL,
	PRIMARY KEY (our_jid, ciphertext_hash),
	FOREIGN KEY (our_jid) REFERENCES whatsmeow_device(jid) ON DELETE CASCADE ON UPDATE CASCADE
);
INSERT INTO whatsmeow_event_buffer VALUES('5491100000001:1@s.whatsapp.net',X'0100000000000000000000000000000000000000000000000000000000000000',X'706c61696e',1796126400,1797833891932);
CREATE TABLE whatsmeow_retry_buffer (
	our_jid    TEXT   NOT NULL,
	chat_jid   TEXT   NOT NULL,
	message_id TEXT   NOT NULL,
	format     TEXT   NOT NULL,
	plaintext  bytea  NOT NULL,
	timestamp  BIGINT NOT NULL,

	PRIMARY KEY (our_jid, chat_jid, message_id),
	FOREIGN KEY (our_jid) REFERENCES whatsmeow_device(jid) ON DELETE CASCADE ON UPDATE CASCADE
);
INSERT INTO whatsmeow_retry_buffer VALUES('5491100000001:1@s.whatsapp.net','them@lid','3EB0DONE','f',X'70',1797833891935);
INSERT INTO whatsmeow_retry_buffer VALUES('5491100000001:1@s.whatsapp.net','them@lid','3EB0OPEN','f',X'70',1797833891936);
INSERT INTO whatsmeow_retry_buffer VALUES('5491100000001:1@s.whatsapp.net','them@lid','3EB0PENDING','f',X'70',1797833891937);
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('goose_db_version',13);
CREATE INDEX fences_incarnation ON fences (incarnation);
CREATE INDEX sends_created ON sends (created_at);
CREATE UNIQUE INDEX events_identity ON events (cliente, identity);
CREATE INDEX clientes_unpaired ON clientes (cliente) WHERE jid IS NULL AND NOT paired AND restriction = 0;
CREATE INDEX dead_letters_number ON dead_letters (webhook, number);
CREATE INDEX dead_letters_marked ON dead_letters (cliente) WHERE marked;
CREATE INDEX events_created ON events (created_at);
CREATE INDEX events_status ON events (cliente, sequence) WHERE event = 'session.status';
CREATE INDEX idx_whatsmeow_privacy_tokens_our_jid_timestamp
ON whatsmeow_privacy_tokens (our_jid, timestamp);
CREATE INDEX whatsmeow_retry_buffer_timestamp_idx ON whatsmeow_retry_buffer (our_jid, timestamp);
