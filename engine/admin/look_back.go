package admin

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/view"
)

// LookBack applies the time limits of a draft to recorded cases. Recorded times do not change. It has only the cases
// that the caller may see, and names none of them.
type LookBack struct {
	Procedure string        `json:"procedure"` // the name of the procedure
	Title     string        `json:"title"`     // its title in the draft
	From      calendar.Date `json:"from"`      // the first day on which a counted case may have been opened
	To        calendar.Date `json:"to"`        // the last such day
	Districts int           `json:"districts"` // how many districts were read
	// LookBackCount counts a case as late if a limit of the whole case ran out. If it has none, those of its steps count.
	LookBackCount
	Clocks       []LookBackLimit `json:"clocks"`            // the draft's limits of the whole case
	Steps        []LookBackLimit `json:"steps"`             // the draft's steps in which an office works, in the order of the file
	RemovedMoves []RemovedMove   `json:"removed_moves"`     // the moves that cases made and the draft lacks, the most used first
	Unknown      []string        `json:"unknown"`           // the limits of this estimate, in sentences
	Missing      view.Missing    `json:"missing,omitempty"` // the districts that could not be read
}

// LookBackCount counts cases, each of them once.
type LookBackCount struct {
	Cases       int `json:"cases"`         // the cases counted
	WereLate    int `json:"were_late"`     // the cases that the journal records as late
	WouldBeLate int `json:"would_be_late"` // the cases that would have been late under the draft
}

// LookBackLimit counts the cases that have had one step or clock.
type LookBackLimit struct {
	Name  string `json:"name"`  // the name of the state or clock
	Title string `json:"title"` // its title in the draft
	LookBackCount
}

// RemovedMove is a move that recorded cases made, and that the draft does not have in that state.
type RemovedMove struct {
	State      string `json:"state"`       // the name of the state in which it was made
	StateTitle string `json:"state_title"` // the title of that state
	Event      string `json:"event"`       // the name of the move
	Title      string `json:"title"`       // its title
	Cases      int    `json:"cases"`       // how many cases made it
}

// Period says which cases were counted.
func (d *LookBack) Period(lang i18n.Lang) string {
	return i18n.T("If it had applied to the cases opened from %s to %s, under any version", view.FormatDate(d.From), view.FormatDate(d.To)).In(lang)
}

// Headline gives the result in one sentence, with the step at which most cases would have been late.
func (d *LookBack) Headline(lang i18n.Lang) string {
	p := i18n.Printer{Lang: lang}
	if d.Cases == 0 {
		return p.Say("There is no case to count.")
	}

	number := func(n int) string { return i18n.Number(strconv.Itoa(n)).In(lang) }
	cases := p.Say("%[2]s {case|cases}", d.Cases, number(d.Cases))
	sentence := p.Say("%s of %s would have been late, against %s in fact", number(d.WouldBeLate), cases, number(d.WereLate))

	if len(d.Steps) > 0 && d.WouldBeLate > 0 {
		worst := slices.MaxFunc(d.Steps, func(a, b LookBackLimit) int { return cmp.Compare(a.WouldBeLate, b.WouldBeLate) })
		if worst.WouldBeLate > 0 {
			sentence += p.Say("; most often at «%s»", worst.Title)
		}
	}
	return sentence + "."
}

// LookBackOptions selects the cases of [Client.LookBack].
type LookBackOptions struct {
	// From and To are the first and the last day on which the cases were opened. To defaults to today, and From to the
	// day that makes the period 90 days long.
	From, To calendar.Date
	// Progress, if set, is called with the number of cases counted so far.
	Progress func(cases int)
}

// lookBackDays is the default length of the period.
const lookBackDays = 90

// LookBack applies the time limits of a draft to the recorded cases of its procedure, whatever their version. It
// reports how many cases would have been late, and at which step. It reads the journal of each case, and writes
// nothing.
//
// Voided and confidential cases are left out.
//
// The caller needs [auth.OpReport] in the client's district. If the client has no district, LookBack covers all in
// which the caller has that right. The error is [engine.ErrInvalid] if the period ends before it starts, or if the
// draft has errors, all of which it carries as a [*source.Error].
func (c Client) LookBack(ctx context.Context, draft engine.File, opts LookBackOptions) (LookBack, error) {
	ctx, call, err := c.begin(ctx, core.Query)
	if err != nil {
		return LookBack{}, err
	}
	ids, err := call.Rights.DistrictsToReport(ctx)
	if err != nil {
		return LookBack{}, err
	}

	children := districts.Beside(draft, engine.File{Beside: call.Config.Procedures})
	compiled, err := call.Node.Machines.Check(ctx, draft, children)
	if err != nil {
		return LookBack{}, errmap.Wrap(err)
	}
	if compiled.Machine == nil { // Warnings then has the errors
		return LookBack{}, errs.Invalid(compiled.Warnings.Err())
	}

	if opts.To == 0 {
		if opts.To, err = call.latestDate(ctx, ids); err != nil {
			return LookBack{}, err
		}
	}
	opts.From = cmp.Or(opts.From, opts.To-lookBackDays+1)
	if opts.From > opts.To {
		return LookBack{}, errs.New(errs.ErrInvalid, "the period ends before it starts")
	}

	counter := newLookBackCounter(compiled.Machine, compiled.Definition, call.Lang)
	counted := 0
	count := func(found *presenter.Case) error {
		counted++
		if opts.Progress != nil {
			opts.Progress(counted)
		}
		return counter.add(found)
	}
	for _, district := range ids {
		if err := call.eachOpened(ctx, district, compiled.Name, opts.From, opts.To, count); err != nil {
			return LookBack{}, err
		}
	}

	doc := counter.result()
	doc.From = opts.From
	doc.To = opts.To
	doc.Districts = len(ids)
	doc.Missing = call.MissingDistricts()
	return doc, nil
}

// latestDate returns the latest date of the call's time in the zones of the districts, or in UTC if there are none.
func (c *call) latestDate(ctx context.Context, ids []string) (today calendar.Date, err error) {
	for _, district := range ids {
		state, err := c.Districts.Register(ctx, district)
		if err != nil {
			return 0, err
		}
		today = max(today, state.LatestCalendar().DateOf(c.At))
	}
	return cmp.Or(today, calendar.DateOf(c.At.UTC().Date())), nil
}

// eachOpened visits the cases of a procedure that a district opened in a period, with their entries and labels. It
// leaves out voided cases. List.Each leaves out confidential ones, which are in no figure.
func (c *call) eachOpened(
	ctx context.Context, district, procedure string, from, to calendar.Date, visit func(*presenter.Case) error,
) error {
	state, err := c.Districts.Register(ctx, district)
	if err != nil {
		return err
	}

	cal := state.LatestCalendar()
	period := view.TimeRange{From: cal.Midnight(from), Until: cal.Midnight(to + 1)}
	// Own excludes external cases, which have no journal to recount, and for which found would be nil.
	query := engine.Query{Own: true, Procedure: procedure, Opened: period}

	var visitErr error
	listErr := c.List.Each(ctx, district, query, func(found *presenter.Case, _ *presenter.ExternalCase) bool {
		if found.File.Voided { // it was opened by mistake, and a replacement would count the same application again
			return true
		}
		visitErr = c.Read.AddEntries(ctx, found)
		if visitErr == nil {
			visitErr = visit(found)
		}
		return visitErr == nil
	})
	return cmp.Or(listErr, errmap.Wrap(visitErr))
}
