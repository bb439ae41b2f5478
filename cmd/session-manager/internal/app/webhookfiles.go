package app

import (
	"context"
	"errors"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// webhookFiles implements webhook.Files.
type webhookFiles struct{ bridgedAccounts }

func (w webhookFiles) Fetch(ctx context.Context, c ownership.Cliente, of account.FileRef) (*account.ReceivedFile, error) {
	file, err := w.File(ctx, c, of)
	gone, isGone := errors.AsType[*account.GoneError](err)
	if !isGone {
		return file, err
	}

	switch err := w.Do(ctx, c, &gone.Command); {
	case errors.Is(err, account.ErrFileGone):
		return nil, err
	case err != nil:
		return nil, account.ErrPhoneOffline
	}
	return w.File(ctx, c, of)
}
