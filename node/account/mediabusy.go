package account

import (
	"errors"
	"fmt"

	"session-manager/node/codes"
	"session-manager/node/media/spool"
)

// MediaBusy returns an error that matches ErrMediaBusy. If the cause is the node's disk, callers see that instead of the code's text.
func MediaBusy(cause error) error {
	if disk, ok := errors.AsType[*spool.DiskError](cause); ok {
		return diskError{codes.MediaBusy.NewWithMessage(disk.Error(), "The file was not transferred because "+disk.Error())}
	}
	return fmt.Errorf("%w: %v", ErrMediaBusy, cause)
}

type diskError struct{ error }

func (e diskError) Unwrap() []error { return []error{e.error, ErrMediaBusy} }
