package sqlite

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/motcua/motcua/engine/store"
)

// removeRemnants removes the copies of erased rows that secure_delete does not reach: those in unused parts of pages,
// and those in the WAL. It fails if a reader holds an old snapshot for longer than the busy timeout; the copies in the
// WAL then stay until the next checkpoint.
func (s *Store) removeRemnants(ctx context.Context) error {
	if s.isView { // Atomically does it in the end
		return nil
	}
	ctx = context.WithoutCancel(ctx) // the rows are gone, so nobody would try again
	if err := s.write(ctx, func(t *tx) error { return s.clearGaps(ctx, t) }); err != nil {
		return err
	}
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

// sqlErasablePages selects the b-tree pages of the tables that hold personal data, and of their indexes.
const sqlErasablePages = `select p.pgno, p.data from sqlite_schema s cross join dbstat d cross join sqlite_dbpage p
	where s.tbl_name in ('private', 'note') and d.name = s.name and d.pagetype <> 'overflow' and p.pgno = d.pageno`

// clearGaps overwrites the unallocated space of those pages with zeros. When SQLite moves a row to another page, it may
// leave a copy there. VACUUM would remove that too, but rewrites the whole file while nobody else can write.
func (s *Store) clearGaps(ctx context.Context, t *tx) error {
	rows, err := s.conn.QueryContext(ctx, sqlErasablePages)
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
		if _, err := t.exec("update sqlite_dbpage set data = ? where pgno = ?", page, number); err != nil {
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
	from, to := header+2*int(binary.BigEndian.Uint16(page[3:])), int(binary.BigEndian.Uint16(page[5:]))
	if from > to || to > len(page) {
		return nil
	}
	return page[from:to]
}
