package seal

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
)

const (
	keySize = 32 // AES-256
	// maxKeyFileSize stops a wrong path, such as that of a backup, from being read into memory.
	maxKeyFileSize = 64 << 10
)

// MasterID names a master key without revealing it. It consists of the key's number and a fingerprint, as in "2:9f86d081884c7d65".
type MasterID string

// MasterKeys is the content of a key file. It is immutable. A nil *MasterKeys stands for a process without a key file.
type MasterKeys struct {
	ids        []MasterID // in the order of the file
	ciphers    map[MasterID]cipher.AEAD
	lastNumber int
}

// ReadKeyFile reads a key file. Each line has a number and 32 bytes in base64, and the numbers ascend. Empty lines and lines that start
// with # are ignored. Errors never quote the file's content.
func ReadKeyFile(path string) (*MasterKeys, error) {
	_, keys, err := readKeyFile(path)
	return keys, err
}

func readKeyFile(path string) (text string, keys *MasterKeys, err error) {
	f, err := os.Open(path)
	if err != nil {
		return "", nil, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxKeyFileSize+1))
	if err != nil {
		return "", nil, err
	}
	if len(data) > maxKeyFileSize {
		return "", nil, fmt.Errorf("%s is too large to be a key file", path)
	}
	if keys, err = ParseKeys(string(data)); err != nil {
		return "", nil, fmt.Errorf("%s: %w", path, err)
	}
	return string(data), keys, nil
}

// ParseKeys parses the content of a key file.
func ParseKeys(text string) (*MasterKeys, error) {
	keys := &MasterKeys{ciphers: make(map[MasterID]cipher.AEAD)}
	for i, line := range strings.Split(strings.TrimPrefix(text, "\ufeff"), "\n") {
		fields := strings.Fields(line)
		if len(fields) == 0 || strings.HasPrefix(fields[0], "#") {
			continue
		}
		number, numberErr := strconv.ParseInt(fields[0], 10, 32)
		key, keyErr := base64.StdEncoding.DecodeString(fields[len(fields)-1])
		if len(fields) != 2 || numberErr != nil || number < 1 || keyErr != nil || len(key) != keySize {
			return nil, fmt.Errorf("line %d is not a master key: expected a positive number and %d bytes in base64", i+1, keySize)
		}
		if int(number) <= keys.lastNumber {
			return nil, fmt.Errorf("line %d: master key %d follows master key %d, but the numbers must ascend", i+1, number, keys.lastNumber)
		}
		fingerprint := sha256.Sum256(append([]byte("session-manager master key "), key...))
		id := MasterID(fmt.Sprintf("%d:%x", number, fingerprint[:8]))
		keys.ids, keys.ciphers[id], keys.lastNumber = append(keys.ids, id), newCipher(key), int(number)
	}
	if len(keys.ids) == 0 {
		return nil, errors.New("the file contains no master key")
	}
	return keys, nil
}

// IDs returns the IDs of the keys, oldest first.
func (m *MasterKeys) IDs() []MasterID {
	if m == nil {
		return nil
	}
	return slices.Clone(m.ids)
}

// Last returns the ID of the newest key.
func (m *MasterKeys) Last() MasterID { return m.ids[len(m.ids)-1] }

// Require returns an error that wraps ErrNoKeyFile or ErrWrongKeyFile if a master key is missing.
func (m *MasterKeys) Require(id MasterID) error {
	_, err := m.cipher(id)
	return err
}

// cipher returns the cipher of a master key, or the error of Require.
func (m *MasterKeys) cipher(id MasterID) (cipher.AEAD, error) {
	if m == nil {
		return nil, fmt.Errorf("%w; pass --store-key-file with the file that has master key %s", ErrNoKeyFile, id)
	}
	if c, ok := m.ciphers[id]; ok {
		return c, nil
	}
	return nil, fmt.Errorf("%w: the database needs master key %s, but --store-key-file has only %s", ErrWrongKeyFile, id, JoinIDs(m.ids))
}

// JoinIDs lists master keys for a message.
func JoinIDs(ids []MasterID) string {
	texts := make([]string, len(ids))
	for i, id := range ids {
		texts[i] = string(id)
	}
	return strings.Join(texts, ", ")
}

// CreateKeyFile creates a key file with one master key, which only its owner can read. It fails with fs.ErrExist if the file exists.
func CreateKeyFile(path string) (*MasterKeys, error) {
	const header = "# Master keys of a session-manager database. Keep a copy apart from the database's backups.\n"
	if err := writeKeyFile(path, os.O_CREATE|os.O_EXCL, header+newKeyLine(1)); err != nil {
		return nil, err
	}
	return ReadKeyFile(path)
}

// AppendKey adds a new master key to a valid key file. It only appends, so a failure can't lose the other keys.
func AppendKey(path string) (*MasterKeys, error) {
	text, keys, err := readKeyFile(path)
	if err != nil {
		return nil, err
	}
	line := newKeyLine(keys.lastNumber + 1)
	if !strings.HasSuffix(text, "\n") {
		line = "\n" + line
	}
	if err := writeKeyFile(path, os.O_APPEND, line); err != nil {
		return nil, err
	}
	return ReadKeyFile(path)
}

// writeKeyFile adds text to a file. If that fails, it removes the incomplete line, which would make the whole file invalid.
func writeKeyFile(path string, flag int, text string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|flag, 0o600)
	if err != nil {
		return err
	}
	info, err := f.Stat()
	if err == nil {
		if _, err = f.WriteString(text); err != nil {
			err = errors.Join(err, f.Truncate(info.Size()))
		}
	}
	return errors.Join(err, f.Sync(), f.Close())
}

func newKeyLine(number int) string {
	return fmt.Sprintf("%d %s\n", number, base64.StdEncoding.EncodeToString(randomBytes(keySize)))
}

func randomBytes(n int) []byte {
	b := make([]byte, n)
	rand.Read(b)
	return b
}

// newCipher returns AES-256-GCM with random nonces. It panics unless key has keySize bytes.
func newCipher(key []byte) cipher.AEAD {
	block, err := aes.NewCipher(key)
	if err != nil {
		panic(err)
	}
	aead, err := cipher.NewGCMWithRandomNonce(block)
	if err != nil {
		panic(err)
	}
	return aead
}
