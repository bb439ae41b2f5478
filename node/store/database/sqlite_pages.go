package database

import (
	"context"
	"database/sql"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
)

// This file finds the unused bytes of SQLite's pages. https://www.sqlite.org/fileformat2.html describes the format, which is stable.

// maxPages is the number of pages, 128 GiB, below which a page's first byte tells its type. Other pages than those of b-trees begin with
// a page number, whose first byte is then 0 or 1.
const maxPages = 1 << 25

// The first byte of a b-tree page.
const (
	interiorIndexPage = 2
	interiorTablePage = 5
	leafIndexPage     = 10
	leafTablePage     = 13
)

var errPageFormat = errors.New("deleted data can't be wiped from a SQLite file that uses auto_vacuum or reserved bytes, or exceeds 128 GiB")

// layout describes the pages of a file at one moment.
type layout struct {
	pages uint32
	free  map[uint32]int // for each page of the freelist, the number of bytes at its start that are in use
}

// readLayout reads the file's header, and the part of its freelist from page first to page last.
func readLayout(ctx context.Context, tx *sql.Tx, first, last uint32) (layout, error) {
	header, err := readPage(ctx, tx, 1)
	if err != nil {
		return layout{}, err
	}
	l := layout{pages: binary.BigEndian.Uint32(header[28:]), free: make(map[uint32]int)}
	if reserved, autoVacuum := header[20], binary.BigEndian.Uint32(header[52:]); reserved != 0 || autoVacuum != 0 || l.pages >= maxPages {
		return l, errPageFormat
	}
	add := func(page uint32, used int) {
		if first <= page && page <= last {
			l.free[page] = used
		}
	}
	// The freelist is a chain of trunk pages. Each has the number of the next one, a count, and that many numbers of leaf pages.
	remaining := int64(binary.BigEndian.Uint32(header[36:]))
	for trunk := binary.BigEndian.Uint32(header[32:]); trunk != 0; {
		page, err := readPage(ctx, tx, trunk)
		if err != nil {
			return l, err
		}
		leaves := int64(binary.BigEndian.Uint32(page[4:]))
		if remaining -= 1 + leaves; remaining < 0 || 8+4*leaves > int64(len(page)) {
			return l, fmt.Errorf("the freelist of the SQLite file is damaged at page %d", trunk)
		}
		add(trunk, int(8+4*leaves))
		for i := range leaves {
			add(binary.BigEndian.Uint32(page[8+4*i:]), 0)
		}
		trunk = binary.BigEndian.Uint32(page)
	}
	return l, nil
}

func readPage(ctx context.Context, tx *sql.Tx, number uint32) (page []byte, err error) {
	err = tx.QueryRowContext(ctx, "SELECT data FROM sqlite_dbpage WHERE pgno = $1", number).Scan(&page)
	return page, err
}

// clearUnused zeroes the unused bytes of any page but the first, and reports whether that changed the page.
func (l layout) clearUnused(number uint32, page []byte) (changed bool) {
	ranges := unusedInTree(page)
	if used, isFree := l.free[number]; isFree {
		ranges = [][]byte{page[used:]}
	}
	for _, unused := range ranges {
		if slices.ContainsFunc(unused, func(b byte) bool { return b != 0 }) {
			clear(unused)
			changed = true
		}
	}
	return changed
}

// unusedInTree returns the parts of a b-tree page that hold no cell: the gap after the cell pointers, and the free blocks among the
// cells. It returns nil for other pages, and for a page that is inconsistent.
func unusedInTree(page []byte) (unused [][]byte) {
	at := func(offset int) int { return int(binary.BigEndian.Uint16(page[offset:])) }
	var headerSize int
	switch page[0] {
	case leafIndexPage, leafTablePage:
		headerSize = 8
	case interiorIndexPage, interiorTablePage:
		headerSize = 12
	default:
		return nil
	}
	gap, cells := headerSize+2*at(3), at(5)
	if cells == 0 {
		cells = 1 << 16
	}
	if gap > cells || cells > len(page) {
		return nil
	}
	unused = append(unused, page[gap:cells])
	// Free blocks are chained in ascending order. Each begins with the offset of the next one and its own size.
	for block, end := at(1), cells; block != 0; block = at(block) {
		if block < end || block+4 > len(page) {
			return nil
		}
		if end = block + at(block+2); end < block+4 || end > len(page) {
			return nil
		}
		unused = append(unused, page[block+4:end])
	}
	return unused
}
