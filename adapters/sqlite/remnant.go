package sqlite

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/motcua/motcua/engine/store"
)

// emptyWAL merges SQLite's write-ahead log (WAL) into the database, and truncates the log. It is called after personal
// data has been erased, because the log may hold old copies of the data. It fails if a reader keeps an old snapshot
// open for longer than the busy timeout. The copies then remain.
func (s *Store) emptyWAL(ctx context.Context) error {
	if s.isView { // a WAL checkpoint cannot run inside a transaction; Atomically calls emptyWAL after its commit
		return nil
	}

	ctx = context.WithoutCancel(ctx) // finish even if ctx ends, because nobody would retry once the rows are deleted
	release, err := s.lockWriter(ctx)
	if err != nil {
		return err
	}
	defer release()

	var busy, frames, moved int
	result := s.conn.QueryRowContext(ctx, "pragma wal_checkpoint(truncate)")
	if err := result.Scan(&busy, &frames, &moved); err != nil {
		return translate(err)
	}
	if busy != 0 {
		return fmt.Errorf("%w: erased, but an open reader keeps the old bytes in the WAL", store.ErrUnavailable)
	}
	return nil
}

// erasablePages selects the tables whose pages [tx.clearGaps] cleans.
type erasablePages int

const (
	itemPages erasablePages = iota
	itemAndPrivatePages
)

// clearGaps removes traces of erased personal data from the database file, by zeroing the unallocated space in its
// pages. When SQLite moves a row to another page, it may leave a copy in that space, which secure_delete does not
// clear. VACUUM would also remove the copy, but rewrites the whole file.
//
// The pages parameter selects the tables to clean. clearGaps reads all their pages while other writers wait, so call it
// only after a write that may have erased personal data.
func (t *tx) clearGaps(pages erasablePages) error {
	if t.s.isView { // Atomically does this once before it commits, instead of after each erasure
		return nil
	}

	rows, err := t.s.conn.QueryContext(t.ctx, sqlErasablePages, pages == itemAndPrivatePages)
	if err != nil {
		return err
	}
	defer rows.Close()

	// Collect the changed pages and write them afterwards, because the query is still reading the table to which they
	// are written.
	cleared := map[int64][]byte{}
	for rows.Next() {
		var number int64
		var page []byte
		if err := rows.Scan(&number, &page); err != nil {
			return err
		}

		gap := gapOf(page)
		hasRemnant := slices.ContainsFunc(gap, func(b byte) bool { return b != 0 })
		if hasRemnant {
			clear(gap)
			cleared[number] = page
		}
	}
	if err := rows.Err(); err != nil {
		return err
	}

	for number, page := range cleared {
		if _, err := t.exec(sqlSetPage, number, page); err != nil {
			return err
		}
	}
	return nil
}

// gapOf returns the unallocated space of an SQLite b-tree page, which lies between the cell pointers and the cells. The
// result is a subslice of page. It is nil if the page is of another type or is malformed. See
// https://www.sqlite.org/fileformat.html#b_tree_pages.
func gapOf(page []byte) []byte {
	var headerSize int
	switch pageType := page[0]; pageType {
	case 0x02, 0x05: // interior page
		headerSize = 12
	case 0x0a, 0x0d: // leaf page
		headerSize = 8
	default:
		return nil
	}

	cellCount := int(binary.BigEndian.Uint16(page[3:]))
	pointersEnd := headerSize + 2*cellCount
	cellsStart := int(binary.BigEndian.Uint16(page[5:]))
	if pointersEnd > cellsStart || cellsStart > len(page) {
		return nil
	}
	return page[pointersEnd:cellsStart]
}
