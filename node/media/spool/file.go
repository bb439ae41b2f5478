package spool

import (
	"io"
	"os"
	"sync"

	"session-manager/node/lib/fair"
)

// block is the buffer of a small file. Most pictures, voice notes and stickers fit into one.
type block [256 << 10]byte

// maxBlocks is how many files a spool keeps in memory at a time. Further files start on disk.
const maxBlocks = 64

var freeBlocks = sync.Pool{New: func() any { return new(block) }}

// File is a temporary file that reserves space as it grows. Only one goroutine may write to it.
type File struct {
	spool     *Spool
	holder    fair.Holder
	reserved  int64
	allowance int64 // see AllowTotal

	mu     sync.RWMutex // guards the fields below; an abandoned upload may still be reading when the file is closed
	size   int64
	memory *block   // nil if the file is on disk
	disk   *os.File // nil if the file is in memory or closed
}

// reserveStep is how many bytes are reserved at a time.
const reserveStep = 1 << 20

// Open returns an empty file. Its space counts against the shares of h.
func (s *Spool) Open(h fair.Holder) (*File, error) {
	if !s.blocks.TryAcquire(h, 1) {
		return s.OpenOnDisk(h)
	}
	return &File{spool: s, holder: h, memory: freeBlocks.Get().(*block)}, nil
}

// OpenOnDisk is like Open, for a file that is shared with another process.
func (s *Spool) OpenOnDisk(h fair.Holder) (*File, error) {
	f := &File{spool: s, holder: h}
	return f, f.create()
}

// AllowTotal lets the file exceed its holder's share while all of the holder's files take no more than about n bytes. A file and its copy
// then fit into a spool of twice the file's size.
func (f *File) AllowTotal(n int64) { f.allowance = n + 2*reserveStep } // both files are rounded up

// Disk returns the underlying file of a File from OpenOnDisk. After another process has written to it, call Refresh.
func (f *File) Disk() *os.File { return f.disk }

// Refresh updates the size of a File from OpenOnDisk, and reserves the space for it. It fails with ErrFull if there isn't enough.
func (f *File) Refresh() error {
	info, err := f.disk.Stat()
	if err != nil {
		return err
	}
	f.mu.Lock()
	f.size = info.Size()
	f.mu.Unlock()
	return f.reserveUpTo(info.Size())
}

func (f *File) reserveUpTo(end int64) error {
	for end > f.reserved {
		if !f.spool.space.TryAcquireUpTo(f.holder, reserveStep, f.allowance) {
			return ErrFull
		}
		f.reserved += reserveStep
	}
	return nil
}

// create creates the file on disk.
func (f *File) create() (err error) {
	if f.disk, err = f.spool.createUnlinked(); err != nil {
		return f.spool.DiskFailure(err)
	}
	return nil
}

func (s *Spool) createUnlinked() (*os.File, error) {
	disk, err := os.CreateTemp(s.dir, "media-*")
	if err != nil {
		return nil, err
	}
	if err := os.Remove(disk.Name()); err != nil {
		_ = disk.Close()
		return nil, err
	}
	return disk, nil
}

// releaseMemory returns the file's block to the pool.
func (f *File) releaseMemory() {
	if f.memory != nil {
		freeBlocks.Put(f.memory)
		f.memory = nil
		f.spool.blocks.Release(f.holder, 1)
	}
}

// Write appends b. Any error wraps ErrFull.
func (f *File) Write(b []byte) (int, error) { return f.WriteAt(b, f.size) }

// WriteAt writes b at an offset. Any error wraps ErrFull.
func (f *File) WriteAt(b []byte, offset int64) (int, error) {
	end := offset + int64(len(b))
	if err := f.reserveUpTo(end); err != nil {
		return 0, err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.memory != nil && end <= int64(len(f.memory)) {
		if offset > f.size {
			clear(f.memory[f.size:offset]) // the block may hold another file's data
		}
		f.size = max(f.size, end)
		return copy(f.memory[offset:], b), nil
	}
	if f.memory != nil {
		if err := f.moveToDisk(); err != nil {
			return 0, err
		}
	}
	n, err := f.disk.WriteAt(b, offset)
	f.size = max(f.size, offset+int64(n))
	if err != nil {
		err = f.spool.DiskFailure(err)
	}
	return n, err
}

func (f *File) moveToDisk() error {
	if err := f.create(); err != nil {
		return err
	}
	if _, err := f.disk.Write(f.memory[:f.size]); err != nil {
		return f.spool.DiskFailure(err)
	}
	f.releaseMemory()
	return nil
}

// ReadAt implements io.ReaderAt.
func (f *File) ReadAt(b []byte, offset int64) (int, error) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	switch {
	case f.disk != nil:
		return f.disk.ReadAt(b, offset)
	case f.memory == nil:
		return 0, os.ErrClosed
	case offset >= f.size:
		return 0, io.EOF
	}
	n := copy(b, f.memory[offset:f.size])
	if n < len(b) {
		return n, io.EOF
	}
	return n, nil
}

// Size returns the size of the file in bytes.
func (f *File) Size() int64 { return f.size }

// Truncate shortens the file. Its space stays reserved.
func (f *File) Truncate(size int64) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.size = min(f.size, size)
	if f.disk == nil {
		return nil
	}
	return f.disk.Truncate(size)
}

// Close deletes the file and releases its space.
func (f *File) Close() error {
	f.spool.space.Release(f.holder, f.reserved)
	f.reserved = 0
	f.mu.Lock()
	defer f.mu.Unlock()
	f.releaseMemory()
	if f.disk == nil {
		return nil
	}
	err := f.disk.Close()
	f.disk = nil
	return err
}
