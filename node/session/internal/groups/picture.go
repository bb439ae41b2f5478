package groups

import (
	"context"
	"errors"
	"fmt"

	"go.mau.fi/whatsmeow"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
)

// SetPicture sets or removes the picture of a group. Both are idempotent. It fails with ErrNotAdmin, ErrNotInGroup,
// ErrGroupUnknown, ErrUnknownOutcome, an *account.RejectedError, or an error of media.Service.GroupPicture.
func (s *Service) SetPicture(ctx context.Context, c *account.SetPicture) error {
	group, err := addr.ParseGroup(c.ID)
	if err != nil {
		return err
	}

	var square []byte // nil removes the picture
	if c.File != nil {
		if square, err = s.media.GroupPicture(ctx, c.File); err != nil {
			return err
		}
	}

	var id string
	err = s.conn.RunOnce(ctx, func(ctx context.Context, client *whatsmeow.Client) (err error) {
		id, err = client.SetGroupPhoto(ctx, group, square)
		return err
	})
	var rejection *account.RejectedError
	if errors.As(err, &rejection) && rejection.Code == 406 {
		return fmt.Errorf("%w: WhatsApp rejected this picture", account.ErrFileUnsupported)
	}
	if err != nil {
		return s.explainRejection(ctx, group, err)
	}

	s.contacts.InvalidatePicture(group)
	if c.File != nil { // whatsmeow returns a placeholder after a removal
		c.PictureID = id
	}
	return nil
}
