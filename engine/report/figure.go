package report

import (
	"context"
	"iter"
	"maps"
	"slices"
	"strings"
	"sync"
	"unique"

	"github.com/google/uuid"
	"golang.org/x/sync/errgroup"

	"github.com/motcua/motcua/engine/internal/account"
	"github.com/motcua/motcua/engine/internal/cache"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Limits on the reads of totals.
const (
	maxTotalReads     = 4 // concurrent reads
	maxLogsInOneTotal = 4 // one read of many logs could time out
)

// figureKey says what a line of figures is about. [account.Figure] describes the three kinds of lines. A city has
// hundreds of thousands of lines but far fewer steps and parties, so those are shared. That also makes them quick to
// compare, and to look up in a map.
type figureKey struct {
	Step  stepKey
	Party unique.Handle[account.Party]
}

// nobody is the party of the line of a case or of a step.
var nobody = unique.Make(account.Party{})

// stepKey identifies a step of a procedure, or the whole procedure if the step is empty.
type stepKey = unique.Handle[stepName]

type stepName struct{ procedure, step string }

// figureLine is the sum of some cases' figures with one key.
type figureLine struct {
	Key figureKey
	account.Amounts
}

// figureSums has the figures of some districts, by month.
type figureSums map[districtMonth][][]figureLine

// districtMonth names the figures of a district, or of one of its logs, in a month.
type districtMonth struct {
	district string
	month    view.Period
}

// of yields the lines of a district in a month, in no order. A key may occur more than once, and its lines must then be
// added up: the amounts of a single one may be negative. Other calls share the lines, so they must not be changed.
func (s figureSums) of(district string, month view.Period) iter.Seq[*figureLine] {
	return func(yield func(*figureLine) bool) {
		for _, lines := range s[districtMonth{district, month}] {
			for i := range lines {
				if !yield(&lines[i]) {
					return
				}
			}
		}
	}
}

// add adds lines to a district, by month.
func (s figureSums) add(district string, byMonth map[view.Period][]figureLine) {
	for month, lines := range byMonth {
		key := districtMonth{district, month}
		s[key] = append(s[key], lines)
	}
}

// sumFigures returns the figures of the overview's districts, with their predecessors, from one month to another, both
// inclusive. Confidential cases have none, nor have the voided ones that reports leave out. It reads stored totals
// instead of whole logs, and must run after catchUp, because the logs that were recounted replace their stored totals.
//
// In stored totals, the figures of an open case are as of the last renewal of its summary. The overview of a single
// district therefore counts its overdue cases again.
func (o *overview) sumFigures(ctx context.Context, first, last view.Period) (figureSums, error) {
	months := store.MonthRange{First: string(first), Last: string(last)}
	logsOfEach, err := o.Districts.LogsOfEach(ctx, o.districts)
	if err != nil {
		return nil, err
	}

	isRecounted := func(log string) bool {
		_, ok := o.recounted[log]
		return ok
	}
	stored, err := o.storedFigures(ctx, slices.DeleteFunc(slices.Concat(logsOfEach...), isRecounted), months)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	sums := figureSums{}
	for i, district := range o.districts {
		for _, log := range logsOfEach[i] {
			sums.add(district, stored[log])

			// A recounted log has fresh totals and no stored ones. Any other log needs at most a correction for its
			// overdue cases, whose excess keeps growing. That reads their journals, so it is done only for one
			// district.
			fresh := o.recountedTotals[log]
			if len(o.districts) == 1 && !isRecounted(log) {
				fresh, err = o.changeOfOverdue(ctx, log)
				if err != nil {
					return nil, errmap.Wrap(err)
				}
			}
			sums.add(district, linesOf(fresh, months))
		}
	}
	return sums, nil
}

// changeOfOverdue counts the overdue cases of a log again, and returns what that adds to its stored totals.
func (o *overview) changeOfOverdue(ctx context.Context, log string) (store.Totals, error) {
	change := store.Totals{}
	var overdue []uuid.UUID
	for summary, err := range store.AllSummaries(ctx, o.Store, store.SummaryQuery{District: log, Late: o.At}) {
		if err != nil {
			return nil, err
		}
		// A late case has no figures if it is late only in a step, or is confidential. It is skipped unless its summary
		// is due for renewal, for then it may have missed the applicant's due date since, and have begun to count.
		mayBeOutdated := store.TimeRange{Until: o.At}.Contains(summary.RefreshAt)
		if summary.Figures == "" && !mayBeOutdated {
			continue
		}

		// Take back what the stored summary has added to the totals. The fresh one is added below.
		if err := change.AddSummary(-1, &summary); err != nil {
			return nil, err
		}
		overdue = append(overdue, summary.Case)
	}
	if len(overdue) == 0 { // Fresh without ids would count every case of the log
		return nil, nil
	}

	reg, err := o.Districts.Register(ctx, log)
	if err != nil {
		return nil, err
	}
	fresh, err := o.Node.Summaries.Fresh(ctx, reg, o.At, overdue...)
	if err != nil {
		return nil, err
	}
	return change, addSummaries(change, fresh)
}

// addSummaries adds the figures of summaries to totals.
func addSummaries(totals store.Totals, summaries []store.Summary) error {
	for i := range summaries {
		if err := totals.AddSummary(1, &summaries[i]); err != nil {
			return err
		}
	}
	return nil
}

// cachedFigures are the stored totals of a log in a month, as of a revision or later.
type cachedFigures struct {
	revision int64
	lines    []figureLine
}

// storedFigures returns the stored totals of logs, by log and month. A district has hundreds in each month, which is
// too much to read for a whole city in every call. They are therefore cached until their revision changes.
func (o *overview) storedFigures(
	ctx context.Context, logs []string, months store.MonthRange,
) (map[string]map[view.Period][]figureLine, error) {
	if len(logs) == 0 { // as when every log was recounted, so that no stored totals are needed
		return nil, nil
	}

	// The revisions are read first, so that no totals are cached under a later revision than their own.
	readRevisions := func(ctx context.Context, logs []string) ([]store.Revision, error) {
		return o.Store.Revisions(ctx, logs, months)
	}
	parts, err := directory.Gather(ctx, o.Node.Directory, logs, readRevisions)
	if err != nil {
		return nil, err
	}

	all := map[string]map[view.Period][]figureLine{}
	for _, log := range logs {
		all[log] = map[view.Period][]figureLine{}
	}

	known := cache.Shared[districtMonth, cachedFigures](&o.Today.Node.Caches)
	changed := map[string][]store.Revision{}
	for _, revision := range slices.Concat(parts...) {
		log, month := revision.District, view.Period(revision.Month)
		// A month that is not cached has revision 0, which matches nothing, because revisions begin at 1.
		if cached, _ := known.Get(districtMonth{log, month}); cached.revision == revision.Number {
			all[log][month] = cached.lines
		} else {
			changed[log] = append(changed[log], revision)
		}
	}

	read, err := o.readFigures(ctx, changed)
	if err != nil {
		return nil, err
	}
	for log, revisions := range changed {
		for _, revision := range revisions {
			month := view.Period(revision.Month)
			all[log][month] = read[log][month]
			known.Put(districtMonth{log, month}, cachedFigures{revision: revision.Number, lines: read[log][month]})
		}
	}
	return all, nil
}

// readFigures reads the totals of at least the months of some revisions. Both maps are by log.
func (o *overview) readFigures(
	ctx context.Context, revisions map[string][]store.Revision,
) (map[string]map[view.Period][]figureLine, error) {
	var mu sync.Mutex // guards all
	all := map[string]map[view.Period][]figureLine{}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(maxTotalReads)

	for logs := range slices.Chunk(slices.Sorted(maps.Keys(revisions)), maxLogsInOneTotal) {
		var wanted []string
		for _, log := range logs {
			for _, revision := range revisions[log] {
				wanted = append(wanted, revision.Month)
			}
		}
		months := store.MonthRange{First: slices.Min(wanted), Last: slices.Max(wanted)}

		group.Go(func() error {
			byLog, err := o.Store.Totals(ctx, logs, months)
			if err != nil {
				return err
			}

			mu.Lock()
			defer mu.Unlock()
			for log, totals := range byLog {
				all[log] = linesOf(totals, months)
			}
			return nil
		})
	}
	return all, group.Wait()
}

// linesOf returns the totals of the accounts of some months as lines, by month.
func linesOf(totals store.Totals, months store.MonthRange) map[view.Period][]figureLine {
	byMonth := map[view.Period][]figureLine{}
	for total, amounts := range totals {
		if !months.Contains(total.Month) || strings.HasPrefix(total.Step, record.PromiseStep) {
			continue
		}

		key := figureKey{
			Step:  unique.Make(stepName{total.Procedure, total.Step}),
			Party: unique.Make(record.Party(total.Party)),
		}
		month := view.Period(total.Month)
		byMonth[month] = append(byMonth[month], figureLine{Key: key, Amounts: record.Amounts(amounts)})
	}
	return byMonth
}
