package cpulimit

import (
	"bytes"
	"io"
	"sync"
	"sync/atomic"
	"testing"

	"session-manager/node/lib/fair"
)

// However many files arrive together, only a few are processed concurrently, and all complete.
func TestConcurrencyIsLimited(t *testing.T) {
	var active, peak atomic.Int64
	work := func() {
		n := active.Add(1)
		defer active.Add(-1)
		for {
			if old := peak.Load(); n <= old || peak.CompareAndSwap(old, n) {
				return
			}
		}
	}
	file := bytes.Repeat([]byte("0123456789abcdef"), freeBytes/8)
	var wg sync.WaitGroup
	for range 4 * maxSlots {
		wg.Go(func() {
			var got bytes.Buffer
			to := Writer(fair.Holder{Account: 51}, &got)
			for at := 0; at < len(file); at += 4096 {
				_, _ = to.Write(file[at : at+4096])
			}
			if !bytes.Equal(got.Bytes(), file) {
				t.Error("the writer has changed the file")
			}
		})
		wg.Go(func() {
			from := Reader{R: bytes.NewReader(file)}
			defer from.Close()
			read := 0
			for b := make([]byte, 4096); ; {
				n, err := from.Read(b)
				if read += n; read > freeBytes+4096 {
					work()
				}
				if err == io.EOF {
					break
				}
			}
			if read != len(file) {
				t.Errorf("read %d bytes, want %d", read, len(file))
			}
		})
	}
	wg.Wait()
	if peak.Load() > maxSlots || slots.InUse() > 0 {
		t.Errorf("peak concurrency %d, want at most %d; %d slots still held", peak.Load(), maxSlots, slots.InUse())
	}
}
