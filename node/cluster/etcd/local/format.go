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

	compactionScheduled = []byte("scheduledCompactRev")
	compactionDone      = []byte("finishedCompactRev")
	consistentIndex     = []byte("consistent_index") // the last log entry that was applied to the database
	storageVersion      = []byte("storageVersion")
)

// position orders changes by revision, and by their index within it.
type position struct{ revision, sub int64 }

// positionSize is the size of two numbers with a "_" between them. Deletions have a "t" after that.
const positionSize = 8 + 1 + 8

func (p position) bytes() []byte {
	b := binary.BigEndian.AppendUint64(make([]byte, 0, positionSize), uint64(p.revision))
	return binary.BigEndian.AppendUint64(append(b, '_'), uint64(p.sub))
}

func parsePosition(b []byte) (p position, deleted bool, err error) {
	deleted = len(b) == positionSize+1 && b[positionSize] == 't'
	if len(b) != positionSize && !deleted || b[8] != '_' {
		return position{}, false, fmt.Errorf("invalid revision %x", b)
	}
	return position{int64(binary.BigEndian.Uint64(b)), int64(binary.BigEndian.Uint64(b[9:]))}, deleted, nil
}
