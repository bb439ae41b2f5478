package chatwoot

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"mime"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/payload"
)

const (
	// maxFileSize is Chatwoot's limit in bytes.
	maxFileSize = 40 << 20
	// fileTries is how often a message waits for a file that can't be downloaded. That takes a few minutes.
	fileTries = 25
)

// ErrDownload means that a message waits for its file, while Chatwoot may work.
var ErrDownload = errors.New("downloading a file from WhatsApp")

// compose returns the message or the note for an event, or nil if there is nothing to show.
func (c client) compose(ctx context.Context, event string, m *payload.Message, tries int) (_ *draft, err error) {
	d := &draft{isIncoming: event == account.EventMessage, isPrivate: event != account.EventMessage && event != account.EventSent}
	if ref := cmp.Or(m.RefersTo, m.ReplyTo); ref != nil {
		if d.refersTo, err = c.findOriginal(ctx, m, ref.ID); err != nil {
			return nil, err
		}
	}

	if d.isPrivate {
		if d.refersTo.ID == 0 && event != account.EventEdited { // only an edit makes sense without its message
			return nil, nil
		}
		d.content = describeChange(event, m)
		return d, nil
	}

	display := payload.Display{Message: *m, OmitFile: true, OmitQuote: true}
	if err := c.FindQuotes(ctx, ownership.Cliente(c.webhook.Cliente), &display); err != nil {
		return nil, err
	}
	d.quote = display.Quote()

	var problem string
	if m.Media != nil {
		if d.file, problem, err = c.openFile(ctx, m, tries); err != nil {
			return nil, err
		}
	}
	d.content = joinLines(problem, display.Text())
	if m.Group && d.isIncoming {
		d.content = strings.TrimSpace("**" + authorOf(m) + ":** " + d.content)
	}
	return d, nil
}

// findOriginal returns the record of an earlier message in the same chat, or the zero value.
func (c client) findOriginal(ctx context.Context, m *payload.Message, id string) (account.ChatwootMessage, error) {
	found, err := c.Store.MessagesByWhatsAppID(ctx, c.webhook, id)
	for _, record := range found {
		if m.Addresses().Has(record.Chat) {
			return record, nil
		}
	}
	return account.ChatwootMessage{}, err
}

// openFile opens the file of a message, or returns a text that says why Chatwoot doesn't get it.
func (c client) openFile(ctx context.Context, m *payload.Message, tries int) (file *account.ReceivedFile, problem string, err error) {
	what := strings.TrimSpace(m.Type + " " + textOf(m.Media.Filename))
	switch {
	case m.ViewOnce:
		return nil, "", nil
	case m.Media.Size > maxFileSize:
		err = account.ErrFileTooLarge
	default:
		file, err = c.File(ctx, ownership.Cliente(c.webhook.Cliente), account.FileRef{MessageID: m.ID, Sender: m.From, Chat: m.Chat})
	}
	if err == nil && file.Size > maxFileSize { // the sender declares the size
		err = errors.Join(account.ErrFileTooLarge, file.Close())
	}

	switch {
	case errors.Is(err, account.ErrFileTooLarge):
		return nil, "[This " + what + " is too large for Chatwoot. Open it on the phone.]", nil
	case errors.Is(err, account.ErrFileGone), errors.Is(err, account.ErrNoFile), err != nil && tries >= fileTries:
		return nil, "[This " + what + " can't be downloaded. Open it on the phone.]", nil
	case err != nil:
		return nil, "", fmt.Errorf("%w: %w", ErrDownload, err)
	}

	if file.Mimetype, _, err = mime.ParseMediaType(file.Mimetype); err != nil {
		file.Mimetype = "application/octet-stream"
	}
	declared := strings.Join(strings.FieldsFunc(textOf(m.Media.Filename), unicode.IsControl), " ")
	file.Filename = cmp.Or(declared, m.Type+extensionOf(file.Mimetype))
	return file, "", nil
}

// extensionOf returns the usual extension for a media type. Chatwoot's player needs .ogg for a voice note.
func extensionOf(mimetype string) string {
	usual := map[string]string{"image/jpeg": ".jpg", "audio/ogg": ".ogg", "audio/mpeg": ".mp3", "audio/mp4": ".m4a", "video/mp4": ".mp4"}
	known, _ := mime.ExtensionsByType(mimetype)
	return cmp.Or(append([]string{usual[mimetype]}, known...)...)
}

// describeChange returns the note for an edit, a deletion or a reaction.
func describeChange(event string, m *payload.Message) string {
	switch {
	case event == account.EventEdited:
		display := payload.Display{Message: *m, OmitFile: true, OmitQuote: true}
		return authorOf(m) + " edited a message:\n\n" + display.Text()
	case event == account.EventRevoked:
		return authorOf(m) + " deleted this message."
	case textOf(m.Emoji) == "":
		return authorOf(m) + " removed a reaction."
	}
	return authorOf(m) + " reacted with " + *m.Emoji
}

// authorOf names the sender. People choose their own names, so the number is added in a group.
func authorOf(m *payload.Message) string {
	switch name := textOf(m.Name); {
	case m.FromMe:
		return "This account"
	case name == "":
		return displayAddress(m.From)
	case m.Group:
		return name + " (" + displayAddress(m.From) + ")"
	default:
		return name
	}
}

func displayAddress(jid string) string {
	if phone := phoneOf(jid); phone != "" {
		return "+" + phone
	}
	return jid
}

func textOf(text *string) string { return *cmp.Or(text, new("")) }

func joinLines(lines ...string) string {
	return strings.Join(slices.DeleteFunc(lines, func(line string) bool { return line == "" }), "\n")
}

// codeOrTag matches what Chatwoot itself keeps from Liquid, or the start of a Liquid tag.
var codeOrTag = regexp.MustCompile("(?s)`.*?`|\\{[{%]")

// escapeLiquid keeps Chatwoot from expanding {{…}} in an outgoing message or a note.
func escapeLiquid(text string) string {
	return codeOrTag.ReplaceAllStringFunc(text, func(match string) string {
		if match[0] == '`' {
			return match
		}
		return "{% raw %}" + match + "{% endraw %}"
	})
}
