package search

import (
	"encoding/binary"
	"math/bits"
	"slices"
	"sort"

	"session-manager/node/account"
)

// A posting is a big-endian uint32: 23 bits of a term's hash, and then the offset of an event in its block. Another 4 bits of the hash
// choose the bucket. The postings of a bucket are sorted. searchindex.Forget also relies on this format.
const (
	buckets     = 16
	postingSize = 4
	offsetMask  = account.SearchBlockSize - 1
	// anyTerm takes the place of the hash for an event whose text wasn't indexed. Such a posting is in every bucket, and matches any term.
	anyTerm = 0
)

// termHash locates the postings of a term.
type termHash struct {
	bucket int64
	prefix uint32 // the posting for offset 0
}

// hashTerm hashes a term of a text, or the key of a chat. It is FNV-1a, and a multiplication spreads short terms over the high bits.
func hashTerm(term string) termHash {
	h := uint64(14695981039346656037)
	for i := range len(term) {
		h = (h ^ uint64(term[i])) * 1099511628211
	}
	h = (h ^ h>>32) * 0x9e3779b97f4a7c15
	return termHash{bucket: int64(h >> 60), prefix: uint32(h>>28) &^ offsetMask}
}

// postings collects the postings of one block. The zero value is empty.
type postings struct {
	byBucket [buckets][]uint32
	count    int
}

// add records that the event with a sequence number has the given terms.
func (p *postings) add(sequence int64, terms map[termHash]bool) {
	for h := range terms {
		p.byBucket[h.bucket] = append(p.byBucket[h.bucket], h.prefix|uint32(sequence&offsetMask))
	}
	p.count += len(terms)
}

// addUnread makes an event a candidate of every search.
func (p *postings) addUnread(sequence int64) {
	for i := range p.byBucket {
		p.byBucket[i] = append(p.byBucket[i], anyTerm|uint32(sequence&offsetMask))
	}
}

// encode returns the content of each bucket's row.
func (p *postings) encode() [][]byte {
	rows := make([][]byte, buckets)
	for i, list := range p.byBucket {
		slices.Sort(list)
		rows[i] = make([]byte, 0, postingSize*len(list))
		for _, posting := range slices.Compact(list) {
			rows[i] = binary.BigEndian.AppendUint32(rows[i], posting)
		}
	}
	return rows
}

// offsets is a set of offsets in a block.
type offsets [account.SearchBlockSize / 64]uint64

func allOffsets() (all offsets) {
	for i := range all {
		all[i] = ^uint64(0)
	}
	return all
}

// appendSequences appends the sequence numbers that the offsets have in a block.
func (o *offsets) appendSequences(list []int64, block int64) []int64 {
	for i, word := range o {
		for ; word != 0; word &= word - 1 {
			list = append(list, block*account.SearchBlockSize+int64(64*i+bits.TrailingZeros64(word)))
		}
	}
	return list
}

// addMatches adds the offsets that may have a term, given the row of its bucket.
func (o *offsets) addMatches(row []byte, h termHash) {
	n := len(row) / postingSize
	at := func(i int) uint32 { return binary.BigEndian.Uint32(row[i*postingSize:]) }
	for _, prefix := range [...]uint32{anyTerm, h.prefix} {
		for i := sort.Search(n, func(i int) bool { return at(i) >= prefix }); i < n && at(i)&^offsetMask == prefix; i++ {
			offset := at(i) & offsetMask
			o[offset/64] |= 1 << (offset % 64)
		}
	}
}

func (o *offsets) intersect(other *offsets) {
	for i := range o {
		o[i] &= other[i]
	}
}
