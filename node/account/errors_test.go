package account

import (
	"errors"
	"fmt"
	"testing"
)

// Code treats a failed statement as an outage. Only people are told which of the two it was.
func TestAStoreThatFailedIsUnavailable(t *testing.T) {
	failed := fmt.Errorf("%w: cause", ErrStoreFailed)
	if !errors.Is(failed, ErrStoreUnavailable) || !errors.Is(failed, ErrStoreFailed) {
		t.Errorf("%v", failed)
	}
	if errors.Is(ErrStoreUnavailable, ErrStoreFailed) {
		t.Error("an outage counts as a failed statement")
	}
}
