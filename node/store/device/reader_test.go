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

// TestAPanicOverADeviceIsItsOwn checks that a panic while a device is read occurs in the goroutine of its account only.
func TestAPanicOverADeviceIsItsOwn(t *testing.T) {
	timeout := time.Minute
	reader := newBatchReader(&database.Client{Pool: &database.DB{Kind: "sqlite"}, Timeout: timeout}, &timeout)
	reader.query = func(_ context.Context, lot []*deviceRequest) error {
		for _, r := range lot {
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
					t.Errorf("cliente %s recovered %v", c, r)
				}
			}()
			if device, _, err := reader.read(t.Context(), c); device == nil || err != nil {
				t.Errorf("cliente %s: %v", c, err)
			}
		})
	}
	wg.Wait()
}
