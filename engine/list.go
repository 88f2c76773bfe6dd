package engine

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Each visits the cases of a district that match a query, up to its limit, and until visit returns false. It visits no
// confidential case. Exactly one of visit's arguments is not nil.
func (c *call) Each(ctx context.Context, district string, q Query, visit func(*presenter.Case, *presenter.ExternalCase) bool) error {
	l, visited := lister{call: c, q: &q}, 0
	return l.list(ctx, district, func(item listItem) bool {
		if item.own != nil && item.own.Machine.Confidential {
			return true
		}
		visited++
		return visit(item.own, item.externalCase) && visited != q.Limit
	})
}

// CountLogs counts the cases in each group of logs from their summaries, except confidential ones, and returns the
// counts in the order of the groups. recounted replaces the counts of some logs, and may be nil.
func (c *call) CountLogs(ctx context.Context, logs [][]string, by store.Grouping, recounted map[string][]store.Count) ([][]store.Count, error) {
	parts, err := directory.Gather(ctx, c.node.Directory, slices.Concat(logs...), func(ctx context.Context, logs []string) (map[string][]store.Count, error) {
		return c.node.Summaries.Count(ctx, logs, c.now, by)
	})
	byLog := map[string][]store.Count{}
	all := make([][]store.Count, len(logs))
	for _, part := range append(parts, recounted) {
		maps.Copy(byLog, part)
	}
	for i := range logs {
		for _, log := range logs[i] {
			all[i] = append(all[i], byLog[log]...)
		}
	}
	return all, errmap.Wrap(err)
}

// listPosition is the sort key of a case in a list.
type listPosition struct {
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

func (p listPosition) compare(o listPosition) int {
	switch {
	case p.isOverdue && !o.isOverdue:
		return -1
	case o.isOverdue && !p.isOverdue:
		return 1
	}
	return cmp.Or(presenter.CompareTimes(p.at, o.at), cmp.Compare(p.log, o.log), cmp.Compare(p.id, o.id))
}

// cursor encodes the position, and the order that it belongs to, for Cases.Next.
func (p listPosition) cursor(o view.Order) string {
	at := ""
	if !p.at.IsZero() {
		at = strconv.FormatInt(p.at.UnixMicro(), 10)
	}
	if p.isOverdue {
		at = overduePrefix + at
	}
	return strings.Join([]string{string(o), at, p.log, p.id}, ":")
}

func parseCursor(text string, o view.Order) (p listPosition, ok bool) {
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

// listItem is a case in a list. An item that comes from a summary has only its position
// until the case is read.
type listItem struct {
	listPosition
	view *view.ListedCase
	// view was built from either own or externalCase.
	own            *presenter.Case
	externalCase   *presenter.ExternalCase
	workload       *workload // if set, the case is listed only if it is part of this workload
	needsTextCheck bool      // the private values must still be compared with Query.Text
}

// lister builds a list by merging two sources: cases that were loaded up front, and
// streams of summaries, which give the positions of all other cases. It loads those only
// as far as the caller reads.
type lister struct {
	*call
	q            *Query
	addsTakenIn  bool // also list what the district's desk took in for others, as its register does
	after        *listPosition
	order        store.Order
	descending   bool
	logCount     int               // how many logs are merged
	search       store.SearchTerms // the parsed Query.Text, or else one of Query.Values
	directBudget int               // how many more cases a text search may load without summaries
	receivers    []string          // the logs of the lineage of Query.TakenInBy
	loaded       []listItem
	streams      []*summaryStream

	// The parsed Query.Settled. No case of the period was last changed before settledFrom.
	firstMonth, lastMonth view.Period
	settledFrom           time.Time
}

// list yields the matching cases of a district in order, until yield returns false. For "" it lists all districts
// that the caller may list.
func (l *lister) list(ctx context.Context, district string, yield func(listItem) bool) error {
	if err := l.parseQuery(); err != nil {
		return err
	}
	q := l.q
	logs, err := l.logsInScope(ctx, l.Engine, district)
	if err != nil {
		return err
	}
	logs, err = l.allowed(ctx, auth.OpCaseList, logs)
	if err != nil {
		return err
	}
	l.logCount = len(logs)
	if q.TakenInBy != "" {
		if l.receivers, err = l.today().districts.Logs(ctx, q.TakenInBy); err != nil {
			return err
		}
	}
	collect := l.collectAll
	switch {
	case q.Mine != "":
		collect = l.collectWork
	case q.IDs != nil:
		collect = l.collectNamed
	case q.Text != "":
		collect = l.collectByText
		l.search = parseSearch(l.q.Text)
		l.directBudget = pageSize
	case len(q.Values) > 0:
		name := slices.Min(slices.Collect(maps.Keys(q.Values))) // the others only filter
		collect = l.collectByText
		l.search.Prefixes[0] = record.FieldSearchText(name, q.Values[name])
		l.directBudget = pageSize
	case q.TakenInBy != "":
		collect = l.collectTakenIn
	case q.FollowUp:
		collect = l.collectFollowUps
	}
	for _, log := range logs {
		if err := collect(ctx, log); err != nil {
			return err
		}
	}
	if q.Mine != "" && len(l.loaded)+len(l.streams) == 0 {
		if isListed, err := l.districts.ListsOfficer(ctx, logs, q.Mine); !isListed {
			return cmp.Or[error](err, errs.New(ErrNotFound, "no officer «%s»", q.Mine).About(errs.NounOfficer))
		}
	}
	if err := l.collectElsewhere(ctx, district, logs); err != nil {
		return err
	}
	if q.Order == view.ByUrgency {
		for _, s := range l.streams {
			if err := l.collectPastDeadline(ctx, s); err != nil {
				return err
			}
		}
	}
	l.loaded = slices.DeleteFunc(l.loaded, func(item listItem) bool {
		return !matchesQuery(q, &item.view.Case) || l.after != nil && !l.follows(*l.after, item.listPosition)
	})
	slices.SortFunc(l.loaded, func(a, b listItem) int { return l.compare(a.listPosition, b.listPosition) })
	return l.merge(ctx, yield)
}

// parseQuery validates the query, and parses its order and cursor.
func (l *lister) parseQuery() error {
	if l.q.Order == "" {
		switch {
		case l.q.Mine != "":
			l.q.Order = view.ByUrgency
		case l.q.Text != "":
			l.q.Order = "-" + view.ByOpening
		default:
			l.q.Order = view.ByOpening
		}
	}
	by, descending := strings.CutPrefix(string(l.q.Order), "-")
	if l.q.Order == view.ByUrgency {
		by = string(view.ByDue) // see collectPastDeadline
	}
	at := slices.Index(view.Orders[:3], view.Order(by))
	if at < 0 {
		return errs.New(ErrInvalid, "no sort order «%s»", string(l.q.Order)).
			WithHint("choose urgency, opened, due or changed; put - before a time for the latest first")
	}
	l.order = [...]store.Order{store.ByOpening, store.ByDue, store.ByChange}[at]
	l.descending = descending
	if l.q.Open && l.q.Ended {
		return errs.New(ErrInvalid,
			"a case cannot be both open and ended; choose one")
	}
	if !l.q.WaitsFor.Valid() {
		return errs.New(ErrInvalid, "a case cannot wait for «%s»", string(l.q.WaitsFor)).
			WithHint("choose applicant, agency, child, date or program")
	}
	if o := l.q.Outcome; o != view.OutcomeEnded && o != view.OutcomeUnlisted && !procedure.Outcome(o).Valid() {
		return errs.New(ErrInvalid, "no outcome «%s»", o).
			WithHint("choose done, refused, withdrawn, lapsed, transferred or cancelled; for external cases, ended or unlisted")
	}
	if l.q.Limit < 0 {
		return errs.New(ErrInvalid, "the maximum number of cases cannot be negative").
			WithHint("use 0 for all")
	}
	if err := l.parseSettled(); err != nil || l.q.After == "" {
		return err
	}
	after, ok := parseCursor(l.q.After, l.q.Order)
	if l.after = &after; !ok {
		return errs.New(ErrInvalid, "«%s» is not a cursor of this list", l.q.After).
			WithHint("use next from the previous page, with the same sort order")
	}
	return nil
}

func (l *lister) compare(a, b listPosition) int {
	if l.descending {
		a, b = b, a
	}
	return a.compare(b)
}

// follows reports whether b comes after a.
func (l *lister) follows(a, b listPosition) bool { return l.compare(a, b) < 0 }

func (l *lister) positionOf(c *view.ListedCase) listPosition {
	p := listPosition{log: c.District, id: c.ID}
	if c.External != nil {
		p.log += externalSuffix
	}
	p.at = [...]time.Time{store.ByOpening: c.Opened, store.ByDue: deref(c.Due), store.ByChange: c.At}[l.order]
	if l.q.Order == view.ByUrgency {
		p.at = c.Deadline(l.now)
		p.isOverdue = c.ResultOverdue
	}
	return p
}

// collectExternalCases collects the external cases of a district that match.
func (l *lister) collectExternalCases(ctx context.Context, district string, match func(*presenter.ExternalCase) bool) error {
	all, err := l.externalCases(ctx, district)
	for i := range all {
		if d := &all[i]; match(d) {
			l.add(listItem{view: &view.ListedCase{Case: d.Summary()}, externalCase: d})
		}
	}
	return err
}

// collectNamed collects the own and external cases of a district that Query.IDs names.
func (l *lister) collectNamed(ctx context.Context, district string) error {
	var ids []uuid.UUID
	for _, text := range l.q.IDs {
		if id, err := uuid.Parse(text); err == nil {
			ids = append(ids, id)
		}
	}
	if len(ids) < len(l.q.IDs) {
		if err := l.collectExternalCases(ctx, district, func(d *presenter.ExternalCase) bool { return slices.Contains(l.q.IDs, d.Code()) }); err != nil {
			return err
		}
	}
	return l.collectProjected(ctx, district, store.Distinct(ids, len(ids)))
}

// collectProjected is collectByID for a list that has not projected the whole district.
func (l *lister) collectProjected(ctx context.Context, district string, ids []uuid.UUID) error {
	for _, id := range ids {
		if err := l.project(ctx, store.Key{District: district, Case: id}); err != nil {
			return err
		}
	}
	return l.collectByID(ctx, district, ids)
}

// collectAll collects the external and the own cases of a district.
func (l *lister) collectAll(ctx context.Context, district string) error {
	if !l.q.Own {
		err := l.collectExternalCases(ctx, district, func(*presenter.ExternalCase) bool { return true })
		if err != nil || l.q.External {
			return err
		}
	}
	return l.collectFromSummaries(ctx, district)
}

// collectFromSummaries adds a stream of a district's summaries, and loads the cases whose
// summaries are out of date.
func (l *lister) collectFromSummaries(ctx context.Context, district string) error {
	if err := l.projectDistrict(ctx, district); err != nil {
		return err
	}
	changed, err := l.node.Summaries.Unsummarised(ctx, district)
	if err != nil {
		return errmap.Wrap(err)
	}
	keyed, err := l.withKeyed(ctx, district, nil) // summaries have no key
	if err != nil {
		return err
	}
	s := l.addStream(district, setOf(slices.Concat(changed, keyed)))
	if l.order == store.ByDue && s.Status == store.AnyStatus { // ended cases come last, from a stream of their own
		ended := *s
		s.Status, ended.Status = store.Open, store.Ended
		l.streams = append(l.streams, &ended)
	}
	needsCheck := l.search != store.SearchTerms{}
	if needsCheck && len(changed) > pageSize { // no node writes summaries, or the query is about the past
		ids, err := l.searchIDs(ctx, district, math.MaxInt32)
		if err != nil {
			return err
		}
		found := setOf(ids)
		changed = slices.DeleteFunc(changed, func(id uuid.UUID) bool { return !found[id] })
		needsCheck = false
	}
	before := len(l.loaded)
	err = l.collectByID(ctx, district, store.Distinct(append(changed, keyed...), len(changed)+len(keyed)))
	for i := before; i < len(l.loaded); i++ {
		l.loaded[i].needsTextCheck = needsCheck
	}
	return err
}

// addStream adds a stream of a district's summaries that skips the loaded cases.
func (l *lister) addStream(district string, loaded map[uuid.UUID]bool) *summaryStream {
	s := &summaryStream{more: true, loaded: loaded, matches: l.matchesSummary, SummaryQuery: store.SummaryQuery{
		District: district, Procedure: l.q.Procedure, State: l.q.State, Outcome: l.q.Outcome, Unit: l.q.Unit, Officer: l.q.Officer,
		Due: store.Span(l.q.Due), Opened: store.Span(l.q.Opened), Changed: store.Span(l.q.Changed), Search: l.search,
		Order: l.order, Descending: l.descending, Limit: l.batchSize()/l.logCount + 1,
	}}
	switch {
	case l.q.Open || l.q.FollowUp || asksForLoops(l.q) || l.q.Task != "":
		s.Status = store.Open
	case l.q.Ended:
		s.Status = store.Ended
	}
	if s.Outcome == string(procedure.Cancelled) {
		s.Outcome = "" // a voided case may be stored as uncounted, so matchesSummary decides
	}
	if l.q.Overdue {
		s.Late = l.now
	}
	if l.q.Settled != "" && s.Changed.From.Before(l.settledFrom) {
		s.Changed.From = l.settledFrom
	}
	if l.after != nil && !l.after.isOverdue {
		s.After = l.pageKey(*l.after, district)
	}
	l.streams = append(l.streams, s)
	return s
}

// collectPastDeadline takes the cases that have passed a deadline out of a stream, and loads them, because a summary
// does not say which deadline that was. For the cases that remain, the orders by urgency and by due date are the same.
func (l *lister) collectPastDeadline(ctx context.Context, s *summaryStream) error {
	if s.Status == store.Ended {
		return nil
	}
	pastDue := s.SummaryQuery // includes a missed target, which makes nobody late
	pastDue.Due.Until = calendar.Sooner(pastDue.Due.Until, l.now)
	late := s.SummaryQuery // includes a suspended case, which has no due date
	late.Late = l.now
	var ids []uuid.UUID
	for _, query := range []store.SummaryQuery{pastDue, late} {
		for summary, err := range store.AllSummaries(ctx, l.store, query) {
			if err != nil {
				return errmap.Wrap(err)
			}
			if s.includes(&summary) {
				s.loaded[summary.Case] = true
				ids = append(ids, summary.Case)
			}
		}
	}
	before := len(l.loaded)
	err := l.collectByID(ctx, s.District, ids)
	for i := before; i < len(l.loaded); i++ {
		l.loaded[i].workload = s.workload
	}
	return err
}

func setOf(ids []uuid.UUID) map[uuid.UUID]bool {
	set := make(map[uuid.UUID]bool, len(ids))
	for _, id := range ids {
		set[id] = true
	}
	return set
}

// pageKey translates a cursor into the key after which a district's summaries continue.
func (l *lister) pageKey(after listPosition, district string) *store.PageKey {
	m := store.PageKey{At: after.at}
	if after.log == district {
		m.Case, _ = uuid.Parse(after.id) // a made-up cursor starts anywhere
	} else if after.log > district {
		m.Case = uuid.Max
	}
	return &m
}

// batchSize returns how many cases are read at a time.
func (l *lister) batchSize() int {
	if l.q.Limit > 0 {
		return min(l.q.Limit+1, pageSize)
	}
	return pageSize
}

// collectByID loads cases of a district.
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
		for _, item := range found {
			if item.view != nil {
				l.add(item)
			}
		}
	}
	return nil
}

// add adds a loaded case.
func (l *lister) add(item listItem) {
	item.listPosition = l.positionOf(item.view)
	l.loaded = append(l.loaded, item)
}

// decode returns the item for a row, without its position. That of a hidden case has a nil view.
func (l *lister) decode(ctx context.Context, row *store.Row) (listItem, error) {
	loaded, err := l.decodeRow(ctx, row)
	if err != nil {
		return listItem{}, err
	}
	if isHidden, err := l.isHidden(ctx, loaded.Machine, loaded.Case); err != nil || isHidden {
		return listItem{}, err
	}
	d, err := l.describe(ctx, loaded)
	if err != nil {
		return listItem{}, err
	}
	return listItem{view: &view.ListedCase{Case: d.Summary()}, own: d}, nil
}

// loadItems loads cases. The item of a missing or hidden case has a nil view.
func (l *lister) loadItems(ctx context.Context, keys []store.Key) ([]listItem, error) {
	rows, err := l.node.Cases.Rows(ctx, keys)
	if err != nil {
		return nil, errmap.Wrap(err)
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

// merge yields the loaded cases and those of the streams in one order.
func (l *lister) merge(ctx context.Context, yield func(listItem) bool) error {
	for {
		var batch []listItem
		var keys []store.Key
		for len(batch) < l.batchSize() {
			item, ok, err := l.next(ctx)
			if err != nil {
				return err
			}
			if !ok {
				break
			}
			if batch = append(batch, item); item.view == nil {
				keys = append(keys, store.Key{District: item.log, Case: uuid.MustParse(item.id)})
			}
		}
		if len(batch) == 0 {
			return nil
		}
		items, err := l.loadItems(ctx, keys)
		if err != nil {
			return err
		}
		for _, item := range batch {
			if item.view == nil {
				items[0].listPosition = item.listPosition
				items[0].workload = item.workload
				item, items = items[0], items[1:]
			}
			if item.view == nil || item.workload != nil && !item.workload.includes(&item) || !matchesQuery(l.q, &item.view.Case) || !l.matchesValues(&item) {
				continue
			}
			if l.q.TakenInBy != "" && !slices.Contains(l.receivers, item.view.TakenInBy) {
				continue
			}
			matches, err := l.matchesText(ctx, &item)
			if err != nil {
				return err
			}
			if !matches {
				continue
			}
			matches, err = l.matchesHistory(ctx, &item)
			if err != nil {
				return err
			}
			if !matches {
				continue
			}
			if !yield(item) {
				return nil
			}
		}
	}
}

// next removes and returns the first remaining item.
func (l *lister) next(ctx context.Context) (first listItem, ok bool, err error) {
	var from *summaryStream
	if len(l.loaded) > 0 {
		first, ok = l.loaded[0], true
	}
	for _, s := range l.streams {
		if err := s.fill(ctx, l.store); err != nil {
			return first, false, err
		}
		if len(s.positions) > 0 && (!ok || l.follows(s.positions[0], first.listPosition)) {
			first = listItem{listPosition: s.positions[0], workload: s.workload}
			ok = true
			from = s
		}
	}
	switch {
	case from != nil:
		from.positions = from.positions[1:]
	case ok:
		l.loaded = l.loaded[1:]
	}
	return first, ok, nil
}

// summaryStream reads the summaries of one district page by page.
type summaryStream struct {
	store.SummaryQuery
	loaded    map[uuid.UUID]bool // cases to skip, because they were loaded
	workload  *workload          // nil unless the query has Mine
	matches   func(*store.Summary) bool
	positions []listPosition
	more      bool
}

// includes reports whether the stream yields the case of a summary.
func (s *summaryStream) includes(summary *store.Summary) bool {
	return !s.loaded[summary.Case] && s.matches(summary) && (s.workload == nil || s.workload.mayInclude(summary))
}

// fill reads more pages while the stream has no position left.
func (s *summaryStream) fill(ctx context.Context, from store.Summaries) error {
	for len(s.positions) == 0 && s.more {
		rows, err := from.Summaries(ctx, s.SummaryQuery)
		if err != nil {
			return errmap.Wrap(err)
		}
		for i := range rows {
			m := rows[i].PageKey(s.Order)
			s.After = &m
			if s.includes(&rows[i]) {
				s.positions = append(s.positions, listPosition{at: m.At, log: s.District, id: m.Case.String()})
			}
		}
		s.more = len(rows) == s.Limit
		s.Limit = min(2*s.Limit, pageSize) // the last page was not enough
	}
	return nil
}
