package session

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/proto/waE2E"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
	waLog "go.mau.fi/whatsmeow/util/log"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

// stepTimeout limits the wait for one step. It must be below the 75 s after which whatsmeow gives up on a query.
const stepTimeout = testwait.Timeout

// contract is a whatsmeow client on the real store. It records store calls, events and stanzas as one list of steps.
type contract struct {
	*fixture
	assumption string
	reliedOnBy string
	stored     *store.Account
	device     *wastore.Device
	client     *whatsmeow.Client
	friendLID  types.JID
	changed    chan struct{}

	mu       sync.Mutex // guards the fields below
	steps    []string
	failures map[string]error // by step; each applies once
}

func newContract(t *testing.T, assumption, reliedOnBy string) *contract {
	c := &contract{
		fixture: newFixture(t), assumption: assumption, reliedOnBy: reliedOnBy,
		changed: make(chan struct{}, 1), failures: make(map[string]error),
	}
	addPhone(t, c.fixture, mine)
	addPhone(t, c.fixture, friend)
	person, err := c.emu.Find(friend)
	c.must(err)
	c.friendLID = person.LID

	url := storetest.NewSQLite(t)
	s, err := store.Open(storetest.Context(t), store.Config{URL: url, Process: storetest.Process(url, "n1"), Log: storetest.DiscardLogger})
	c.must(err)
	t.Cleanup(func() {
		_ = s.Close()
		testwait.CloseDB(t, s.DB.Pool.Reads)
		testwait.CloseDB(t, s.DB.Pool.DB)
	})

	c.stored, _ = storetest.Acquire(t, s, 51, 1)
	c.device, err = c.stored.Container.Device(t.Context())
	c.must(err)
	c.device.Container = recordedContainer{c.device.Container, c}
	return c
}

// link links the device and logs in.
func (c *contract) link() {
	c.t.Helper()
	c.connect()
	_, err := c.emu.Scan(c.t.Context(), mine, strings.TrimPrefix(c.await("QR "), "QR "))
	c.succeed("the scan", err)
	c.await("PairSuccess")
	c.await("ManualLoginReconnect")

	c.connect()
	c.await("Connected")
}

// connect replaces the client with a new one, which has the options of conn.NewClient.
func (c *contract) connect() {
	c.t.Helper()
	c.client.Disconnect()
	c.client = whatsmeow.NewClient(c.device, stanzaRecorder{Logger: waLog.Noop, c: c})
	c.client.SetPreLoginHTTPClient(c.engine.node.HTTP)
	c.client.SetWebsocketHTTPClient(c.engine.node.HTTP)
	c.client.SetMediaHTTPClient(c.engine.node.HTTP)
	c.client.BackgroundEventCtx = c.t.Context()
	c.client.ManualHistorySyncDownload = true
	c.client.EnableAutoReconnect = false
	c.client.DisableLoginAutoReconnect = true
	c.client.SynchronousAck = true
	c.client.EnableDecryptedEventBuffer = true
	c.client.UseRetryMessageStore = true
	c.client.SetMaxParallelRetryReceiptHandling(1)
	c.client.PrePairCallback = func(types.JID, string, string) bool { return c.record("PrePairCallback") == nil }
	c.client.PreRetryCallback = func(*events.Receipt, types.MessageID, int, *waE2E.Message) bool {
		return c.record("PreRetryCallback") == nil
	}
	c.client.AddEventHandlerWithSuccessStatus(func(event any) bool { return c.record(eventStep(event)) == nil })

	c.t.Cleanup(c.client.Disconnect)
	ctx := c.stored.Guard.OnFailure(c.t.Context(), func(error) {}) // with a handler, a decryption stays pending, as in a session
	c.succeed("connecting", c.client.ConnectContext(ctx))
}

func eventStep(event any) string {
	switch e := event.(type) {
	case *events.QR:
		return "QR " + e.Codes[0]
	case *events.Message:
		if e.Message.GetProtocolMessage().GetHistorySyncNotification() != nil {
			return "HistorySyncNotification " + e.Info.ID
		}
		return "Message " + e.Message.GetConversation() + e.Message.GetExtendedTextMessage().GetText()
	case *events.Receipt:
		return "Receipt " + strings.Join(e.MessageIDs, " ")
	}
	return strings.TrimPrefix(fmt.Sprintf("%T", event), "*events.")
}

// contractSendKey marks the context of a send.
type contractSendKey struct{}

// send sends a text as package send does.
func (c *contract) send(to types.JID, id string) error {
	ctx, cancel := context.WithTimeout(context.WithValue(c.t.Context(), contractSendKey{}, true), stepTimeout)
	defer cancel()
	ctx, end := c.stored.Container.BeginSend(ctx, account.Send{Key: id, MessageID: id}, true)
	defer end()

	_, err := c.client.SendMessage(ctx, to, &waE2E.Message{Conversation: new("hello")}, whatsmeow.SendRequestExtra{ID: id})
	return err
}

// receive has the friend send a text, waits for its event, and returns its ID. Earlier stanzas have left whatsmeow's queue by then.
func (c *contract) receive(text string) string {
	c.t.Helper()
	id, err := c.emu.SendMessage(friend, mine, text)
	c.must(err)
	c.await("Message " + text)
	return id
}

// deliver sends the client a stanza from the friend.
func (c *contract) deliver(tag, kind, id string, children ...waBinary.Node) {
	attrs := waBinary.Attrs{"from": c.friendLID, "type": kind, "id": id, "t": "1700000000"}
	c.emu.Deliver(c.device.GetJID(), waBinary.Node{Tag: tag, Attrs: attrs, Content: children})
}

func (c *contract) requestRetry(id string) {
	c.deliver("receipt", "retry", id, waBinary.Node{Tag: "retry", Attrs: waBinary.Attrs{"id": id, "count": "1", "t": "1700000000"}})
}

// record adds a step, and returns the error that failOnce has set for it.
func (c *contract) record(step string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.steps = append(c.steps, step)
	select {
	case c.changed <- struct{}{}:
	default:
	}

	err := c.failures[step]
	delete(c.failures, step)
	return err
}

// recordCall records a store call, with the prefix "send: " if it has the context of a send.
func (c *contract) recordCall(ctx context.Context, method string) error {
	if ctx.Value(contractSendKey{}) != nil {
		method = "send: " + method
	}
	return c.record(method)
}

func (c *contract) failOnce(step string, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.failures[step] = err
}

func (c *contract) forgetSteps() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.steps = nil
}

func (c *contract) recorded() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.steps)
}

func (c *contract) broken(format string, args ...any) {
	c.t.Helper()
	c.t.Fatalf("whatsmeow breaks the assumption %q, on which %s relies: %s\nsteps: %q",
		c.assumption, c.reliedOnBy, fmt.Sprintf(format, args...), c.recorded())
}

func (c *contract) succeed(action string, err error) {
	c.t.Helper()
	if err != nil {
		c.broken("%s failed: %v", action, err)
	}
}

// await waits for a step that starts with prefix, and returns it.
func (c *contract) await(prefix string) string {
	c.t.Helper()
	deadline := time.After(stepTimeout)
	for {
		for _, step := range c.recorded() {
			if strings.HasPrefix(step, prefix) {
				return step
			}
		}
		select {
		case <-c.changed:
		case <-deadline:
			c.broken("the step %q is missing", prefix)
		}
	}
}

// expectOnly checks that the steps have occurred in this order and in no other. Each may repeat before the next.
func (c *contract) expectOnly(want ...string) {
	c.t.Helper()
	got := slices.Compact(slices.DeleteFunc(c.recorded(), func(step string) bool { return !slices.Contains(want, step) }))
	if !slices.Equal(got, want) {
		c.broken("got %q, want %q", got, want)
	}
}

// expect checks that the steps have occurred in this order. They may also occur elsewhere, such as for messages from the own phone.
func (c *contract) expect(want ...string) {
	c.t.Helper()
	rest := c.recorded()
	for _, step := range want {
		i := slices.Index(rest, step)
		if i < 0 {
			c.broken("%q is missing or out of order, want %q", step, want)
		}
		rest = rest[i+1:]
	}
}

func (c *contract) expectNone(unwanted ...string) {
	c.t.Helper()
	for _, step := range c.recorded() {
		if slices.Contains(unwanted, strings.TrimSuffix(step, withError)) {
			c.broken("got the step %q", step)
		}
	}
}

// withError ends the step of a stanza that rejects another.
const withError = " with an error"

// stanzaRecorder records stanzas. whatsmeow logs outgoing ones on the sending goroutine, so their order among the store calls is exact.
type stanzaRecorder struct {
	waLog.Logger
	c      *contract
	module string
}

func (l stanzaRecorder) Sub(module string) waLog.Logger { return stanzaRecorder{l.Logger, l.c, module} }

func (l stanzaRecorder) Debugf(_ string, args ...any) {
	if l.module != "Send" && l.module != "Recv" || len(args) != 1 {
		return
	}
	n, ok := args[0].(*waBinary.Node)
	if !ok {
		return
	}

	step := fmt.Sprintf("<%s> %v", n.Tag, n.Attrs["id"])
	if l.module == "Recv" {
		_ = l.c.record("incoming " + step)
		return
	}

	if children := n.GetChildren(); n.Tag == "iq" && len(children) > 0 {
		step = "<iq> " + children[0].Tag
	}
	if n.Tag == "ack" && n.Attrs["type"] == "retry" { // the other receipts for a message have the same ID
		step += " retry"
	}
	if n.Tag == "receipt" && fmt.Sprint(n.Attrs["type"]) == "hist_sync" {
		step += " hist_sync"
	}
	if n.Attrs["error"] != nil {
		step += withError
	}
	_ = l.c.record(step)
}

// recordedContainer records the first save of a device, and wraps the stores that this save installs.
type recordedContainer struct {
	wastore.DeviceContainer
	c *contract
}

func (r recordedContainer) PutDevice(ctx context.Context, device *wastore.Device) error {
	if err := r.DeviceContainer.PutDevice(ctx, device); err != nil {
		return err
	}

	stores := recordedStores{storetest.Stores(device), r.c}
	device.Sessions = stores
	device.Identities = stores
	device.PrivacyTokens = stores
	device.EventBuffer = stores
	return r.c.record("PutDevice")
}

// recordedStores records calls of the real stores once they have returned. Only the writes of ratchets obey failOnce.
type recordedStores struct {
	*storetest.AllStores
	c *contract
}

func (r recordedStores) done(ctx context.Context, method string) { _ = r.c.recordCall(ctx, method) }

func (r recordedStores) MigratePNToLID(ctx context.Context, pn, lid types.JID) error {
	defer r.done(ctx, "MigratePNToLID")
	return r.AllStores.MigratePNToLID(ctx, pn, lid)
}

func (r recordedStores) GetManySessions(ctx context.Context, addresses []string) (map[string][]byte, error) {
	defer r.done(ctx, "GetManySessions")
	return r.AllStores.GetManySessions(ctx, addresses)
}

func (r recordedStores) PutManySessions(ctx context.Context, sessions map[string][]byte) error {
	return cmp.Or(r.AllStores.PutManySessions(ctx, sessions), r.c.recordCall(ctx, "PutManySessions"))
}

func (r recordedStores) GetSession(ctx context.Context, address string) ([]byte, error) {
	defer r.done(ctx, "GetSession "+address)
	return r.AllStores.GetSession(ctx, address)
}

func (r recordedStores) PutSession(ctx context.Context, address string, ratchet []byte) error {
	return cmp.Or(r.AllStores.PutSession(ctx, address, ratchet), r.c.recordCall(ctx, "PutSession "+address))
}

func (r recordedStores) IsTrustedIdentity(ctx context.Context, address string, key [32]byte) (bool, error) {
	defer r.done(ctx, "IsTrustedIdentity")
	return r.AllStores.IsTrustedIdentity(ctx, address, key)
}

func (r recordedStores) PutIdentity(ctx context.Context, address string, key [32]byte) error {
	defer r.done(ctx, "PutIdentity")
	return r.AllStores.PutIdentity(ctx, address, key)
}

func (r recordedStores) GetPrivacyToken(ctx context.Context, user types.JID) (*wastore.PrivacyToken, error) {
	defer r.done(ctx, "GetPrivacyToken")
	return r.AllStores.GetPrivacyToken(ctx, user)
}

func (r recordedStores) AddOutgoingEvent(ctx context.Context, chat types.JID, id types.MessageID, format string, text []byte) error {
	defer r.done(ctx, "AddOutgoingEvent")
	return r.AllStores.AddOutgoingEvent(ctx, chat, id, format, text)
}

func (r recordedStores) ClearBufferedEventPlaintext(ctx context.Context, hash [32]byte) error {
	defer r.done(ctx, "ClearBufferedEventPlaintext")
	return r.AllStores.ClearBufferedEventPlaintext(ctx, hash)
}
