// Package codes lists the error codes of the product.
//
// Programs compare the code, which appears in the `code` field of an error response, of `last_error` and of an event. A
// code never changes. The lists in the OpenAPI document and in router/README.md come from this package.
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
	return c.Status == http.StatusServiceUnavailable || c.Status == http.StatusTooManyRequests || c.Status == http.StatusFailedDependency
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
	BadRequest      = add("BAD_REQUEST", 400, "Malformed HTTP request", "The request is no HTTP")
	MissingHeader   = add("MISSING_HEADER", 400, "Header X-Cliente-Id es requerido", "`X-Cliente-Id` is missing")
	InvalidHeader   = add("INVALID_HEADER", 400, "X-Cliente-Id debe ser un número positivo", "`X-Cliente-Id` is no positive integer")
	InvalidClientID = add("INVALID_CLIENT_ID", 400,
		"clienteId debe ser un número positivo",
		"The account in the path is no positive integer")
	InvalidRequest = add("INVALID_REQUEST", 400, "", "A field, header or parameter is missing or wrong; `message` names it")
	Unauthorized   = add("UNAUTHORIZED", 401,
		"A valid API key is required: send it as X-API-Key, or as Authorization: Bearer KEY",
		"No valid API key")
	Forbidden      = add("FORBIDDEN", 403, "", "The key lacks a scope, or isn't valid for this account")
	HostNotAllowed = add("HOST_NOT_ALLOWED", 403,
		"This port takes no requests for the name in Host: call it by its address, or give --allowed-host",
		"A port without keys was called by a name that isn't in `--allowed-host`")
	OriginNotAllowed = add("ORIGIN_NOT_ALLOWED", 403,
		"This port takes no requests from pages of that origin: give --cors-origin",
		"A web page whose origin isn't in `--cors-origin` has called")
	NotFound         = add("NOT_FOUND", 404, "Endpoint not found", "There is no such route")
	MethodNotAllowed = add("METHOD_NOT_ALLOWED", 405, "", "The route has other methods: see `Allow`")
	RequestTimeout   = add("REQUEST_TIMEOUT", 408, "Request did not arrive in time",
		"The request took more than 10 s to arrive, or an upload was too slow")
	BodyTooLarge = add("BODY_TOO_LARGE", 413, "Request body too large", "The body has more than 1 MiB, its file apart")
	Encoding     = add("ENCODING_UNSUPPORTED", 415,
		"Content-Encoding is not supported: send the body as it is",
		"The body is compressed")
	HeaderTooLarge     = add("HEADER_TOO_LARGE", 431, "Request header too large", "The headers have more than 16 KiB")
	RateLimited        = add("RATE_LIMITED", 429, "", "More than `--rate-limit`, `send_pace_ms` or the daily checks of numbers allow")
	TooManyConnections = add("TOO_MANY_CONNECTIONS", 503,
		"Too many connections from this address - close some, or retry",
		"One address has too many connections")
	InternalError = add("INTERNAL_ERROR", 500, "Internal error", "A fault of the node; its log has the request's ID")
)

// Accounts and their owners.
var (
	SessionNotFound = add("SESSION_NOT_FOUND", 404, "Session not found", "No such account")
	SessionNotReady = add("SESSION_NOT_READY", 409, "", "The account can't do this in its state, which `message` names")
	SessionStopped  = add("SESSION_STOPPED", 409,
		"The session was stopped - POST /session/start starts it",
		"The account was stopped by an order")
	SessionBusy = add("SESSION_BUSY", 503,
		"Too many requests of this cliente at once - retry",
		"Too many requests of the account, or another order is under way")
	OwnerUnavailable = add("OWNER_UNAVAILABLE", 503, "", "No node owns the account yet, or its owner didn't answer")
	OutcomeUnknown   = add("OUTCOME_UNKNOWN", 504, "", "It may have been done: repeat it, a message with the same `Idempotency-Key`")
	NotOwner         = add("NOT_OWNER", 421, "This node does not own the cliente", "Between nodes: ask the owner")
	NotReady         = add("NOT_READY", 503, "This node is starting - retry", "The node is starting, or can't serve now")
	ServerBusy       = add("SERVER_BUSY", 503,
		"Too many requests of such routes at once - retry",
		"The node does as much of this as it may")
	NodeFull = add("NODE_FULL", 503,
		"This session's node has as many sessions as it may - retry: another node takes it, if one has room",
		"No room for another session (`--max-sessions`)")
	TooManyUnpaired = add("TOO_MANY_UNPAIRED", 503,
		"Too many clientes wait to be paired at this node (--max-unpaired) - those that nobody asks for go after minutes; retry then",
		"Too many accounts wait to be linked (`--max-unpaired`)")
	EtcdRefuses = add("ETCD_REFUSES", 503,
		"etcd lets no node take this session now - retry; an operator finds out why at /readyz",
		"etcd refuses writes")
	StoreUnavailable = add("STORE_UNAVAILABLE", 503,
		"Credential store unavailable - retry",
		"The database doesn't answer, is read-only or full")
	StoreFailed = add("STORE_FAILED", 503,
		"Credential store failed a statement, message not sent - see the node's log, then retry",
		"The database failed a statement; the log has it")
	CommandFailed      = add("ORDER_FAILED", 500, "", "The order was not carried out")
	LogoutNotConfirmed = add("LOGOUT_NOT_CONFIRMED", 502,
		"",
		"The credentials are deleted, and WhatsApp hasn't confirmed the logout: see whether the phone lists the device")
	SettingsNotApplied = add("SETTINGS_NOT_HEEDED", 504,
		"The settings are stored, but the session's owner has not confirmed them yet - repeat this, or POST /session/restart",
		"The settings are stored, and not yet applied")
	InvalidSetting = add("INVALID_SETTING", 400, "", "A setting has no such value")
	EventsExpired  = add("EVENTS_EXPIRED", 410,
		"The log does not have what follows Last-Event-ID - connect without it, and look up what may have been missed",
		"Events after `Last-Event-ID` are deleted, or were lost when an old copy of the store was put back")
)

// Linking.
var (
	QRNotAvailable = add("QR_NOT_AVAILABLE", 404,
		"QR no generado todavía. Intenta de nuevo en unos segundos.",
		"The QR code is being made: ask again in a second")
	QRNotRequired = add("QR_NOT_REQUIRED", 409,
		"La sesión no requiere QR en este momento",
		"The account waits for no scan; `current_state` says why")
	QRFailed         = add("QR_GENERATION_FAILED", 500, "", "There is no QR code; `message` says why")
	AlreadyConnected = add("SESSION_ALREADY_CONNECTED", 409, "Session is already connected", "The account is linked already")
	InvalidPhone     = add("INVALID_PHONE", 400,
		`Body must be {"phone":"5491100000001"}: the number of the account's phone, with its country code`,
		"No number for which WhatsApp makes a code")
	PasskeyRequired = add("PASSKEY_REQUIRED", 409,
		"WhatsApp asks the account's owner for a passkey - GET /passkey says what to do",
		"WhatsApp waits for a passkey: go on at `/passkey`")
	PasskeyNotExpected = add("PASSKEY_NOT_EXPECTED", 409,
		"WhatsApp does not wait for this - GET /passkey says what it waits for, and a pairing begins with GET /qr or POST /pairing-code",
		"WhatsApp waits for no passkey")
	PasskeyRefused = add("PASSKEY_REFUSED", 422, "", "WhatsApp refuses the signature")
	PairingExpired = add("PAIRING_EXPIRED", 410,
		"The pairing was interrupted - begin it again, with GET /qr or POST /pairing-code",
		"The pairing has ended: begin it again")
)

// Messages and contacts.
var (
	InvalidRecipient = add("INVALID_RECIPIENT", 400, "", "Neither a number with its country code nor a JID")
	TextTooLong      = add("TEXT_TOO_LONG", 400, "A text has 65536 characters at most", "The text has more than 65,536 characters")
	NotDelivered     = add("NOT_DELIVERED_BY_WHATSAPP", 400,
		"WhatsApp accepts buttons and lists from linked devices, and shows them to nobody - send a text or a poll",
		"Buttons and lists: WhatsApp accepts them, and shows them to nobody")
	MediaTooLarge = add("MEDIA_TOO_LARGE", 413,
		"The file is larger than nodes take (--media-max), or than WhatsApp does",
		"The file is larger than nodes take (`--media-max`, 100 MB), or than WhatsApp does")
	MediaUnsupported = add("MEDIA_UNSUPPORTED", 415, "", "The file is broken, or can't be sent as this type; `message` says why")
	MediaFetchFailed = add("MEDIA_FETCH_FAILED", 424, "",
		"The file could not be downloaded from its URL; not `retryable` if the cause is permanent")
	UploadFailed = add("UPLOAD_FAILED", 503, "", "WhatsApp's media hosts don't take the file; nothing was sent")
	MediaBusy    = add("MEDIA_BUSY", 503,
		"Too many files are on their way at this node, or its disk is full - retry",
		"Too many files are on their way at the node (`--media-space`), or its disk is full")
	MediaUnknown = add("MEDIA_UNKNOWN", 404,
		"No such file is known: the message has none, or is too old",
		"The message is not known, is over 35 days old, or has no file, or no thumbnail")
	MediaGone = add("MEDIA_GONE", 410,
		"Neither WhatsApp nor the account's phone has this file any more",
		"WhatsApp has deleted the file, after 30 days or less, and the phone doesn't have it, or isn't linked any more")
	PhoneOffline = add("PHONE_AWAY", 503,
		"WhatsApp doesn't have this file any more, and the account's phone doesn't answer - retry when it is online",
		"WhatsApp has deleted the file, and the account or its phone isn't online to upload it again")
	EditClosed = add("EDIT_WINDOW_CLOSED", 409, "WhatsApp shows edits for 15 minutes after the message",
		"The message is older than 15 minutes")
	DeleteClosed = add("DELETE_WINDOW_CLOSED", 409, "A message can be deleted for everyone for 60 hours after it was sent",
		"The message is older than 60 hours, so it can't be deleted for everyone")
	MessageDeleted = add("MESSAGE_DELETED", 409, "The message has already been deleted for everyone",
		"The message has been deleted, so it can't be edited, deleted or reacted to")
	NotAdmin = add("NOT_ADMIN", 403, "Only admins of the group may do this - have one make this account an admin",
		"Only admins of the group may do this")
	KeyReused = add("IDEMPOTENCY_KEY_REUSED", 422,
		"Idempotency-Key was already used with a different body",
		"The key stands for another message")
	NotOnWhatsApp = add("NOT_ON_WHATSAPP", 404,
		"This number is not on WhatsApp - check its country and area code",
		"WhatsApp knows no such number, or LID")
	GroupUnknown = add("GROUP_UNKNOWN", 404, "WhatsApp knows no such group", "WhatsApp knows no such group")
	GroupChanged = add("GROUP_CHANGED", 409,
		"Somebody has changed the group meanwhile - look at it, then repeat this",
		"Somebody changed the group at the same time")
	GroupFull = add("GROUP_FULL", 422,
		"The group has as many members as WhatsApp allows",
		"The group has as many members as WhatsApp allows")
	InviteRevoked = add("INVITE_REVOKED", 410,
		"This link to a group was revoked - ask for a new one",
		"The link to the group was revoked, or never was one")
	NoPicture        = add("PICTURE_NONE", 404, "There is no picture", "The person or group has no picture")
	PictureHidden    = add("PICTURE_HIDDEN", 403, "This account may not see the picture", "The person doesn't show it to this account")
	CallUnknown      = add("CALL_UNKNOWN", 404, "No such call rings for this account", "No such call rings")
	RecipientRefused = add("RECIPIENT_REFUSED", 403, "", "The recipient; a group that the account isn't in, or where only admins write")
	ReachoutLocked   = add("REACHOUT_LOCKED", 429,
		"WhatsApp lets this account begin no new chats for now - wait until the time given",
		"The account may begin no chats before `until`")
	WhatsAppLimited     = add("WHATSAPP_RATE_LIMITED", 429, "", "WhatsApp takes no more for now")
	SendRefused         = add("SEND_REFUSED", 422, "", "Any other refusal of WhatsApp's; `whatsapp_code` has its number")
	SendFailed          = add("SEND_FAILED", 500, "", "The message was not sent, or reached nobody")
	WhatsAppUnavailable = add("WHATSAPP_UNAVAILABLE", 503, "WhatsApp did not answer - retry", "WhatsApp doesn't answer, or can't be reached")
)

// Webhooks, API keys and operator commands.
var (
	InvalidWebhook    = add("INVALID_WEBHOOK", 400, "", "A field of the webhook has no such value")
	WebhookUnverified = add("WEBHOOK_NOT_VERIFIED", 400, "",
		"The webhook's `verify_token` is new, and its endpoint didn't echo the challenge; `message` says what it did")
	WebhookNotFound = add("WEBHOOK_NOT_FOUND", 404,
		"There is no such webhook - GET /webhooks lists those that there are",
		"No such webhook, for this key and account")
	KeyExists = add("KEY_EXISTS", 409,
		"A key of that name exists - DELETE /keys/{name} revokes it",
		"There is an API key of this name")
	AlreadyExpired = add("ALREADY_EXPIRED", 409, "expires_at is past, so that the key would be of no use", "`expires_at` is past")
	KeyNotFound    = add("KEY_NOT_FOUND", 404,
		"There is no such key of the cluster - GET /keys lists them; others stand in a node's file",
		"No such API key in the cluster")
	NodeNotFound       = add("NODE_NOT_FOUND", 404, "", "No such node in the cluster")
	CommandNotAccepted = add("ORDER_NOT_TAKEN", 503, "", "etcd didn't take the order")
)

// Codes of last_error and of the session.status event, which explain why an account isn't READY.
var (
	ConnectFailed      = add("CONNECT_FAILED", 0, "", "The node can't reach WhatsApp")
	ProxyFailed        = add("PROXY_FAILED", 0, "", "The account's own proxy doesn't lead to WhatsApp")
	Disconnected       = add("DISCONNECTED", 0, "", "The connection was lost")
	Unresponsive       = add("DEAF", 0, "", "WhatsApp doesn't answer on the connection")
	StreamError        = add("STREAM_ERROR", 0, "", "WhatsApp has ended the connection with an error")
	StreamReplaced     = add("STREAM_REPLACED", 0, "", "Another client has connected with the same credentials")
	LoginTimeout       = add("LOGIN_TIMEOUT", 0, "", "The login took too long")
	LoginRefused       = add("LOGIN_REFUSED", 0, "", "WhatsApp refuses the login; `message` has its code")
	TooManyLogins      = add("TOO_MANY_LOGINS", 0, "", "The account logs in too often, and waits")
	ClientOutdated     = add("CLIENT_OUTDATED", 0, "", "WhatsApp refuses this version: see `--whatsapp-version`")
	LoggedOut          = add("LOGGED_OUT", 0, "", "The phone has unlinked this device")
	Banned             = add("BANNED", 0, "", "WhatsApp has banned the account")
	PairingFailed      = add("PAIRING_FAILED", 0, "", "The phone or WhatsApp refused the pairing")
	PairingInterrupted = add("PAIRING_INTERRUPTED", 0, "", "The pairing has to be begun again")
	RetryUnanswered    = add("RETRY_UNANSWERED", 0, "", "A recipient's request for a copy could not be answered, and comes again")
	StoreOldCopy       = add("STORE_OLD_COPY", 0, "", "The credential store is an old copy: no account starts until an operator orders it")
	CorruptStore       = add("CREDENTIALS_CORRUPT", 0, "", "The stored credentials can't be read")
	Panicked           = add("PANIC", 0, "", "A fault of the node ended the session, which begins again")
	Crashed            = add("CRASHED", 0, "", "What WhatsApp sent has crashed a node: the account rests")
)
