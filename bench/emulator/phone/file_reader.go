package phone

import (
	"crypto/aes"
	"crypto/cipher"
	"io"
)

// cbcReader decrypts any part of a file on demand, so that a phone can inspect a large video without holding it in memory.
type cbcReader struct {
	ciphertext io.ReaderAt
	block      cipher.Block
	iv         []byte
}

// ReadAt implements io.ReaderAt. The caller keeps reads within the plaintext.
func (r cbcReader) ReadAt(p []byte, offset int64) (int, error) {
	lead := int(offset % aes.BlockSize)
	start := offset - int64(lead)
	blocks := (lead + len(p) + aes.BlockSize - 1) / aes.BlockSize
	buffer := make([]byte, (1+blocks)*aes.BlockSize) // each block is decrypted with the one before it
	iv, text := buffer[:aes.BlockSize], buffer[aes.BlockSize:]
	var err error
	if start == 0 {
		copy(iv, r.iv)
		_, err = r.ciphertext.ReadAt(text, 0)
	} else {
		_, err = r.ciphertext.ReadAt(buffer, start-aes.BlockSize)
	}
	if err != nil {
		return 0, err
	}
	cipher.NewCBCDecrypter(r.block, iv).CryptBlocks(text, text)
	return copy(p, text[lead:]), nil
}
