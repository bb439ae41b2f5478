package integration_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"go.mau.fi/libsignal/protocol"
	"go.mau.fi/util/dbutil"
	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

// cost is what the database does for a message.
type cost struct{ reads, writes, commits int }

// costCounter is a database logger that counts statements, and the commits that write something.
type costCounter struct {
	dbutil.DatabaseLogger

	mu sync.Mutex // guards the fields below
	cost
	inTransaction, hasWritten bool
}

func (c *costCounter) QueryTiming(_ context.Context, method, query string, _ []any, _ int, _ time.Duration, _ error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	switch {
	case strings.HasSuffix(query, "FROM encryption"): // the keyring reads its state every few seconds, regardless of the message
	case method == "Query", method == "QueryRow":
		c.reads++
	case method == "Begin":
		c.inTransaction = true
	case method == "Commit", method == "Rollback":
		c.inTransaction = false
	case method == "Exec" && !strings.Contains(query, "SET plaintext = NULL"): // that runs in the background, for many messages at once
		c.writes++
		c.hasWritten = true
	}

	if c.hasWritten && !c.inTransaction {
		c.commits++
		c.hasWritten = false
	}
}

// costOf returns what the database does during work.
func (r *receiving) costOf(work func()) cost {
	counter := &costCounter{DatabaseLogger: dbutil.NoopLogger}
	r.s.Devices.Flush(r.t.Context())
	r.s.DB.Log = counter

	work()
	r.s.Devices.Flush(r.t.Context())
	r.s.DB.Log = dbutil.NoopLogger
	return counter.cost
}

func TestReceivedMessageTakesOneCommit(t *testing.T) {
	t.Parallel()
	storetest.OnBothInBothForms(t, func(t *testing.T, s *store.Store) {
		r := newReceivingOn(t, s, "contact")
		writes := map[string]int{"sqlite": 4, "postgres": 1}[s.DB.Kind()]

		// The reads are the lookup of a redelivery, and a group's sender key.
		for kind, want := range map[messageKind]cost{{}: {1, writes, 1}, {group: true}: {2, writes, 1}} {
			m := r.seal(kind)
			if got := r.costOf(func() { r.deliver(m) }); got != want {
				t.Errorf("%+v: got %+v, want %+v", kind, got, want)
			}
			r.checkStored(m, "after one delivery")
		}
	})
}

// sender is one of several contacts of the same account.
type sender struct {
	n      int
	device *signalPeer
}

// newSender returns a contact that has fetched the account's keys, and has yet to write.
func (r *receiving) newSender(n int) sender {
	_, device, _ := storetest.PairedAccount(r.t, r.s, ownership.Cliente(100+n), 1, storetest.Phone(n).User)
	s := sender{n, &signalPeer{device, r.t, protocol.NewSignalAddress("account", 0)}}
	r.turnTo(s)
	r.contact.startSession(r.peer().bundle())
	return s
}

// turnTo makes a sender the contact that r exchanges messages with.
func (r *receiving) turnTo(s sender) {
	r.contact = s.device
	r.from = storetest.LID(s.n).SignalAddress()
}

// announce makes the calls with which whatsmeow stores the addresses and the names that come with every message.
func (r *receiving) announce(s sender) {
	r.t.Helper()
	lid := storetest.LID(s.n)
	_, _, err1 := r.device.Contacts.PutPushName(r.conn, lid, fmt.Sprint("Name ", s.n))
	_, _, err2 := r.device.Contacts.PutBusinessName(r.conn, lid, fmt.Sprint("Shop ", s.n))
	storetest.Must(r.t, errors.Join(err1, err2, r.device.LIDs.PutLIDMapping(r.conn, lid, storetest.Phone(s.n))))
}

// meet has a new sender write, and the account reply.
func (r *receiving) meet(n int) sender {
	s := r.newSender(n)
	r.announce(s)
	r.converse()
	return s
}

func TestMessagesFromSeveralSendersTakeOneCommitEach(t *testing.T) {
	t.Parallel()
	storetest.OnBothInBothForms(t, func(t *testing.T, s *store.Store) {
		r := newReceivingOn(t, s, "contact")
		senders := []sender{r.meet(11), r.meet(12), r.meet(13)}
		check := func(when string, reads int) {
			t.Helper()
			for _, from := range senders {
				r.turnTo(from)
				m := r.seal(messageKind{})
				got := r.costOf(func() {
					r.announce(from)
					r.deliver(m)
				})
				if got.commits != 1 || got.reads > reads {
					t.Errorf("%s, sender %d: got %+v, want 1 commit and at most %d reads", when, from.n, got, reads)
				}
			}
		}

		check("in turns", 1) // the lookup of a redelivery

		stranger := r.meet(14)
		check("after a new contact", 1)

		storetest.Must(t, r.device.Sessions.MigratePNToLID(r.conn, storetest.Phone(stranger.n), storetest.LID(stranger.n)))
		storetest.Must(t, r.device.Identities.DeleteAllIdentities(r.conn, storetest.LID(stranger.n).SignalAddressUser()))
		storetest.Must(t, r.device.Sessions.DeleteAllSessions(r.conn, storetest.LID(stranger.n).SignalAddressUser()))
		check("after another contact's keys have changed", 1)

		r.takeOver()
		check("after a takeover", 7) // also the pair, both names, the ratchet, the identity key and the account's encryption key
		check("later", 1)
	})
}

func TestFirstMessageIsStoredInOneCommitOrNotAtAll(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		r := newReceiving(t, url, "contact")
		r.newSender(11)
		first := r.contact.encrypt("hello")
		decrypt := func() error {
			_, err := r.peer().decrypt(first)
			return err
		}

		// The identity key is written after the ratchet and the plaintext.
		before := storetest.DumpTables(t, r.s)
		restore := rejectIdentityKeys(t, r.s)
		if decrypt() == nil {
			t.Error("the message was decrypted without its identity key")
		}
		restore()
		if storetest.DumpTables(t, r.s) != before {
			t.Error("the failed decryption has stored something")
		}

		if got := r.costOf(func() { storetest.Must(t, decrypt()) }); got.commits != 1 {
			t.Errorf("got %+v, want 1 commit", got)
		}
		inner := whatsmeowStore(r.s, r.device)
		if trusted, err := inner.IsTrustedIdentity(t.Context(), r.from.String(), [32]byte{1}); trusted || err != nil {
			t.Errorf("another identity key is trusted: %v, %v", trusted, err)
		}
		if key, err := inner.GetPreKey(t.Context(), first.(*protocol.PreKeySignalMessage).PreKeyID().Value); key != nil || err != nil {
			t.Errorf("the used prekey remains: %v", err)
		}
		r.reply()
	})
}

// rejectIdentityKeys makes the database reject new identity keys until restore is called.
func rejectIdentityKeys(t *testing.T, s *store.Store) (restore func()) {
	add := "ALTER TABLE whatsmeow_identity_keys ADD CONSTRAINT rejected CHECK (false) NOT VALID"
	drop := "ALTER TABLE whatsmeow_identity_keys DROP CONSTRAINT rejected"
	if s.DB.Kind() == "sqlite" {
		add = "CREATE TRIGGER rejected BEFORE INSERT ON whatsmeow_identity_keys BEGIN SELECT RAISE(ABORT, 'rejected'); END"
		drop = "DROP TRIGGER rejected"
	}

	storetest.Exec(t, s, add)
	return func() { storetest.Exec(t, s, drop) }
}

func TestNewTokenReplacesOnlyThatPersonsCachedToken(t *testing.T) {
	t.Parallel()
	r := newReceiving(t, storetest.NewSQLite(t), "contact")
	tokenOf := func(n int) string {
		token, err := r.device.PrivacyTokens.GetPrivacyToken(r.conn, storetest.LID(n))
		storetest.Must(t, err)
		if token == nil {
			return ""
		}
		return string(token.Token)
	}
	for _, n := range []int{11, 12} {
		r.announce(sender{n: n})
		tokenOf(n)
	}

	token := wastore.PrivacyToken{User: storetest.Phone(11), Token: []byte("new"), Timestamp: time.Now()}
	storetest.Must(t, r.device.PrivacyTokens.PutPrivacyTokens(r.conn, token))
	if got := tokenOf(11); got != "new" {
		t.Errorf("under the person's other address: got the token %q, want the new one", got)
	}
	if got := r.costOf(func() { tokenOf(12) }); got.reads != 0 {
		t.Errorf("another person's token took %d reads, want none", got.reads)
	}
}

func TestChangedNameIsReportedOnceAndKeepsTheOther(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		r := newReceiving(t, url, "contact")
		r.announce(sender{n: 11})
		r.takeOver()

		for _, want := range []string{"true Name 11", "false "} {
			changed, before, err := r.device.Contacts.PutPushName(r.conn, storetest.LID(11), "Eva")
			if got := fmt.Sprint(changed, " ", before); got != want || err != nil {
				t.Errorf("got %q, %v; want %q", got, err, want)
			}
		}
		contact, err := r.device.Contacts.GetContact(r.conn, storetest.LID(11))
		if contact.PushName != "Eva" || contact.BusinessName != "Shop 11" || err != nil {
			t.Errorf("got %+v, %v", contact, err)
		}
	})
}
