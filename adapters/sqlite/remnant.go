package sqlite

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/motcua/motcua/engine/store"
)

// emptyWAL checkpoints and truncates the WAL, which holds older copies of erased rows. It fails if a reader holds an
// old snapshot for longer than the busy timeout; those copies then stay until the next checkpoint.
func (s *Store) emptyWAL(ctx context.Context) error {
	if s.isView { // Atomically does it in the end
		return nil
	}
	ctx = context.WithoutCancel(ctx) // the rows are gone, so nobody would try again
	release, err := s.lockWriter(ctx)
	if err != nil {
		return err
	}
	defer release()
	var busy, frames, moved int
	if err := s.conn.QueryRowContext(ctx, "pragma wal_checkpoint(truncate)").Scan(&busy, &frames, &moved); err != nil {
		return translate(err)
	}
	if busy != 0 {
		return fmt.Errorf("%w: erased, but an open reader keeps the old bytes in the WAL", store.ErrUnavailable)
	}
	return nil
}

// clearGaps overwrites with zeros the unallocated space in the pages of the items and, with isPrivateToo, in those of
// the private values. When SQLite moves a row to another page, it may leave a copy there that secure_delete does not
// reach. VACUUM would remove that too, but rewrites the whole file.
//
// It reads all those pages while nobody else can write, so it is only for erasures of personal data.
func (t *tx) clearGaps(isPrivateToo bool) error {
	if t.s.isView { // Atomically does it in the end
		return nil
	}
	rows, err := t.s.conn.QueryContext(t.ctx, sqlErasablePages, isPrivateToo)
	if err != nil {
		return err
	}
	defer rows.Close()
	cleared := map[int64][]byte{}
	for rows.Next() {
		var number int64
		var page []byte
		if err := rows.Scan(&number, &page); err != nil {
			return err
		}
		if gap := gapOf(page); slices.ContainsFunc(gap, func(b byte) bool { return b != 0 }) {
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
	var header int
	switch page[0] {
	case 0x02, 0x05: // interior
		header = 12
	case 0x0a, 0x0d: // leaf
		header = 8
	default:
		return nil
	}
	from := header + 2*int(binary.BigEndian.Uint16(page[3:]))
	to := int(binary.BigEndian.Uint16(page[5:]))
	if from > to || to > len(page) {
		return nil
	}
	return page[from:to]
}
