package main

import (
	"fmt"
	"os"

	"github.com/dustin/go-humanize"

	"session-manager/cmd/session-manager/internal/app"
)

// byteSize is a flag value such as 100MB.
type byteSize int64

// UnmarshalText implements encoding.TextUnmarshaler.
func (s *byteSize) UnmarshalText(text []byte) error {
	n, err := humanize.ParseBytes(string(text))
	if err != nil || n > 1<<50 {
		return fmt.Errorf("%q is no size: want one such as 100MB", text)
	}
	*s = byteSize(n)
	return nil
}

// mediaFlags configure the handling of media files.
type mediaFlags struct {
	Max   byteSize `default:"100MB" about:"media_max" placeholder:"SIZE"`
	Space byteSize `default:"2GB" about:"media_space" placeholder:"SIZE"`
	Cache byteSize `default:"1GB" about:"media_cache" placeholder:"SIZE"`
	Dir   string   `type:"path" about:"media_dir" placeholder:"DIR"`
}

// maxWhatsAppFileSize is the size of the largest file that WhatsApp accepts.
const maxWhatsAppFileSize = 2000 << 20

func (f *mediaFlags) options(allowPrivate bool) app.Media {
	return app.Media{Dir: f.Dir, MaxSize: int64(f.Max), Space: int64(f.Space), Cache: int64(f.Cache), AllowPrivate: allowPrivate}
}

func (f *mediaFlags) check(*app.Options) error {
	if f.Dir != "" {
		if err := os.MkdirAll(f.Dir, 0o700); err != nil {
			return fmt.Errorf("--media-dir: %w", err)
		}
	}
	switch {
	case f.Max < 1<<20 || f.Max > maxWhatsAppFileSize:
		return fmt.Errorf("--media-max: %s is not from 1MiB to %s", humanize.IBytes(uint64(f.Max)), humanize.IBytes(maxWhatsAppFileSize))
	case f.Space < 2*f.Max:
		return fmt.Errorf("--media-space: %s is less than twice --media-max", humanize.Bytes(uint64(f.Space)))
	}
	return nil
}
