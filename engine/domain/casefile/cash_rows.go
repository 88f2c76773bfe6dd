package casefile

import "slices"

// cashRows is an immutable list of the rows of a cash book, the latest first. Copies of a case share it, and a change
// copies only the rows from the latest to the one that changes. The nil list is empty.
type cashRows struct {
	row     Payment
	index   int // the number of earlier rows
	earlier *cashRows
}

func (r *cashRows) len() int {
	if r == nil {
		return 0
	}
	return r.index + 1
}

// with returns r followed by row.
func (r *cashRows) with(row Payment) *cashRows { return &cashRows{row, r.len(), r} }

// backward yields each row with its index, the latest first.
func (r *cashRows) backward(yield func(int, Payment) bool) {
	for r != nil && yield(r.index, r.row) {
		r = r.earlier
	}
}

// oldestFirst returns a copy of the rows in the order of their entry.
func (r *cashRows) oldestFirst() []Payment {
	rows := make([]Payment, r.len())
	for i, row := range r.backward {
		rows[i] = row
	}
	return rows
}

// changed returns r with each row replaced by the result of change, which is called for the latest row first.
func (r *cashRows) changed(change func(index int, row Payment) Payment) *cashRows {
	var oldest *cashRows // the oldest row that changes
	rows := map[int]Payment{}
	for at := r; at != nil; at = at.earlier {
		if row := change(at.index, at.row); row != at.row {
			oldest, rows[at.index] = at, row
		}
	}
	if oldest == nil {
		return r
	}

	var later []Payment
	for at := r; at != oldest.earlier; at = at.earlier {
		row, isChanged := rows[at.index]
		if !isChanged {
			row = at.row
		}
		later = append(later, row)
	}
	result := oldest.earlier
	for _, row := range slices.Backward(later) {
		result = result.with(row)
	}
	return result
}
