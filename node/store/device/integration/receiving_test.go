package integration_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"go.mau.fi/libsignal/groups"
	"go.mau.fi/util/dbutil"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/seal"
	"session-manager/node/store/storetest"
)

// forEachStep calls test for each kind of message and each number of steps that may precede an interruption.
func forEachStep(r *receiving, test func(m sealedMessage, rest []func() error, when string)) {
	for _, kind := range messageKinds {
		for done := 1; done <= deliverySteps; done++ {
			m := r.seal(kind)
			steps := r.steps(m)
			if err := runSteps(steps[:done]); err != nil {
				r.t.Fatal(err)
			}
			test(m, steps[done:], fmt.Sprint("after step ", done))
		}
	}
}

func TestCrashBeforeTheAcknowledgementLosesNoMessage(t *testing.T) {
	t.Parallel()
	storetest.OnBothInBothForms(t, func(t *testing.T, s *store.Store) {
		r := newReceivingOn(t, s, "contact")
		forEachStep(r, func(m sealedMessage, rest []func() error, when string) {
			if len(rest) == 0 {
				r.checkStored(m, "at the acknowledgement")
			}
			r.takeOver()
			r.deliver(m)
			r.checkStored(m, "crash "+when)
			r.converse()
		})
	})
}

// TestSendDuringADeliveryKeepsBothSteps checks that a send stores the pending decryption before it uses the ratchet. Otherwise the message
// would be unreadable after a crash, or its commit would undo the send's step, and the next send would reuse a key.
func TestSendDuringADeliveryKeepsBothSteps(t *testing.T) {
	t.Parallel()
	storetest.OnBothInBothForms(t, func(t *testing.T, s *store.Store) {
		r := newReceivingOn(t, s, "contact")
		for _, crash := range []bool{false, true} {
			forEachStep(r, func(m sealedMessage, rest []func() error, when string) {
				r.reply()
				if !crash {
					if err := runSteps(rest); err != nil {
						t.Fatal(err)
					}
				}
				r.takeOver()
				r.reply()
				r.deliver(m)
				r.checkStored(m, "send "+when)
			})
		}
	})
}

func TestRule12StaleOwnerAcknowledgesOnlyWhatIsStored(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		r := newReceiving(t, url, "contact")
		forEachStep(r, func(m sealedMessage, rest []func() error, when string) {
			stale, before := r.conn, r.stored(m)
			r.takeOver()
			err := runSteps(rest)
			if got := r.stored(m); got != before {
				t.Errorf("%+v, %s: the stale owner changed %v to %v", m.messageKind, when, before, got)
			}
			if err == nil {
				r.checkStored(m, "acknowledged "+when)
			} else if cause := context.Cause(stale); !errors.Is(cause, ownership.ErrFenced) {
				t.Errorf("%+v, %s: the connection ended with %v, want ErrFenced", m.messageKind, when, cause)
			}
			r.deliver(m)
			r.checkStored(m, "takeover "+when)
		})
	})
}

// withoutTable runs fn while every statement that uses a table fails.
func withoutTable(r *receiving, table string, fn func()) {
	r.t.Helper()
	rename := func(from, to string) {
		if _, err := r.s.DB.RawDB.Exec("ALTER TABLE " + from + " RENAME TO " + to); err != nil {
			r.t.Fatal(err)
		}
	}
	rename(table, "elsewhere")
	fn()
	rename("elsewhere", table)
}

func TestStoreFailureBeforeTheAcknowledgementLosesNoMessage(t *testing.T) {
	t.Parallel()
	for _, table := range []string{"whatsmeow_event_buffer", "whatsmeow_message_secrets", "events"} {
		t.Run(table, func(t *testing.T) {
			t.Parallel()
			storetest.OnBoth(t, func(t *testing.T, url string) {
				r, failures := newReceiving(t, url, "contact"), 0
				forEachStep(r, func(m sealedMessage, rest []func() error, when string) {
					var err error
					withoutTable(r, table, func() { err = runSteps(rest) })
					if err == nil {
						r.checkStored(m, "acknowledged "+when)
					} else if failures++; r.conn.Err() == nil {
						t.Errorf("%+v, %s: the connection survived %v", m.messageKind, when, err)
					}
					r.connect()
					r.deliver(m)
					r.checkStored(m, "failure "+when)
					r.converse()
				})
				if failures == 0 {
					t.Error("no delivery failed")
				}
			})
		})
	}
}

// TestSendFailsIfThePendingDecryptionDoes checks that the decryption stays pending then, and that the delivery can still finish.
func TestSendFailsIfThePendingDecryptionDoes(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		r := newReceiving(t, url, "contact")
		m := r.seal(messageKind{})
		steps := r.steps(m)
		if err := steps[0](); err != nil {
			t.Fatal(err)
		}
		withoutTable(r, "whatsmeow_event_buffer", func() {
			_, err := storetest.Reserve(t.Context(), r.a, storetest.Stores(r.device), account.Send{Key: "key", MessageID: "S"})
			if !errors.Is(err, account.ErrStoreUnavailable) {
				t.Errorf("the send returned %v, want ErrStoreUnavailable", err)
			}
		})
		if err := runSteps(steps[1:]); err != nil {
			t.Fatal(err)
		}
		r.checkStored(m, "after a failed send")
	})
}

// A write that timed out may still commit its ratchet. No later step may be stored until it has ended.
func TestRepeatedDecryptionWaitsForTheAbandonedWrite(t *testing.T) {
	t.Parallel()
	r := newReceiving(t, storetest.NewPostgres(t), "contact")
	steps := r.steps(r.seal(messageKind{}))
	if err := steps[0](); err != nil {
		t.Fatal(err)
	}
	flush := func() error { _, err := r.device.Sessions.HasSession(t.Context(), "them:1"); return err }
	withoutTable(r, "whatsmeow_event_buffer", func() {
		if flush() == nil {
			t.Error("the first write succeeded")
		}
	})
	pool := r.a.Guard.DB.Pool
	abandoned, err := pool.BeginTx(t.Context(), nil) // holds the lock that a running write would
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = abandoned.Rollback() }()
	if _, err := abandoned.Exec("SET LOCAL idle_in_transaction_session_timeout = 0; SELECT 1 FROM fences FOR SHARE"); err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- flush() }()
	testwait.Eventually(t, "the repeat to wait or return", func() bool {
		var waiting bool
		err := pool.QueryRow(`SELECT count(*) > 0 FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`).
			Scan(&waiting)
		return err == nil && waiting || len(done) > 0
	})
	if len(done) > 0 {
		t.Error("the repeat did not wait")
	}
	if err := errors.Join(abandoned.Rollback(), <-done); err != nil {
		t.Error(err)
	}
}

// secretWriteHook is a database logger that calls a function once, after a write of a message secret and before its caller has the result.
type secretWriteHook struct {
	dbutil.DatabaseLogger
	call func()
}

func (h *secretWriteHook) QueryTiming(_ context.Context, _, query string, _ []any, _ int, _ time.Duration, _ error) {
	if strings.Contains(query, "INSERT INTO whatsmeow_message_secrets") && h.call != nil {
		call := h.call
		h.call = nil
		call()
	}
}

// TestMessageIsNotAcknowledgedWhileALookupWritesItsSecret checks that a secret stays pending during a write that may fail. Any lookup of
// a secret writes the pending ones first. WhatsApp doesn't redeliver an acknowledged message, so a crash would then lose the secret.
func TestMessageIsNotAcknowledgedWhileALookupWritesItsSecret(t *testing.T) {
	t.Parallel()
	r := newReceiving(t, storetest.NewPostgres(t), "contact")
	m := r.seal(messageKind{noEvent: true})
	steps := r.steps(m)
	if err := runSteps(steps[:deliverySteps-1]); err != nil {
		t.Fatal(err)
	}
	var acknowledged bool
	hook := &secretWriteHook{dbutil.NoopLogger, func() { acknowledged = steps[deliverySteps-1]() == nil }}
	r.s.DB.Log = hook
	withoutTable(r, "whatsmeow_message_secrets", func() {
		if _, _, err := r.device.MsgSecrets.GetMessageSecret(t.Context(), storetest.Leo.LID, storetest.Leo.LID, "other"); err == nil ||
			hook.call != nil {
			t.Fatalf("the lookup returned %v, want a failed write of the pending secret", err)
		}
	})
	if acknowledged {
		t.Fatal("the message was acknowledged before its secret was stored")
	}
	r.takeOver()
	r.deliver(m)
	r.checkStored(m, "after a crash")
}

// TestAnotherEventMayStoreTheDecryption checks that a message survives a crash after an unrelated event, such as one from the history.
func TestAnotherEventMayStoreTheDecryption(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		r := newReceiving(t, url, "contact")
		m := r.seal(messageKind{})
		if err := errors.Join(r.steps(m)[0](),
			r.a.Inbox.PutIncoming(r.conn, storetest.Incoming("old", storetest.Bea, "", account.EventMessage))); err != nil {
			t.Fatal(err)
		}
		r.takeOver()
		r.deliver(m)
		r.checkStored(m, "after another event")
	})
}

func TestOnlyAFinalEventOmitsThePlaintext(t *testing.T) {
	t.Parallel()
	storetest.OnBothInBothForms(t, func(t *testing.T, s *store.Store) {
		r := newReceivingOn(t, s, "contact")
		for final, want := range map[bool]error{true: errAlreadyHandled, false: nil} {
			m := r.seal(messageKind{final: final})
			steps := r.steps(m)
			storetest.Must(t, runSteps(steps[:deliverySteps-1]))

			r.takeOver()
			if err := r.steps(m)[0](); !errors.Is(err, want) {
				t.Errorf("final %v: the redelivery returned %v, want %v", final, err, want)
			}
		}
	})
}

func TestLateHandlerKeepsThePlaintextOfTheNextMessage(t *testing.T) {
	t.Parallel()
	r := newReceiving(t, storetest.NewSQLite(t), "contact")
	late := r.steps(r.seal(messageKind{final: true}))
	next := r.seal(messageKind{final: true})
	storetest.Must(t, errors.Join(late[0](), r.steps(next)[0](), runSteps(late[1:])))

	r.takeOver()
	r.deliver(next)
	r.checkStored(next, "after a late handler's event")
}

// TestSenderKeyInAGroupMessageIsKept checks that the pending step of a group message doesn't overwrite a new key that the message carries.
func TestSenderKeyInAGroupMessageIsKept(t *testing.T) {
	t.Parallel()
	r := newReceiving(t, storetest.NewSQLite(t), "contact")
	steps := r.steps(r.seal(messageKind{group: true}))
	if _, err := r.s.DB.RawDB.Exec("DELETE FROM whatsmeow_sender_keys WHERE our_jid = $1", r.contact.ID.String()); err != nil {
		t.Fatal(err)
	}
	distribution, err := groups.NewGroupSessionBuilder(r.contact.Device, serializer).Create(t.Context(), r.senderKeyName())
	builder := groups.NewGroupSessionBuilder(r.device, serializer)
	if err := errors.Join(err, steps[0](), builder.Process(r.conn, r.senderKeyName(), distribution), runSteps(steps[1:])); err != nil {
		t.Fatal(err)
	}
	r.deliver(r.seal(messageKind{group: true}))
}

// TestMessageFromTheAccountIsStoredAtDecryption checks the exception for protocol messages, which whatsmeow confirms before any handler
// runs. A stale owner or a full database must stop them earlier.
func TestMessageFromTheAccountIsStoredAtDecryption(t *testing.T) {
	t.Parallel()
	for from, want := range map[string]int{"5491100000001": 1, "900000000001_1": 1, "900000000002_1": 0} {
		r := newReceiving(t, storetest.NewSQLite(t), from)
		r.device.LID = types.JID{User: "900000000001", Device: 1, Server: types.HiddenUserServer}
		m := r.seal(messageKind{})
		if err := r.steps(m)[0](); err != nil {
			t.Fatal(err)
		}
		if got := r.stored(m)[0]; got != want {
			t.Errorf("from %s: %d decryptions are stored, want %d", from, got, want)
		}
	}
}

// TestRejectedSecretDoesNotLoseItsMessage uses a message ID that is too long for the index of secrets on Postgres.
func TestRejectedSecretDoesNotLoseItsMessage(t *testing.T) {
	t.Parallel()
	r := newReceiving(t, storetest.NewPostgres(t), "contact")
	m := r.seal(messageKind{})
	id := m.id
	for range 500 {
		m.id += rand.Text() // can't be compressed
	}
	r.deliver(m)
	m.id = id
	if got, want := r.stored(m), [3]int{1, 0, 1}; got != want {
		t.Errorf("got %v decryptions, secrets and events, want %v", got, want)
	}
}

// TestPendingWritesFollowAChangeOfTheMode checks that a decryption and a secret get their form when they are stored.
func TestPendingWritesFollowAChangeOfTheMode(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		r := newReceivingOn(t, storetest.OpenEncryptable(t, url), "contact")
		_, err := r.s.DB.Exec(storetest.Context(t), "DELETE FROM whatsmeow_event_buffer") // of the messages that started the session
		storetest.Must(t, err)
		steps := r.steps(r.seal(messageKind{}))
		storetest.Must(t, runSteps(steps[:2]))
		storetest.Must(t, r.s.Keyring.SetMode(storetest.Context(t), seal.Encrypting))
		storetest.Must(t, steps[2]())
		for _, query := range []string{
			"SELECT session FROM whatsmeow_sessions WHERE our_jid = '" + r.device.ID.String() + "'",
			"SELECT plaintext FROM whatsmeow_event_buffer",
			"SELECT key FROM whatsmeow_message_secrets",
		} {
			if values := storetest.Column(t, r.s, query); len(values) != 1 || !r.s.Keyring.IsSealed([]byte(values[0])) {
				t.Errorf("%s: got %q, want one sealed value", query, values)
			}
		}
	})
}
