// Package codes lists the error codes of the product.
//
// Programs compare the code, which appears in the `code` field of an error response, of `last_error` and of an event. A
// code never changes. The lists in the OpenAPI document and in router/docs/errors.md come from this package.
package codes

import "net/http"

// Code describes one error code.
type Code struct {
	Name        string
	Status      int    // HTTP status; 0 if the code appears only in last_error and in events
	Text        string // default message, used if the error has no details
	Description string // one-sentence description for the documentation
}

// Retryable reports whether the same request may succeed later. Nothing was done, so repeating it is safe.
func (c *Code) Retryable() bool {
	switch c.Status {
	case http.StatusServiceUnavailable, http.StatusTooManyRequests, http.StatusFailedDependency:
		return true
	}
	return c == QRNotAvailable
}

// All lists the codes in the order of the documentation.
var All []*Code

func add(name string, status int, text, description string) *Code {
	c := &Code{name, status, text, description}
	All = append(All, c)
	return c
}

// Malformed and unauthorized requests.
var (
	BadRequest    = add("BAD_REQUEST", 400, "Malformed HTTP request", "The request is not valid HTTP")
	MissingHeader = add("MISSING_HEADER", 400, "Header X-Cliente-Id es requerido", "`X-Cliente-Id` is missing")
	InvalidHeader = add("INVALID_HEADER", 400, "X-Cliente-Id debe ser un número positivo",
		"`X-Cliente-Id` is not an integer from 1 to 9007199254740991")
	InvalidClientID = add("INVALID_CLIENT_ID", 400, "clienteId debe ser un número positivo",
		"The account ID in the path is not an integer from 1 to 9007199254740991")
	InvalidRequest = add("INVALID_REQUEST", 400, "", "A field, header or parameter is missing or invalid; `message` names it")
	Unauthorized   = add("UNAUTHORIZED", 401, "A valid API key is required: send it as X-API-Key, or as Authorization: Bearer KEY",
		"The API key is missing, unknown, expired or revoked")
	Forbidden      = add("FORBIDDEN", 403, "", "The API key lacks a scope, or doesn't cover this account")
	HostNotAllowed = add("HOST_NOT_ALLOWED", 403,
		"This Host is not allowed; use the node's IP address, or add the name to --allowed-host",
		"The node has no API keys, and the `Host` header isn't in `--allowed-host`")
	OriginNotAllowed = add("ORIGIN_NOT_ALLOWED", 403, "This Origin is not allowed; add it to --cors-origin",
		"The request came from a web page whose origin isn't in `--cors-origin`")
	NotFound         = add("NOT_FOUND", 404, "Endpoint not found", "The route doesn't exist")
	MethodNotAllowed = add("METHOD_NOT_ALLOWED", 405, "", "The route doesn't accept this method; see the `Allow` header")
	RequestTimeout   = add("REQUEST_TIMEOUT", 408, "Request did not arrive in time",
		"The request took more than 10 seconds to arrive, or an upload was too slow")
	BodyTooLarge = add("BODY_TOO_LARGE", 413, "Request body too large", "The body exceeds 1 MiB, not counting its file")
	Encoding     = add("ENCODING_UNSUPPORTED", 415, "Content-Encoding is not supported; send the body uncompressed",
		"The body is compressed")
	HeaderTooLarge = add("HEADER_TOO_LARGE", 431, "Request header too large", "The headers exceed 16 KiB")
	RateLimited    = add("RATE_LIMITED", 429, "",
		"The request exceeds `--rate-limit`, `send_pace_ms`, `--transcribe-minutes` or the daily limit of number checks")
	TooManyConnections = add("TOO_MANY_CONNECTIONS", 503, "Too many connections from this address; close some, or retry",
		"The client's address has too many open connections")
	InternalError = add("INTERNAL_ERROR", 500, "Internal error", "The node failed unexpectedly; search its log for `request_id`")
)

// Accounts and their owners.
var (
	SessionNotFound = add("SESSION_NOT_FOUND", 404, "Session not found", "The account doesn't exist")
	SessionNotReady = add("SESSION_NOT_READY", 409, "", "The account's state doesn't allow this request; `message` names the state")
	SessionStopped  = add("SESSION_STOPPED", 409, "The account is stopped; call POST /session/start to start it",
		"The account is stopped; call `POST /session/start`")
	AccountSuspended = add("ACCOUNT_SUSPENDED", 403, "The account is suspended; contact your provider",
		"An operator has suspended the account with `PATCH /session/plan`")
	OnHold = add("ON_HOLD", 503, "The database was restored and is on hold until an operator runs session-manager resume",
		"The database was restored with `--hold`, so no account connects and no webhook is called")
	SessionBusy = add("SESSION_BUSY", 503, "Too many concurrent requests for this account; retry",
		"The account has too many concurrent requests, or another command is in progress")
	OwnerUnavailable = add("OWNER_UNAVAILABLE", 503, "", "No node owns the account yet, or its owner didn't respond")
	OutcomeUnknown   = add("OUTCOME_UNKNOWN", 504, "",
		"The request may have succeeded; repeat it, with the same `Idempotency-Key` for a message")
	NotOwner = add("NOT_OWNER", 421, "This node does not own the account",
		"Used only between nodes: this node doesn't own the account")
	NotReady   = add("NOT_READY", 503, "This node is starting; retry", "The node is starting, or temporarily can't serve requests")
	ServerBusy = add("SERVER_BUSY", 503, "Too many concurrent requests of this kind; retry",
		"The node is overloaded, or at its limit for this kind of request")
	NodeFull = add("NODE_FULL", 503,
		"The account's node is full (memory or --max-sessions); retry, and another node takes the account if one has room",
		"The node is short of memory, or has reached `--max-sessions`")
	TooManyUnpaired = add("TOO_MANY_UNPAIRED", 503,
		"Too many accounts are waiting to be linked on this node (--max-unpaired); retry in a few minutes",
		"Too many accounts are waiting to be linked (`--max-unpaired`)")
	EtcdRefuses = add("ETCD_REFUSES", 503,
		"No node can take this account because etcd is rejecting writes; retry, and see /readyz for the cause",
		"etcd is rejecting writes; `/readyz` shows the cause")
	StoreUnavailable = add("STORE_UNAVAILABLE", 503, "The database is unavailable; retry",
		"The database is unreachable, read-only or full")
	StoreFailed = add("STORE_FAILED", 503,
		"A database query failed, and the message was not sent; check the node's log, then retry",
		"A database query failed; the node's log has the details")
	StoreDamaged = add("STORE_DAMAGED", 500,
		"The database is damaged; an operator must restore a backup: see 'session-manager manual backups'",
		"The SQLite file is damaged, and an operator must restore a backup")
	CommandFailed      = add("ORDER_FAILED", 500, "", "A command such as start, stop or logout failed")
	LogoutNotConfirmed = add("LOGOUT_NOT_CONFIRMED", 502, "",
		"The credentials were deleted, but WhatsApp didn't confirm the logout; check the phone's linked devices")
	SettingsNotApplied = add("SETTINGS_NOT_HEEDED", 504,
		"The settings were saved, but may not be in effect yet; repeat the request, or call POST /session/restart",
		"The settings were saved, but the account's node hasn't confirmed them; repeat the request")
	InvalidSetting = add("INVALID_SETTING", 400, "", "A setting is unknown or has an invalid value")
	EventsExpired  = add("EVENTS_EXPIRED", 410,
		"The events after Last-Event-ID are no longer stored; reconnect without it, and fetch what you may have missed",
		"The events after `Last-Event-ID` have expired, or were lost when a backup was restored")
)

// Linking.
var (
	QRNotAvailable = add("QR_NOT_AVAILABLE", 404, "QR no generado todavía. Intenta de nuevo en unos segundos.",
		"The QR code isn't ready yet; try again in a second")
	QRNotRequired    = add("QR_NOT_REQUIRED", 409, "La sesión no requiere QR en este momento", "The account isn't waiting for a QR scan")
	QRFailed         = add("QR_GENERATION_FAILED", 500, "", "No QR code could be generated; `message` gives the reason")
	AlreadyConnected = add("SESSION_ALREADY_CONNECTED", 409, "Session is already connected", "The account is already linked")
	InvalidPhone     = add("INVALID_PHONE", 400,
		`Body must be {"phone":"5491100000001"}: the number of the account's phone, with its country code`,
		"`phone` is invalid, or WhatsApp issues no pairing code for it")
	WrongPhone = add("WRONG_PHONE", 409, "The phone's number is not the account's expected_phone",
		"The number isn't the account's `expected_phone`, so it can't be linked")
	PasskeyRequired = add("PASSKEY_REQUIRED", 409,
		"WhatsApp requires the passkey of the account's owner; see GET /passkey for the next step",
		"WhatsApp is waiting for a passkey; continue with `GET /passkey`")
	PasskeyNotExpected = add("PASSKEY_NOT_EXPECTED", 409,
		"WhatsApp is not waiting for this step; see GET /passkey, or start linking with GET /session/qr or POST /pairing-code",
		"WhatsApp isn't waiting for this passkey step")
	PasskeyRefused = add("PASSKEY_REFUSED", 422, "", "WhatsApp rejected the passkey signature")
	PairingExpired = add("PAIRING_EXPIRED", 410, "Linking was interrupted; start again with GET /session/qr or POST /pairing-code",
		"Linking was interrupted or has expired; start again")
	LinkExpired = add("LINK_EXPIRED", 401, "This link is invalid or has expired",
		"The token of the hosted linking page is unknown, expired or revoked")
	LinkUsed            = add("LINK_USED", 410, "This link has already been used", "The account of the hosted linking page has been linked")
	TooManyPairingCodes = add("TOO_MANY_PAIRING_CODES", 409, "No more pairing codes can be requested with this link; scan the QR code",
		"The hosted linking page has requested 10 pairing codes with this token")
)

// Messages and contacts.
var (
	InvalidRecipient = add("INVALID_RECIPIENT", 400, "", "The recipient is not a phone number with a country code, or a valid JID")
	TextTooLong      = add("TEXT_TOO_LONG", 400, "The text must be at most 65536 characters", "The text exceeds 65,536 characters")
	NotDelivered     = add("NOT_DELIVERED_BY_WHATSAPP", 400,
		"WhatsApp does not reliably show buttons and lists from linked devices; send a text with choices, or a poll",
		"WhatsApp doesn't reliably show buttons and lists; send a text with `choices` instead")
	MediaTooLarge = add("MEDIA_TOO_LARGE", 413, "The file exceeds the node's size limit (--media-max) or WhatsApp's",
		"The file exceeds `--media-max`, before or after conversion, or WhatsApp's size limit")
	MediaUnsupported = add("MEDIA_UNSUPPORTED", 415, "",
		"The file is damaged, or can't be converted to this type; `message` gives the reason")
	MediaFetchFailed = add("MEDIA_FETCH_FAILED", 424, "",
		"The file couldn't be downloaded from its URL; `retryable` is false if the cause is permanent")
	UploadFailed = add("UPLOAD_FAILED", 503, "", "Uploading the file to WhatsApp failed; nothing was sent")
	MediaBusy    = add("MEDIA_BUSY", 503, "This node is transferring too many files, or its disk is full; retry",
		"The node is transferring or converting too many files (`--media-space`), or its disk is full")
	MediaUnknown = add("MEDIA_UNKNOWN", 404, "File not found; the message has no file, or is too old",
		"The message is unknown, is no longer stored, or has no file or thumbnail")
	MediaGone = add("MEDIA_GONE", 410, "The file is no longer available from WhatsApp or the account's phone",
		"WhatsApp deleted the file (after at most 30 days), and the phone no longer has it or was unlinked")
	TranscriptionOff = add("TRANSCRIPTION_OFF", 409, "",
		"The account's setting `transcription` is off, or the node has no `--transcribe-url`")
	TranscriptionFailed = add("TRANSCRIPTION_FAILED", 424, "",
		"The transcription provider failed, or hasn't finished yet; `retryable` is false if it rejected the request")
	PhoneOffline = add("PHONE_AWAY", 503,
		"WhatsApp no longer has this file, and the account's phone is not responding; retry when the phone is online",
		"The request needs the account's phone, for example to upload a deleted file again, and the phone can't be reached")
	HistoryPending = add("HISTORY_PENDING", 429,
		"The phone has not answered the previous request for history; wait for it, or for Retry-After",
		"The account's previous request for older messages is still unanswered")
	NoHistoryAnchor = add("NO_HISTORY_ANCHOR", 409,
		"The phone goes back only from a stored message that the account received, or wrote on the phone, and the chat has none to start from",
		"The chat has no stored message from which the phone can go back")
	MessageReadable = add("MESSAGE_READABLE", 409, "The message is readable; get it with GET /messages/{id}",
		"The message needs no recovery, because its content is stored")
	RecoveryClosed = add("RECOVERY_WINDOW_CLOSED", 409, "A message can be recovered for only 14 days after it was sent",
		"The message is older than 14 days, so it can't be recovered")
	NotRecoverable = add("MESSAGE_NOT_RECOVERABLE", 409, "The phone doesn't share view-once, bot or hosted messages with linked devices",
		"The message is of a kind that only the phone can show")
	AppStateNotReady = add("APP_STATE_NOT_READY", 503,
		"The account is not in sync with its phone, and nothing was changed; check that the phone is online, then retry",
		"The account's chat settings, labels, contacts or name couldn't be synced with its phone; nothing was changed")
	AppStateTooLarge = add("APP_STATE_TOO_LARGE", 409,
		"The phone's address book, chat settings or labels exceed 16 MiB and can't be read; delete some on the phone",
		"The address book, chat settings or labels exceed 16 MiB, which is enough for 50,000 contacts")
	EditClosed = add("EDIT_WINDOW_CLOSED", 409, "A message can be edited for only 15 minutes after it was sent",
		"The message is older than 15 minutes, so it can't be edited")
	DeleteClosed = add("DELETE_WINDOW_CLOSED", 409, "A message can be deleted for everyone for 60 hours after it was sent",
		"The message is older than 60 hours, so it can't be deleted for everyone")
	MessageNotFound = add("MESSAGE_NOT_FOUND", 404, "Message not found; its ID is wrong, or it has expired",
		"The account has no stored message with this ID")
	Indexing = add("INDEXING", 503, "This account's older messages are still being indexed; retry",
		"The request needs an older message, and the account's events are still being indexed after an upgrade")
	MessageDeleted = add("MESSAGE_DELETED", 409, "The message has already been deleted for everyone",
		"The message has been deleted, so it can't be edited, deleted or reacted to, and its order or transcript can't be read")
	NotAnOrder       = add("NOT_AN_ORDER", 404, "This message is not an order", "The message isn't a cart, so it has no items")
	OrderUnavailable = add("ORDER_UNAVAILABLE", 410,
		"The order was stored without its token, or WhatsApp doesn't have it; look at the cart on the phone",
		"The cart was stored without the token for its items, or WhatsApp doesn't provide them")
	NotAdmin = add("NOT_ADMIN", 403, "Only group admins can do this; ask one to make this account an admin",
		"The account isn't an admin of the group or channel")
	KeyReused = add("IDEMPOTENCY_KEY_REUSED", 422, "Idempotency-Key was already used with a different body",
		"The `Idempotency-Key` was already used for a different request")
	NotOnWhatsApp = add("NOT_ON_WHATSAPP", 404, "This number is not on WhatsApp; check its country code and area code",
		"The number or LID isn't on WhatsApp")
	GroupUnknown   = add("GROUP_UNKNOWN", 404, "Group not found", "The group doesn't exist")
	ChannelUnknown = add("CHANNEL_UNKNOWN", 404, "Channel not found", "No channel has this ID or invite code")
	GroupChanged   = add("GROUP_CHANGED", 409,
		"Someone else changed the group at the same time; fetch it again, then repeat the request",
		"Someone else changed the group at the same time")
	GroupFull = add("GROUP_FULL", 422, "The group has reached WhatsApp's member limit",
		"The group has reached WhatsApp's member limit")
	NotACommunity = add("NOT_A_COMMUNITY", 422, "This group is not a community; a group's community field has its community's ID",
		"An ordinary group was named in place of a community")
	AlreadyLinked = add("GROUP_ALREADY_LINKED", 409, "The group belongs to another community; unlink it there first",
		"The group belongs to another community")
	InviteRevoked = add("INVITE_REVOKED", 410, "This invite link was revoked; ask for a new one",
		"The invite link was revoked or is invalid")
	NoPicture         = add("PICTURE_NONE", 404, "There is no picture", "The person or group has no picture")
	NoBusinessProfile = add("BUSINESS_PROFILE_NONE", 404, "There is no business profile", "The person doesn't use WhatsApp Business")
	PictureHidden     = add("PICTURE_HIDDEN", 403, "This account is not allowed to see the picture",
		"The person hides their picture from this account")
	CallUnknown = add("CALL_UNKNOWN", 404, "No call with this ID is ringing for this account",
		"The call is unknown or has stopped ringing")
	RecipientRefused = add("RECIPIENT_REFUSED", 403, "",
		"The recipient has to write first, the account isn't in the group, only admins can send to it, or a channel forbids the reaction")
	ReachoutLocked = add("REACHOUT_LOCKED", 429,
		"WhatsApp has temporarily blocked this account from starting new chats; wait for Retry-After",
		"The account can't start new chats before `until`")
	WhatsAppLimited     = add("WHATSAPP_RATE_LIMITED", 429, "", "WhatsApp is rate limiting the account")
	SendRefused         = add("SEND_REFUSED", 422, "", "WhatsApp rejected the request for another reason; see `whatsapp_code`")
	SendFailed          = add("SEND_FAILED", 500, "", "The message wasn't sent, or reached none of the recipient's devices")
	WhatsAppUnavailable = add("WHATSAPP_UNAVAILABLE", 503, "WhatsApp did not respond; retry", "WhatsApp is unreachable or didn't respond")
)

// Chat settings and labels.
var (
	PinLimit    = add("PIN_LIMIT", 409, "At most 3 chats can be pinned; unpin one first", "The account has 3 pinned chats")
	LabelLimit  = add("LABEL_LIMIT", 409, "An account can have at most 20 labels; delete one first", "The account has 20 labels")
	LabelExists = add("LABEL_EXISTS", 409, "A label with that name already exists; list labels with GET /labels",
		"Another label has this name, ignoring case")
	LabelNotFound = add("LABEL_NOT_FOUND", 404, "Label not found; list labels with GET /labels", "The label doesn't exist or was deleted")
)

// The outbox, and the rules that protect an account's number.
var (
	OutboxItemNotFound = add("OUTBOX_ITEM_NOT_FOUND", 404, "Outbox item not found; list items with GET /outbox",
		"The account's outbox has no item with this ID")
	OutboxAlreadySent = add("OUTBOX_ALREADY_SENT", 409, "The item can't be canceled, because its message may have been sent",
		"The item is being sent or may have been sent, so it can't be canceled")
	BatchNotFound   = add("BATCH_NOT_FOUND", 404, "Batch not found; list batches with GET /batches", "No stored outbox item has this tag")
	BatchNotCounted = add("BATCH_NOT_COUNTED", 504, "",
		"A batch is too large to count in time; a requested change was made")
	OptOutNotFound = add("OPT_OUT_NOT_FOUND", 404, "This person has not opted out", "The person is not on the account's opt-out list")

	OutboxFull   = add("OUTBOX_FULL", 429, "", "The account has 100,000 queued items, 256 MB of queued files, or half its storage queued")
	NewChatLimit = add("NEW_CHAT_LIMIT", 429,
		"Nothing was sent because the account has reached new_chats_per_day; wait for Retry-After, or queue messages with POST /outbox",
		"The message would start a chat beyond the setting `new_chats_per_day`")
	RecipientOptedOut = add("RECIPIENT_OPTED_OUT", 403, "Nothing was sent because the recipient has opted out; see GET /opt-outs",
		"The recipient is on the account's opt-out list")
	BotPaused = add("BOT_PAUSED", 409, "Nothing was sent because the bot is paused in this chat",
		"The request has `unless_bot_paused`, and the chat is paused or has reached `bot_turns_per_hour`")
	AccountStorageFull = add("ACCOUNT_STORAGE_FULL", 429,
		"The account's storage is full of undelivered events or outbox items. Resume, fix or delete the webhook that is behind, "+
			"which may be a webhook for all accounts, or cancel outbox items. Importing older messages needs usage below 90% of the limit.",
		"The account's undelivered events and queued items have reached `--account-storage`")
)

// Codes of an outbox item and of the outbox.failed event. An item can also fail with any code of a send.
var (
	OutboxExpired  = add("OUTBOX_EXPIRED", 0, "The item was not sent before expires_at", "The item wasn't sent before `expires_at`")
	OutboxRestored = add("OUTBOX_RESTORED", 0, "The item was due when a backup was restored, so it may have been sent already",
		"The item was due when a backup was restored, so it may have been sent already")
	OutboxNumberChanged = add("OUTBOX_NUMBER_CHANGED", 0, "The account is now linked to another number",
		"The account was linked to another number after the item was accepted")
	OutboxWithdrawn = add("OUTBOX_WITHDRAWN", 0, "The conversation in Chatwoot was deleted, or its number was changed",
		"While an agent's message waited, its conversation in Chatwoot was deleted or its contact's number was changed")
	OutboxKeyRevoked = add("OUTBOX_KEY_REVOKED", 0, "The API key that created the item was revoked, or may no longer send it",
		"The API key that created the item was revoked, or has lost the account or the scope `send`")
)

// Webhooks, API keys and operator commands.
var (
	InvalidWebhook    = add("INVALID_WEBHOOK", 400, "", "A webhook field has an invalid value")
	WebhookUnverified = add("WEBHOOK_NOT_VERIFIED", 400, "",
		"The endpoint failed the challenge for `verify_token`, or a bucket its test; see `message`")
	WebhookNotFound = add("WEBHOOK_NOT_FOUND", 404, "Webhook not found; list webhooks with GET /webhooks",
		"The webhook doesn't exist for this key and account")
	KeyExists = add("KEY_EXISTS", 409,
		"A key with that name already exists; choose another name, or revoke it with DELETE /keys/{name}",
		"An API key with this name already exists")
	AlreadyExpired = add("ALREADY_EXPIRED", 409, "expires_at must be in the future", "`expires_at` is in the past")
	KeyNotFound    = add("KEY_NOT_FOUND", 404,
		"Key not found; list keys with GET /keys. Keys in a node's --api-keys-file can't be managed through the API",
		"The cluster has no API key with this name")
	NodeNotFound       = add("NODE_NOT_FOUND", 404, "", "The cluster has no node with this name")
	CommandNotAccepted = add("ORDER_NOT_TAKEN", 503, "", "etcd didn't accept the command")
	UpgradeIncomplete  = add("UPGRADE_INCOMPLETE", 503, "", "The feature needs a release that not all nodes are known to have")
	RollbackKept       = add("ROLLBACK_KEPT", 409, "", "The feature would prevent a rollback, and a node has `--keep-rollback`")
)

// Codes of last_error and of the session.status event, which explain why an account isn't READY.
var (
	ConnectFailed      = add("CONNECT_FAILED", 0, "", "The node can't reach WhatsApp")
	ProxyFailed        = add("PROXY_FAILED", 0, "", "The account's proxy can't reach WhatsApp")
	Disconnected       = add("DISCONNECTED", 0, "", "The connection was lost")
	Unresponsive       = add("DEAF", 0, "", "WhatsApp stopped responding on the connection")
	StreamError        = add("STREAM_ERROR", 0, "", "WhatsApp closed the connection with an error")
	StreamReplaced     = add("STREAM_REPLACED", 0, "", "Another client connected with the same credentials")
	LoginTimeout       = add("LOGIN_TIMEOUT", 0, "", "The login timed out")
	LoginRefused       = add("LOGIN_REFUSED", 0, "", "WhatsApp rejected the login; `message` has its code")
	TooManyLogins      = add("TOO_MANY_LOGINS", 0, "", "The account reconnected too often, so the next attempt is delayed")
	ClientOutdated     = add("CLIENT_OUTDATED", 0, "", "WhatsApp rejected this client version; see `--whatsapp-version`")
	LoggedOut          = add("LOGGED_OUT", 0, "", "The device was unlinked, from the phone or by a logout")
	AccountDeleted     = add("ACCOUNT_DELETED", 0, "", "The account was deleted; only its last `session.status` event has this code")
	Banned             = add("BANNED", 0, "", "WhatsApp has banned the account")
	PairingFailed      = add("PAIRING_FAILED", 0, "", "The phone or WhatsApp rejected the link")
	PairingInterrupted = add("PAIRING_INTERRUPTED", 0, "", "Linking was interrupted; start again")
	RetryUnanswered    = add("RETRY_UNANSWERED", 0, "",
		"A recipient's request to resend a message failed, and is retried after the next login")
	StoreOldCopy = add("STORE_OLD_COPY", 0, "", "The database is an old copy; no account starts until an operator accepts it")
	CorruptStore = add("CREDENTIALS_CORRUPT", 0, "", "The stored credentials can't be read")
	Panicked     = add("PANIC", 0, "", "An internal error ended the session, which restarts automatically")
	Crashed      = add("CRASHED", 0, "", "Data from WhatsApp crashed a node, so the account is paused")
)

// Statuses.
var (
	StoryLimit        = add("STORY_LIMIT", 429, "", "The account's statuses would reach more than 256 different contacts in 24 hours")
	StoryPrivacy      = add("STORY_PRIVACY", 409, "", "The status privacy on the phone would change who gets the status or its deletion")
	StoryNoRecipients = add("STORY_NO_RECIPIENTS", 422, "", "Everyone in `to` was left out of the status; `message` gives the reasons")
	StoryNotFound     = add("STORY_NOT_FOUND", 404, "Status not found; its ID is wrong, it has expired, or it wasn't posted through the API",
		"The account has not posted a status with this ID through the API in the last 48 hours")
)
