package phone

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
)

// encryptedFile is a file ready for upload, with the values that recipients need.
type encryptedFile struct {
	key, hash           []byte // hash is of the plaintext
	ciphertext, encHash []byte
}

// macSize is the length of the truncated MAC that follows the ciphertext.
const macSize = 10

// encryptFile encrypts a file with a new key. kind is the HKDF info, so a recipient that assumes another media type
// can't decrypt the file.
func encryptFile(plain []byte, kind string) encryptedFile {
	f := encryptedFile{key: random(32)}
	keys, err := hkdf.Key(sha256.New, f.key, nil, kind, 112)
	if err != nil {
		panic(err) // the length is a constant
	}
	block, err := aes.NewCipher(keys[16:48])
	if err != nil {
		panic(err) // the key size is a constant
	}
	padding := aes.BlockSize - len(plain)%aes.BlockSize
	f.ciphertext = make([]byte, len(plain)+padding, len(plain)+padding+macSize)
	copy(f.ciphertext, plain)
	for i := range padding {
		f.ciphertext[len(plain)+i] = byte(padding)
	}
	cipher.NewCBCEncrypter(block, keys[:16]).CryptBlocks(f.ciphertext, f.ciphertext)
	mac := hmac.New(sha256.New, keys[48:80])
	mac.Write(keys[:16])
	mac.Write(f.ciphertext)
	f.ciphertext = append(f.ciphertext, mac.Sum(nil)[:macSize]...)
	hash, encHash := sha256.Sum256(plain), sha256.Sum256(f.ciphertext)
	f.hash, f.encHash = hash[:], encHash[:]
	return f
}
