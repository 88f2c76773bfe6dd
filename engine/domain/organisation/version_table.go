package organisation

import (
	"slices"
)

// versionTable maps the name of each procedure that a district runs to its version.
//
// A district may run thousands of procedures, and every change of version creates a new immutable [View]. To avoid
// copying all rows each time, the rows are split in two. Views share the first, large table. A change copies only the
// second, which holds the latest changes.
type versionTable struct {
	settled table[int]
	recent  table[int] // overrides settled
}

// maxRecentVersions is the most rows that versionTable.recent may keep before they are merged into
// versionTable.settled.
const maxRecentVersions = 128

// dropped is stored in versionTable.recent, in place of a version, to mark a procedure as removed.
const dropped = -1

// find returns the version of the named procedure. It returns 0 and false if the district does not run the procedure.
func (t *versionTable) find(name string) (int, bool) {
	version := findRow(t.recent, "", name)
	if version == nil {
		version = findRow(t.settled, "", name)
	}
	if version == nil || *version == dropped {
		return 0, false
	}
	return *version, true
}

// apply records which version of the named procedure the district runs. The body is the version as a JSON number. An
// empty body removes the procedure; if the procedure is not in the table, apply returns errNoFact.
//
// Because apply modifies t.recent in place, the caller must first copy it if another [View] shares it.
func (t *versionTable) apply(name, body string) error {
	if body != "" {
		return applyRow(&t.recent, "", name, body)
	}
	if _, exists := t.find(name); !exists {
		return errNoFact
	}
	putRow(&t.recent, "", name, dropped)
	return nil
}

// settle merges t.recent into a new t.settled once t.recent has grown large. This keeps updates cheap, because each
// update must copy t.recent, whereas t.settled is shared between copies of the table. Call settle after applying a
// batch of changes.
func (t *versionTable) settle() {
	if len(t.recent) > min(maxRecentVersions, len(t.settled)) {
		*t = versionTable{settled: t.rows()}
	}
}

// rows returns the version of each procedure that the district runs, by applying the changes in t.recent to a copy of
// t.settled. The caller must not modify the result, which may be shared.
func (t *versionTable) rows() table[int] {
	if len(t.recent) == 0 {
		return t.settled
	}

	all := t.settled
	unshareRows(&all, len(t.recent))
	for _, r := range t.recent {
		putRow(&all, "", r.name, r.value)
	}
	return slices.DeleteFunc(all, func(r row[int]) bool { return r.value == dropped })
}
