package media

import (
	"context"
	"errors"
	"fmt"

	"session-manager/node/account"
	"session-manager/node/media/convert"
	"session-manager/node/media/inspect"
)

// GroupPictureSize is the width and height of a group picture in pixels, as WhatsApp's own clients send it.
const GroupPictureSize = 640

// GroupPicture converts a file to the format of a group picture, which is also that of the account's own picture. It is canceled when the
// session stops, so that the next owner can retry.
func (s *Service) GroupPicture(ctx context.Context, f *account.File) ([]byte, error) {
	var square []byte
	_, err := s.withFile(ctx, f, "", func(ctx context.Context, f *account.File, _ inspect.Options) (_ upload, err error) {
		square, err = s.squarePicture(ctx, *f)
		return upload{}, err
	})
	return square, err
}

func (s *Service) squarePicture(ctx context.Context, f account.File) ([]byte, error) {
	if id, err := inspect.Identify(ctx, f.Content, f.Size); err == nil && convert.IsOtherPicture(id.Mimetype) {
		converted, err := s.prepare(ctx, &f, inspect.Options{Type: inspect.Image})
		if err != nil {
			return nil, err
		}
		defer converted.Close()
		f.Content, f.Size = converted.Content, converted.Content.Size()
	}
	square, err := inspect.Square(ctx, f.Content, f.Size, GroupPictureSize)
	if rejection, ok := errors.AsType[inspect.RejectedError](err); ok {
		return nil, fmt.Errorf("%w: %s", account.ErrFileUnsupported, rejection)
	} else if err != nil {
		return nil, fmt.Errorf("%w: %v", account.ErrMediaBusy, err)
	}
	return square, nil
}
