package phone

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
)

// mediaRef holds the location, key and hashes of a message's file.
type mediaRef struct {
	path          string
	key           []byte
	hash, encHash []byte // SHA-256 of the plaintext and of the uploaded file
	kind          string // HKDF info
}

// decryptedFile summarizes a downloaded file. The whole file is hashed, but only its beginning is kept.
type decryptedFile struct {
	size int64
	hash []byte
	head []byte // up to headSize bytes
}

const (
	headSize   = 512
	bufferSize = 64 << 10 // a multiple of the AES block size
)

// HKDF info strings for the media types.
const (
	imageKeys    = "WhatsApp Image Keys"
	videoKeys    = "WhatsApp Video Keys"
	audioKeys    = "WhatsApp Audio Keys"
	documentKeys = "WhatsApp Document Keys"
	linkKeys     = "WhatsApp Link Thumbnail Keys"
)

// download fetches and decrypts a file. The error explains why a phone couldn't display it. Partial results are
// returned with the error. If the file is intact, download calls inspect with its content.
func (p *Phone) download(f mediaRef, inspect func(decryptedFile, *io.SectionReader)) (found decryptedFile, err error) {
	if f.path == "" || len(f.key) == 0 {
		return found, errors.New("directPath or mediaKey is missing")
	}
	src, err := p.media.Open(f.path)
	if err != nil {
		return found, fmt.Errorf("directPath: %w", err)
	}
	defer src.Close()
	stat, err := src.Stat()
	if err != nil {
		return found, err
	}
	size := stat.Size() - macSize
	if size < aes.BlockSize || size%aes.BlockSize != 0 {
		return found, fmt.Errorf("a file of %d bytes is not encrypted", stat.Size())
	}
	keys, mac := keysOf(f.key, f.kind)
	block, err := aes.NewCipher(keys[16:48])
	if err != nil {
		return found, err
	}
	encHash, plainHash := sha256.New(), sha256.New()
	whole := io.TeeReader(src, encHash)
	text, padding := io.TeeReader(io.LimitReader(whole, size), mac), byte(0)
	buffer, decrypt := make([]byte, bufferSize), cipher.NewCBCDecrypter(block, keys[:16])
	for left := size; left > 0; {
		part := buffer[:min(left, bufferSize)]
		if _, err = io.ReadFull(text, part); err != nil {
			return found, err
		}
		decrypt.CryptBlocks(part, part)
		if left -= int64(len(part)); left == 0 {
			padding = part[len(part)-1]
			part = part[:len(part)-min(int(padding), aes.BlockSize)]
		}
		plainHash.Write(part)
		found.size += int64(len(part))
		found.head = append(found.head, part[:min(len(part), headSize-len(found.head))]...)
	}
	found.hash = plainHash.Sum(nil)
	gotMAC, err := io.ReadAll(whole)
	switch {
	case err != nil:
		return found, err
	case !hmac.Equal(encHash.Sum(nil), f.encHash):
		return found, errors.New("fileEncSHA256 is not the uploaded file's")
	case !hmac.Equal(mac.Sum(nil)[:macSize], gotMAC):
		return found, explainBadMAC(src, f, size, gotMAC)
	case padding == 0 || padding > aes.BlockSize:
		return found, errors.New("the padding is wrong")
	case !hmac.Equal(found.hash, f.hash):
		return found, errors.New("fileSHA256 is not the file's")
	}
	inspect(found, io.NewSectionReader(cbcReader{src, block, keys[:16]}, 0, found.size))
	return found, nil
}

// keysOf derives a file's keys and returns an HMAC that is ready for the ciphertext.
func keysOf(key []byte, kind string) ([]byte, hash.Hash) {
	keys, err := hkdf.Key(sha256.New, key, nil, kind, 112)
	if err != nil {
		panic(err) // the length is a constant
	}
	mac := hmac.New(sha256.New, keys[48:80])
	mac.Write(keys[:16])
	return keys, mac
}

// explainBadMAC returns the error for a wrong MAC. It detects a file that was encrypted as another media type.
func explainBadMAC(src *os.File, f mediaRef, size int64, gotMAC []byte) error {
	for _, kind := range []string{imageKeys, videoKeys, audioKeys, documentKeys, linkKeys} {
		_, mac := keysOf(f.key, kind)
		if _, err := io.Copy(mac, io.NewSectionReader(src, 0, size)); err != nil {
			return err
		}
		if hmac.Equal(mac.Sum(nil)[:macSize], gotMAC) {
			return fmt.Errorf("the file was encrypted with %s, and not with %s", kind, f.kind)
		}
	}
	return errors.New("the MAC is wrong")
}
