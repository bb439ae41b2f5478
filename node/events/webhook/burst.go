package webhook

import (
	"crypto/sha256"
	"encoding/base32"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/message"
	"session-manager/node/payload"
)

// A burst is a delivery that collects one sender's messages in one chat until the receiver has seen it. It is due when the sender has been
// quiet for a while. It may leave much later, behind the chat's previous burst or after an outage, and then has all that has piled up.

// maxBurstMessages limits the messages of a burst.
const maxBurstMessages = 50

// openBurst is what a delivery needs while it collects.
type openBurst struct {
	sender *subject // of the first message
	bytes  int
}

// collect adds the next message to its sender's burst, or starts one.
func (l *logLane) collect(h *hook, e *account.Event, s *subject) bool {
	deliveries := l.queue.deliveryLane(h.ID)
	for _, d := range slices.Backward(deliveries.inChat(s.chatHash())) {
		if d.State != account.DeliveryCollecting || !d.burst.sender.author().Is(s.author()) {
			continue
		}
		if len(d.Events) == maxBurstMessages || d.burst.bytes+eventSize(e) > maxBatchBytes {
			break
		}

		d.join(e, h.Burst)
		l.queue.saveDelivery(d)
		l.advance(e.Sequence)
		deliveries.reschedule(d, d.due)
		return true
	}

	d := l.newDelivery(&account.Event{Name: account.BurstEvent}, s.chatHash())
	d.State = account.DeliveryCollecting
	d.Events = nil
	d.burst = &openBurst{sender: s}
	d.join(e, h.Burst)
	return l.handOver(d)
}

// join adds a message to a burst, whose ID is derived from the IDs of its messages. The times count from now and not from when the message
// was written, so that a backlog becomes one burst.
func (d *delivery) join(e *account.Event, limits account.Burst) {
	sum := sha256.Sum256([]byte(d.EventID + e.ID))
	d.EventID = "evt_" + strings.ToLower(base32.HexEncoding.EncodeToString(sum[:])[:26]) // as long as other IDs
	d.Events = append(d.Events, e.Sequence)
	d.burst.bytes += eventSize(e)

	d.due = time.Now()
	if len(d.Events) < maxBurstMessages {
		d.due = earlier(d.due.Add(seconds(limits.QuietSeconds)), d.added.Add(seconds(limits.MaxSeconds)))
	}
	d.notBefore = d.due
}

func seconds(n int) time.Duration { return time.Duration(n) * time.Second }

// burstPayload is the payload of account.BurstEvent.
type burstPayload struct {
	Chat string `json:"chat"`
	From string `json:"from"`
	payload.Person
	Name        *string           `json:"name"`
	IsGroup     bool              `json:"is_group"`
	Text        string            `json:"text"`
	DisplayText string            `json:"display_text"`
	Messages    []json.RawMessage `json:"messages"`
}

// readBurst returns the event for a burst, given those of its messages that are still in the log.
func (w *worker) readBurst(d account.Delivery, messages []account.Event) (e account.Event, err error) {
	err = w.callStore(func() error {
		displayTexts, err := w.messages.DisplayTexts(w.ctx, w.lane.queue.hold.Cliente(), messages)
		if err == nil {
			e = joinMessages(&d, messages, displayTexts)
		}
		return err
	})
	return e, err
}

func joinMessages(d *account.Delivery, messages []account.Event, displayTexts []string) account.Event {
	var p burstPayload
	var texts []string
	for i, e := range messages {
		m := message.Parse(e)
		p = burstPayload{Chat: m.Chat, From: m.From, Person: m.Person, Name: m.Name, IsGroup: m.Group, Messages: p.Messages}
		p.Messages = append(p.Messages, payload.WithDisplayText(e.Payload, displayTexts[i]))
		for _, text := range []*string{m.Text, m.Caption} {
			if text != nil && *text != "" {
				texts = append(texts, *text)
			}
		}
	}
	p.Text = strings.Join(texts, "\n")
	p.DisplayText = strings.Join(displayTexts, "\n")

	e := messages[len(messages)-1]
	e.ID = d.EventID
	e.Name = account.BurstEvent
	e.Sequence = d.Sequence()
	e.Payload, _ = json.Marshal(p) // can't fail: the log holds valid JSON
	return e
}
