package account

import "slices"

// Formats of webhooks.
const (
	FormatEvent = "event" // the event as a stream has it
	FormatHub   = "hub"   // central-hub's: texts alone
	FormatCloud = "cloud" // of WhatsApp's Cloud API, for software that was written for it
)

// Names reports whether the webhook subscribes to events of that name.
func (w *Webhook) Names(name string) bool {
	if slices.Contains(w.Events, name) {
		return true
	}
	isInAll := !slices.Contains(webhooksMustName, name)
	if w.Format == FormatCloud {
		isInAll = slices.Contains(cloudWildcard, name)
	}
	return isInAll && slices.Contains(w.Events, "*")
}

// Reads reports whether the webhook needs to see events of that name, some of which it may skip.
func (w *Webhook) Reads(name string) bool {
	switch {
	case w.Format == FormatHub && !slices.Contains(hubEvents, name):
		return false
	case w.Format == FormatCloud && IsFirstAck(name) && w.Names(EventAck):
		return true // the first ack of a message is the event that it was sent
	}
	return w.Names(name)
}
