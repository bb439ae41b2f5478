package transfer

import (
	"bytes"
	"errors"
	"testing"
)

// As in whatsmeow, a file without the hash of a ciphertext is unencrypted, even if its message has a key.
func TestUnencryptedFileIsDownloadedAndVerified(t *testing.T) {
	plain := noise(300_001)
	public, err := ForChannel(t.Context(), Image, bytes.NewReader(plain), bytes.NewReader(plain))
	if err != nil {
		t.Fatal(err)
	}

	for name, c := range map[string]struct {
		key               []byte
		cut               int
		limit             int64
		damaged, hasNoSum bool
		want              error
	}{
		"without a key":     {},
		"with a key":        {key: noise(32)},
		"broken connection": {cut: 100_000},
		"damaged":           {damaged: true, want: ErrDamaged},
		"without any hash":  {hasNoSum: true, want: ErrDamaged},
		"too large":         {limit: 1000, want: ErrTooLarge},
	} {
		t.Run(name, func(t *testing.T) {
			h := start(t, &host{cut: c.cut})
			f := h.addFile(public, c.damaged)
			f.Key = c.key
			if c.hasNoSum {
				f.SHA256 = nil
			}
			downloader := client(h)
			downloader.Limit = c.limit

			if err := download(t, downloader, names(h), f, plain); !errors.Is(err, c.want) {
				t.Errorf("got %v, want %v", err, c.want)
			}
		})
	}
}
