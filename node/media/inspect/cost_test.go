package inspect

import (
	"runtime"
	"strings"
	"testing"
)

func TestJPEGWithTooManyScansIsNotDecoded(t *testing.T) {
	const frame = "\xff\xd8\xff\xc2\x00\x0b\x08\x00\x08\x00\x08\x01\x01\x11\x00" // progressive, 8x8 pixels
	const scan = "\xff\xda\x00\x08\x01\x01\x00\x01\x3f\x00\x00\x00"
	table := "\xff\xc4\x00\x14\x10\x01" + strings.Repeat("\x00", 16)

	for scans, want := range map[int]bool{64: true, 65: false} {
		info := inspect(t, []byte(frame+table+strings.Repeat(scan, scans)+"\xff\xd9"), Options{Type: Image})
		if got := info.Thumbnail != nil; got != want {
			t.Errorf("%d scans: decoded is %v", scans, got)
		}
	}
}

func TestManyShortHeadersNeedLittleMemory(t *testing.T) {
	for name, file := range map[string]string{
		"JPEG": "\xff\xd8" + strings.Repeat("\xff\xe1\x00\x10Exif\x00\x00II*\x00\x08\x00\x00\x00", 20_000),
		"MP4":  "\x00\x00\x00\x10ftypisom\x00\x00\x00\x00" + strings.Repeat("\x00\x00\x00\x08trun", 20_000),
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		inspect(t, []byte(file), Options{Type: Document})
		runtime.ReadMemStats(&after)

		if allocated := after.TotalAlloc - before.TotalAlloc; allocated > 80<<20 {
			t.Errorf("%s: allocated %d MB", name, allocated>>20)
		}
	}
}
