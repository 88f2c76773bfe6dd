package listing

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// position is the sort key of a case in a list.
type position struct {
	at  time.Time // the time to sort by; the zero time sorts last
	log string    // the case's district
	id  string
	// isOverdue sorts the case before all cases that are not overdue. It is set only when sorting by urgency.
	isOverdue bool
	// rank sorts the case before all those of a lower rank in a search; see [view.ListedCase.SearchRank].
	rank int
}

// These prefixes are written before the time in a pagination cursor if position.isOverdue or position.rank is set.
const (
	overduePrefix = "o"
	rankPrefix    = "e" // repeated position.rank times
)

func (p position) compare(o position) int {
	switch {
	case p.isOverdue && !o.isOverdue:
		return -1
	case o.isOverdue && !p.isOverdue:
		return 1
	}
	return cmp.Or(presenter.CompareTimes(p.at, o.at), cmp.Compare(p.log, o.log), cmp.Compare(p.id, o.id))
}

// cursor encodes p as a pagination cursor of the form "order:time:district:id", where time is in Unix microseconds. The
// cursor includes the sort order, so that it cannot be used with a different order.
func (p position) cursor(o view.Order) string {
	at := ""
	if !p.at.IsZero() {
		at = strconv.FormatInt(p.at.UnixMicro(), 10)
	}
	if p.isOverdue {
		at = overduePrefix + at
	}
	at = strings.Repeat(rankPrefix, p.rank) + at
	return strings.Join([]string{string(o), at, p.log, p.id}, ":")
}

// parseCursor decodes a pagination cursor that was made by [position.cursor]. The ok result is false if the cursor is
// malformed, or was made for a different sort order.
func parseCursor(text string, order view.Order) (p position, ok bool) {
	parts := strings.SplitN(text, ":", 4)
	if len(parts) != 4 || parts[0] != string(order) {
		return position{}, false
	}

	at := strings.TrimLeft(parts[1], rankPrefix)
	rank := len(parts[1]) - len(at)
	at, isOverdue := strings.CutPrefix(at, overduePrefix)
	p = position{log: parts[2], id: parts[3], isOverdue: isOverdue, rank: rank}
	if at == "" {
		return p, true
	}

	micros, err := strconv.ParseInt(at, 10, 64)
	if err != nil {
		return p, false
	}
	p.at = time.UnixMicro(micros).UTC()
	return p, true
}

// compare compares two sort keys, taking into account whether the list is in descending order.
func (b *builder) compare(x, y position) int {
	switch {
	case x.rank != y.rank:
		return cmp.Compare(y.rank, x.rank)
	case b.descending:
		return y.compare(x)
	}
	return x.compare(y)
}

// follows reports whether y comes after x in the list.
func (b *builder) follows(x, y position) bool { return b.compare(x, y) < 0 }

// positionOf returns the sort key of a loaded case under the query's sort order.
func (b *builder) positionOf(c *view.ListedCase) position {
	p := position{log: c.District, id: c.ID}
	switch {
	case b.query.Order == view.ByUrgency:
		p.at = c.MostUrgentDue()
		p.isOverdue = c.Result.Overdue
	case b.order == store.ByOpening:
		p.at = c.Opened
	case b.order == store.ByDue:
		p.at = presenter.Deref(c.EarliestDue)
	case b.order == store.ByChange:
		p.at = c.At
	}
	return p
}

// pageKey converts a pagination cursor into the store's key for resuming one district's case summaries. A list can
// merge several districts, so the cursor may point to a case in a different district.
func (b *builder) pageKey(after position, district string) *store.PageKey {
	// Cases with the same time sort by district, and then by id. So at the cursor's time, all cases of an earlier
	// district come before the cursor, and all cases of a later district come after it.
	key := store.PageKey{At: after.at}
	switch {
	case district == after.log:
		key.Case, _ = uuid.Parse(after.id) // a forged cursor only changes where the list starts
	case district < after.log:
		key.Case = uuid.Max
	}
	return &key
}
