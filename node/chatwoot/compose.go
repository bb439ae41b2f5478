package chatwoot

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"mime"
	"slices"
	"strings"
	"unicode"

	"session-manager/node/account"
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

// compose returns the message or the note for an event, without its file, or nil if there is nothing to show.
func (c client) compose(ctx context.Context, e *account.Event, m *payload.Message) (_ *draft, err error) {
	d := &draft{kind: incoming, mayOpen: true}
	if ref := cmp.Or(m.RefersTo, m.ReplyTo); ref != nil {
		if d.refersTo, err = c.findOriginal(ctx, m, ref.ID); err != nil {
			return nil, err
		}
	}

	switch e.Name {
	case account.EventMessage, account.EventSent:
		err = c.describeMessage(ctx, e, m, d)
	case account.EventUndecryptable:
		d.content = c.translate("[A message can't be read here. If it doesn't follow in a moment, open it on the phone.]")
	case account.EventCallEnded:
		err = c.describeCall(e, d)
	case account.EventVote:
		if m.FromMe {
			return nil, nil
		}
		d.content = c.describeVote(m)
	default:
		d.kind = note
		d.content, err = c.describeChange(ctx, e.Name, m)
		d.conversation = d.refersTo.Conversation
		d.mayOpen = e.Name == account.EventEdited && !m.FromMe // only an edit makes sense without its message
		if d.conversation == 0 && !d.mayOpen {
			return nil, nil
		}
		if m.Source == payload.SourceAPI {
			d.whatsAppID = m.ID + changeSuffix
		}
	}

	if m.Group && d.kind == incoming {
		d.author = "**" + c.authorOf(m) + ":** "
	}
	return d, err
}

// describeMessage completes the draft of an incoming or outgoing message.
func (c client) describeMessage(ctx context.Context, e *account.Event, m *payload.Message, d *draft) error {
	switch {
	case !m.FromMe:
	case m.IsByPerson():
		d.kind = answer
	default:
		d.kind = automatic
		d.mayOpen = !m.IsUnattended()
	}

	delay, err := c.describeDelay(ctx, e, m)
	if err != nil {
		return err
	}

	display := payload.Display{Message: *m, OmitFile: true, OmitQuote: true}
	err = c.Accounts.CompleteDisplays(ctx, c.cliente(), &display)
	d.whatsAppID = m.ID
	d.quote = toMarkdown(display.Quote())
	d.content = joinLines(delay, toMarkdown(display.Text()))
	return err
}

// describeCall completes the draft of a call. Its caller waits for an agent, unless someone has picked up.
func (c client) describeCall(e *account.Event, d *draft) error {
	var call struct {
		Video  bool            `json:"video"`
		Reason payload.CallEnd `json:"reason"`
	}
	err := json.Unmarshal(e.Payload, &call)

	name := c.translate("Voice call")
	if call.Video {
		name = c.translate("Video call")
	}
	d.content = fmt.Sprintf("[%s, %s]", name, c.translate(string(call.Reason)))
	if call.Reason == payload.CallAnswered {
		d.kind = note
		d.mayOpen = false
	}
	return err
}

func (c client) describeVote(m *payload.Message) string {
	switch {
	case len(m.Options) > 0:
		return literal(fmt.Sprintf(c.translate("[Vote: %s]"), strings.Join(m.Options, ", ")))
	case m.Votes != nil && len(m.Votes) == 0:
		return c.translate("[Vote withdrawn]")
	}
	return c.translate("[A vote that only the phone can show]")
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
	switch {
	case m.ViewOnce:
		return nil, "", nil
	case m.Media.Size > maxFileSize:
		err = account.ErrFileTooLarge
	default:
		file, err = c.Accounts.File(ctx, c.cliente(), account.FileRef{MessageID: m.ID, Sender: m.From, Chat: m.Chat})
	}
	if err == nil && file.Size > maxFileSize { // the sender declares the size
		err = errors.Join(account.ErrFileTooLarge, file.Close())
	}

	switch {
	case errors.Is(err, account.ErrFileTooLarge):
		return nil, c.fileProblem(m, c.translate("is too large for Chatwoot")), nil
	case errors.Is(err, account.ErrFileGone), errors.Is(err, account.ErrNoFile), err != nil && tries >= fileTries:
		return nil, c.fileProblem(m, c.translate("can't be downloaded")), nil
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

// fileProblem returns the line that takes the place of a message's file.
func (c client) fileProblem(m *payload.Message, problem string) string {
	file := strings.TrimSpace(c.translate(m.Type) + " " + textOf(m.Media.Filename))
	return literal(fmt.Sprintf(c.translate("[This %s %s. Open it on the phone.]"), file, problem))
}

// extensionOf returns the usual extension for a media type. Chatwoot's player needs .ogg for a voice note.
func extensionOf(mimetype string) string {
	usual := map[string]string{"image/jpeg": ".jpg", "audio/ogg": ".ogg", "audio/mpeg": ".mp3", "audio/mp4": ".m4a", "video/mp4": ".mp4"}
	known, _ := mime.ExtensionsByType(mimetype)
	return cmp.Or(append([]string{usual[mimetype]}, known...)...)
}

// describeChange returns the note for an edit, a deletion or a reaction.
func (c client) describeChange(ctx context.Context, event string, m *payload.Message) (string, error) {
	switch {
	case event == account.EventEdited:
		display := payload.Display{Message: *m, OmitFile: true, OmitQuote: true}
		err := c.Accounts.CompleteDisplays(ctx, c.cliente(), &display)
		return fmt.Sprintf(c.translate("%s edited a message:"), c.authorOf(m)) + "\n\n" + toMarkdown(display.Text()), err
	case event == account.EventRevoked:
		return fmt.Sprintf(c.translate("%s deleted this message."), c.authorOf(m)), nil
	case textOf(m.Emoji) == "":
		return fmt.Sprintf(c.translate("%s removed a reaction."), c.authorOf(m)), nil
	}
	return fmt.Sprintf(c.translate("%s reacted with %s"), c.authorOf(m), literal(*m.Emoji)), nil
}

// authorOf names the sender in Markdown. People choose their own names, so the number is added in a group.
func (c client) authorOf(m *payload.Message) string {
	from := displayAddress(cmp.Or(m.Author().Chat().JID(), m.From))
	switch name := literal(textOf(m.Name)); {
	case m.FromMe:
		return c.translate("This account")
	case name == "":
		return from
	case m.Group:
		return name + " (" + from + ")"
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
