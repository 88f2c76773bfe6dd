package engine

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// listPosition is that of a case in a list.
type listPosition struct {
	at  time.Time // by which it is ordered; none comes last
	log string    // where the case lies; see watchedSuffix
	id  string
}

// watchedSuffix stands behind a district for the watched dossiers there: in a list they are a
// log of their own.
const watchedSuffix = "~"

func (p listPosition) compare(o listPosition) int {
	return cmp.Or(compareTimes(p.at, o.at), cmp.Compare(p.log, o.log), cmp.Compare(p.id, o.id))
}

// compareTimes orders instants, with the zero time last.
func compareTimes(a, b time.Time) int {
	if a.IsZero() != b.IsZero() {
		return b.Compare(a)
	}
	return a.Compare(b)
}

// cursor is the place as text, which names the order that it belongs to.
func (p listPosition) cursor(o Order) string {
	at := ""
	if !p.at.IsZero() {
		at = strconv.FormatInt(p.at.UnixMicro(), 10)
	}
	return strings.Join([]string{string(o), at, p.log, p.id}, ":")
}

func parseCursor(text string, o Order) (p listPosition, ok bool) {
	parts := strings.SplitN(text, ":", 4)
	if len(parts) != 4 || parts[0] != string(o) {
		return p, false
	}
	p.log, p.id = parts[2], parts[3]
	if parts[1] != "" {
		us, err := strconv.ParseInt(parts[1], 10, 64)
		if err != nil {
			return p, false
		}
		p.at = time.UnixMicro(us).UTC()
	}
	return p, true
}

// listItem is a case in a list. Of one that is not read yet only the place is known. What
// can be done next is told of those alone that a page shows.
type listItem struct {
	listPosition
	view           *Case
	workload       *workload      // among whose work it may be
	state          *casefile.Case // nil for watched dossiers
	machine        *procedure.Machine
	needsTextCheck bool // it is still to be seen whether the text finds it
}

// lister puts a list together: of cases that were read already, and of summaries, which
// say where each other case stands.
type lister struct {
	*Engine
	q            *Query
	now          time.Time
	after        *listPosition
	order        store.Order
	descending   bool
	logCount     int               // how many are read together
	search       store.SearchTerms // what a text says
	directBudget int               // cases that it may still find without their summaries
	loaded       []listItem
	streams      []*summaryStream
}

// list yields the cases that match, in order, until the caller has enough.
func (e *Engine) list(ctx context.Context, q *Query, yield func(listPosition, Case) bool) error {
	l := lister{Engine: e, q: q}
	if err := l.parseQuery(); err != nil {
		return err
	}
	if q.Mine != "" && q.District == "" {
		if err := e.ResolveOfficer(ctx, &q.District, &q.Mine); err != nil {
			return err
		}
	}
	logs, err := e.Logs(ctx, q.District)
	if err == nil {
		l.now, err = e.Now(ctx)
	}
	if err != nil {
		return err
	}
	l.logCount = len(logs)
	gather := l.collectAll
	switch {
	case q.Mine != "":
		gather = l.collectWork
	case q.Text != "":
		gather, l.search, l.directBudget = l.collectByText, parseSearch(l.q.Text), pageSize
	}
	for _, log := range logs {
		if err := gather(ctx, log); err != nil {
			return err
		}
	}
	here := &organisations{engine: e, ctx: ctx}
	if q.Mine != "" && len(l.loaded)+len(l.streams) == 0 && !slices.ContainsFunc(logs, func(log string) bool { return here.hasOfficer(log, q.Mine) }) {
		return newError(ErrNotFound, "không có công chức «"+q.Mine+"»", "no officer «"+q.Mine+"»").
			withHint("xem district show", "see district show")
	}
	l.loaded = slices.DeleteFunc(l.loaded, func(x listItem) bool {
		return !q.matches(x.view) || l.after != nil && !l.follows(*l.after, x.listPosition)
	})
	slices.SortFunc(l.loaded, func(a, b listItem) int { return l.compare(a.listPosition, b.listPosition) })
	return l.merge(ctx, yield)
}

// parseQuery reads the order and the cursor.
func (l *lister) parseQuery() error {
	if l.q.Order == "" {
		switch {
		case l.q.Mine != "":
			l.q.Order = ByDue
		case l.q.Text != "":
			l.q.Order = "-" + ByOpening
		default:
			l.q.Order = ByOpening
		}
	}
	by, latest := strings.CutPrefix(string(l.q.Order), "-")
	at := slices.Index(Orders[:3], Order(by))
	if at < 0 {
		return newError(ErrInvalid, "không có thứ tự «"+string(l.q.Order)+"»", "no order «"+string(l.q.Order)+"»").
			withHint("chọn opened, due hoặc changed; thêm - để đảo ngược",
				"choose opened, due or changed, with - before it for the latest first")
	}
	l.order, l.descending = [...]store.Order{store.ByOpening, store.ByDue, store.ByChange}[at], latest
	if l.q.Open && l.q.Ended {
		return newError(ErrInvalid,
			"hồ sơ đang giải quyết thì chưa kết thúc: chọn một trong hai", "no case is open and has ended: choose one of the two")
	}
	if !l.q.WaitsFor.Valid() {
		return newError(ErrInvalid, "không hồ sơ nào chờ «"+string(l.q.WaitsFor)+"»", "no case waits for «"+string(l.q.WaitsFor)+"»").
			withHint("chọn applicant, agency, child hoặc date", "choose applicant, agency, child or date")
	}
	if o := l.q.Outcome; o != OutcomeEnded && o != OutcomeUnlisted && !procedure.Outcome(o).Valid() {
		return newError(ErrInvalid, "không có kết quả «"+o+"»", "no outcome «"+o+"»").
			withHint("chọn done, refused, withdrawn, lapsed, transferred hoặc cancelled; của hồ sơ theo dõi: ended, unlisted",
				"choose done, refused, withdrawn, lapsed, transferred or cancelled; of watched dossiers ended or unlisted")
	}
	if l.q.Limit < 0 {
		return newError(ErrInvalid, "số hồ sơ nhiều nhất không được âm", "the most cases cannot be fewer than none").
			withHint("0: tất cả", "0: all")
	}
	if l.q.After == "" {
		return nil
	}
	after, ok := parseCursor(l.q.After, l.q.Order)
	if l.after = &after; !ok {
		return newError(ErrInvalid, "«"+l.q.After+"» không nối tiếp danh sách này", "«"+l.q.After+"» does not go on this list").
			withHint("lấy next của trang trước, giữ nguyên thứ tự", "take next of the page before, in the same order")
	}
	return nil
}

func (l *lister) compare(a, b listPosition) int {
	if l.descending {
		a, b = b, a
	}
	return a.compare(b)
}

func (l *lister) follows(a, b listPosition) bool { return l.compare(a, b) < 0 }

// positionOf is where a case stands.
func (l *lister) positionOf(c *Case) listPosition {
	p := listPosition{log: c.District, id: c.ID}
	if c.Watched != nil {
		p.log += watchedSuffix
	}
	p.at = [...]time.Time{store.ByOpening: c.Opened, store.ByDue: c.Earliest, store.ByChange: c.At}[l.order]
	return p
}

// addCases takes cases that were read.
func (l *lister) addCases(all ...Case) {
	for i := range all {
		l.add(listItem{view: &all[i]})
	}
}

// collectAll gathers the cases of a district. Summaries say which may match; of cases that
// changed since they were kept, and for good, the case itself does.
func (l *lister) collectAll(ctx context.Context, district string) error {
	if !l.q.Own {
		watched, err := l.WatchedCases(ctx, district, time.Time{})
		if l.addCases(watched...); err != nil || l.q.Watched {
			return err
		}
	}
	return l.collectFromSummaries(ctx, district)
}

// collectFromSummaries gathers the cases of a district, or those that are sought, by their summaries.
func (l *lister) collectFromSummaries(ctx context.Context, district string) error {
	if err := l.projectDistrict(ctx, district); err != nil {
		return err
	}
	changed, err := l.node.Unsummarised(ctx, district)
	if err != nil {
		return wrap(err)
	}
	s := l.addStream(district, setOf(changed))
	if l.order == store.ByDue && s.Status == store.AnyStatus { // ended cases come last, and are found apart
		ended := *s
		s.Status, ended.Status = store.Open, store.Ended
		l.streams = append(l.streams, &ended)
	}
	unsure := l.search != store.SearchTerms{}
	if unsure && len(changed) > pageSize { // nobody summarises here, or it is about the past
		ids, err := l.searchIDs(ctx, district, math.MaxInt32)
		if err != nil {
			return err
		}
		found := setOf(ids)
		changed, unsure = slices.DeleteFunc(changed, func(id uuid.UUID) bool { return !found[id] }), false
	}
	before := len(l.loaded)
	err = l.collectByID(ctx, district, changed)
	for i := before; i < len(l.loaded); i++ {
		l.loaded[i].needsTextCheck = unsure
	}
	return err
}

// addStream takes the cases that the summaries of a district name, but for those that are known.
func (l *lister) addStream(district string, known map[uuid.UUID]bool) *summaryStream {
	s := &summaryStream{more: true, loaded: known, SummaryQuery: store.SummaryQuery{
		District: district, Procedure: l.q.Procedure, State: l.q.State, Outcome: l.q.Outcome, Unit: l.q.Unit, Officer: l.q.Officer,
		Due: l.q.Due, Opened: l.q.Opened, Changed: l.q.Changed, Search: l.search, Order: l.order, Descending: l.descending, Limit: l.batchSize()/l.logCount + 1,
	}}
	switch {
	case l.q.Open:
		s.Status = store.Open
	case l.q.Ended:
		s.Status = store.Ended
	}
	if l.q.Overdue {
		s.Late = l.now
	}
	if l.after != nil {
		s.After = l.pageKey(*l.after, district)
	}
	l.streams = append(l.streams, s)
	return s
}

func setOf(ids []uuid.UUID) map[uuid.UUID]bool {
	set := make(map[uuid.UUID]bool, len(ids))
	for _, id := range ids {
		set[id] = true
	}
	return set
}

// pageKey is the place in the log of a district behind which a page begins.
func (l *lister) pageKey(after listPosition, district string) *store.PageKey {
	m := store.PageKey{At: after.at}
	if after.log == district {
		m.Case, _ = uuid.Parse(after.id) // a cursor that somebody made up begins somewhere
	} else if after.log > district {
		m.Case = uuid.Max
	}
	return &m
}

// batchSize is how many cases are read at a time.
func (l *lister) batchSize() int {
	if l.q.Limit > 0 {
		return min(l.q.Limit+1, pageSize)
	}
	return pageSize
}

// collectByID reads cases of a district.
func (l *lister) collectByID(ctx context.Context, district string, ids []uuid.UUID) error {
	for chunk := range slices.Chunk(ids, pageSize) {
		keys := make([]store.Key, len(chunk))
		for i, id := range chunk {
			keys[i] = store.Key{District: district, Case: id}
		}
		found, err := l.loadItems(ctx, keys)
		if err != nil {
			return err
		}
		for _, x := range found {
			if x.view != nil {
				l.add(x)
			}
		}
	}
	return nil
}

// add takes a case that was read.
func (l *lister) add(x listItem) {
	x.listPosition = l.positionOf(x.view)
	l.loaded = append(l.loaded, x)
}

// decode reads a case from its row, but for its place.
func (l *lister) decode(ctx context.Context, row *store.Row) (x listItem, err error) {
	if x.state, x.machine, err = l.node.Read(ctx, row); err != nil {
		return x, wrap(err)
	}
	c, err := l.briefCase(ctx, x.state, x.machine, row.Number.String(), l.now)
	x.view = &c
	return x, err
}

// loadItems reads cases; one without a case stands for what is not there.
func (l *lister) loadItems(ctx context.Context, keys []store.Key) ([]listItem, error) {
	rows, err := l.store.Rows(ctx, keys)
	if err != nil {
		return nil, wrap(err)
	}
	found := make([]listItem, len(rows))
	for i := range rows {
		if rows[i].Seq == 0 {
			continue
		}
		if found[i], err = l.decode(ctx, &rows[i]); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// merge yields what was read and what summaries name, in one order.
func (l *lister) merge(ctx context.Context, yield func(listPosition, Case) bool) error {
	for {
		var batch []listItem
		var keys []store.Key
		for len(batch) < l.batchSize() {
			x, there, err := l.next(ctx)
			if err != nil {
				return err
			}
			if !there {
				break
			}
			if batch = append(batch, x); x.view == nil {
				keys = append(keys, store.Key{District: x.log, Case: uuid.MustParse(x.id)})
			}
		}
		if len(batch) == 0 {
			return nil
		}
		found, err := l.loadItems(ctx, keys)
		if err != nil {
			return err
		}
		for _, x := range batch {
			if x.view == nil {
				found[0].listPosition, found[0].workload = x.listPosition, x.workload
				x, found = found[0], found[1:]
			}
			if x.view == nil || x.workload != nil && !x.workload.includes(x.view) || !l.q.matches(x.view) {
				continue
			}
			if found, err := l.matchesText(ctx, &x); err != nil {
				return err
			} else if !found {
				continue
			}
			if x.state != nil && !l.q.Brief {
				if err := l.addNext(ctx, x.state, x.machine, l.now, x.view); err != nil {
					return err
				}
			}
			if !yield(x.listPosition, *x.view) {
				return nil
			}
		}
	}
}

// next takes the first of what is left.
func (l *lister) next(ctx context.Context) (first listItem, there bool, err error) {
	var from *summaryStream
	if len(l.loaded) > 0 {
		first, there = l.loaded[0], true
	}
	for _, s := range l.streams {
		if err := s.fill(ctx, l.store); err != nil {
			return first, false, err
		}
		if len(s.positions) > 0 && (!there || l.follows(s.positions[0], first.listPosition)) {
			first, there, from = listItem{listPosition: s.positions[0], workload: s.workload}, true, s
		}
	}
	switch {
	case from != nil:
		from.positions = from.positions[1:]
	case there:
		l.loaded = l.loaded[1:]
	}
	return first, there, nil
}

// summaryStream are those of one district, read page by page.
type summaryStream struct {
	store.SummaryQuery
	loaded    map[uuid.UUID]bool // cases that were read themselves
	workload  *workload          // whose work is wanted; nil: everybody's
	positions []listPosition
	more      bool
}

// fill reads the next page when nothing is left of the one before.
func (s *summaryStream) fill(ctx context.Context, from store.Summaries) error {
	for len(s.positions) == 0 && s.more {
		rows, err := from.Summaries(ctx, s.SummaryQuery)
		if err != nil {
			return wrap(err)
		}
		for i := range rows {
			m := rows[i].PageKey(s.Order)
			if s.After = &m; !s.loaded[m.Case] && (s.workload == nil || s.workload.mayInclude(rows[i].Officer)) {
				s.positions = append(s.positions, listPosition{m.At, s.District, m.Case.String()})
			}
		}
		s.more = len(rows) == s.Limit
		s.Limit = min(2*s.Limit, pageSize) // too few of them could be shown
	}
	return nil
}

// pageSize is how many rows a listing reads at a time.
const pageSize = 500
