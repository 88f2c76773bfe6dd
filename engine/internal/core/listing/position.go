package listing

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// position is the sort key of a case in a list.
type position struct {
	at  time.Time // the time to sort by; zero comes last
	log string    // the case's district; see externalSuffix
	id  string
	// isOverdue puts the case before all others. Only ByUrgency sets it.
	isOverdue bool
}

// externalSuffix is appended to the district of an external case, so that external cases sort as a log of their own.
const externalSuffix = "~"

// overduePrefix precedes the time in the cursor of a position that has isOverdue.
const overduePrefix = "o"

func (p position) compare(o position) int {
	switch {
	case p.isOverdue && !o.isOverdue:
		return -1
	case o.isOverdue && !p.isOverdue:
		return 1
	}
	return cmp.Or(presenter.CompareTimes(p.at, o.at), cmp.Compare(p.log, o.log), cmp.Compare(p.id, o.id))
}

// cursor encodes the position, and the order that it belongs to, for Cases.Next.
func (p position) cursor(o view.Order) string {
	at := ""
	if !p.at.IsZero() {
		at = strconv.FormatInt(p.at.UnixMicro(), 10)
	}
	if p.isOverdue {
		at = overduePrefix + at
	}
	return strings.Join([]string{string(o), at, p.log, p.id}, ":")
}

func parseCursor(text string, o view.Order) (p position, ok bool) {
	parts := strings.SplitN(text, ":", 4)
	if len(parts) != 4 || parts[0] != string(o) {
		return p, false
	}
	p.log, p.id = parts[2], parts[3]
	parts[1], p.isOverdue = strings.CutPrefix(parts[1], overduePrefix)
	if parts[1] != "" {
		us, err := strconv.ParseInt(parts[1], 10, 64)
		if err != nil {
			return p, false
		}
		p.at = time.UnixMicro(us).UTC()
	}
	return p, true
}

func (b *builder) compare(x, y position) int {
	if b.descending {
		x, y = y, x
	}
	return x.compare(y)
}

// follows reports whether y comes after x.
func (b *builder) follows(x, y position) bool { return b.compare(x, y) < 0 }

func (b *builder) positionOf(c *view.ListedCase) position {
	p := position{log: c.District, id: c.ID}
	if c.External != nil {
		p.log += externalSuffix
	}
	p.at = [...]time.Time{store.ByOpening: c.Opened, store.ByDue: deref(c.Due), store.ByChange: c.At}[b.order]
	if b.q.Order == view.ByUrgency {
		p.at = c.Deadline(b.At)
		p.isOverdue = c.ResultOverdue
	}
	return p
}

// pageKey translates a cursor into the key after which a district's summaries continue.
func (b *builder) pageKey(after position, district string) *store.PageKey {
	m := store.PageKey{At: after.at}
	if after.log == district {
		m.Case, _ = uuid.Parse(after.id) // a made-up cursor starts anywhere
	} else if after.log > district {
		m.Case = uuid.Max
	}
	return &m
}
