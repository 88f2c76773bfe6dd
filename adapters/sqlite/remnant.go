package sqlite

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/motcua/motcua/engine/store"
)

// emptyWAL checkpoints and truncates the WAL, which may hold older copies of erased rows. It fails if a reader holds an
// old snapshot for longer than the busy timeout; those copies then remain.
func (s *Store) emptyWAL(ctx context.Context) error {
	if s.isView { // a checkpoint cannot run within the view's transaction; Atomically does it after the commit
		return nil
	}

	ctx = context.WithoutCancel(ctx) // the rows are gone, so nobody would try again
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

// erasablePages selects the tables in whose pages clearGaps works.
type erasablePages int

const (
	itemPages erasablePages = iota
	itemAndPrivatePages
)

// clearGaps overwrites with zeros the unallocated space in the pages of the items, and optionally in those of
// the private values. When SQLite moves a row to another page, it may leave a copy there that secure_delete does not
// reach. VACUUM would remove that too, but rewrites the whole file.
//
// It reads all those pages while nobody else can write, so it is only for writes that may have erased personal data.
func (t *tx) clearGaps(pages erasablePages) error {
	if t.s.isView { // Atomically does it once before it commits, instead of after each erasure
		return nil
	}

	rows, err := t.s.conn.QueryContext(t.ctx, sqlErasablePages, pages == itemAndPrivatePages)
	if err != nil {
		return err
	}
	defer rows.Close()

	// Only the pages that change are kept, and they are written after the scan, which reads the same table.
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

// gapOf returns the unallocated space of a b-tree page, between its cell pointers and its cells, or nil for any other
// page. The layout is that of https://www.sqlite.org/fileformat.html#b_tree_pages.
func gapOf(page []byte) []byte {
	var headerSize int
	switch pageType := page[0]; pageType {
	case 0x02, 0x05: // interior
		headerSize = 12
	case 0x0a, 0x0d: // leaf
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
