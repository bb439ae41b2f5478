package main

import (
	"cmp"
	"fmt"
	"os"

	"github.com/dustin/go-humanize"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/node/media/convert"
)

// byteSize is a flag value such as 100MB.
type byteSize int64

// UnmarshalText implements encoding.TextUnmarshaler.
func (s *byteSize) UnmarshalText(text []byte) error {
	n, err := humanize.ParseBytes(string(text))
	if err != nil || n > 1<<50 {
		return fmt.Errorf("%q is not a size, such as 100MB", text)
	}
	*s = byteSize(n)
	return nil
}

// mediaFlags configure the handling of media files.
type mediaFlags struct {
	Max   byteSize `default:"100MB"`
	Space byteSize `default:"2GB"`
	Cache byteSize `default:"1GB"`
	Dir   string   `type:"path"`
}

// maxWhatsAppFileSize is the size of the largest file that WhatsApp accepts.
const maxWhatsAppFileSize = 2000 << 20

func (f *mediaFlags) options(allowPrivate bool) app.Media {
	return app.Media{Dir: f.Dir, MaxSize: int64(f.Max), Space: int64(f.Space), Cache: int64(f.Cache), AllowPrivate: allowPrivate}
}

func (f *mediaFlags) createDir(*app.Options) error {
	if f.Dir != "" {
		if err := os.MkdirAll(f.Dir, 0o700); err != nil {
			return fmt.Errorf("--media-dir: %w", err)
		}
	}
	return nil
}

func (f *mediaFlags) check(*app.Options) error {
	switch {
	case f.Max < 1<<20 || f.Max > maxWhatsAppFileSize:
		return fmt.Errorf("--media-max: must be between 1MiB and 2000MiB, got %s", humanize.IBytes(uint64(f.Max)))
	case f.Space < 2*f.Max:
		return fmt.Errorf("--media-space: must be at least twice --media-max, got %s", humanize.Bytes(uint64(f.Space)))
	}
	return nil
}

// findConverters locates ffmpeg and its companions. They are optional unless --ffmpeg names a program.
func (c *serveCmd) findConverters(o *app.Options) (err error) {
	if c.FFmpeg == "off" {
		return nil
	}

	o.Media.IsCustomFFmpeg = c.FFmpeg != ""
	if o.Media.Converters, err = convert.Find(cmp.Or(c.FFmpeg, "ffmpeg")); err != nil && c.FFmpeg != "" {
		return fmt.Errorf("--ffmpeg: %w", err)
	}
	return nil
}
