package engine

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"math"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// planPollInterval is how often an engine checks for plans, so that one stored by another
// engine is recorded within the first minute of its date.
const planPollInterval = 30 * time.Second

// plan is a district file that waits for its date, with the files that it refers to.
type plan struct {
	At    time.Time         `json:"at"` // when the date begins
	By    string            `json:"by"`
	Name  string            `json:"name"`
	File  []byte            `json:"file"`
	Local map[string][]byte `json:"beside,omitempty"`
	// Base is the district's file when this one was planned, or nil if there was no district. Only
	// their differences are recorded, which Changes describes.
	Base    []byte      `json:"base,omitempty"`
	Changes []i18n.Text `json:"changes,omitempty"`
	// Author is By with their district. The plan lapses unless they keep administering the districts in Rights.
	Author planAuthor `json:"author,omitzero"`
	Rights []string   `json:"rights,omitempty"`
	// IsAlone is as in loadOptions.
	IsAlone bool `json:"alone,omitempty"`
	// Adoption, if set, is what is planned. Only At and By go with it.
	Adoption *adoption `json:"adoption,omitempty"`

	// district and id say where the plan is stored. The id begins with the date.
	district, id string
}

// planAuthor is the officer who scheduled a file.
type planAuthor struct {
	District, Officer string
	Door              string // always empty; it keeps the stored form of version 0.1.0
}

// planFile checks a district file, and stores it for the date opts.On.
func (e *Engine) planFile(ctx context.Context, file File, opts loadOptions) (loaded, error) {
	p := plan{IsAlone: opts.IsAlone, Name: file.Name, File: file.Text, Local: map[string][]byte{}}
	file.Beside = p.recording(file.Beside)
	now, err := e.Now(ctx)
	if err != nil {
		return loaded{}, err
	}
	f, err := e.checkFile(ctx, file, opts)
	if err != nil {
		return loaded{}, err
	}
	l, err := e.preview(ctx, f)
	if err != nil {
		return l, err
	}
	if p.By, p.At, p.Changes = f.opts.By, l.foreseen.Calendar().Midnight(opts.On), l.Changes; !p.At.After(now) {
		return l, errs.New(ErrInvalid, "ngày "+opts.On.String()+" đã đến", opts.On.String()+" has already begun").
			WithHint("nạp mà không nêu ngày", "load the file without a date")
	}
	if opts.DryRun {
		return l, nil
	}
	if err := f.publish(ctx); err != nil {
		return l, publishError(err)
	}
	if l.Records = 0; l.Position > 0 {
		if err := e.addBase(ctx, &p, l.District, l.Position); err != nil {
			return l, err
		}
	}
	if err := e.noteRights(ctx, &p); err != nil {
		return l, err
	}
	sum := sha256.Sum256([]byte(p.By + "\n" + path.Base(file.Name)))
	return l, e.putPlan(ctx, l.District, fmt.Sprintf("%s-%x", opts.On, sum[:4]), &p)
}

// recording returns a lookup that also keeps in the plan every file that beside finds. beside may be nil.
func (p *plan) recording(beside Lookup) Lookup {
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
func (e *Engine) addBase(ctx context.Context, p *plan, district string, checkedAt int64) error {
	base, position, err := e.currentFile(ctx, district)
	if err != nil {
		return err
	}
	if err := checkPosition(checkedAt, e.node.Districts.Cached(district).Changed, position); err != nil {
		return err
	}
	p.Base = source.FormatDistrict(base)
	return e.forgetUnchangedCalendar(ctx, p, district)
}

// forgetUnchangedCalendar removes from a plan the calendar beside its file if the district has that
// one already. On the plan's date it would undo a later edition.
func (e *Engine) forgetUnchangedCalendar(ctx context.Context, p *plan, district string) error {
	kept, err := e.overlayOf(ctx, e.node.Districts.Cached(district))
	if err != nil || kept.Base == nil {
		return err
	}
	if beside, err := source.Calendar(kept.Name, p.Local[kept.Name]); err == nil && beside.JSON() == jsonOf(kept.Base) {
		delete(p.Local, kept.Name)
	}
	return nil
}

// putPlan stores a plan of a district under an id that begins with its date, or removes it for nil.
func (e *Engine) putPlan(ctx context.Context, district, id string, p *plan) error {
	note := kv.Plan.Deletion(id)
	if p != nil {
		note = kv.Plan.JSON(id, p)
	}
	err := kv.Write(ctx, e.store, district, note)
	e.plans.known.Store(nil)
	e.plans.next.Store(math.MinInt64) // check at the next opportunity
	return wrap(err)
}

// dateOfPlan returns the date with which the id of a plan begins.
func dateOfPlan(id string) (calendar.Date, bool) {
	return calendar.ParseDate(id[:min(len(id), len(time.DateOnly))])
}

func (p *plan) date() calendar.Date {
	on, _ := dateOfPlan(p.id)
	return on
}

// describePlans describes the plans of a district.
func (c *call) describePlans(ctx context.Context, d *describe.District) (docs []view.Plan, err error) {
	plans, err := c.loadPlans(ctx, d.Register.District)
	for _, p := range plans {
		doc := view.Plan{ID: p.id, On: d.Calendar().DateOf(p.At), By: p.By, ByName: d.Names.Officers[p.By].Name, Changes: []string{}}
		for _, change := range p.Changes {
			doc.Changes = append(doc.Changes, change.In(d.Lang))
		}
		if p.Adoption != nil {
			published, err := c.node.Machines.List(ctx)
			if err != nil {
				return nil, wrap(err)
			}
			s := c.describeScheduled(p.Adoption, doc.On, published)
			doc.ID, doc.Changes = "", []string{s.Title + ": " + s.What(d.Lang)}
		}
		docs = append(docs, doc)
	}
	return docs, err
}

// CancelPlan discards a file that waits for its date in the client's district. id is that of a
// [view.Plan] in [Client.DistrictHistory]; any other is ErrNotFound. The caller needs the right to
// load files in every district in which its author needed it.
func (c *Client) CancelPlan(ctx context.Context, id string) error {
	ctx, q, err := c.beginChange(ctx)
	if err != nil {
		return err
	}
	district, err := q.districtFor(ctx, OpDistrictLoad)
	if err != nil {
		return err
	}
	plans, err := q.loadPlans(ctx, district)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(plans, func(p plan) bool { return p.id == id && p.File != nil })
	if i < 0 {
		return errs.New(ErrNotFound, "không có thay đổi nào như vậy đang chờ", "no such change is scheduled")
	}
	for _, other := range plans[i].Rights {
		if err := q.check(ctx, OpDistrictLoad, other, ""); err != nil {
			return err
		}
	}
	return q.putPlan(ctx, district, id, nil)
}

// dropPlan removes a stored plan.
func (e *Engine) dropPlan(ctx context.Context, p *plan) error {
	return wrap(kv.Plan.Delete(ctx, e.store, p.district, p.id))
}

// forgetInPlans erases an officer's personal values from the plans of a ward, whose districts are
// logs, and from the plans of any district that is going to continue the ward. It reports whether a
// plan had any. It skips other districts that do not answer.
func (e *Engine) forgetInPlans(ctx context.Context, ward string, logs []string, officer string) (found bool, err error) {
	e.names.Delete(ward) // another engine may have changed the name
	names, err := e.displayNames(ctx, ward)
	if err != nil {
		return false, err
	}
	plans, err := e.loadPlans(ctx, "")
	if missing, other := node.Missing(err); other != nil || slices.ContainsFunc(missing, func(d string) bool { return slices.Contains(logs, d) }) {
		return false, wrap(err)
	}
	for _, p := range plans {
		isTheirs := slices.Contains(logs, p.district) || p.takesOver(ward, officer, names.Officers[officer])
		if !isTheirs || !p.forget(officer, names.Officers) {
			continue
		}
		if err := e.putPlan(ctx, p.district, p.id, &p); err != nil {
			return false, err
		}
		found = true
	}
	return found, nil
}

// takesOver reports whether the plan's district is going to continue a ward, with an officer of that
// ward. It compares the names, because a merger may give the id of a forgotten officer to somebody else.
func (p *plan) takesOver(ward, officer string, person organisation.Person) bool {
	if !bytes.Contains(p.File, []byte(ward)) { // most plans need not be parsed
		return false
	}
	f := source.District(p.Name, p.File).File
	return slices.Contains(f.Continues, ward) && i18n.Fold(f.People()[officer].Name) == i18n.Fold(person.Name)
}

// forget erases an officer's personal values from the plan, and reports whether it had any. The officer
// keeps the posts that the plan gives them. stored are the people whose names the district has now.
func (p *plan) forget(officer string, stored map[string]organisation.Person) (found bool) {
	known := []map[string]organisation.Person{stored}
	for _, text := range []*[]byte{&p.File, &p.Base} {
		f := source.District(p.Name, *text).File
		people := f.People()
		if known = append(known, people); people[officer] != (organisation.Person{}) {
			f.SetPerson(officer, organisation.Person{})
			*text, found = source.FormatDistrict(f), true // this also drops comments, which may name the officer
		}
	}
	eraser := nameEraser(officer, known)
	for i, change := range p.Changes {
		p.Changes[i] = i18n.T(eraser.Replace(change.VI), eraser.Replace(change.EN))
		found = found || p.Changes[i] != change
	}
	return found
}

// nameEraser returns a replacer for descriptions of changes. It replaces each name that an officer has
// in known with the officer's id, and keeps the longer names of other people that contain it. A name that
// two people share becomes an ellipsis, because the text may mean either of them.
func nameEraser(officer string, known []map[string]organisation.Person) *strings.Replacer {
	replacements := map[string]string{}
	for _, people := range known {
		for id, person := range people {
			replacement := person.Name
			if id == officer {
				replacement, replacements["«"+person.ListedAs+"»"] = officer, "«»"
			}
			if other, ok := replacements[person.Name]; ok && other != replacement {
				replacement = "…"
			}
			replacements[person.Name] = replacement
		}
	}
	delete(replacements, "")
	var pairs []string
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(replacements))) { // a name comes before its prefixes
		pairs = append(pairs, name, replacements[name])
	}
	return strings.NewReplacer(pairs...)
}

// noteRights sets the author of a plan, and the districts of its file that they administer. The
// operator may have named someone who administers none.
func (e *Engine) noteRights(ctx context.Context, p *plan) error {
	if p.By == register.CommandLine {
		return nil
	}
	orgs, file := &organisations{engine: e, ctx: ctx}, source.District(p.Name, p.File).File
	p.Author.District, p.Author.Officer = orgs.author(file, p.By)
	for _, district := range append([]string{file.District}, file.Continues...) {
		if orgs.administers(p.Author.District, p.Author.Officer, district) {
			p.Rights = append(p.Rights, district)
		}
	}
	return wrap(orgs.err)
}

// dropIfLapsed removes a plan whose author has lost the right to load it, and reports whether it did.
func (e *Engine) dropIfLapsed(ctx context.Context, p *plan) (bool, error) {
	orgs := &organisations{engine: e, ctx: ctx}
	isLost := func(district string) bool { return !orgs.administers(p.Author.District, p.Author.Officer, district) }
	if !slices.ContainsFunc(p.Rights, isLost) || orgs.err != nil {
		return false, wrap(orgs.err)
	}
	return true, e.dropPlan(ctx, p)
}

func (p *plan) lapsedText() i18n.Text {
	return i18n.Textf("tệp chờ ngày %s bị bỏ vì «%s» không còn quyền nạp tệp; nếu vẫn cần, hãy nạp lại cho ngày đó",
		"the file scheduled for %s has been discarded, because «%s» may no longer load it; if it is still wanted, load it again", p.date(), p.By)
}

// plannedDates returns the dates of a district's planned files.
func (e *Engine) plannedDates(ctx context.Context, district string) ([]calendar.Date, error) {
	plans, err := e.loadPlans(ctx, district)
	dates := []calendar.Date{}
	for _, p := range plans {
		if p.Adoption == nil && !slices.Contains(dates, p.date()) {
			dates = append(dates, p.date())
		}
	}
	return dates, wrap(err)
}

// applyDuePlans is the job that records planned files as their dates come.
func (e *Engine) applyDuePlans(ctx context.Context) (again bool, err error) {
	now, err := e.node.Now(ctx)
	if err != nil {
		return false, nil // the node reports a failing clock
	}
	return e.applyPlans(ctx, now)
}

// tryApplyPlans is applyPlans for callers that continue after an error, which it logs.
func (e *Engine) tryApplyPlans(ctx context.Context, now time.Time) bool {
	applied, err := e.applyPlans(ctx, now)
	if err != nil && ctx.Err() == nil {
		e.config.Log.ErrorContext(ctx, "cannot record a scheduled district file", "error", err)
	}
	return applied
}

// planSchedule remembers when to check for plans next.
type planSchedule struct {
	next atomic.Int64 // in Unix microseconds
	mu   sync.Mutex
	// known are the plans as last read, or nil. While the engine runs on a real clock, they are kept current.
	known atomic.Pointer[[]plan]
}

// applyPlansOf is tryApplyPlans before a change in a district, or in any for "". While the engine
// runs, the change waits only for a file that names its district.
func (e *Engine) applyPlansOf(ctx context.Context, district string, now time.Time) bool {
	concerns := func(p plan) bool {
		return !p.At.After(now) && (p.Adoption != nil && p.district == district || bytes.Contains(p.File, []byte(district)))
	}
	if known := e.plans.known.Load(); known != nil && e.node.IsRunning() && !e.virtual && !slices.ContainsFunc(*known, concerns) {
		return false
	}
	return e.tryApplyPlans(ctx, now)
}

// applyPlans records the planned files whose date has come by now, and reports whether
// there were any. On a virtual clock each is recorded at the start of its date. A file
// that cannot be recorded is tried again until a later file supersedes it.
func (e *Engine) applyPlans(ctx context.Context, now time.Time) (applied bool, err error) {
	if now.UnixMicro() < e.plans.next.Load() {
		return false, nil
	}
	e.plans.mu.Lock()
	defer e.plans.mu.Unlock()
	if now.UnixMicro() < e.plans.next.Load() {
		return false, nil // another caller has done it
	}
	plans, readErr := e.loadPlans(ctx, "")
	if _, err := node.Missing(readErr); err != nil {
		return false, wrap(err)
	}
	e.plans.known.Store(&plans)
	next := now.Add(planPollInterval).UnixMicro()
	if e.virtual {
		next = math.MaxInt64 // only this engine stores plans
	}
	errs := []error{wrap(readErr)}
	for i := range plans {
		p := &plans[i]
		if p.At.After(now) {
			next = min(next, p.At.UnixMicro())
			break
		}
		if err := e.applyPlan(ctx, p); err != nil {
			errs = append(errs, fmt.Errorf("%s, %s: %w", p.district, p.id, err))
			continue
		}
		applied = true
	}
	e.plans.next.Store(next)
	return applied, errors.Join(errs...)
}

// loadPlans returns the plans of a district, or of all districts for "", sorted by date. With a
// *node.MissingError it returns those of the others.
func (e *Engine) loadPlans(ctx context.Context, district string) ([]plan, error) {
	notes, readErr := e.notesOf(ctx, kv.Plan, district)
	if _, err := node.Missing(readErr); err != nil {
		return nil, wrap(err)
	}
	plans := make([]plan, len(notes))
	for i, n := range notes {
		p, err := kv.Decode[plan](n)
		if err != nil {
			return nil, wrap(err)
		}
		p.district, p.id = n.District, n.Name
		plans[i] = p
	}
	slices.SortStableFunc(plans, func(a, b plan) int { return a.At.Compare(b.At) })
	return plans, readErr
}

// applyPlan records a planned file whose date has come.
func (e *Engine) applyPlan(ctx context.Context, p *plan) error {
	if e.virtual {
		if err := e.store.Advance(ctx, p.At); err != nil {
			return wrap(err)
		}
	}
	if p.Adoption != nil {
		return e.applyAdoption(ctx, p)
	}
	if lapsed, err := e.dropIfLapsed(ctx, p); err != nil || lapsed {
		return cmp.Or[error](err, &Error{Kind: ErrDenied, Message: p.lapsedText()})
	}
	var l loaded
	err := retryConflicts(func() error {
		f, err := e.checkPlan(ctx, p)
		if err == nil {
			l, err = e.record(ctx, f)
		}
		return err
	})
	if err == nil {
		err = e.dropPlan(ctx, p)
	}
	if err == nil {
		_, err = e.dropSuperseded(ctx, &l, time.Time{})
	}
	return err
}

// checkPlan applies the changes of a plan to the district's current file, and checks the result.
func (e *Engine) checkPlan(ctx context.Context, p *plan) (*checkedFile, error) {
	file, opts := p.File, loadOptions{By: p.By, IsAlone: p.IsAlone, isPlanned: true}
	if p.Base != nil {
		current, position, err := e.currentFile(ctx, p.district)
		if err != nil {
			return nil, err
		}
		read := func(text []byte) *organisation.File { return source.District(p.Name, text).File }
		merged, err := organisation.Merge(read(p.Base), read(p.File), read(source.FormatDistrict(current))) // read alike, to be compared
		if err != nil {
			return nil, errs.Invalid(err)
		}
		if revision := read(p.File).Revision; revision > e.node.Districts.Cached(p.district).Revision {
			merged.Revision = revision
		}
		file, opts.Position = source.FormatDistrict(merged), position
	}
	return e.checkFile(ctx, File{Name: p.Name, Text: file, Beside: p.lookup}, opts)
}

func (p *plan) lookup(name string) ([]byte, error) { return p.Local[name], nil }

// dropSuperseded removes and returns the plans that a recorded file supersedes: those of
// its district up to an instant, and all plans of the districts that it continues. They
// have failed, and must not come true some day by surprise.
func (e *Engine) dropSuperseded(ctx context.Context, l *loaded, until time.Time) (dropped []plan, err error) {
	for _, log := range append([]registerUpdate{l.registerUpdate}, l.Continued...) {
		plans, err := e.loadPlans(ctx, log.District)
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
			if err := e.dropPlan(ctx, &p); err != nil {
				return nil, err
			}
			dropped = append(dropped, p)
		}
	}
	return dropped, nil
}

// reviewPlans checks the plans of a district whose file was just recorded. It warns of
// those that it drops, and of the next one if that can no longer be recorded.
func (e *Engine) reviewPlans(ctx context.Context, l *loaded, now time.Time) error {
	warn := func(p *plan, message i18n.Text) {
		l.Warnings = append(l.Warnings, source.Fault{
			File: p.Name, Line: 1, Col: 1, Fault: procedure.Fault{Code: "C04", Path: "district", Warning: true}, Message: message,
		})
	}
	dropped, err := e.dropSuperseded(ctx, l, now)
	if err != nil {
		return err
	}
	for _, p := range dropped {
		warn(&p, i18n.Textf("tệp chờ ngày %s chưa được ghi và nay bị bỏ; hãy đưa các thay đổi của nó vào tệp vừa nạp",
			"the file scheduled for %s was never recorded and has been discarded; add its changes to the file just loaded", p.date()))
	}
	plans, err := e.loadPlans(ctx, l.District)
	if err != nil {
		return err
	}
	var p *plan // the next that remains
	for i := range plans {
		switch lapsed, err := e.dropIfLapsed(ctx, &plans[i]); {
		case err != nil:
			return err
		case lapsed:
			warn(&plans[i], plans[i].lapsedText())
		case plans[i].Adoption != nil && !plans[i].At.After(now): // the file may have made the ward ready
			if err := e.applyAdoption(ctx, &plans[i]); err != nil && !errors.Is(err, ErrInvalid) {
				return err
			}
		case p == nil && plans[i].Adoption == nil:
			p = &plans[i]
		}
	}
	if p == nil {
		return nil
	}
	f, err := e.checkPlan(ctx, p)
	if err == nil {
		_, err = e.preview(ctx, f)
	}
	if !errors.Is(err, ErrInvalid) && !errors.Is(err, ErrDenied) {
		return err
	}
	warn(p, i18n.Textf("tệp chờ ngày %s không còn ghi được; sửa rồi nạp lại cho ngày đó: %v",
		"the file scheduled for %s can no longer be recorded; correct it and load it again for that date: %v", p.date(), i18n.ErrorText(err)))
	return nil
}
