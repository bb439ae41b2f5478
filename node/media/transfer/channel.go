package transfer

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
)

// ForChannel prepares a file for a post in a channel. Such a file is public, so it takes the place of an encrypted one without being
// encrypted. plain reads the same bytes as content, which must stay open as long as the result is used.
func ForChannel(ctx context.Context, kind Kind, plain io.Reader, content io.ReaderAt) (*EncryptedFile, error) {
	sum := sha256.New()
	size, err := io.Copy(sum, contextReader{ctx, plain})
	if err != nil {
		return nil, fmt.Errorf("hashing a file: %w", err)
	}
	return &EncryptedFile{File{Kind: kind, SHA256: sum.Sum(nil), Length: size}, content, size}, nil
}

// isForChannel reports whether the file came from ForChannel.
func (f *EncryptedFile) isForChannel() bool { return f.file.Key == nil }

// destination returns the directory to which a file is uploaded, and the hash of the uploaded bytes.
func (f *EncryptedFile) destination() (dir string, hash []byte) {
	if f.isForChannel() {
		return "/newsletter/newsletter-" + string(f.file.Kind), f.file.SHA256
	}
	return "/mms/" + string(f.file.Kind), f.file.EncSHA256
}
