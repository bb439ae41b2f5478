package cpulimit

import (
	"bytes"
	"io"
	"sync"
	"sync/atomic"
	"testing"
)

// However many files come at once, few are worked on, and all get there.
func TestFewWorkAtOnce(t *testing.T) {
	var now, most atomic.Int64
	work := func() {
		n := now.Add(1)
		defer now.Add(-1)
		for {
			if was := most.Load(); n <= was || most.CompareAndSwap(was, n) {
				return
			}
		}
	}
	file := bytes.Repeat([]byte("0123456789abcdef"), small/8)
	var all sync.WaitGroup
	for range 4 * cap(taken) {
		all.Go(func() {
			var got bytes.Buffer
			to := Writer(&got)
			for at := 0; at < len(file); at += 4096 {
				_, _ = to.Write(file[at : at+4096])
			}
			if !bytes.Equal(got.Bytes(), file) {
				t.Error("the writer has changed the file")
			}
		})
		all.Go(func() {
			from := Reader{R: bytes.NewReader(file)}
			defer from.Close()
			read := 0
			for b := make([]byte, 4096); ; {
				n, err := from.Read(b)
				if read += n; read > small+4096 {
					work()
				}
				if err == io.EOF {
					break
				}
			}
			if read != len(file) {
				t.Errorf("%d bytes, want %d", read, len(file))
			}
		})
	}
	all.Wait()
	if most.Load() > int64(cap(taken)) || len(taken) > 0 {
		t.Errorf("%d at once, want %d; %d have a turn after the end", most.Load(), cap(taken), len(taken))
	}
}
