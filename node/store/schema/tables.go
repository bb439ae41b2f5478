package schema

import "session-manager/node/account"

// Ways to delete data that apply more than once.
var (
	cascade         = "a foreign key"
	trigger         = "a trigger"
	lastTransaction = "the last transaction of purge.Eraser.Erase"
	withEvents      = Fate{By: "the deletion of events"}
	inChat          = Fate{Where: "chat IN ($2, $3)"}
	swept           = Expiry{Job: "message_secrets"} // see purge.Pruner.Sweep
)

// Reasons to keep data that apply more than once.
var (
	conversations = Fate{Kept: "callers can still read them; rules and history requests skip them with contacts.OfLinkedNumber"}
	legacy        = Fate{Kept: "the owner moves these rows of schema 4 to events when it starts"}
	nextMessage   = Fate{Kept: "the person's next message could be neither read nor answered"}
	syncing       = Fate{Kept: "the phone's next change can't be verified without these keyed hashes"}
	unhandled     = Fate{Kept: "a message is here only until it has been handled"}
	unsent        = Fate{Kept: "a message is here only until its item is finished"}
)

// Tables lists every table of the store. A table comes after those that its foreign keys refer to. The statements that are derived
// from it run in the reverse order, which is also their lock order.
var Tables = []Table{
	// The cluster.
	{Name: "goose_db_version", Shared: "the version of our tables"},
	{Name: "whatsmeow_version", Shared: "the version of whatsmeow's tables"},
	{Name: "birth", Key: "id", Shared: "the identity and generation of the store", Bounded: true},
	{Name: "notes", Shared: "the heartbeats of nodes", Expiry: Expiry{Job: "notes"}},
	{Name: "probes", Shared: "test writes of nodes", Expiry: swept, Plain: []string{"payload"}},
	{Name: "encryption", Key: "id", Shared: "whether the store is encrypted", Bounded: true, Plain: []string{"value_marker"}},
	{Name: "key_holders", Shared: "the reports of nodes that have a key file"},
	{Name: "nodes", Shared: "the nodes that have not shut down cleanly"},
	{Name: "message_totals", Key: "slot", Shared: "hourly numbers of messages", Bounded: true},
	{Name: "api_keys", Shared: "the hashes and grants of API keys",
		Person: Fate{Kept: "only an operator changes the chats that a key is limited to"}, Expiry: swept},
	{Name: "acts", Shared: "the audit log", Person: Fate{Kept: "entries are never changed, and the numbers in their paths are shortened"}},

	// Accounts.
	{Name: "clientes", Key: "cliente", Account: "cliente", Bounded: true, ErasedBy: lastTransaction,
		Person: None, Number: None, Content: None, Expiry: Expiry{Job: "clientes"}},
	{Name: "fences", Key: "cliente", Account: "cliente", Bounded: true, Kept: "a paused former owner must never write again",
		Person: None, Number: None, Content: None},
	// The column wrapped is already encrypted by a master key.
	{Name: "account_keys", Key: "cliente", Account: "cliente", Bounded: true, ErasedBy: lastTransaction,
		Person: None, Number: None, Content: None, Plain: []string{"wrapped"}},
	{Name: "erasures", Key: "cliente", Account: "cliente", Bounded: true,
		Kept:   "the time of the deletion tells every node to drop the account's cached files",
		Person: None, Number: None, Content: None},
	{Name: "states", Key: "cliente", Account: "cliente", Bounded: true, ErasedBy: lastTransaction,
		Person: None, Number: None, Content: None},
	{Name: "crashes", Account: "cliente", ErasedBy: lastTransaction,
		Person: None, Number: None, Content: None, Expiry: Expiry{Job: "crashes"}},
	{Name: "portings", Key: "jid", Account: "cliente", Bounded: true, ErasedBy: lastTransaction, Person: None, Number: None, Content: None},
	// Only the proxy inside the JSON is secret.
	{Name: "settings", Key: "cliente", Account: "cliente", Bounded: true, ErasedBy: lastTransaction,
		Person: Fate{By: "purge.Account.unwatch"}, Number: None, Content: None, Secret: []string{"settings"}},
	{Name: "plans", Key: "cliente", Account: "cliente", Bounded: true, Kept: "a tenant must not shed a plan by deleting the account",
		Person: None, Number: None, Content: None},
	{Name: "erased_people", Key: "cliente, hash", Account: "cliente", Bounded: true, ErasedBy: cascade,
		Person: Fate{Kept: "hashes of the addresses keep imports from bringing the person back"}, Number: None, Content: None},
	{Name: "link_tokens", Account: "cliente", ErasedBy: cascade, Person: None, Number: None, Content: None, Expiry: swept},

	// Messages and events.
	{Name: "events", Account: "cliente", ErasedBy: "purge.eraseEventsSQL",
		Person: Fate{By: "purge.Account.eraseEventsOf"}, Number: conversations, Content: Fate{By: "purge.Pruner.PruneEvents"},
		Expiry: Expiry{Job: "events"}, Plain: []string{"message"}},
	{Name: "messages", Account: "cliente", ErasedBy: cascade, Person: withEvents, Number: conversations, Content: None},
	{Name: "chats", Key: "cliente, chat", Account: "cliente", Bounded: true, ErasedBy: trigger,
		Person: withEvents, Number: conversations, Content: None},
	{Name: "missed_calls", Key: "cliente, sequence", Account: "cliente", ErasedBy: cascade,
		Person: withEvents, Number: DeletedWithNumber, Content: None},
	{Name: "search_terms", Account: "cliente", ErasedBy: cascade,
		Person: withEvents, Number: conversations, Content: withEvents, Plain: []string{"postings"}},
	{Name: "unindexed_events", Account: "cliente", ErasedBy: trigger, Person: None, Number: None, Content: None},
	{Name: "expired", Key: "cliente", Account: "cliente", Bounded: true, Kept: "sequence numbers continue if the ID is used again",
		Person: None, Number: None, Content: None},
	{Name: "outbox", Account: "cliente", ErasedBy: lastTransaction,
		Person: legacy, Number: legacy, Content: legacy, Plain: []string{"payload"}},
	{Name: "sends", Key: "cliente, key", Account: "cliente",
		Person: Fate{Kept: "a retry must not write to the person again, and the key of a group invitation has their address"},
		Number: Fate{Kept: "a retry must not send the message again from the new number"}, Content: None,
		Expiry: Expiry{Job: "sends"}, Plain: []string{"body_hash"}},
	{Name: "files", Key: "cliente, id, sender", Account: "cliente",
		Person: Fate{By: "purge.Account.eraseFilesOf"}, Number: conversations,
		Content: Fate{Kept: "a file can be downloaded, with its name and thumbnail, for as long as WhatsApp has it"},
		Expiry:  Expiry{Job: "files"}, Plain: []string{"message"}},
	{Name: "questions", Key: "cliente, chat", Account: "cliente",
		Person: inChat, Number: DeletedWithNumber, Content: None, Expiry: Expiry{Column: "asked_at", Age: account.QuestionTTL}},
	{Name: "timers", Key: "cliente, chat", Account: "cliente", Bounded: true, ErasedBy: lastTransaction,
		Person: Fate{Where: "chat = $2 AND seconds = 0 OR chat = $3", Kept: "later messages to the person must still disappear"},
		Number: DeletedAtEveryLink, Content: None},
	{Name: "history_imports", Key: "cliente", Account: "cliente", Bounded: true, Person: None, Number: DeletedAtEveryLink, Content: None},
	{Name: "gaps", Key: "cliente", Account: "cliente", Bounded: true, Person: None, Number: DeletedWithNumber, Content: None},
	{Name: "former_links", Key: "cliente, number_hash", Account: "cliente", Bounded: true, ErasedBy: cascade,
		Person: None, Number: Fate{Kept: "a gap resumes when its number returns"}, Content: None, Plain: []string{"number_hash", "device_hash"}},
	{Name: "bot_pauses", Key: "cliente, chat", Account: "cliente",
		Person: inChat, Number: DeletedWithNumber, Content: None,
		Expiry: Expiry{Column: "ends_at", Age: account.BotPauseRetention, Where: "needs_person_since = 0", Job: "needs_person"}},
	{Name: "rejected_sends", Key: "cliente, request, code", Account: "cliente", ErasedBy: cascade,
		Person: Fate{By: "purge.Account.eraseRejectedSends"}, Number: None, Content: None,
		Expiry: Expiry{Column: "last_at", Age: account.RejectedSendRetention}, Withheld: []string{"retry_key", "recipient", "key_name"}},
	{Name: "message_counts", Key: "cliente, slot", Account: "cliente", Bounded: true, ErasedBy: cascade,
		Person: None, Number: None, Content: None},

	// Usage.
	{Name: "usage_progress", Key: "id", Shared: "the time up to which messages are counted", Bounded: true},
	{Name: "usage_cursors", Key: "cliente", Account: "cliente", Bounded: true, Kept: "reports find deleted accounts here",
		Person: None, Number: None, Content: None},
	{Name: "usage_days", Key: "cliente, day, deleted_at", Account: "cliente", Kept: "the last invoice comes after the deletion",
		Person: None, Number: None, Content: None, Expiry: Expiry{Column: "ends_at", Age: account.TrafficRetention}},
	{Name: "usage_placeholders", Key: "cliente, message_id", Account: "cliente", ErasedBy: trigger,
		Person: None, Number: None, Content: None, Expiry: Expiry{Column: "created_at", Age: account.TrafficRetention}},

	// The app state that accounts follow.
	{Name: "collections", Key: "cliente, name", Account: "cliente", Bounded: true, ErasedBy: cascade,
		Person: None, Number: Fate{By: trigger}, Content: None, Plain: []string{"hash"}},
	{Name: "collection_macs", Key: "cliente, name, index_mac", Account: "cliente", Bounded: true,
		Person: syncing, Number: Fate{By: cascade}, Content: None, Plain: []string{"index_mac", "value_mac"}},
	{Name: "collection_values", Key: "cliente, name, path", Account: "cliente", Bounded: true,
		Person: Fate{Where: "chat IN ($2, $3) OR sender IN ($2, $3)"}, Number: Fate{By: cascade}, Content: None,
		Plain: []string{"path", "index_mac", "data"}},

	// Webhooks.
	{Name: "webhooks", Account: "cliente", ErasedBy: lastTransaction,
		Person: Fate{Kept: "a webhook that ignores the person's chat must still ignore it"}, Number: None, Content: None,
		Secret: []string{"config"}},
	{Name: "webhook_cursors", Key: "cliente, webhook", Account: "cliente", Bounded: true, ErasedBy: lastTransaction,
		Person: None, Number: None, Content: None},
	{Name: "webhook_holds", Key: "webhook, cliente", Account: "cliente", Bounded: true, Person: None, Number: None, Content: None},
	{Name: "webhook_deliveries", Key: "webhook, cliente, sequence", Account: "cliente",
		Rows:   "cliente = $1 AND webhook IN (SELECT id FROM webhooks WHERE cliente IN (0, $1))",
		Person: withEvents, Number: None, Content: None, Expiry: Expiry{Job: "dead_letters"}},
	{Name: "chatwoot_contacts", Key: "webhook, source_id", Account: "cliente", Bounded: true,
		Person: Fate{Where: "chat IN ($2, $3) OR lid = $2 AND lid <> ''"}, Number: conversations, Content: None,
		Withheld: []string{"source_id"}, PageKey: "webhook, contact_id, chat, lid"},
	// Without its record, an agent's message would be taken for one whose first callback was lost.
	{Name: "chatwoot_messages", Key: "webhook, key", Account: "cliente",
		Person: inChat, Number: conversations, Content: None,
		Expiry: Expiry{Column: "created_at", Age: 2 * account.ChatwootLateness, FollowsEvents: true}},

	// The outbox and the rules for sending.
	{Name: "outbox_queues", Key: "cliente", Account: "cliente", Bounded: true, ErasedBy: cascade,
		Person: None, Number: None, Content: None},
	{Name: "outbox_items", Key: "cliente, id", Account: "cliente", ErasedBy: "outbox.EraseStatements",
		Person: Fate{By: "outbox.Queue.EraseChats"}, Number: Fate{Kept: "the items fail when they are due, so that callers learn of it"},
		Content: Fate{Kept: "a message is here until it is sent, and a failed one until its item expires with the events"},
		Expiry:  Expiry{Job: "outbox_items"}, Plain: []string{"body_hash", "message"}, Withheld: []string{"key", "api_key"}},
	{Name: "paused_batches", Account: "cliente", ErasedBy: cascade,
		Person: Fate{Kept: "a batch must stay paused, even if its tag names the person"}, Number: None, Content: None},
	{Name: "outbox_files", Account: "cliente", ErasedBy: "outbox.EraseStatements",
		Person: Fate{By: "outbox.Queue.EraseChats"}, Number: None, Content: unsent, Plain: []string{"content"}},
	{Name: "outbox_item_files", Account: "cliente", ErasedBy: "outbox.EraseStatements", Person: None, Number: None, Content: None},
	{Name: "opt_outs", Key: "cliente, phone, lid", Account: "cliente", Bounded: true,
		Person: Fate{Kept: "the person must still get no messages"}, Number: None, Content: None},
	{Name: "new_chats", Key: "cliente, phone, lid", Account: "cliente",
		Person: Fate{Kept: "hashes of the addresses still count against the daily limit"}, Number: None, Content: None,
		Expiry: Expiry{Column: "started_at", Age: account.NewChatWindow}},
	// An erased person's row stays with their hash, so that they still count against the daily limit of statuses.
	{Name: "story_recipients", Key: "cliente, story, person", Account: "cliente",
		Person: Fate{Where: "lid <> '' AND lid IN ($2, $3)", Set: "lid = ''"},
		Number: Fate{Kept: "each row names its author, and expires in two days"}, Content: None,
		Expiry: Expiry{Column: "posted_at", Age: account.StoryRetention}},

	// Phone numbers.
	{Name: "known_numbers", Key: "cliente, lid", Account: "cliente", Bounded: true, ErasedBy: "purge.Eraser.eraseKnownNumbers",
		Person: Fate{By: "purge.Account.erasePairOf"}, Number: None, Content: None},
	{Name: "number_forms", Key: "asked",
		Shared: "the forms in which WhatsApp knows phone numbers; the key begins with the account that asked",
		Rows:   "asked LIKE $1::bigint || '/%'",
		Person: Fate{Where: "known || '@s.whatsapp.net' IN ($2, $3)"}},
	{Name: "whatsmeow_lid_map", Key: "lid", Shared: "pairs of a phone number and a LID", Bounded: true,
		Person: Fate{By: "purge.Account.erasePairOf", Kept: "other accounts may know the pair"}},

	// Devices.
	{Name: "forgotten_devices", Device: "jid", ErasedBy: "purge.DeleteDeviceBatch",
		Person: None, Content: None, Expiry: Expiry{Job: "devices"}},
	// In these two tables, encryption moves the secret columns into the column sealed: see device.PackedKeys.
	{Name: "whatsmeow_device", Key: "jid", Device: "jid", Bounded: true, ErasedBy: "purge.DeleteDeviceBatch",
		Person: None, Content: None,
		Secret: []string{"noise_key", "identity_key", "signed_pre_key", "adv_key"},
		Plain:  []string{"signed_pre_key_sig", "adv_details", "adv_account_sig", "adv_account_sig_key", "adv_device_sig", "sealed"}},
	{Name: "whatsmeow_pre_keys", Device: "jid", ErasedBy: cascade,
		Person: None, Content: None, Expiry: swept, Secret: []string{"key"}, Plain: []string{"sealed"}},
	{Name: "whatsmeow_nct_salt", Key: "our_jid", Device: "our_jid", Bounded: true, ErasedBy: cascade,
		Person: None, Content: None, Secret: []string{"salt"}},
	{Name: "whatsmeow_chat_settings", Key: "our_jid, chat_jid", Device: "our_jid", Bounded: true, ErasedBy: cascade,
		Person: Fate{Where: "chat_jid IN ($2, $3)"}, Content: None},
	{Name: "whatsmeow_app_state_sync_keys", Device: "jid", ErasedBy: cascade,
		Person: None, Content: None, Secret: []string{"key_data"}, Plain: []string{"key_id", "fingerprint"}},
	{Name: "whatsmeow_app_state_version", Key: "jid, name", Device: "jid", Bounded: true, ErasedBy: cascade,
		Person: None, Content: None, Plain: []string{"hash"}},
	{Name: "whatsmeow_app_state_mutation_macs", Key: "jid, name, version, index_mac", Device: "jid",
		Person: syncing, Content: None, Plain: []string{"index_mac", "value_mac"}},
	{Name: "whatsmeow_privacy_tokens", Key: "our_jid, their_jid", Device: "our_jid", Bounded: true,
		Person: nextMessage, Content: None, Secret: []string{"token"}},
	{Name: "whatsmeow_sender_keys", Key: "our_jid, chat_id, sender_id", Device: "our_jid", Bounded: true,
		Person: nextMessage, Content: None, Secret: []string{"sender_key"}},
	{Name: "whatsmeow_identity_keys", Key: "our_jid, their_id", Device: "our_jid", Bounded: true,
		Person: nextMessage, Content: None, Plain: []string{"identity"}},
	{Name: "whatsmeow_sessions", Key: "our_jid, their_id", Device: "our_jid", Bounded: true,
		Person: nextMessage, Content: None, Secret: []string{"session"}},
	{Name: "whatsmeow_contacts", Key: "our_jid, their_jid", Device: "our_jid", Bounded: true,
		Person: Fate{Where: "their_jid IN ($2, $3)"}, Content: None},
	// The messages in these two tables may contain key shares and message secrets.
	{Name: "whatsmeow_retry_buffer", Key: "our_jid, chat_jid, message_id", Device: "our_jid",
		Person:  Fate{Where: "chat_jid IN ($2, $3)", By: "purge.Account.eraseCopiesWith"},
		Content: Fate{Kept: "a phone may ask for a message again days later"},
		Expiry:  Expiry{Job: "texts"}, Secret: []string{"plaintext"}},
	{Name: "whatsmeow_event_buffer", Key: "our_jid, ciphertext_hash", Device: "our_jid",
		Person: unhandled, Content: unhandled, Expiry: swept, Secret: []string{"plaintext"}, Plain: []string{"ciphertext_hash"}},
	{Name: "whatsmeow_message_secrets", Key: "our_jid, chat_jid, sender_jid, message_id", Device: "our_jid",
		Person: Fate{Where: "chat_jid IN ($2, $3) OR sender_jid IN ($2, $3)"}, Content: None, Expiry: swept, Secret: []string{"key"}},
}
