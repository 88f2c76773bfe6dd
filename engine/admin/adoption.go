package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Adoption says what to put in force, where and when.
type Adoption struct {
	Procedure string
	// Version is one that is published, or that Config.Procedures has. 0 means the highest that the
	// caller may take and that is not withdrawn, and with Cancel or Withdraw every version.
	Version int
	// Calendar is adopted in place of a procedure. Each ward keeps its own hours and closures on top
	// of it, and the dues of open cases are counted again.
	Calendar *calendar.Calendar
	// Districts are the ids of the wards. If empty, it is the client's district. For a client that has
	// none it is every ward that runs or awaits the procedure or uses a calendar of that name, and every ward
	// if the procedure is new to all.
	Districts []string
	// On is the date from which new cases get the version. 0 means the date from which the version
	// says it applies, or now. An earlier date than either is refused.
	On calendar.Date
	// Roles fills the roles of the version that a ward has nobody for. Each key is such a role, and its value
	// another role: whoever has that one in the ward gets this one too, at once, and their units are bound to it.
	// A ward that has somebody for the role keeps them. The document says both.
	Roles map[string]string
	// Cancel drops what is scheduled, and leaves what is in force.
	Cancel bool
	// Withdraw takes a version out of force and off the schedule. Each ward returns to the version
	// that it ran before, or else the next lower one. If there is none, or Version is 0, it stops
	// running the procedure. A version that is withdrawn from all wards, without naming any, is barred
	// even to those that never had it, until it is adopted for all again.
	Withdraw bool
	// DryRun checks and answers, but writes nothing.
	DryRun bool
	// Draft is the file of the version, for a dry run before it is published.
	Draft engine.File
	// Progress, if set, is called after each ward that is written, never concurrently.
	Progress func(done, total int)
}

// Adopt puts a version of a procedure, or a calendar, in force in many wards. Open cases keep their
// version. From then on no district file changes it in those wards.
//
// It checks every ward first. If one refuses, because nobody there fills a role or it has shortened a
// limit beyond what the version allows, nothing is recorded and the error is an ErrInvalid. If some
// wards cannot be written, the others are, and the error is an ErrUnavailable; the same call finishes
// them. Either error names the wards, and comes with a document that has the details.
//
// A later date is kept as a plan of each ward, and recorded like that of [LoadOptions.On]. It is
// passed over where the ward has meanwhile taken a higher version or dropped the procedure. Other
// changes do not touch it, not even that its author leaves, and a file that would hold it up is refused.
//
// The caller needs OpProcedureAdopt in each ward. What was adopted by someone who may also publish,
// and so answers for all wards, can be cancelled or undone only by such a person. Anybody else can only
// catch up with the version that most wards run or, if none has ever run it, take the highest.
func (c Client) Adopt(ctx context.Context, a Adoption) (view.Rollout, error) {
	checkCtx, q, err := c.begin(ctx, core.Change) // writing must see every new record, so it uses no cache
	if err == nil {
		err = cmp.Or(q.Check(checkCtx, engine.OpProcedureAdopt, q.Who.District, ""), a.check())
	}
	if err != nil {
		return view.Rollout{}, err
	}
	r := &rollout{call: q, Adoption: a, isCommon: !q.isAlone(checkCtx)}
	for _, step := range []func(context.Context) error{r.findSubject, r.checkRoles, r.findTargets, r.checkTargets} {
		if err := step(ctx); err != nil {
			return view.Rollout{}, err
		}
	}
	if err = r.refusal(ctx); err == nil && !a.DryRun {
		if err = r.recordWithdrawal(ctx); err == nil {
			err = r.write(ctx)
		}
	}
	doc, readErr := r.describe(ctx, err == nil)
	return doc, cmp.Or(err, readErr)
}

func (a *Adoption) check() error {
	switch {
	case (a.Procedure == "") == (a.Calendar == nil) || a.Version < 0:
		return errs.New(errs.ErrInvalid, "nêu một phiên bản của thủ tục, hoặc một lịch", "name either a version of a procedure or a calendar")
	case a.Cancel && (a.Withdraw || a.On != 0):
		return errs.New(errs.ErrInvalid, "hủy lịch áp dụng thì không kèm ngày hay việc thu hồi", "cancelling takes neither a date nor a withdrawal")
	case a.Withdraw && a.Calendar != nil:
		return errs.New(errs.ErrInvalid, "không thu hồi được lịch làm việc", "a calendar cannot be withdrawn").
			WithHint("áp dụng bản đúng của lịch", "adopt the right edition instead")
	}
	return nil
}

// rollout is one call of Adopt.
type rollout struct {
	*call
	Adoption
	isCommon     bool // the caller answers for all wards
	isEverywhere bool // the procedure is brought to all wards
	isForAll     bool // the caller answers for all wards, and has named none
	withdrawn    tenant.Withdrawals
	now          time.Time
	subject      node.Published
	targets      []*target
}

// findSubject reads the version, after recording the plans whose date has come.
func (r *rollout) findSubject(ctx context.Context) (err error) {
	if r.now, err = r.Now(ctx); err != nil {
		return err
	}
	if !r.DryRun {
		r.TryApplyPlans(ctx, r.now)
	}
	if r.Calendar != nil {
		return nil
	}
	if r.withdrawn, err = r.Withdrawals(ctx); err != nil {
		return tenant.Wrap(err)
	}
	if r.Version == 0 && !r.Cancel && !r.Withdraw {
		versions, err := r.Node.Machines.Versions(ctx, r.Procedure)
		if err != nil {
			return tenant.Wrap(err)
		}
		if r.Version = slices.Max(append(r.withdrawn.Without(r.Procedure, versions), 0)); !r.isCommon {
			if r.Version, err = r.UsualVersion(ctx, r.Procedure, r.withdrawn); err != nil {
				return err
			}
		}
	}
	r.subject, err = r.Registry.Procedure(ctx, r.Procedure, r.Version)
	if errors.Is(err, errs.ErrNotFound) && !r.Cancel && !r.Withdraw {
		err = r.publishShipped(ctx, err)
	}
	if err == nil && !r.Cancel && !r.Withdraw {
		r.Version = r.subject.Version
	}
	return err
}

// publishShipped publishes the version from Config.Procedures, as loading a district file would. It
// does so before any ward is checked, since wards can bind only the roles of published procedures.
func (r *rollout) publishShipped(ctx context.Context, missing error) error {
	version := cmp.Or(r.Version, tenant.DeclaredVersion(r.Procedure, r.Config.Procedures))
	file, err := r.FindProcedureFile(organisation.Procedure{Name: r.Procedure, Version: version}, nil)
	if r.DryRun && r.Draft.Text != nil {
		file, err = r.Draft, nil
	}
	if err != nil || file.Text == nil {
		return missing
	}
	compiled, publish, err := r.Node.Machines.Prepare(ctx, []engine.File{file}, tenant.Beside(r.Draft), r.Config.Procedures)
	if err == nil && !r.DryRun {
		err = publish(ctx)
	}
	if err != nil {
		return tenant.PublishError(err)
	}
	if r.subject = compiled[0]; r.subject.Name != r.Procedure || r.subject.Version != version {
		return missing
	}
	return nil
}

// findTargets finds the wards that the call is about, and checks the right in each.
func (r *rollout) findTargets(ctx context.Context) error {
	names := slices.Compact(slices.Sorted(slices.Values(r.Districts)))
	if own := r.Within; own != "" && len(names) == 0 {
		names = []string{own}
	} else if r.IsConfined && !slices.Equal(names, []string{own}) {
		return errs.New(errs.ErrInvalid, "có địa phương khác trong danh sách", "the list names another district")
	}
	isNamed := len(names) > 0
	r.isForAll = r.isCommon && !isNamed
	var err error
	if !isNamed {
		if names, err = r.districtsToRead(ctx); err != nil {
			return err
		}
	}
	for _, name := range names {
		w, err := r.readTarget(ctx, name)
		if err != nil {
			return err
		}
		r.targets = append(r.targets, w)
	}
	if !isNamed {
		r.keepConcerned()
	} else if err := r.checkRights(ctx); err != nil { // before anything is said about them
		return err
	}
	if r.Cancel || r.Withdraw && !r.barsUnused() {
		r.targets = slices.DeleteFunc(r.targets, func(w *target) bool { return !r.takesBack(w) })
	}
	if len(r.targets) == 0 {
		return r.errNoTarget()
	}
	return r.checkRights(ctx)
}

// districtsToRead returns the wards among which those of a call that names none are found. Of the wards in which
// the caller has no post, it matters only whether any is meant, because the call is then refused. So one stands
// for all that run and await the same.
func (r *rollout) districtsToRead(ctx context.Context) (names []string, err error) {
	all, err := r.AllLineages(ctx)
	if err != nil || r.isCommon {
		return tenant.DistrictsOf(all), err
	}
	scope, err := r.Scope(ctx)
	if err != nil {
		return nil, err
	}
	plans, err := r.LoadPlans(ctx, "")
	awaits := map[string]string{} // by district
	for _, p := range plans {
		if a := p.Adoption; a != nil && a.Procedure == r.Procedure {
			awaits[p.District] += fmt.Sprintln(a.To, r.replaces(a))
		}
	}
	withPost, seen := tenant.NamesOf(scope), map[string]bool{}
	for _, w := range all {
		kind := fmt.Sprintln(w.Run(r.Procedure).Version, tenant.BaseName(calendar.Data{Name: w.Calendar}), w.OnlyOversees, awaits[w.District])
		for _, log := range w.Continues {
			kind += awaits[log]
		}
		_, hasPost := slices.BinarySearch(withPost, w.District)
		if hasPost || !seen[kind] {
			names = append(names, w.District)
		}
		seen[kind] = seen[kind] || !hasPost
	}
	return names, tenant.Wrap(err)
}

func (r *rollout) checkRights(ctx context.Context) error {
	for _, w := range r.targets {
		err := r.call.Check(ctx, engine.OpProcedureAdopt, w.district, "")
		if errors.Is(err, errs.ErrDenied) {
			return &errs.Error{
				Kind: errs.ErrDenied, Message: i18n.Textf("không phải là quản trị viên của %v", "you do not administer %v", r.DistrictTitle(ctx, w.district)),
				Hint: i18n.T("nêu những địa phương mình quản trị", "name the districts that you do"),
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// keepConcerned keeps the wards that are meant when none is named.
func (r *rollout) keepConcerned() {
	if r.Cancel || r.Withdraw {
		return
	}
	isConcerned := func(w *target) bool { return w.From != 0 }
	// A procedure that was being brought to all wards has reached some if that was broken off.
	wasBrought := func(w *target) bool { return w.From == r.Version && w.last.IsEverywhere }
	if r.Calendar != nil {
		isConcerned = func(w *target) bool {
			return tenant.BaseName(w.state.LatestCalendar().Data()) == r.Calendar.Name()
		}
	} else if r.isEverywhere = !slices.ContainsFunc(r.targets, isConcerned) || slices.ContainsFunc(r.targets, wasBrought); r.isEverywhere {
		isConcerned = func(w *target) bool { return !w.state.Timeline.Latest().OnlyOversees() }
	}
	r.targets = slices.DeleteFunc(r.targets, func(w *target) bool { return !r.joinsStart(w) && !isConcerned(w) })
}

// joinsStart reports whether a ward is scheduled to take up the procedure in this version or an earlier
// one. It then starts with this one, but no sooner than it would have with an earlier.
func (r *rollout) joinsStart(w *target) (joins bool) {
	if w.From != 0 || r.Calendar != nil {
		return false
	}
	for _, p := range w.scheduled {
		if to := p.Adoption.To; 0 < to && to <= r.Version {
			joins = true
		}
		if to := p.Adoption.To; 0 < to && to < r.Version && p.Date() >= max(r.On, r.subject.Legal.From) {
			w.notBefore, w.replaced = cmp.Or(w.notBefore, p.Date()), append(w.replaced, p)
		}
	}
	return joins
}

// barsUnused reports whether the call withdraws from all wards a version that none has or awaits.
func (r *rollout) barsUnused() bool {
	return r.isForAll && r.Version != 0 && !r.withdrawn.Has(r.Procedure, r.Version) && !slices.ContainsFunc(r.targets, r.takesBack)
}

// takesBack reports whether there is something to cancel or withdraw in a ward.
func (r *rollout) takesBack(w *target) bool {
	return len(w.replaced) > 0 || r.Withdraw && r.isInForce(w)
}

// isInForce reports whether a ward runs the version that the call names.
func (r *rollout) isInForce(w *target) bool {
	return w.From != 0 && (r.Version == 0 || r.Version == w.From)
}

func (r *rollout) errNoTarget() error {
	what := r.subjectText()
	err := &errs.Error{Kind: errs.ErrNotFound}
	switch {
	case r.Cancel:
		err.Message = i18n.Textf("%v không có trong lịch áp dụng", "%v is not scheduled", what)
		err.Hint = i18n.T("phiên bản đã có hiệu lực thì phải thu hồi", "a version that is in force already must be withdrawn")
	case r.Withdraw:
		err.Message = i18n.Textf("%v không có hiệu lực, cũng không có trong lịch áp dụng", "%v is neither in force nor scheduled", what)
	default:
		err.Message = i18n.Textf("chưa địa phương nào dùng %v", "no district uses %v", what)
		err.Kind, err.Hint, err.Noun = errs.ErrInvalid, i18n.T("nêu các địa phương", "name the districts"), errs.NounDistrict
	}
	return err
}

// subjectText names what the call is about.
func (r *rollout) subjectText() i18n.Text {
	switch {
	case r.Calendar != nil:
		return i18n.Textf("lịch «%s»", "calendar «%s»", r.Calendar.Name())
	case r.Version == 0:
		return i18n.Textf("«%v»", "«%v»", r.subject.Title)
	}
	return i18n.Textf("phiên bản %d của «%v»", "version %d of «%v»", r.Version, r.subject.Title)
}

// version returns another version of the procedure, or the subject.
func (r *rollout) version(ctx context.Context, number int) (node.Published, error) {
	p, err := r.Node.Machines.Find(ctx, r.Procedure, number)
	if errors.Is(err, store.ErrNotFound) && number == r.Version { // shipped, in a dry run
		return r.subject, nil
	}
	return p, tenant.Wrap(err)
}

// recordWithdrawal bars a version that is withdrawn from all wards. Adopting it for all, or cancelling
// its withdrawal, lifts that.
func (r *rollout) recordWithdrawal(ctx context.Context) error {
	if !r.isForAll || r.Version == 0 {
		return nil
	}
	name := tenant.WithdrawalName(r.Procedure, r.Version)
	switch {
	case r.Withdraw:
		return tenant.Wrap(kv.Withdrawal.PutBytes(ctx, r.Store, kv.WholeStore, name, []byte{1}))
	case r.withdrawn[name]:
		return tenant.Wrap(kv.Withdrawal.Delete(ctx, r.Store, kv.WholeStore, name))
	}
	return nil
}
