package schema

// Reasons to keep data that apply more than once.
const (
	conversations Fate = "callers can still read the conversations; rules and history requests skip them with contacts.OfLinkedNumber"
	legacy        Fate = "the owner moves these rows of schema 4 to events when it starts"
	nextMessage   Fate = "the person's next message could be neither read nor answered"
	syncing       Fate = "the phone's next change can't be verified without these keyed hashes"
	unhandled     Fate = "a message is here only until it has been handled"
	unsent        Fate = "a message is here only until its item is finished"
)

// Tables lists every table of the store. A table comes after those that its foreign keys refer to.
var Tables = []Table{
	// The cluster.
	{Name: "goose_db_version", Shared: "the version of our tables"},
	{Name: "whatsmeow_version", Shared: "the version of whatsmeow's tables"},
	{Name: "birth", Shared: "the identity and generation of the store"},
	{Name: "notes", Shared: "the heartbeats of nodes"},
	{Name: "probes", Shared: "test writes of nodes", Plain: []string{"payload"}},
	{Name: "encryption", Shared: "whether the store is encrypted", Plain: []string{"value_marker"}},
	{Name: "key_holders", Shared: "the reports of nodes that have a key file"},
	{Name: "nodes", Shared: "the nodes that have not shut down cleanly"},
	{Name: "message_totals", Shared: "hourly numbers of messages"},
	{Name: "api_keys", Shared: "the hashes and grants of API keys"},
	{Name: "acts", Shared: "the audit log"},

	// Accounts.
	{Name: "clientes", Account: "cliente", Person: None, Number: None, Content: None},
	{Name: "fences", Account: "cliente", Person: None, Number: None, Content: None, Kept: "a paused former owner must never write again"},
	{
		Name: "account_keys", Account: "cliente", Plain: []string{"wrapped"}, // already encrypted by a master key
		Person: None, Number: None, Content: None,
	},
	{
		Name: "erasures", Account: "cliente", Kept: "the time of the deletion tells every node to drop the account's cached files",
		Person: None, Number: None, Content: None,
	},
	{Name: "states", Account: "cliente", Person: None, Number: None, Content: None},
	{Name: "crashes", Account: "cliente", Person: None, Number: None, Content: None},
	{Name: "portings", Account: "cliente", Person: None, Number: None, Content: None},
	{
		Name: "settings", Account: "cliente", Secret: []string{"settings"}, // only the proxy inside the JSON
		Person: Deleted, Number: None, Content: None,
	},
	{Name: "link_tokens", Account: "cliente", Person: None, Number: None, Content: None},

	// Messages and events.
	{Name: "events", Account: "cliente", Person: Deleted, Number: conversations, Content: Deleted, Plain: []string{"message"}},
	{Name: "messages", Account: "cliente", Person: Deleted, Number: conversations, Content: None},
	{Name: "chats", Account: "cliente", Person: Deleted, Number: conversations, Content: None},
	{Name: "search_terms", Account: "cliente", Person: Deleted, Number: conversations, Content: Deleted, Plain: []string{"postings"}},
	{Name: "unindexed_events", Account: "cliente", Person: None, Number: None, Content: None},
	{
		Name: "expired", Account: "cliente", Kept: "sequence numbers continue if the ID is used again",
		Person: None, Number: None, Content: None,
	},
	{Name: "outbox", Account: "cliente", Person: legacy, Number: legacy, Content: legacy, Plain: []string{"payload"}},
	{
		Name: "sends", Account: "cliente", Plain: []string{"body_hash"},
		Person:  "a retry must not write to the person again, and the key of a group invitation has their address",
		Number:  "a retry must not send the message again from the new number",
		Content: None,
	},
	{
		Name: "files", Account: "cliente", Plain: []string{"message"},
		Person:  Deleted,
		Number:  conversations,
		Content: "a file can be downloaded, with its name and thumbnail, for as long as WhatsApp has it",
	},
	{Name: "questions", Account: "cliente", Person: Deleted, Number: Deleted, Content: None},
	{Name: "history_imports", Account: "cliente", Person: None, Number: Deleted, Content: None},
	{Name: "bot_pauses", Account: "cliente", Person: Deleted, Number: Deleted, Content: None},
	{Name: "timers", Account: "cliente", Person: "later messages to the person must still disappear", Number: Deleted, Content: None},
	{Name: "message_counts", Account: "cliente", Person: None, Number: None, Content: None},

	// The app state that accounts follow.
	{Name: "collections", Account: "cliente", Person: None, Number: Deleted, Content: None, Plain: []string{"hash"}},
	{
		Name: "collection_macs", Account: "cliente", Plain: []string{"index_mac", "value_mac"},
		Person: syncing, Number: Deleted, Content: None,
	},
	{
		Name: "collection_values", Account: "cliente", Plain: []string{"path", "index_mac", "data"},
		Person: Deleted, Number: Deleted, Content: None,
	},

	// Webhooks.
	{Name: "webhooks", Account: "cliente", Person: None, Number: None, Content: None, Secret: []string{"config"}},
	{Name: "webhook_cursors", Account: "cliente", Person: None, Number: None, Content: None},
	{Name: "webhook_deliveries", Account: "cliente", Person: Deleted, Number: None, Content: None},
	{Name: "chatwoot_contacts", Account: "cliente", Person: Deleted, Number: conversations, Content: None},
	{Name: "chatwoot_messages", Account: "cliente", Person: Deleted, Number: conversations, Content: None},

	// The outbox and the rules for sending.
	{Name: "outbox_queues", Account: "cliente", Person: None, Number: None, Content: None},
	{
		Name: "outbox_items", Account: "cliente", Plain: []string{"body_hash", "message"},
		Person:  Deleted,
		Number:  "the items fail when they are due, so that callers learn of it",
		Content: "a message is here until it is sent, and a failed one until its item expires with the events",
	},
	{Name: "paused_batches", Account: "cliente", Person: None, Number: None, Content: None},
	{Name: "outbox_files", Account: "cliente", Person: Deleted, Number: None, Content: unsent, Plain: []string{"content"}},
	{Name: "outbox_item_files", Account: "cliente", Person: None, Number: None, Content: None},
	{Name: "opt_outs", Account: "cliente", Person: "the person must still get no messages", Number: None, Content: None},
	{
		Name: "new_chats", Account: "cliente",
		Person:  "hashes of the addresses still count against the daily limit",
		Number:  None,
		Content: None,
	},
	{
		Name: "story_recipients", Account: "cliente",
		Person:  Deleted,
		Number:  "each row names its author, and expires in two days",
		Content: None,
	},

	// Phone numbers.
	{Name: "known_numbers", Account: "cliente", Person: Deleted, Number: None, Content: None},
	{Name: "number_forms", Shared: "the forms in which WhatsApp knows phone numbers; the key begins with the account that asked"},
	{Name: "whatsmeow_lid_map", Shared: "pairs of a phone number and a LID"},

	// Devices.
	{Name: "forgotten_devices", Device: "jid", Person: None, Content: None},
	// In these two tables, encryption moves the secret columns into the column sealed: see device.PackedKeys.
	{
		Name: "whatsmeow_device", Device: "jid", Person: None, Content: None,
		Secret: []string{"noise_key", "identity_key", "signed_pre_key", "adv_key"},
		Plain:  []string{"signed_pre_key_sig", "adv_details", "adv_account_sig", "adv_account_sig_key", "adv_device_sig", "sealed"},
	},
	{Name: "whatsmeow_pre_keys", Device: "jid", Person: None, Content: None, Secret: []string{"key"}, Plain: []string{"sealed"}},
	{Name: "whatsmeow_identity_keys", Device: "our_jid", Person: nextMessage, Content: None, Plain: []string{"identity"}},
	{Name: "whatsmeow_sessions", Device: "our_jid", Person: nextMessage, Content: None, Secret: []string{"session"}},
	{Name: "whatsmeow_sender_keys", Device: "our_jid", Person: nextMessage, Content: None, Secret: []string{"sender_key"}},
	{
		Name: "whatsmeow_app_state_sync_keys", Device: "jid", Secret: []string{"key_data"}, Plain: []string{"key_id", "fingerprint"},
		Person: None, Content: None,
	},
	{Name: "whatsmeow_app_state_version", Device: "jid", Person: None, Content: None, Plain: []string{"hash"}},
	{Name: "whatsmeow_app_state_mutation_macs", Device: "jid", Person: syncing, Content: None, Plain: []string{"index_mac", "value_mac"}},
	{Name: "whatsmeow_contacts", Device: "our_jid", Person: Deleted, Content: None},
	{Name: "whatsmeow_chat_settings", Device: "our_jid", Person: Deleted, Content: None},
	{Name: "whatsmeow_message_secrets", Device: "our_jid", Person: Deleted, Content: None, Secret: []string{"key"}},
	{Name: "whatsmeow_privacy_tokens", Device: "our_jid", Person: nextMessage, Content: None, Secret: []string{"token"}},
	{Name: "whatsmeow_nct_salt", Device: "our_jid", Person: None, Content: None, Secret: []string{"salt"}},
	// The messages in these two tables may contain key shares and message secrets.
	{
		Name: "whatsmeow_event_buffer", Device: "our_jid", Secret: []string{"plaintext"}, Plain: []string{"ciphertext_hash"},
		Person: unhandled, Content: unhandled,
	},
	{
		Name: "whatsmeow_retry_buffer", Device: "our_jid", Secret: []string{"plaintext"},
		Person:  Deleted,
		Content: "a phone may ask for a message again days later",
	},
}
