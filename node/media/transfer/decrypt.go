package transfer

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"hash"
)

// macSize is the length of the truncated MAC that follows the ciphertext.
const macSize = 10

// Overhead is the maximum number of bytes that encryption adds to a file: the padding and the MAC.
const Overhead = aes.BlockSize + macSize

// decrypter decrypts a file as it arrives, or copies an unencrypted one. The output must not be used until finish has verified it.
type decrypter struct {
	file File
	keys keys
	to   Target

	cbc         cipher.BlockMode
	mac         hash.Hash
	sum, encSum hash.Hash
	received    int64  // bytes of ciphertext received
	written     int64  // bytes of plaintext written
	pending     []byte // buffered ciphertext that may be the end: the last block, with its padding, and the MAC
}

func newDecrypter(f File, to Target) (*decrypter, error) {
	k, err := deriveKeys(f.Key, f.Kind)
	if err != nil {
		return nil, err
	}
	d := &decrypter{file: f, keys: k, to: to}
	return d, d.reset()
}

// reset discards everything received so far.
func (d *decrypter) reset() error {
	block, err := aes.NewCipher(d.keys.cipher)
	if err != nil {
		return err
	}
	d.cbc, d.mac = cipher.NewCBCDecrypter(block, d.keys.iv), hmac.New(sha256.New, d.keys.mac)
	_, _ = d.mac.Write(d.keys.iv)
	d.sum, d.encSum = sha256.New(), sha256.New()
	d.received, d.written, d.pending = 0, 0, d.pending[:0]
	return d.to.Truncate(0)
}

// Write decrypts more ciphertext. Its errors come from the target.
func (d *decrypter) Write(b []byte) (int, error) {
	d.received += int64(len(b))
	if !d.file.isEncrypted() {
		return len(b), d.write(b)
	}

	_, _ = d.encSum.Write(b)
	d.pending = append(d.pending, b...)
	if ready := (len(d.pending) - aes.BlockSize - macSize) / aes.BlockSize * aes.BlockSize; ready > 0 {
		if err := d.write(d.decrypt(d.pending[:ready])); err != nil {
			return 0, err
		}
		d.pending = d.pending[:copy(d.pending, d.pending[ready:])]
	}
	return len(b), nil
}

func (d *decrypter) decrypt(b []byte) []byte {
	_, _ = d.mac.Write(b)
	d.cbc.CryptBlocks(b, b)
	return b
}

func (d *decrypter) write(b []byte) error {
	_, _ = d.sum.Write(b)
	n, err := d.to.WriteAt(b, d.written)
	d.written += int64(n)
	return err
}

// isComplete reports whether the received data matches the hash of the sender's upload.
func (d *decrypter) isComplete() bool {
	if !d.file.isEncrypted() {
		return bytes.Equal(d.sum.Sum(nil), d.file.SHA256)
	}
	return bytes.Equal(d.encSum.Sum(nil), d.file.EncSHA256)
}

// finish writes the last block and verifies the file. Its errors are caused by the sender or the disk, so no other host
// has a better copy.
func (d *decrypter) finish() error {
	if !d.file.isEncrypted() { // isComplete has verified it
		return nil
	}

	if len(d.pending) != aes.BlockSize+macSize {
		return fmt.Errorf("%w: %d bytes is not a valid length for an encrypted file", ErrDamaged, d.received)
	}
	mac := d.pending[aes.BlockSize:]
	last := d.decrypt(d.pending[:aes.BlockSize])
	if !hmac.Equal(d.mac.Sum(nil)[:macSize], mac) {
		return fmt.Errorf("%w: its MAC is invalid, so it was encrypted with another key or as another media type", ErrDamaged)
	}
	padding := int(last[aes.BlockSize-1])
	if padding < 1 || padding > aes.BlockSize {
		return fmt.Errorf("%w: its padding is invalid", ErrDamaged)
	}
	if err := d.write(last[:aes.BlockSize-padding]); err != nil {
		return err
	}
	if !bytes.Equal(d.sum.Sum(nil), d.file.SHA256) {
		return fmt.Errorf("%w: its SHA-256 does not match the message", ErrDamaged)
	}
	return nil
}
