package device

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// A panic while a device is read must occur in the goroutine of that device's account, so that the crash is attributed
// to it.
func TestPanicInBatchAffectsOnlyItsAccount(t *testing.T) {
	timeout := time.Minute
	reader := newBatchReader(&database.Client{Pool: &database.DB{Kind: "sqlite"}, Timeout: timeout}, &timeout)
	reader.query = func(_ context.Context, batch []*deviceRequest) error {
		for _, r := range batch {
			if r.cliente == 3 {
				panic("poison")
			}
			r.device, r.err = new(wastore.Device), nil
		}
		return nil
	}
	var wg sync.WaitGroup
	for c := ownership.Cliente(1); c <= 10; c++ {
		wg.Go(func() {
			defer func() {
				if r := recover(); (r != nil) != (c == 3) || r != nil && !strings.Contains(fmt.Sprint(r), "poison") {
					t.Errorf("account %s: recovered %v, want a panic for account 3 only", c, r)
				}
			}()
			if device, _, err := reader.read(t.Context(), c); device == nil || err != nil {
				t.Errorf("account %s: %v", c, err)
			}
		})
	}
	wg.Wait()
}
