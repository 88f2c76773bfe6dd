package engine

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/store"
)

// planKind is the kind of the notes that keep district files for a date, each under
// that date.
const planKind = "plan"

// planPollInterval is how long an engine goes by the plans that it has seen: one that another
// engine keeps is recorded within the first minute of its date.
const planPollInterval = 30 * time.Second

// plan is a district file that waits for its date, with the files it was loaded with.
type plan struct {
	At     time.Time         `json:"at"` // when the date begins
	By     string            `json:"by"`
	Name   string            `json:"name"`
	File   []byte            `json:"file"`
	Beside map[string][]byte `json:"beside,omitempty"`

	note store.Note
}

// Plan keeps a district file for a date to come, in place of the one kept for the
// same date. It is checked at once, as LoadAs does. Run records it in the first
// minute of that date, and where nothing runs, the next command does: no record of a
// register bears a future date. By then it says all that holds for the district, as
// any file does.
func (e *Engine) Plan(ctx context.Context, on calendar.Date, by, name string, file []byte, beside Lookup) (LoadResult, error) {
	p := plan{Name: name, File: file, Beside: map[string][]byte{}}
	var noting sync.Mutex // files are compiled side by side
	looked := func(name string) ([]byte, error) {
		if beside == nil {
			return nil, nil
		}
		b, err := beside(name)
		if err == nil && b != nil {
			noting.Lock()
			defer noting.Unlock()
			p.Beside[name] = b
		}
		return b, err
	}
	now, err := e.Now(ctx)
	if err != nil {
		return LoadResult{}, err
	}
	l, err := e.load(ctx, loadOptions{by: by, on: on, instead: func(district, by string, cal *calendar.Calendar) error {
		if p.By, p.At = by, cal.Midnight(on); !p.At.After(now) {
			return newError(ErrInvalid, "ngày "+on.String()+" đã đến", on.String()+" has come already").
				withHint("nạp mà không nêu ngày", "load the file without a date")
		}
		value, err := json.Marshal(&p)
		if err == nil {
			err = e.store.PutNotes(ctx, district, []store.Note{{Kind: planKind, Name: on.String(), Value: value}})
		}
		e.plans.next.Store(math.MinInt64) // look again
		return wrap(err)
	}}, name, file, looked)
	if err == nil {
		l.On = on
		l.Planned, err = e.PlannedDates(ctx, l.District)
	}
	return l, err
}

// PlannedDates lists the dates for which files of a district are kept.
func (e *Engine) PlannedDates(ctx context.Context, district string) ([]calendar.Date, error) {
	notes, err := e.store.Notes(ctx, planKind, district)
	var dates []calendar.Date
	for _, n := range notes {
		if d, ok := calendar.ParseDate(n.Name); ok {
			dates = append(dates, d)
		}
	}
	return dates, wrap(err)
}

// ApplyPlans records the files whose date has come by an instant, as every command does
// before it is decided: who names a district that begins with it needs it sooner. A
// file that cannot be recorded stops nobody; [Engine.Settle] tells of it.
func (e *Engine) ApplyPlans(ctx context.Context, at time.Time) error {
	if !e.virtual {
		return errNotVirtual()
	}
	e.tryApplyPlans(ctx, at)
	return nil
}

// tryApplyPlans is begin for callers who go on whatever comes of it.
func (e *Engine) tryApplyPlans(ctx context.Context, now time.Time) bool {
	begun, err := e.applyPlans(ctx, now)
	if err != nil && ctx.Err() == nil {
		e.config.Log.ErrorContext(ctx, "a district file whose date has come cannot be recorded", "error", err)
	}
	return begun
}

// planSchedule remembers when there may be a plan to record.
type planSchedule struct {
	next atomic.Int64 // in microseconds
	mu   sync.Mutex
}

// applyPlans records the files whose date has come by now, each as of the beginning of
// its date on a virtual clock, and reports whether there were any. What cannot be
// recorded stays and is tried again, until a later file takes its place.
func (e *Engine) applyPlans(ctx context.Context, now time.Time) (begun bool, err error) {
	if now.UnixMicro() < e.plans.next.Load() {
		return false, nil
	}
	e.plans.mu.Lock()
	defer e.plans.mu.Unlock()
	if now.UnixMicro() < e.plans.next.Load() {
		return false, nil // somebody else has done it
	}
	waiting, err := e.loadPlans(ctx, "")
	if err != nil {
		return false, err
	}
	next := now.Add(planPollInterval).UnixMicro()
	if e.virtual {
		next = math.MaxInt64 // its plans are this engine's own
	}
	var faults []error
	for i := range waiting {
		p := &waiting[i]
		if p.At.After(now) {
			next = min(next, p.At.UnixMicro())
			break
		}
		if err := e.applyPlan(ctx, p); err != nil {
			faults = append(faults, fmt.Errorf("%s, %s: %w", p.note.District, p.note.Name, err))
			continue
		}
		begun = true
	}
	e.plans.next.Store(next)
	return begun, errors.Join(faults...)
}

// loadPlans are the plans of a district, of "" all, in the order of their dates.
func (e *Engine) loadPlans(ctx context.Context, district string) ([]plan, error) {
	notes, err := e.store.Notes(ctx, planKind, district)
	if err != nil {
		return nil, wrap(err)
	}
	waiting := make([]plan, len(notes))
	for i, n := range notes {
		if err := json.Unmarshal(n.Value, &waiting[i]); err != nil {
			return nil, wrap(n.Unreadable(err))
		}
		waiting[i].note = n
	}
	slices.SortStableFunc(waiting, func(a, b plan) int { return a.At.Compare(b.At) })
	return waiting, nil
}

// applyPlan records a file whose date has come.
func (e *Engine) applyPlan(ctx context.Context, p *plan) error {
	if e.virtual {
		if err := e.store.Advance(ctx, p.At); err != nil {
			return wrap(err)
		}
	}
	l, err := e.load(ctx, loadOptions{by: p.By, planned: true}, p.Name, p.File, p.lookup)
	if err == nil {
		_, err = e.dropSuperseded(ctx, &l, p.At)
	}
	return err
}

func (p *plan) lookup(name string) ([]byte, error) { return p.Beside[name], nil }

// dropSuperseded drops the plans that a recorded file has overtaken, and returns them: those of
// its district up to an instant, and all of the districts that it continues. Kept, they
// could one day undo what was recorded since.
func (e *Engine) dropSuperseded(ctx context.Context, l *LoadResult, until time.Time) (dropped []plan, err error) {
	for _, log := range append([]RegisterUpdate{l.RegisterUpdate}, l.Continued...) {
		waiting, err := e.loadPlans(ctx, log.District)
		if err != nil {
			return nil, err
		}
		for _, p := range waiting {
			if log.District == l.District && p.At.After(until) {
				break
			}
			if err := e.store.PutNotes(ctx, log.District, []store.Note{{Kind: planKind, Name: p.note.Name}}); err != nil {
				return nil, wrap(err)
			}
			dropped = append(dropped, p)
		}
	}
	return dropped, nil
}

// reviewPlans looks at the plans of a district whose file was just recorded. It warns of those
// that are dropped, and of the next one if that no longer fits.
func (e *Engine) reviewPlans(ctx context.Context, l *LoadResult, now time.Time) error {
	warn := func(p *plan, words i18n.Text) {
		l.Warnings = append(l.Warnings, source.Fault{File: p.Name, Line: 1, Col: 1, Fault: procedure.Fault{Code: "C04", Path: "district", Warning: true}, Message: words})
	}
	dropped, err := e.dropSuperseded(ctx, l, now)
	if err != nil {
		return err
	}
	for _, p := range dropped {
		warn(&p, i18n.Textf("tệp chờ ngày %s chưa được ghi và nay bị bỏ; hãy đưa các thay đổi của nó vào tệp vừa nạp",
			"the file kept for %s was not recorded and is dropped; put its changes into the file just loaded", p.note.Name))
	}
	waiting, err := e.loadPlans(ctx, l.District)
	if err != nil || len(waiting) == 0 {
		return err
	}
	p := &waiting[0]
	_, err = e.load(ctx, loadOptions{by: p.By, planned: true, instead: func(string, string, *calendar.Calendar) error { return nil }}, p.Name, p.File, p.lookup)
	if !errors.Is(err, ErrInvalid) {
		return err
	}
	warn(p, i18n.Textf("tệp chờ ngày %s không còn ghi được; sửa rồi nạp lại cho ngày đó: %v",
		"the file kept for %s can no longer be recorded; correct it and load it for that date again: %v", p.note.Name, i18n.ErrorText(err)))
	return nil
}

// watchPlans records files as their dates come, until ctx ends.
func (e *Engine) watchPlans(ctx context.Context) {
	every := time.NewTicker(cmp.Or(min(e.config.Poll, planPollInterval), planPollInterval))
	defer every.Stop()
	for ctx.Err() == nil {
		if now, err := e.Now(ctx); err == nil { // else the loop of the node tells
			e.tryApplyPlans(ctx, now)
		}
		select {
		case <-ctx.Done():
		case <-every.C:
		}
	}
}
