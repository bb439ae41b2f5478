package local

import (
	"encoding/binary"
	"fmt"
)

// Names of buckets and keys in etcd's database.
var (
	keyBucket   = []byte("key")
	leaseBucket = []byte("lease")
	metaBucket  = []byte("meta")

	compactionBegun = []byte("scheduledCompactRev")
	compactionDone  = []byte("finishedCompactRev")
	consistentIndex = []byte("consistent_index") // the last log entry that was applied to the database
	storageVersion  = []byte("storageVersion")
)

// place orders changes: by revision, and by their index within it.
type place struct{ revision, sub int64 }

// placeSize is the size of two numbers with a "_" between them. Deletions have a "t" after that.
const placeSize = 8 + 1 + 8

func (p place) bytes() []byte {
	b := binary.BigEndian.AppendUint64(make([]byte, 0, placeSize), uint64(p.revision))
	return binary.BigEndian.AppendUint64(append(b, '_'), uint64(p.sub))
}

func parsePlace(b []byte) (p place, deleted bool, err error) {
	deleted = len(b) == placeSize+1 && b[placeSize] == 't'
	if len(b) != placeSize && !deleted || b[8] != '_' {
		return place{}, false, fmt.Errorf("%x is no revision", b)
	}
	return place{int64(binary.BigEndian.Uint64(b)), int64(binary.BigEndian.Uint64(b[9:]))}, deleted, nil
}
