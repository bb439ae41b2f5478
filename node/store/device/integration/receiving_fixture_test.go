package integration_test

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"testing"
	"time"

	"go.mau.fi/libsignal/groups"
	"go.mau.fi/libsignal/protocol"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

// receiving is account 5, which has a Signal session and a group in common with a contact.
type receiving struct {
	t        *testing.T
	s        *store.Store
	contact  *signalPeer
	from     *protocol.SignalAddress // the contact's
	revision int64
	messages int

	// These belong to the current owner and its connection.
	a      *store.Account
	device *wastore.Device
	conn   context.Context
}

// messageKind selects the path that a message takes through the store.
type messageKind struct{ group, noEvent, final bool }

var messageKinds = []messageKind{{}, {group: true}, {noEvent: true}, {group: true, noEvent: true}, {final: true}}

// newReceiving returns an account whose contact has the Signal user from.
func newReceiving(t *testing.T, url, from string) *receiving {
	return newReceivingOn(t, storetest.Open(t, url, "n1"), from)
}

func newReceivingOn(t *testing.T, s *store.Store, from string) *receiving {
	r := &receiving{t: t, s: s, from: protocol.NewSignalAddress(from, 0)}
	_, contact, _ := storetest.PairedAccount(t, r.s, 6, 1, "5491100000002")
	r.contact = &signalPeer{contact, t, protocol.NewSignalAddress("account", 0)}
	r.takeOver()
	r.contact.startSession(r.peer().bundle())
	r.converse()
	distribution, err := groups.NewGroupSessionBuilder(contact, serializer).Create(t.Context(), r.senderKeyName())
	if err == nil {
		err = groups.NewGroupSessionBuilder(r.device, serializer).Process(t.Context(), r.senderKeyName(), distribution)
	}
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func (r *receiving) peer() *signalPeer { return &signalPeer{r.device, r.t, r.from} }

func (r *receiving) senderKeyName() *protocol.SenderKeyName {
	return protocol.NewSenderKeyName("1203@g.us", r.from)
}

func (r *receiving) groupCipher(device *wastore.Device) *groups.GroupCipher {
	return groups.NewGroupCipher(groups.NewGroupSessionBuilder(device, serializer), r.senderKeyName(), device)
}

// takeOver gives the account to a new owner, which has nothing of the former one's memory.
func (r *receiving) takeOver() {
	r.revision++
	r.a, r.device, _ = storetest.PairedAccount(r.t, r.s, 5, r.revision, "5491100000001")
	r.connect()
}

// connect starts a connection that ends on a store failure or with the ownership, like that of a session.
func (r *receiving) connect() {
	ctx, cancel := context.WithCancelCause(r.a.Guard.Hold.Context())
	r.t.Cleanup(func() { cancel(nil) })
	r.conn = r.a.Guard.OnFailure(ctx, cancel)
}

// reply sends a message to the contact, who must be able to read it.
func (r *receiving) reply() {
	r.t.Helper()
	if _, err := r.contact.decrypt(r.peer().encrypt("reply")); err != nil {
		r.t.Fatalf("the contact can't read a reply: %v", err)
	}
}

// converse exchanges a message in each direction, so that both sides change their ratchet keys.
func (r *receiving) converse() {
	r.t.Helper()
	if _, err := r.peer().decrypt(r.contact.encrypt("hello")); err != nil {
		r.t.Fatalf("the account can't read a message: %v", err)
	}
	r.reply()
}

// sealedMessage is a message from the contact. Its text and its secret are its ID.
type sealedMessage struct {
	messageKind
	id         string
	ciphertext []byte
}

func (r *receiving) seal(kind messageKind) sealedMessage {
	r.t.Helper()
	r.messages++
	id := fmt.Sprintf("M%031d", r.messages) // as long as a real secret
	if !kind.group {
		return sealedMessage{kind, id, r.contact.encrypt(id).Serialize()}
	}
	m, err := r.groupCipher(r.contact.Device).Encrypt(r.t.Context(), []byte(id))
	if err != nil {
		r.t.Fatal(err)
	}
	return sealedMessage{kind, id, m.SignedSerialize()}
}

// sentAt is the time of all messages.
var sentAt = time.Now()

// deliverySteps is the number of functions that steps returns.
const deliverySteps = 4

// steps returns the calls that whatsmeow and the session make for a message on the current connection: the decryption, the secret, the
// event, and the last call before the acknowledgement. Like whatsmeow, they ignore the errors of the second and the last.
func (r *receiving) steps(m sealedMessage) [deliverySteps]func() error {
	a, device, ctx, hash := r.a, r.device, r.conn, sha256.Sum256(m.ciphertext)
	sender, _ := types.ParseJID(storetest.AnaLID)
	var plaintext []byte
	decrypt := func(ctx context.Context) error {
		if m.group {
			parsed, err := protocol.NewSenderKeyMessageFromBytes(m.ciphertext, serializer.SenderKeyMessage)
			if err == nil {
				plaintext, err = r.groupCipher(device).Decrypt(ctx, parsed)
			}
			return err
		}
		parsed, err := protocol.NewSignalMessageFromBytes(m.ciphertext, serializer.SignalMessage)
		if err == nil {
			plaintext, err = r.peer().cipher().Decrypt(ctx, parsed)
		}
		return err
	}
	return [...]func() error{
		func() error {
			buffered, err := device.EventBuffer.GetBufferedEvent(ctx, hash)
			switch {
			case err != nil:
				return err
			case buffered == nil:
				return device.EventBuffer.DoDecryptionTxn(ctx, func(ctx context.Context) error {
					if err := decrypt(ctx); err != nil {
						return err
					}
					return device.EventBuffer.PutBufferedEvent(ctx, hash, plaintext, sentAt)
				})
			case buffered.Plaintext == nil:
				return errAlreadyHandled
			}
			plaintext = buffered.Plaintext
			return nil
		},
		func() error {
			_ = device.MsgSecrets.PutMessageSecret(ctx, sender, sender, m.id, plaintext)
			return nil
		},
		func() error {
			if m.noEvent {
				return nil
			}
			in := storetest.Incoming(m.id, storetest.AnaLID, storetest.Ana, account.EventMessage)
			in.Payload = plaintext
			in.Timestamp = sentAt
			in.Final = m.final
			return a.Inbox.PutIncoming(ctx, in)
		},
		func() error {
			_ = device.EventBuffer.ClearBufferedEventPlaintext(ctx, hash)
			return ctx.Err()
		},
	}
}

// errAlreadyHandled makes whatsmeow acknowledge a message without handling it.
var errAlreadyHandled = errors.New("already handled")

// runSteps runs steps until one fails. If they include the last one, nil means that the message is acknowledged.
func runSteps(steps []func() error) error {
	for _, step := range steps {
		if err := step(); errors.Is(err, errAlreadyHandled) {
			return nil
		} else if err != nil {
			return err
		}
	}
	return nil
}

// deliver passes a message to the current connection, which must acknowledge it.
func (r *receiving) deliver(m sealedMessage) {
	r.t.Helper()
	steps := r.steps(m)
	if err := runSteps(steps[:]); err != nil {
		r.t.Fatalf("%s is not acknowledged: %v", m.id, err)
	}
}

// stored returns how many records of a decryption, secrets and events the database has for a message.
func (r *receiving) stored(m sealedMessage) (counts [3]int) {
	r.t.Helper()
	hash := sha256.Sum256(m.ciphertext)
	if err := r.s.DB.RawDB.QueryRow(`SELECT (SELECT count(*) FROM whatsmeow_event_buffer WHERE ciphertext_hash = $1),
		(SELECT count(*) FROM events WHERE message = $2)`, hash[:], []byte(m.id)).Scan(&counts[0], &counts[2]); err != nil {
		r.t.Fatal(err)
	}
	for _, stored := range storetest.Column(r.t, r.s, "SELECT key FROM whatsmeow_message_secrets") {
		secret, err := r.s.Keyring.Sealer(5).Open(r.t.Context(), "whatsmeow_message_secrets.key", []byte(stored))
		if err == nil && string(secret) == m.id {
			counts[1]++
		}
	}
	return counts
}

// checkStored checks that everything is stored once for an acknowledged message.
func (r *receiving) checkStored(m sealedMessage, when string) {
	r.t.Helper()
	want := [3]int{1, 1, 1}
	if m.noEvent {
		want[2] = 0
	}
	if got := r.stored(m); got != want {
		r.t.Errorf("%+v, %s: got %v decryptions, secrets and events, want %v", m.messageKind, when, got, want)
	}
}
