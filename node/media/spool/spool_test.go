package spool

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"testing"

	"session-manager/node/lib/fair"
)

// A file has no directory entry, and its space is released once, however often it is closed.
func TestCloseReleasesSpace(t *testing.T) {
	dir := t.TempDir()
	s := New(dir, 8*reserveStep)
	f, err := s.Open(fair.Holder{Account: 51})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.Write([]byte("abc")); err != nil {
		t.Fatal(err)
	}
	_, _ = f.Write([]byte("def"))
	if b, err := io.ReadAll(io.NewSectionReader(f, 0, f.Size())); string(b) != "abcdef" || err != nil {
		t.Errorf("%q, %v", b, err)
	}
	if err := f.Truncate(0); err != nil || f.Size() != 0 {
		t.Errorf("%d bytes are left: %v", f.Size(), err)
	}
	if entries, _ := os.ReadDir(dir); len(entries) > 0 || s.Reserved() != reserveStep {
		t.Errorf("directory has %v, %d bytes reserved", entries, s.Reserved())
	}
	_, _ = f.Close(), f.Close()
	if s.Reserved() != 0 {
		t.Errorf("%d bytes still reserved after Close", s.Reserved())
	}
}

// One account leaves a quarter of the space to the others, and the total never exceeds the limit.
func TestSpaceIsBounded(t *testing.T) {
	s := New(t.TempDir(), 8*reserveStep)
	write := func(account int64) (n int, err error) {
		f, err := s.Open(fair.Holder{Account: account})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = f.Close() })
		for ; err == nil; n++ {
			_, err = f.Write(make([]byte, reserveStep))
		}
		return n - 1, err
	}
	for _, c := range []struct {
		account int64
		want    int
	}{{51, 6}, {52, 1}, {53, 1}, {54, 0}} {
		if n, err := write(c.account); n != c.want || !errors.Is(err, ErrFull) {
			t.Errorf("account %d wrote %d chunks, want %d: %v", c.account, n, c.want, err)
		}
	}
}

func TestFileAndItsCopyMayFillTheSpool(t *testing.T) {
	s, content := New(t.TempDir(), 8*reserveStep), make([]byte, 4*reserveStep-100)
	for _, allowance := range []int64{0, 2 * int64(len(content))} {
		f, err := s.Open(fair.Holder{Key: "shop", Account: 51})
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		f.AllowTotal(allowance)
		if _, err := f.Write(content); err != nil {
			t.Error(err)
		}
	}
}

func TestMissingDirectory(t *testing.T) {
	f, err := New(t.TempDir()+"/none", 2*reserveStep).Open(fair.Holder{})
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := f.Write(make([]byte, len(block{})+1)); !errors.Is(err, ErrFull) {
		t.Error(err)
	}
}

// A file reads the same in memory, on disk, and after moving to disk.
func TestLargeFilesMoveToDisk(t *testing.T) {
	s := New(t.TempDir(), 1000*reserveStep)
	open := func() *File {
		f, err := s.Open(fair.Holder{})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = f.Close() })
		return f
	}
	whole := make([]byte, len(block{})*3)
	_, _ = rand.NewChaCha8([32]byte{}).Read(whole)
	grow := func(f *File) {
		for _, size := range []int{100, len(block{}), len(block{}) + 1, len(whole)} {
			if _, err := f.Write(whole[f.Size():size]); err != nil {
				t.Fatal(err)
			}
			for _, from := range []int{0, size / 2, size - 1} {
				got, err := io.ReadAll(io.NewSectionReader(f, int64(from), int64(size)))
				if err != nil || !bytes.Equal(got, whole[from:size]) {
					t.Errorf("read %d bytes at offset %d of %d: %v", len(got), from, size, err)
				}
			}
		}
	}
	grow(open())
	for range maxBlocks {
		if f := open(); f.disk != nil {
			t.Fatal("a small file is on the disk")
		}
	}
	f := open()
	if f.disk == nil {
		t.Fatalf("more than %d files are in memory", maxBlocks)
	}
	grow(f)
}

// A closed file can't be read, because its memory may belong to another file. Unwritten bytes are zero.
func TestMemoryIsNotShared(t *testing.T) {
	s := New(t.TempDir(), 10*reserveStep)
	f, err := s.Open(fair.Holder{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.Write([]byte("secret of 51")); err != nil {
		t.Fatal(err)
	}
	_ = f.Truncate(1)
	if _, err := f.WriteAt([]byte("."), 5); err != nil {
		t.Fatal(err)
	}
	b := make([]byte, 6)
	if _, err := f.ReadAt(b, 0); err != nil || string(b) != "s\x00\x00\x00\x00." {
		t.Errorf("%q, %v", b, err)
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	if n, err := f.ReadAt(b, 0); n != 0 || !errors.Is(err, os.ErrClosed) {
		t.Errorf("%d bytes of a closed file, %v", n, err)
	}
	if s.blocks.InUse() > 0 {
		t.Errorf("%d blocks are in use", s.blocks.InUse())
	}
}
