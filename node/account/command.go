package account

// Command is something that a session does for a caller: a pointer to one of the types below. Session.Do sets its results.
// Commands, and no other types of this package, are declared in type blocks. That is how a test finds those without a handler.
type Command any

type (
	// SendMessage sends a message, and ends when WhatsApp's server has acknowledged it.
	SendMessage struct {
		Message
		Sent Sent
	}
	// FindSend reports whether an earlier attempt at a message may have been sent: one with this idempotency key or, if the caller gave
	// no key, one with this body whose caller got no response. It needs no connection to WhatsApp.
	FindSend struct {
		Key      string
		BodyHash [32]byte
		Found    bool
	}
	// MarkRead marks messages of a chat as read. Sender is their author, needed in a group whose event log doesn't have them.
	MarkRead struct {
		Chat, Sender string
		IDs          []string
	}
	// ShowTyping shows the people of a chat what the account does there.
	ShowTyping struct {
		Chat  string
		State Typing
	}
	// Check resolves numbers. Contacts are the results in their order. Country is the default country of numbers without a country
	// code, as two capital letters, or "". Errors are ErrInvalidCountry, a *ThrottledError, a *SpentError, and those of SendMessage.
	Check struct {
		Numbers  []string
		Country  string
		Contacts []Contact
	}
	// RenewQR begins a pairing where the account needs one and none is under way.
	RenewQR struct{}
	// PairByCode makes a code that the user of the phone with this number types in there, in place of scanning a QR code.
	PairByCode struct {
		Phone   string
		Pairing Pairing
	}
	// AnswerPasskey gives WhatsApp what the account's owner has signed with a passkey, WebAuthn's PublicKeyCredential as JSON.
	AnswerPasskey struct{ Credential []byte }
	// ConfirmPasskey says that the phone shows the code of the pairing.
	ConfirmPasskey struct{}
	// Restart makes the session begin again, at once.
	Restart struct{}
	// Start takes a Halt back. A session that is not stopped is left as it is.
	Start struct{}
	// Halt stops the account until Start or Restart, here and at its next owners.
	Halt struct{}
	// Logout unlinks the account, and deletes its credentials. Confirmed is false where WhatsApp may still have it linked.
	Logout struct{ Confirmed bool }
	// Delete does what Logout does, and has all that is stored of the account deleted soon.
	Delete struct{ Confirmed bool }
	// ReadSettings has the session read its settings again.
	ReadSettings struct{}
	// Reupload has the account's phone upload a file again that WhatsApp's media hosts don't have at Path any more. Its errors are
	// ErrPhoneAway, ErrFileGone, if the phone doesn't have it either, and ErrNoFile.
	Reupload struct {
		MessageID string `json:"MessageID"`
		Sender    string `json:"Sender"`
		Path      string `json:"Path"`
	}
	// Upload uploads a file, which can be sent and read by ID for some weeks: a cloudapi.MediaID. How it will be shown is found out by its
	// content, and can be changed when it is sent. Its errors are those of SendMessage about files.
	Upload struct {
		ID   string
		File File
	}
	// CodeFetched says that a caller has fetched the QR code.
	CodeFetched struct{}
)
