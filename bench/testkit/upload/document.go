// Package upload generates documents, sends them with POST /send, and checks that they arrive on the phones. It shares
// the machine with the nodes being measured, so it is cheap: documents differ only in their last bytes, and are
// streamed from one block of memory.
package upload

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"hash"
	"io"
	"math/rand/v2"
	"slices"
)

const (
	// blockSize is a multiple of 3, so that the base64 encoding of repeated blocks also repeats.
	blockSize = 48 << 10
	// suffixSize is the minimum number of final bytes that are unique to a document. There may be up to 2 more.
	suffixSize = sha256.Size
)

// Generator generates documents of one size.
type Generator struct {
	shared         int64  // length of the prefix that all documents share; a multiple of 3
	suffixLen      int    // length of the unique suffix
	block, encoded []byte // the block that the prefix repeats, and its base64 encoding
	sum            hash.Cloner
}

// NewGenerator returns a generator of documents with the given size in bytes. The minimum size is 32.
func NewGenerator(size int64) *Generator {
	size = max(size, suffixSize)
	m := &Generator{shared: (size - suffixSize) / 3 * 3, block: make([]byte, blockSize)}
	m.suffixLen = int(size - m.shared)
	_, _ = rand.NewChaCha8([32]byte{}).Read(m.block)
	m.encoded = base64.StdEncoding.AppendEncode(nil, m.block)
	sum := sha256.New()
	_, _ = io.Copy(sum, &repeatReader{block: m.block, left: m.shared})
	m.sum = sum.(hash.Cloner)
	return m
}

// Size returns the size of each document in bytes.
func (m *Generator) Size() int64 { return m.shared + int64(m.suffixLen) }

// Document is a file whose content is unique to its name.
type Document struct {
	Name   string
	SHA256 string // hexadecimal

	generator *Generator
	suffix    []byte // the unique last bytes
}

// Document returns the document with the given name.
func (m *Generator) Document(name string) Document {
	suffix := make([]byte, m.suffixLen)
	id := sha256.Sum256([]byte(name))
	copy(suffix, id[:])
	sum, err := m.sum.Clone()
	if err != nil {
		panic(err) // cloning SHA-256 never fails
	}
	all := sum.(hash.Hash)
	all.Write(suffix)
	return Document{Name: name, SHA256: hex.EncodeToString(all.Sum(nil)), generator: m, suffix: suffix}
}

// Bytes returns the content of the document. It reuses buffer, which must be nil or hold another document of the same
// generator.
func (d Document) Bytes(buffer []byte) []byte {
	if size := int(d.generator.Size()); len(buffer) != size {
		buffer = slices.Grow(buffer[:0], size)[:size]
		_, _ = io.ReadFull(&repeatReader{block: d.generator.block, left: d.generator.shared}, buffer[:d.generator.shared])
	}
	copy(buffer[d.generator.shared:], d.suffix)
	return buffer
}

// repeatReader repeats a block until it has returned a given number of bytes.
type repeatReader struct {
	block  []byte
	offset int
	left   int64
}

func (r *repeatReader) Read(b []byte) (int, error) {
	if r.left == 0 {
		return 0, io.EOF
	}
	n := copy(b[:min(int64(len(b)), r.left)], r.block[r.offset:])
	r.offset = (r.offset + n) % len(r.block)
	r.left -= int64(n)
	return n, nil
}
