package importexport

import "strings"

// Table is one of whatsmeow's tables.
type Table struct {
	Name    string   // without the whatsmeow_ prefix
	Owner   string   // column with the account's JID; "" in lid_map, which all accounts share
	Key     []string // primary key
	Columns []string // all columns
	Flags   []string // the boolean columns
}

// LIDMap is the table of LIDs and phone numbers.
const LIDMap = "lid_map"

// Tables lists whatsmeow's tables in insertion order: each comes after the tables that it references.
var Tables = []Table{
	table("device", "jid", 1, "jid lid facebook_uuid registration_id noise_key identity_key signed_pre_key signed_pre_key_id "+
		"signed_pre_key_sig adv_key adv_details adv_account_sig adv_account_sig_key adv_device_sig platform business_name push_name "+
		"lid_migration_ts companion_meta_nonce"),
	table("identity_keys", "our_jid", 2, "our_jid their_id identity"),
	table("pre_keys", "jid", 2, "jid key_id key uploaded", "uploaded"),
	table("sessions", "our_jid", 2, "our_jid their_id session"),
	table("sender_keys", "our_jid", 3, "our_jid chat_id sender_id sender_key"),
	table("app_state_sync_keys", "jid", 2, "jid key_id key_data timestamp fingerprint"),
	table("app_state_version", "jid", 2, "jid name version hash"),
	table("app_state_mutation_macs", "jid", 4, "jid name version index_mac value_mac"),
	table("contacts", "our_jid", 2, "our_jid their_jid first_name full_name push_name business_name redacted_phone"),
	table("chat_settings", "our_jid", 2, "our_jid chat_jid muted_until pinned archived", "pinned", "archived"),
	table("message_secrets", "our_jid", 4, "our_jid chat_jid sender_jid message_id key"),
	table("privacy_tokens", "our_jid", 2, "our_jid their_jid token timestamp sender_timestamp"),
	table("nct_salt", "our_jid", 1, "our_jid salt"),
	table("event_buffer", "our_jid", 2, "our_jid ciphertext_hash plaintext server_timestamp insert_timestamp"),
	table("retry_buffer", "our_jid", 3, "our_jid chat_jid message_id format plaintext timestamp"),
	table(LIDMap, "", 1, "lid pn"),
}

// table returns a Table whose primary key is its first key columns.
func table(name, owner string, key int, columns string, flags ...string) Table {
	all := strings.Fields(columns)
	return Table{Name: name, Owner: owner, Key: all[:key], Columns: all, Flags: flags}
}
