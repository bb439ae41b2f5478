package session

import (
	"errors"
	"maps"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/store/sqlstore"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/server"
	"session-manager/node/session/internal/conn"
	"session-manager/node/store/device"
	"session-manager/node/store/storetest"
)

// TestWhatsmeowContract checks the behavior of whatsmeow that we rely on but that its API doesn't promise.
func TestWhatsmeowContract(t *testing.T) {
	t.Parallel()
	errRefused := errors.New("refused by the test")
	assume := func(assumption, reliedOnBy string, check func(*contract)) {
		t.Run(assumption, func(t *testing.T) {
			t.Parallel()
			c := newContract(t, assumption, reliedOnBy)
			c.link()
			check(c)
		})
	}

	assume("link is allowed, then stored, then confirmed", "node/session/expectedphone.go", func(c *contract) {
		c.expectOnly("PrePairCallback", "PutDevice", "<iq> pair-device-sign", "PairSuccess")
	})

	assume("send migrates, loads, checks identities and stores with its context", "node/store/device/sending.go", func(c *contract) {
		name, err := c.emu.AddGroup("friends", []string{friend, mine})
		c.must(err)
		c.must(c.emu.SetGroupKind(name, server.GroupKind{ByPhone: true})) // only recipients with a phone number are migrated
		group, err := types.ParseJID(name)
		c.must(err)

		// whatsmeow caches the members in the notice about the new group, which has their LIDs.
		c.await("JoinedGroup")
		_, err = c.client.GetGroupInfo(c.t.Context(), group)
		c.succeed("reading the group", err)

		c.succeed("the send", c.send(group, "SENT"))
		for _, identity := range []string{"send: IsTrustedIdentity", "send: PutIdentity"} {
			c.expectOnly("send: MigratePNToLID", "send: GetManySessions", identity, "send: PutManySessions", "<message> SENT")
		}
	})

	assume("text for retries is added before the ratchets are stored", "node/store/device/texts.go", func(c *contract) {
		c.succeed("the send", c.send(c.friendLID, "SENT"))
		c.expectOnly("send: AddOutgoingEvent", "send: PutManySessions")
	})

	assume("token is read after encryption", "node/store/device/tokens.go", func(c *contract) {
		c.succeed("the send", c.send(c.friendLID, "SENT"))
		c.expect("send: PutManySessions", "send: GetPrivacyToken", "<message> SENT")
	})

	assume("nothing is sent unless the ratchets are stored", "node/store/device/sending.go", func(c *contract) {
		c.failOnce("send: PutManySessions", errRefused)
		err := c.send(c.friendLID, "SENT")
		c.expectNone("<message> SENT")
		if !errors.Is(err, errRefused) {
			c.broken("the send returned %v, want the store's error", err)
		}
	})

	assume("error of a rejected send ends with the code", "node/session/internal/conn/errors.go", func(c *contract) {
		c.setFault(fault.Fault{Kind: fault.Nack, Number: mine, Code: 463})
		err := c.send(c.friendLID, "REJECTED")
		if code := conn.MessageErrorCode(err); code != 463 {
			c.broken("got the code %d from the error %q, want 463", code, err)
		}
	})

	assume("lookup of many LIDs returns the same as ours", "node/store/contacts/known.go", func(c *contract) {
		ctx := c.t.Context()
		c.must(c.device.LIDs.PutLIDMapping(ctx, storetest.LID(1), storetest.Phone(1)))
		companion := storetest.Phone(1)
		companion.Device = 7
		unknown := storetest.Phone(2)
		jids := []types.JID{storetest.Phone(1), companion, unknown, storetest.LID(1)}
		ours, err := c.device.LIDs.GetManyLIDsForPNs(ctx, jids)
		c.must(err)

		original := sqlstore.NewCachedLIDMap(c.stored.Guard.DB.Database)
		for _, source := range []string{"database", "cache"} {
			theirs, err := original.GetManyLIDsForPNs(ctx, jids)
			c.succeed("the lookup", err)
			if !maps.Equal(theirs, ours) {
				c.broken("whatsmeow returns %v from its %s, and we return %v", theirs, source, ours)
			}
		}
	})

	assume("message buffered before an upgrade is found", "node/store/device/eventbuffer.go", checkOldBufferedMessages)

	assume("plaintext is cleared before the receipt", "node/store/device/decryption.go", func(c *contract) {
		id := c.receive("first")
		c.receive("next")
		c.expect("Message first", "ClearBufferedEventPlaintext", "<receipt> "+id, "Message next")
	})

	assume("refused message isn't acknowledged and keeps its plaintext", "node/session/events.go", func(c *contract) {
		c.failOnce("Message refused", errRefused)
		id := c.receive("refused")
		c.await("<receipt> " + c.receive("next"))
		c.expectNone("<receipt> "+id, "<ack> "+id)

		c.forgetSteps()
		c.connect()
		c.await("<receipt> " + id)
		c.expect("Message refused", "<receipt> "+id)
	})

	assume("stanza is logged as a node before it is handled", "node/session/internal/conn/stanzalog.go", func(c *contract) {
		id := c.receive("first")
		c.expect("incoming <message> "+id, "Message first")
	})

	assume("enc without a type is skipped and acknowledged", "node/session/internal/conn/discard.go", func(c *contract) {
		c.deliver("message", "text", "UNTYPED", waBinary.Node{Tag: "enc", Attrs: waBinary.Attrs{"v": "2"}, Content: []byte("unreadable")})
		c.receive("next")
		c.expectNone("UndecryptableMessage", "<ack> UNTYPED")
		c.expect("<receipt> UNTYPED")
	})

	assume("retry resends the stored text with one step of the ratchet", "node/store/device/sessions.go", func(c *contract) {
		c.succeed("the send", c.send(c.friendLID, "SENT"))
		c.forgetSteps()
		c.connect() // discards the texts that whatsmeow keeps in memory
		c.await("Connected")

		c.requestRetry("SENT")
		c.await("<ack> SENT retry")
		address := c.friendLID.SignalAddress().String()
		c.expectOnly("PreRetryCallback", "GetSession "+address, "PutSession "+address, "<message> SENT", "<ack> SENT retry")
	})

	assume("new client has an empty map of sent messages", "node/session/internal/conn/recentmessages.go", func(c *contract) {
		if !conn.ShrinkRecentMessages(whatsmeow.NewClient(c.device, nil)) {
			c.broken("the map wasn't replaced, so idle accounts may need more memory")
		}
	})

	assume("canceled retry isn't acknowledged", "node/store/device/ratchets.go", func(c *contract) {
		c.succeed("the send", c.send(c.friendLID, "CANCELED"))
		c.succeed("the send", c.send(c.friendLID, "NEXT"))
		c.forgetSteps()

		put := "PutSession " + c.friendLID.SignalAddress().String()
		c.failOnce(put, device.ErrRatchetMoved)
		c.requestRetry("CANCELED")
		c.await(put)
		c.requestRetry("NEXT")
		c.await("<ack> NEXT retry")
		c.expectNone("<message> CANCELED", "<ack> CANCELED retry")
	})

	assume("refused receipt isn't acknowledged", "node/session/internal/conn/receiptacks.go", func(c *contract) {
		c.failOnce("Receipt REFUSED", errRefused)
		c.deliver("receipt", "read", "REFUSED")
		c.deliver("receipt", "read", "ACCEPTED")
		c.receive("next")
		c.expectNone("<ack> REFUSED")
		c.expectOnly("Receipt REFUSED", "Receipt ACCEPTED", "<ack> ACCEPTED")
	})

	assume("group notification is acknowledged only once it is accepted", "node/session/events.go", func(c *contract) {
		group := types.NewJID("120363000000000001", types.GroupServer)
		c.failOnce("GroupInfo", errRefused)
		for _, id := range []string{"REFUSED", "ACCEPTED"} {
			attrs := waBinary.Attrs{"from": group, "participant": c.friendLID, "type": "w:gp2", "id": id, "t": "1700000000"}
			c.emu.Deliver(c.device.GetJID(), waBinary.Node{Tag: "notification", Attrs: attrs, Content: []waBinary.Node{{Tag: "locked"}}})
		}

		c.receive("next")
		c.expectNone("<ack> REFUSED")
		c.expect("GroupInfo", "GroupInfo", "<ack> ACCEPTED")
	})

	assume("history gets its receipt although we download it", "node/session/internal/conn/client.go", func(c *contract) {
		c.must(c.emu.ShareHistory(mine, historyChunk(1, 10)))
		id := strings.TrimPrefix(c.await("HistorySyncNotification "), "HistorySyncNotification ")
		c.await("<receipt> " + id + " hist_sync")
	})

	assume("app state fetch doesn't block messages", "node/session/internal/conn/client.go", func(c *contract) {
		c.setFault(fault.Fault{Kind: fault.IQ, Number: mine, XMLNS: "w:sync:app:state"})
		collection := waBinary.Node{Tag: "collection", Attrs: waBinary.Attrs{"name": "regular", "version": "99"}}
		c.deliver("notification", "server_sync", "SYNC", collection)
		c.await("<iq> sync")
		c.receive("during the fetch")
	})
}
