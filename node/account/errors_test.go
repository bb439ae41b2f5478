package account

import (
	"errors"
	"fmt"
	"testing"
)

// Code treats a failed statement like an outage. Only the message distinguishes the two.
func TestErrStoreFailedMatchesErrStoreUnavailable(t *testing.T) {
	failed := fmt.Errorf("%w: cause", ErrStoreFailed)
	if !errors.Is(failed, ErrStoreUnavailable) || !errors.Is(failed, ErrStoreFailed) {
		t.Errorf("%v", failed)
	}
	if errors.Is(ErrStoreUnavailable, ErrStoreFailed) {
		t.Error("ErrStoreUnavailable matches ErrStoreFailed, want no match")
	}
}
