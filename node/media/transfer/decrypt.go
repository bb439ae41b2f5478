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

// decrypter decrypts a file as it arrives. The output must not be used until finish has verified it.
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
	o := &decrypter{file: f, keys: k, to: to}
	return o, o.reset()
}

// reset discards everything received so far.
func (o *decrypter) reset() error {
	block, err := aes.NewCipher(o.keys.cipher)
	if err != nil {
		return err
	}
	o.cbc, o.mac = cipher.NewCBCDecrypter(block, o.keys.iv), hmac.New(sha256.New, o.keys.mac)
	_, _ = o.mac.Write(o.keys.iv)
	o.sum, o.encSum = sha256.New(), sha256.New()
	o.received, o.written, o.pending = 0, 0, o.pending[:0]
	return o.to.Truncate(0)
}

// Write decrypts more ciphertext. Its errors come from the target.
func (o *decrypter) Write(b []byte) (int, error) {
	_, _ = o.encSum.Write(b)
	o.received += int64(len(b))
	o.pending = append(o.pending, b...)
	if ready := (len(o.pending) - aes.BlockSize - macSize) / aes.BlockSize * aes.BlockSize; ready > 0 {
		if err := o.write(o.decrypt(o.pending[:ready])); err != nil {
			return 0, err
		}
		o.pending = o.pending[:copy(o.pending, o.pending[ready:])]
	}
	return len(b), nil
}

func (o *decrypter) decrypt(b []byte) []byte {
	_, _ = o.mac.Write(b)
	o.cbc.CryptBlocks(b, b)
	return b
}

func (o *decrypter) write(b []byte) error {
	_, _ = o.sum.Write(b)
	n, err := o.to.WriteAt(b, o.written)
	o.written += int64(n)
	return err
}

// isComplete reports whether the received data matches the hash of the sender's upload.
func (o *decrypter) isComplete() bool { return bytes.Equal(o.encSum.Sum(nil), o.file.EncSHA256) }

// finish writes the last block and verifies the file. Its errors are caused by the sender or the disk, so no other host
// has a better copy.
func (o *decrypter) finish() error {
	if len(o.pending) != aes.BlockSize+macSize {
		return fmt.Errorf("%w: it has %d bytes, which is no length of an encrypted one", ErrDamaged, o.received)
	}
	mac := o.pending[aes.BlockSize:]
	last := o.decrypt(o.pending[:aes.BlockSize])
	if !hmac.Equal(o.mac.Sum(nil)[:macSize], mac) {
		return fmt.Errorf("%w: its MAC is wrong, so it was encrypted by another key or as another kind", ErrDamaged)
	}
	padding := int(last[aes.BlockSize-1])
	if padding < 1 || padding > aes.BlockSize {
		return fmt.Errorf("%w: its padding is wrong", ErrDamaged)
	}
	if err := o.write(last[:aes.BlockSize-padding]); err != nil {
		return err
	}
	if !bytes.Equal(o.sum.Sum(nil), o.file.SHA256) {
		return fmt.Errorf("%w: its SHA-256 is not the message's", ErrDamaged)
	}
	return nil
}
