package outbox

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/node/lib/contactcard"
	"session-manager/node/media/convert"
	"session-manager/node/media/inspect"
	"session-manager/router/api"
	"session-manager/router/call"
)

// check rejects a request that exceeds a limit of the outbox, or whose message the account's owner would certainly reject. The caller is
// long gone when that happens. The response has the status 0 if the request is valid.
func (h *handler) check(ctx context.Context, req *call.Request, r *account.OutboxRequest) (rejected call.Response) {
	m := &r.Message
	switch {
	case time.Until(r.SendAt) > account.MaxSchedule:
		return req.Reject(codes.InvalidRequest, "send_at must be at most 90 days ahead")
	case uploadedSize(m) > account.MaxOutboxFile:
		return req.Reject(codes.MediaTooLarge, "The uploaded files of an outbox item can have at most 16 MiB; send a larger file by URL")
	}
	if err := h.checkMessage(ctx, m); err != nil {
		return api.RejectError(req, err)
	}
	return rejected
}

// uploadedSize returns the size in bytes of the files that came with a message.
func uploadedSize(m *account.Message) (size int64) {
	for f := range m.Uploads() {
		size += f.Size
	}
	return size
}

// checkMessage returns the error with which sending a message would fail, as far as that doesn't depend on the account or its owner.
func (h *handler) checkMessage(ctx context.Context, m *account.Message) error {
	for _, name := range m.Mentions {
		if name != account.MentionAll && !h.isPerson(name) {
			return fmt.Errorf("%w: mentions: %q is not a phone number or a person's JID", account.ErrInvalidMessage, name)
		}
	}
	if to := m.ReplyTo; to != nil && to.Sender != "" && !h.isPerson(to.Sender) {
		return fmt.Errorf("%w: reply_to: %q is not a phone number or a person's JID", account.ErrInvalidMessage, to.Sender)
	}
	if err := h.checkCards(m.Contacts); err != nil {
		return fmt.Errorf("%w: contacts: %w", account.ErrInvalidMessage, err)
	}
	if m.File != nil {
		return h.checkFile(ctx, m.File)
	}
	for i := range m.Album {
		if err := h.checkFile(ctx, &m.Album[i].File); err != nil {
			return fmt.Errorf("items[%d]: %w", i, err)
		}
	}
	return nil
}

func (h *handler) isPerson(text string) bool {
	jids, err := h.api.Chat(text)
	return err == nil && !jids.IsGroup()
}

// checkCards checks the phone numbers and the vCards of a message of contacts.
func (h *handler) checkCards(entries []account.Card) error {
	total := 0
	for _, c := range entries {
		cards := 1
		if c.VCard != "" {
			if cards = len(contactcard.Parse(c.VCard)); cards == 0 {
				return errors.New("the first line of a vcard must be BEGIN:VCARD, followed by a line break")
			}
		} else if jids, err := h.api.Chat(c.Phone); err != nil || !address.IsPhone(jids.JID()) {
			return fmt.Errorf("%q is not a phone number with a country code", c.Phone)
		}
		total += cards
	}
	if total > account.MaxCards {
		return fmt.Errorf("there are %d cards, and the limit is %d", total, account.MaxCards)
	}
	return nil
}

// checkFile checks a file's URL without requesting it, or the file's uploaded content.
func (h *handler) checkFile(ctx context.Context, f *account.File) error {
	switch {
	case f.URL != "":
		u, err := account.ParseURL(f.URL)
		if err == nil {
			err = h.FileGuard.Check(u)
		}
		if err != nil {
			return fmt.Errorf("%w: file: url: %w", account.ErrInvalidMessage, err)
		}
	case f.Content != nil:
		opts := inspect.Options{Type: inspect.Type(f.Type), Mimetype: f.Mimetype, Filename: f.Filename}
		err := convert.Validate(ctx, io.NewSectionReader(f.Content, 0, f.Size), opts, convert.ModeOf(f.Convert))
		if rejection, ok := errors.AsType[inspect.RejectedError](err); ok {
			return fmt.Errorf("%w: %s", account.ErrFileUnsupported, rejection)
		} else if err != nil {
			return fmt.Errorf("%w: %v", account.ErrMediaBusy, err)
		}
	}
	return nil
}
