package tenant

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"math"
	"path"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
)

// planPollInterval is how often an engine checks for plans. It is short enough that a plan stored by another engine
// is applied within the first minute of its date.
const planPollInterval = 30 * time.Second

// Plan is a district file or an adoption that is scheduled for a date. It is stored as JSON in [kv.Plan].
type Plan struct {
	// At is the time at which the date begins. By is the author, as the register will name them.
	At time.Time `json:"at"`
	By string    `json:"by"`
	// Name and File are the name and the text of the district file. Local has the files beside it that it
	// refers to, by name.
	Name  string            `json:"name"`
	File  []byte            `json:"file"`
	Local map[string][]byte `json:"beside,omitempty"`
	// Base is the district's file at the time of scheduling, or nil if the district did not exist. Only the
	// differences between Base and File are recorded. Changes describes those differences.
	Base    []byte      `json:"base,omitempty"`
	Changes []i18n.Text `json:"changes,omitempty"`
	// Author is By with their district. The plan lapses if they stop administering any district in Rights.
	Author planAuthor `json:"author,omitzero"`
	Rights []string   `json:"rights,omitempty"`
	// IsAlone is as in [LoadOptions].
	IsAlone bool `json:"alone,omitempty"`
	// Adoption is set if the plan is an adoption. Of the fields above, such a plan has only At and By.
	Adoption *Adoption `json:"adoption,omitempty"`

	// District and ID are the key of the plan's item, and [Registry.LoadPlans] sets them. The id begins with the
	// date, as YYYY-MM-DD.
	District, ID string `json:"-"`
}

// planAuthor is the officer who scheduled a file.
type planAuthor struct {
	District, Officer string
	Door              string // always empty; it keeps the stored form of version 0.1.0
}

// planFile checks a district file, and stores it for the date opts.On.
func (r *Registry) planFile(ctx context.Context, file source.File, opts LoadOptions) (Loaded, error) {
	p := Plan{IsAlone: opts.IsAlone, Name: file.Name, File: file.Text, Local: map[string][]byte{}}
	file.Beside = p.recording(file.Beside)
	now, err := r.Now(ctx)
	if err != nil {
		return Loaded{}, err
	}
	f, err := r.checkFile(ctx, file, opts)
	if err != nil {
		return Loaded{}, err
	}
	l, err := r.preview(ctx, f)
	if err != nil {
		return l, err
	}
	if p.By, p.At, p.Changes = f.opts.By, l.Foreseen.Calendar().Midnight(opts.On), l.Changes; !p.At.After(now) {
		return l, errs.New(errs.ErrInvalid, "ngày "+opts.On.String()+" đã đến", opts.On.String()+" has already begun").
			WithHint("nạp mà không nêu ngày", "load the file without a date")
	}
	if opts.DryRun {
		return l, nil
	}
	if err := f.publish(ctx); err != nil {
		return l, PublishError(err)
	}
	if l.Records = 0; l.Position > 0 {
		if err := r.addBase(ctx, &p, l.District, l.Position); err != nil {
			return l, err
		}
	}
	if err := r.addRights(ctx, &p); err != nil {
		return l, err
	}
	sum := sha256.Sum256([]byte(p.By + "\n" + path.Base(file.Name)))
	return l, r.PutPlan(ctx, l.District, fmt.Sprintf("%s-%x", opts.On, sum[:4]), &p)
}

// recording returns a lookup that calls beside, and keeps every file that it finds in the plan. beside may be nil.
func (p *Plan) recording(beside source.Lookup) source.Lookup {
	var mu sync.Mutex // files are compiled in parallel
	return func(name string) ([]byte, error) {
		if beside == nil {
			return nil, nil
		}
		b, err := beside(name)
		if err == nil && b != nil {
			mu.Lock()
			defer mu.Unlock()
			p.Local[name] = b
		}
		return b, err
	}
}

// addBase adds the district's current file to a plan. It returns ErrConflict if the register has
// changed since the position at which the plan was checked.
func (r *Registry) addBase(ctx context.Context, p *Plan, district string, checkedAt int64) error {
	base, position, err := r.CurrentFile(ctx, district)
	if err != nil {
		return err
	}
	if err := checkPosition(checkedAt, r.Node.Districts.Cached(district).Changed, position); err != nil {
		return err
	}
	p.Base = source.FormatDistrict(base)
	return r.forgetUnchangedCalendar(ctx, p, district)
}

// forgetUnchangedCalendar removes the calendar beside a plan's file if the district already has that calendar.
// Otherwise the plan would, on its date, undo any later edition.
func (r *Registry) forgetUnchangedCalendar(ctx context.Context, p *Plan, district string) error {
	kept, err := r.overlayOf(ctx, r.Node.Districts.Cached(district))
	if err != nil || kept.Base == nil {
		return err
	}
	if beside, err := source.Calendar(kept.Name, p.Local[kept.Name]); err == nil && beside.JSON() == jsonOf(kept.Base) {
		delete(p.Local, kept.Name)
	}
	return nil
}

// PutPlan stores a plan of a district, and replaces any plan with the same id. The id must begin with the plan's
// date, as YYYY-MM-DD. If p is nil, PutPlan removes the plan.
func (r *Registry) PutPlan(ctx context.Context, district, id string, p *Plan) error {
	item := kv.Plan.Deletion(id)
	if p != nil {
		item = kv.Plan.JSON(id, p)
	}
	err := kv.Write(ctx, r.Store, district, item)
	r.plans.known.Store(nil)
	r.plans.next.Store(math.MinInt64) // check at the next opportunity
	return Wrap(err)
}

// Date returns the date on which a stored plan takes effect.
func (p *Plan) Date() calendar.Date {
	on, _ := calendar.ParseDate(p.ID[:min(len(p.ID), len(time.DateOnly))])
	return on
}

// DropPlan removes a plan that [Registry.LoadPlans] has returned.
func (r *Registry) DropPlan(ctx context.Context, p *Plan) error {
	return Wrap(kv.Plan.Delete(ctx, r.Store, p.District, p.ID))
}

// addRights sets a plan's Author, and its Rights to those districts of its file that the author administers. There
// may be none, because the operator can name any officer as the author.
func (r *Registry) addRights(ctx context.Context, p *Plan) error {
	if p.By == register.CommandLine {
		return nil
	}
	orgs, file := &organisations{registry: r, ctx: ctx}, source.District(p.Name, p.File).File
	p.Author.District, p.Author.Officer = orgs.author(file, p.By)
	for _, district := range append([]string{file.District}, file.Continues...) {
		if orgs.administers(p.Author.District, p.Author.Officer, district) {
			p.Rights = append(p.Rights, district)
		}
	}
	return Wrap(orgs.err)
}

// dropIfLapsed removes a plan whose author has lost the right to load it, and reports whether it did.
func (r *Registry) dropIfLapsed(ctx context.Context, p *Plan) (bool, error) {
	orgs := &organisations{registry: r, ctx: ctx}
	isLost := func(district string) bool { return !orgs.administers(p.Author.District, p.Author.Officer, district) }
	if !slices.ContainsFunc(p.Rights, isLost) || orgs.err != nil {
		return false, Wrap(orgs.err)
	}
	return true, r.DropPlan(ctx, p)
}

// lapsedText says that the plan was discarded because its author lost the right to load it.
func (p *Plan) lapsedText() i18n.Text {
	return i18n.Textf("tệp chờ ngày %s bị bỏ vì «%s» không còn quyền nạp tệp; nếu vẫn cần, hãy nạp lại cho ngày đó",
		"the file scheduled for %s has been discarded, because «%s» may no longer load it; if it is still wanted, load it again", p.Date(), p.By)
}

// PlannedDates returns the dates for which a district has scheduled files, in order and without duplicates. It
// omits adoptions.
func (r *Registry) PlannedDates(ctx context.Context, district string) ([]calendar.Date, error) {
	plans, err := r.LoadPlans(ctx, district)
	dates := []calendar.Date{}
	for _, p := range plans {
		if p.Adoption == nil && !slices.Contains(dates, p.Date()) {
			dates = append(dates, p.Date())
		}
	}
	return dates, Wrap(err)
}

// ApplyDuePlans is [Registry.ApplyPlans] at the current time. It is the job that [New] adds to the node, so it does
// nothing if the clock cannot be read.
func (r *Registry) ApplyDuePlans(ctx context.Context) (again bool, err error) {
	now, err := r.Node.Now(ctx)
	if err != nil {
		return false, nil // the node reports a failing clock
	}
	return r.ApplyPlans(ctx, now)
}

// TryApplyPlans is [Registry.ApplyPlans] for callers that continue after an error. It logs the error.
func (r *Registry) TryApplyPlans(ctx context.Context, now time.Time) bool {
	applied, err := r.ApplyPlans(ctx, now)
	if err != nil && ctx.Err() == nil {
		r.Node.Log.ErrorContext(ctx, "cannot record a scheduled district file", "error", err)
	}
	return applied
}

// planSchedule remembers when to check for plans next.
type planSchedule struct {
	next atomic.Int64 // in Unix microseconds
	mu   sync.Mutex
	// known are the plans as last read, or nil. While the node runs on a real clock, its job keeps them current.
	known atomic.Pointer[[]Plan]
}

// ApplyPlansOf is [Registry.TryApplyPlans] before a change in a district, or in any district for "". While the node
// runs on a real clock, the change waits only if a plan that is due mentions the district.
func (r *Registry) ApplyPlansOf(ctx context.Context, district string, now time.Time) bool {
	concerns := func(p Plan) bool {
		return !p.At.After(now) && (p.Adoption != nil && p.District == district || bytes.Contains(p.File, []byte(district)))
	}
	if known := r.plans.known.Load(); known != nil && r.Node.IsRunning() && !r.IsVirtual && !slices.ContainsFunc(*known, concerns) {
		return false
	}
	return r.TryApplyPlans(ctx, now)
}

// ApplyPlans applies the plans whose date has come by now, and reports whether any was applied. It first advances a
// virtual clock to the start of each plan's date. It continues after an error, and returns all errors together.
//
// A file that cannot be recorded stays until a later file supersedes it. On a real clock it is tried again every 30
// seconds. On a virtual clock it is tried again only when a plan is stored or another falls due.
func (r *Registry) ApplyPlans(ctx context.Context, now time.Time) (applied bool, err error) {
	if now.UnixMicro() < r.plans.next.Load() {
		return false, nil
	}
	r.plans.mu.Lock()
	defer r.plans.mu.Unlock()
	if now.UnixMicro() < r.plans.next.Load() {
		return false, nil // another caller has done it
	}
	plans, readErr := r.LoadPlans(ctx, "")
	if _, err := node.Missing(readErr); err != nil {
		return false, Wrap(err)
	}
	r.plans.known.Store(&plans)
	next := now.Add(planPollInterval).UnixMicro()
	if r.IsVirtual {
		next = math.MaxInt64 // only this engine stores plans
	}
	errs := []error{Wrap(readErr)}
	for i := range plans {
		p := &plans[i]
		if p.At.After(now) {
			next = min(next, p.At.UnixMicro())
			break
		}
		if err := r.applyPlan(ctx, p); err != nil {
			errs = append(errs, fmt.Errorf("%s, %s: %w", p.District, p.ID, err))
			continue
		}
		applied = true
	}
	r.plans.next.Store(next)
	return applied, errors.Join(errs...)
}

// LoadPlans returns the plans of a district, or of all districts for "", sorted by date. If some districts do not
// answer, it returns the plans of the others with a *node.MissingError.
func (r *Registry) LoadPlans(ctx context.Context, district string) ([]Plan, error) {
	items, readErr := r.Items(ctx, kv.Plan, district)
	if _, err := node.Missing(readErr); err != nil {
		return nil, Wrap(err)
	}
	plans := make([]Plan, len(items))
	for i, item := range items {
		p, err := kv.Decode[Plan](item)
		if err != nil {
			return nil, Wrap(err)
		}
		p.District, p.ID = item.District, item.Name
		plans[i] = p
	}
	slices.SortStableFunc(plans, func(a, b Plan) int { return a.At.Compare(b.At) })
	return plans, readErr
}

// applyPlan records a plan whose date has come, and then removes the plan.
func (r *Registry) applyPlan(ctx context.Context, p *Plan) error {
	if r.IsVirtual {
		if err := r.Store.Advance(ctx, p.At); err != nil {
			return Wrap(err)
		}
	}
	if p.Adoption != nil {
		return r.applyAdoption(ctx, p)
	}
	if lapsed, err := r.dropIfLapsed(ctx, p); err != nil || lapsed {
		return cmp.Or[error](err, &errs.Error{Kind: errs.ErrDenied, Message: p.lapsedText()})
	}
	var l Loaded
	err := RetryConflicts(func() error {
		f, err := r.checkPlan(ctx, p)
		if err == nil {
			l, err = r.record(ctx, f)
		}
		return err
	})
	if err == nil {
		err = r.DropPlan(ctx, p)
	}
	if err == nil {
		_, err = r.dropSuperseded(ctx, &l, time.Time{})
	}
	return err
}

// checkPlan applies the changes of a plan to the district's current file, and checks the result.
func (r *Registry) checkPlan(ctx context.Context, p *Plan) (*checkedFile, error) {
	file, opts := p.File, LoadOptions{By: p.By, IsAlone: p.IsAlone, isPlanned: true}
	if p.Base != nil {
		current, position, err := r.CurrentFile(ctx, p.District)
		if err != nil {
			return nil, err
		}
		read := func(text []byte) *organisation.File { return source.District(p.Name, text).File }
		merged, err := organisation.Merge(read(p.Base), read(p.File), read(source.FormatDistrict(current))) // parse all three alike
		if err != nil {
			return nil, errs.Invalid(err)
		}
		if revision := read(p.File).Revision; revision > r.Node.Districts.Cached(p.District).Revision {
			merged.Revision = revision
		}
		file, opts.Position = source.FormatDistrict(merged), position
	}
	return r.checkFile(ctx, source.File{Name: p.Name, Text: file, Beside: p.lookup}, opts)
}

// lookup finds a file that was beside the plan's file when it was scheduled.
func (p *Plan) lookup(name string) ([]byte, error) { return p.Local[name], nil }

// dropSuperseded removes and returns the scheduled files that a recorded file supersedes: those of its district up
// to the time until, and all those of the districts that it continues. These files have failed, and must not take
// effect unexpectedly at some later time.
func (r *Registry) dropSuperseded(ctx context.Context, l *Loaded, until time.Time) (dropped []Plan, err error) {
	for _, log := range append([]registerUpdate{l.registerUpdate}, l.Continued...) {
		plans, err := r.LoadPlans(ctx, log.District)
		if err != nil {
			return nil, err
		}
		for _, p := range plans {
			if log.District == l.District && p.At.After(until) {
				break
			}
			if p.Adoption != nil {
				continue
			}
			if err := r.DropPlan(ctx, &p); err != nil {
				return nil, err
			}
			dropped = append(dropped, p)
		}
	}
	return dropped, nil
}

// reviewPlans checks the plans of a district whose file was just recorded. It adds a warning to l for each plan
// that it drops, and for the next scheduled file if that can no longer be recorded.
func (r *Registry) reviewPlans(ctx context.Context, l *Loaded, now time.Time) error {
	warn := func(p *Plan, message i18n.Text) {
		l.Warnings = append(l.Warnings, source.Fault{
			File: p.Name, Line: 1, Col: 1, Fault: procedure.Fault{Code: "C04", Path: "district", Warning: true}, Message: message,
		})
	}
	dropped, err := r.dropSuperseded(ctx, l, now)
	if err != nil {
		return err
	}
	for _, p := range dropped {
		warn(&p, i18n.Textf("tệp chờ ngày %s chưa được ghi và nay bị bỏ; hãy đưa các thay đổi của nó vào tệp vừa nạp",
			"the file scheduled for %s was never recorded and has been discarded; add its changes to the file just loaded", p.Date()))
	}
	plans, err := r.LoadPlans(ctx, l.District)
	if err != nil {
		return err
	}
	var p *Plan // the next scheduled file that remains
	for i := range plans {
		switch lapsed, err := r.dropIfLapsed(ctx, &plans[i]); {
		case err != nil:
			return err
		case lapsed:
			warn(&plans[i], plans[i].lapsedText())
		case plans[i].Adoption != nil && !plans[i].At.After(now): // the file may have made the district ready
			if err := r.applyAdoption(ctx, &plans[i]); err != nil && !errors.Is(err, errs.ErrInvalid) {
				return err
			}
		case p == nil && plans[i].Adoption == nil:
			p = &plans[i]
		}
	}
	if p == nil {
		return nil
	}
	f, err := r.checkPlan(ctx, p)
	if err == nil {
		_, err = r.preview(ctx, f)
	}
	if !errors.Is(err, errs.ErrInvalid) && !errors.Is(err, errs.ErrDenied) {
		return err
	}
	warn(p, i18n.Textf("tệp chờ ngày %s không còn ghi được; sửa rồi nạp lại cho ngày đó: %v",
		"the file scheduled for %s can no longer be recorded; correct it and load it again for that date: %v", p.Date(), i18n.ErrorText(err)))
	return nil
}
