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

// macSize is how many bytes of the MAC stand behind the ciphertext.
const macSize = 10

// Overhead is the most bytes that encryption adds to a file: the padding and the MAC.
const Overhead = aes.BlockSize + macSize

// opening decrypts a file while it comes. Nobody may read it before finish has found it good.
type opening struct {
	file File
	keys keys
	to   Target

	cbc         cipher.BlockMode
	mac         hash.Hash
	sum, encSum hash.Hash
	taken       int64  // bytes that came
	written     int64  // bytes in clear
	held        []byte // ciphertext that may be the end: the last block, with its padding, and the MAC
}

func newOpening(f File, to Target) (*opening, error) {
	k, err := derive(f.Key, f.Kind)
	if err != nil {
		return nil, err
	}
	o := &opening{file: f, keys: k, to: to}
	return o, o.reset()
}

// reset forgets all that came.
func (o *opening) reset() error {
	block, err := aes.NewCipher(o.keys.cipher)
	if err != nil {
		return err
	}
	o.cbc, o.mac = cipher.NewCBCDecrypter(block, o.keys.iv), hmac.New(sha256.New, o.keys.mac)
	_, _ = o.mac.Write(o.keys.iv)
	o.sum, o.encSum = sha256.New(), sha256.New()
	o.taken, o.written, o.held = 0, 0, o.held[:0]
	return o.to.Truncate(0)
}

// Write takes ciphertext. Its errors are the disk's.
func (o *opening) Write(b []byte) (int, error) {
	_, _ = o.encSum.Write(b)
	o.taken += int64(len(b))
	o.held = append(o.held, b...)
	if sure := (len(o.held) - aes.BlockSize - macSize) / aes.BlockSize * aes.BlockSize; sure > 0 {
		if err := o.write(o.decrypt(o.held[:sure])); err != nil {
			return 0, err
		}
		o.held = o.held[:copy(o.held, o.held[sure:])]
	}
	return len(b), nil
}

func (o *opening) decrypt(b []byte) []byte {
	_, _ = o.mac.Write(b)
	o.cbc.CryptBlocks(b, b)
	return b
}

func (o *opening) write(b []byte) error {
	_, _ = o.sum.Write(b)
	n, err := o.to.WriteAt(b, o.written)
	o.written += int64(n)
	return err
}

// whole reports whether what came is what the sender uploaded.
func (o *opening) whole() bool { return bytes.Equal(o.encSum.Sum(nil), o.file.EncSHA256) }

// finish writes the last block, and checks the file. Its errors are the sender's fault, or the disk's: no other host has a better copy.
func (o *opening) finish() error {
	if len(o.held) != aes.BlockSize+macSize {
		return fmt.Errorf("%w: it has %d bytes, which is no length of an encrypted one", ErrDamaged, o.taken)
	}
	mac := o.held[aes.BlockSize:]
	last := o.decrypt(o.held[:aes.BlockSize])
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
