package media

import (
	"context"
	"errors"
	"fmt"

	"session-manager/node/account"
	"session-manager/node/media/inspect"
)

// GroupPictureSize is the width and height of a group picture in pixels, as WhatsApp's own clients send it.
const GroupPictureSize = 640

// GroupPicture converts a file to the format of a group picture. It is canceled when the session stops, so that the
// next owner can retry.
func (s *Service) GroupPicture(ctx context.Context, f *account.File) ([]byte, error) {
	ctx, cancel := s.conn.UntilStop(ctx)
	defer cancel()
	release, err := s.shared.uploads.acquire(ctx, s.conn.Hold.Cliente())
	if err != nil {
		return nil, s.conn.OrStopped(ctx, account.ErrMediaBusy)
	}
	defer release()
	content, size := f.Content, f.Size
	if f.URL != "" {
		local, err := s.shared.fetch(ctx, f.URL, s.conn.Hold.Cliente().String())
		if err != nil {
			return nil, s.conn.OrStopped(ctx, err)
		}
		defer local.Close()
		content, size = local, local.Size()
	}
	square, err := inspect.Square(ctx, content, size, GroupPictureSize)
	if rejection, ok := errors.AsType[inspect.RejectedError](err); ok {
		return nil, fmt.Errorf("%w: %s", account.ErrFileUnsupported, rejection)
	} else if err != nil {
		return nil, s.conn.OrStopped(ctx, fmt.Errorf("%w: %v", account.ErrMediaBusy, err))
	}
	return square, nil
}
