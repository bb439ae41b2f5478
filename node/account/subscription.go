package account

import "slices"

// Webhook formats.
const (
	FormatEvent    = "event"    // the same JSON as in an event stream
	FormatHub      = "hub"      // central-hub's format, which has only text messages
	FormatCloud    = "cloud"    // the format of WhatsApp's Cloud API, for software that was written for it
	FormatChatwoot = "chatwoot" // requests to Chatwoot's API, see package chatwoot
	FormatS3       = "s3"       // the files of messages, as objects in a bucket
)

// Formats lists the webhook formats.
var Formats = []string{FormatEvent, FormatHub, FormatCloud, FormatChatwoot, FormatS3}

// HasSigningSecret reports whether the webhook's format uses Secret.
func (w *Webhook) HasSigningSecret() bool { return w.Format != FormatChatwoot && w.Format != FormatS3 }

// Subscribes reports whether the webhook subscribes to events with that name.
func (w *Webhook) Subscribes(name string) bool {
	if slices.Contains(w.Events, name) || name == EventMessage && slices.Contains(w.Events, BurstEvent) {
		return true
	}
	inWildcard := !slices.Contains(webhooksMustName, name)
	if w.Format == FormatCloud {
		inWildcard = slices.Contains(cloudWildcard, name)
	}
	return inWildcard && slices.Contains(w.Events, "*")
}

// Reads reports whether the webhook's delivery must read events with that name. It may still skip some of them.
func (w *Webhook) Reads(name string) bool {
	switch {
	case w.Format == FormatChatwoot:
		return slices.Contains(chatwootEvents, name)
	case w.Format == FormatHub && !slices.Contains(hubEvents, name), w.Format == FormatS3 && !slices.Contains(S3Events, name):
		return false
	case w.Format == FormatCloud && IsFirstAck(name) && w.Subscribes(EventAck):
		return true // the event of a sent message doubles as its first ack
	}
	return w.Subscribes(name)
}
