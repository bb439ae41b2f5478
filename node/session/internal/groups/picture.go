package groups

import (
	"context"
	"errors"
	"fmt"

	waBinary "go.mau.fi/whatsmeow/binary"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/conn"
)

// SetPicture sets or removes the picture of a group. Both are idempotent. It fails with ErrNotAdmin, ErrNotInGroup,
// ErrGroupUnknown, ErrUnknownOutcome, an *account.RejectedError, or an error of media.Service.GroupPicture.
func (s *Service) SetPicture(ctx context.Context, c *account.SetPicture) error {
	group, err := addr.ParseGroup(c.ID)
	if err != nil {
		return err
	}
	query := conn.IQ{Namespace: "w:profile:picture", Type: "set", Target: group}
	if c.File != nil {
		square, err := s.media.GroupPicture(ctx, c.File)
		if err != nil {
			return err
		}
		query.Content = []waBinary.Node{{Tag: "picture", Attrs: waBinary.Attrs{"type": "image"}, Content: square}}
	}
	resp, err := s.conn.Mutate(ctx, query)
	var rejection *account.RejectedError
	if errors.As(err, &rejection) && rejection.Code == 406 {
		return fmt.Errorf("%w: WhatsApp rejected this picture", account.ErrFileUnsupported)
	}
	if err != nil {
		return s.explainRejection(ctx, group, err)
	}
	s.contacts.InvalidatePicture(group)
	picture, _ := resp.GetOptionalChildByTag("picture")
	c.PictureID = picture.AttrGetter().OptionalString("id")
	return nil
}
