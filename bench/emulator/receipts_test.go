package emulator

import (
	"errors"
	"slices"
	"testing"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/node/lib/testwait"
)

// awaitReceipt waits for a person's receipt of the given type for a message.
func awaitReceipt(c *client, by string, kind types.ReceiptType, id string) *events.Receipt {
	c.t.Helper()
	return await(c, func(r *events.Receipt) bool {
		return r.Type == kind && r.Sender.User == lidJID(by).User && slices.Contains(r.MessageIDs, id)
	})
}

// Delivery, read and played receipts reach every device of the sender.
func TestReceiptsReachTheSendersDevices(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	sender, other := pair(t, e, ana), pair(t, e, ana)
	to := userJID(beto)
	text := sendMessage(t, sender, to, textMessage("hola"))
	voice := sendMessage(t, sender, to, &waE2E.Message{AudioMessage: &waE2E.AudioMessage{PTT: proto.Bool(true)}})
	awaitInbox(t, e, beto, voice, nil)
	if err := e.Read(beto, phone.ReadRequest{IDs: []string{text, voice}}); err != nil {
		t.Fatal(err)
	}
	for _, c := range []*client{sender, other} {
		awaitReceipt(c, beto, types.ReceiptTypeDelivered, text)
		read := awaitReceipt(c, beto, types.ReceiptTypeRead, text)
		if !slices.Equal(read.MessageIDs, []string{text, voice}) || read.IsFromMe || read.Chat != lidJID(beto) {
			t.Fatalf("%+v", read)
		}
		if played := awaitReceipt(c, beto, types.ReceiptTypePlayed, voice); len(played.MessageIDs) != 1 {
			t.Fatalf("%+v", played)
		}
	}
	for want, err := range map[error]error{
		server.ErrNotFound: e.Read(beto, phone.ReadRequest{IDs: []string{"UNKNOWN"}}),
		server.ErrConflict: e.Read(ana, phone.ReadRequest{IDs: []string{text}}),
		server.ErrBadInput: e.Read(beto, phone.ReadRequest{IDs: []string{text}, Type: "eaten"}),
	} {
		if !errors.Is(err, want) {
			t.Errorf("%v, want %v", err, want)
		}
	}
	testwait.Eventually(t, "all receipts to be acknowledged", func() bool { return e.Devices()[0].Queued+e.Devices()[1].Queued == 0 })
}

// A phone's read receipts reach its linked devices, and identify the message's sender.
func TestPhonesReadReceiptsReachLinkedDevices(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	group, err := e.AddGroup("los dos", []string{ana, beto})
	if err != nil {
		t.Fatal(err)
	}
	c := pair(t, e, ana)
	for _, chat := range []string{ana, group} {
		id, err := e.SendMessage(beto, chat, "hola")
		if err != nil {
			t.Fatal(err)
		}
		awaitID(c, id)
		if err := e.Read(ana, phone.ReadRequest{IDs: []string{id}}); err != nil {
			t.Fatal(err)
		}
		read := awaitReceipt(c, ana, types.ReceiptTypeRead, id)
		if !read.IsFromMe || read.MessageSender != lidJID(beto) || read.IsGroup != (chat == group) {
			t.Fatalf("%+v", read)
		}
	}
}

func TestMessageBurstGetsOneReceipt(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	if err := e.SetFault(fault.Fault{Kind: fault.Away, Number: beto}); err != nil {
		t.Fatal(err)
	}
	var sent []string
	for range 5 {
		sent = append(sent, sendMessage(t, c, userJID(beto), textMessage("otra")))
	}
	e.ClearFaults()
	if r := awaitReceipt(c, beto, types.ReceiptTypeDelivered, sent[0]); !slices.Equal(r.MessageIDs, sent) {
		t.Fatalf("%v, want %v", r.MessageIDs, sent)
	}
}

// Each group member sends its own receipts. Those queued for an offline device are merged per message.
func TestOfflineGroupReceiptsAreMerged(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto, caro)
	name, err := e.AddGroup("los tres", []string{ana, beto, caro})
	if err != nil {
		t.Fatal(err)
	}
	g, _ := types.ParseJID(name)
	c := pair(t, e, ana)
	id := sendMessage(t, c, g, textMessage("a todos"))
	for _, number := range []string{beto, caro} {
		if r := awaitReceipt(c, number, types.ReceiptTypeDelivered, id); r.Chat != g || !r.IsGroup {
			t.Fatalf("%+v", r)
		}
	}
	awaitReceipt(c, ana, types.ReceiptTypeSender, id) // wait for the own phone's receipt, or it would be queued too
	testwait.Eventually(t, "the queue to be empty", func() bool { return e.Devices()[0].Queued == 0 })
	c.disconnect()
	testwait.Eventually(t, "the device to disconnect", func() bool { return !e.Devices()[0].Connected })
	c.clearEvents()
	for _, number := range []string{beto, caro} {
		if err := e.Read(number, phone.ReadRequest{IDs: []string{id}}); err != nil {
			t.Fatal(err)
		}
	}
	c.connect()
	for _, number := range []string{beto, caro} {
		awaitReceipt(c, number, types.ReceiptTypeRead, id)
	}
	if p := await[*events.OfflineSyncPreview](c, nil); p.Receipts != 1 || p.Total != 1 {
		t.Fatalf("%+v", p)
	}
	testwait.Eventually(t, "the queue to be empty again", func() bool { return e.Devices()[0].Queued == 0 })
}
