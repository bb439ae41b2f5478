package main

import (
	"fmt"
	"os"

	"github.com/dustin/go-humanize"

	"session-manager/cmd/session-manager/internal/app"
)

// size is a number of bytes, such as 100MB.
type size int64

// UnmarshalText reads a size.
func (s *size) UnmarshalText(text []byte) error {
	n, err := humanize.ParseBytes(string(text))
	if err != nil || n > 1<<50 {
		return fmt.Errorf("%q is no size: want one such as 100MB", text)
	}
	*s = size(n)
	return nil
}

// mediaFlags are the flags of files that messages have.
type mediaFlags struct {
	Max   size   `default:"100MB" about:"media_max" placeholder:"SIZE"`
	Space size   `default:"2GB" about:"media_space" placeholder:"SIZE"`
	Cache size   `default:"1GB" about:"media_cache" placeholder:"SIZE"`
	Dir   string `type:"path" about:"media_dir" placeholder:"DIR"`
}

// largestFile is the size of the largest file that WhatsApp takes.
const largestFile = 2000 << 20

func (f *mediaFlags) options(allowPrivate bool) app.Media {
	return app.Media{Dir: f.Dir, Largest: int64(f.Max), Space: int64(f.Space), Cache: int64(f.Cache), AllowPrivate: allowPrivate}
}

func (f *mediaFlags) check(*app.Options) error {
	if f.Dir != "" {
		if err := os.MkdirAll(f.Dir, 0o700); err != nil {
			return fmt.Errorf("--media-dir: %w", err)
		}
	}
	switch {
	case f.Max < 1<<20 || f.Max > largestFile:
		return fmt.Errorf("--media-max: %s is not from 1MiB to %s", humanize.IBytes(uint64(f.Max)), humanize.IBytes(largestFile))
	case f.Space < 2*f.Max:
		return fmt.Errorf("--media-space: %s is less than twice --media-max", humanize.Bytes(uint64(f.Space)))
	}
	return nil
}
