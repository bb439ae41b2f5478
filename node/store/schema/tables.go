package schema

// Tables lists every table of the store. A table comes after those that its foreign keys refer to.
var Tables = []Table{
	// The cluster.
	{Name: "goose_db_version", Shared: "the version of our tables"},
	{Name: "whatsmeow_version", Shared: "the version of whatsmeow's tables"},
	{Name: "birth", Shared: "the identity and generation of the store"},
	{Name: "notes", Shared: "the heartbeats of nodes"},
	{Name: "probes", Shared: "test writes of nodes", Plain: []string{"payload"}},
	{Name: "encryption", Shared: "whether the store is encrypted", Plain: []string{"marker"}},
	{Name: "key_holders", Shared: "the reports of nodes that have a key file"},
	{Name: "nodes", Shared: "the nodes that have not shut down cleanly"},
	{Name: "message_totals", Shared: "hourly numbers of messages"},
	{Name: "api_keys", Shared: "the hashes and grants of API keys"},
	{Name: "acts", Shared: "the audit log"},

	// Accounts.
	{Name: "clientes", Account: "cliente"},
	{Name: "fences", Account: "cliente", Kept: "a paused former owner must never write again"},
	{Name: "account_keys", Account: "cliente", Plain: []string{"wrapped"}}, // already encrypted by a master key
	{Name: "erasures", Account: "cliente", Kept: "the time of the deletion tells every node to drop the account's cached files"},
	{Name: "states", Account: "cliente"},
	{Name: "crashes", Account: "cliente"},
	{Name: "portings", Account: "cliente"},
	{Name: "settings", Account: "cliente", Secret: []string{"settings"}}, // only the proxy inside the JSON
	{Name: "link_tokens", Account: "cliente"},

	// Messages and events.
	{Name: "events", Account: "cliente", Plain: []string{"message"}},
	{Name: "messages", Account: "cliente"},
	{Name: "chats", Account: "cliente"},
	{Name: "search_terms", Account: "cliente", Plain: []string{"postings"}},
	{Name: "unindexed_events", Account: "cliente"},
	{Name: "expired", Account: "cliente", Kept: "sequence numbers continue if the ID is used again"},
	{Name: "outbox", Account: "cliente", Plain: []string{"payload"}},
	{Name: "sends", Account: "cliente", Plain: []string{"body_hash"}},
	{Name: "files", Account: "cliente", Plain: []string{"message"}},
	{Name: "questions", Account: "cliente"},
	{Name: "timers", Account: "cliente"},
	{Name: "message_counts", Account: "cliente"},

	// The app state that accounts follow.
	{Name: "collections", Account: "cliente", Plain: []string{"hash"}},
	{Name: "collection_macs", Account: "cliente", Plain: []string{"index_mac", "value_mac"}},
	{Name: "collection_values", Account: "cliente", Plain: []string{"path", "index_mac", "data"}},

	// Webhooks.
	{Name: "webhooks", Account: "cliente", Secret: []string{"config"}},
	{Name: "deliveries", Account: "cliente"},
	{Name: "dead_letters", Account: "cliente"},

	// The outbox and the rules for sending.
	{Name: "outbox_queues", Account: "cliente"},
	{Name: "outbox_items", Account: "cliente", Plain: []string{"body_hash", "message"}},
	{Name: "outbox_files", Account: "cliente", Plain: []string{"content"}},
	{Name: "outbox_item_files", Account: "cliente"},
	{Name: "opt_outs", Account: "cliente"},
	{Name: "new_chats", Account: "cliente"},
	{Name: "story_recipients", Account: "cliente"},

	// Phone numbers.
	{Name: "known_numbers", Account: "cliente"},
	{Name: "number_forms", Shared: "the forms in which WhatsApp knows phone numbers; the key begins with the account that asked"},
	{Name: "whatsmeow_lid_map", Shared: "pairs of a phone number and a LID"},

	// Devices.
	{Name: "forgotten_devices", Device: "jid"},
	// In these two tables, encryption moves the secret columns into the column sealed: see device.PackedKeys.
	{
		Name: "whatsmeow_device", Device: "jid",
		Secret: []string{"noise_key", "identity_key", "signed_pre_key", "adv_key"},
		Plain:  []string{"signed_pre_key_sig", "adv_details", "adv_account_sig", "adv_account_sig_key", "adv_device_sig", "sealed"},
	},
	{Name: "whatsmeow_pre_keys", Device: "jid", Secret: []string{"key"}, Plain: []string{"sealed"}},
	{Name: "whatsmeow_identity_keys", Device: "our_jid", Plain: []string{"identity"}},
	{Name: "whatsmeow_sessions", Device: "our_jid", Secret: []string{"session"}},
	{Name: "whatsmeow_sender_keys", Device: "our_jid", Secret: []string{"sender_key"}},
	{Name: "whatsmeow_app_state_sync_keys", Device: "jid", Secret: []string{"key_data"}, Plain: []string{"key_id", "fingerprint"}},
	{Name: "whatsmeow_app_state_version", Device: "jid", Plain: []string{"hash"}},
	{Name: "whatsmeow_app_state_mutation_macs", Device: "jid", Plain: []string{"index_mac", "value_mac"}},
	{Name: "whatsmeow_contacts", Device: "our_jid"},
	{Name: "whatsmeow_chat_settings", Device: "our_jid"},
	{Name: "whatsmeow_message_secrets", Device: "our_jid", Secret: []string{"key"}},
	{Name: "whatsmeow_privacy_tokens", Device: "our_jid", Secret: []string{"token"}},
	{Name: "whatsmeow_nct_salt", Device: "our_jid", Secret: []string{"salt"}},
	// The messages in these two tables may contain key shares and message secrets.
	{Name: "whatsmeow_event_buffer", Device: "our_jid", Secret: []string{"plaintext"}, Plain: []string{"ciphertext_hash"}},
	{Name: "whatsmeow_retry_buffer", Device: "our_jid", Secret: []string{"plaintext"}},
}
