package media

import (
	"context"
	"errors"
	"fmt"

	"session-manager/node/account"
	"session-manager/node/media/inspect"
)

// GroupPictureSize is how many pixels the pictures of groups have a side, as WhatsApp's own clients send them.
const GroupPictureSize = 640

// GroupPicture returns a file as WhatsApp takes the picture of a group. It ends when the session stops: the next owner does it then.
func (s *Service) GroupPicture(ctx context.Context, f *account.File) ([]byte, error) {
	ctx, end := s.conn.UntilStop(ctx)
	defer end()
	done, err := s.shared.uploads.take(ctx, s.conn.Hold.Cliente())
	if err != nil {
		return nil, s.conn.OrStopped(ctx, account.ErrMediaBusy)
	}
	defer done()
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
	if refusal, ok := errors.AsType[inspect.Refusal](err); ok {
		return nil, fmt.Errorf("%w: %s", account.ErrFileUnsupported, refusal)
	} else if err != nil {
		return nil, s.conn.OrStopped(ctx, fmt.Errorf("%w: %v", account.ErrMediaBusy, err))
	}
	return square, nil
}
