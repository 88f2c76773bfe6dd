package admin

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/view"
)

// Adoption tells [Client.Adopt] what to put in force, where and when. Exactly one of Procedure, Decision, Versions,
// Files and Calendar must be set.
type Adoption struct {
	// Procedure is the name of a procedure.
	Procedure string
	// Version is a version that is published, or that Config.Procedures supplies. 0 means the highest that is not
	// withdrawn or, with Withdraw, every version.
	Version int
	// Decision selects the published versions that name it under legal.decision. Its number is enough, such as
	// "15/QĐ-UBND", unless several decisions have that number.
	Decision string
	// Versions selects published versions by their procedures and numbers.
	Versions []view.VersionRef
	// Files selects the versions in these procedure files. Once the checks have passed, Adopt publishes them as
	// [Client.Publish] does, except for a dry run or a withdrawal.
	Files []engine.File
	// Calendar is adopted instead of a procedure. Hours and closures from district files stay on top of it, and the due
	// dates of open cases are recomputed.
	Calendar *calendar.Calendar
	// Districts limits the adoption to those of these districts that have the procedure's level. A province stands for
	// all its wards, and for those of its departments that run the procedure already. The default is the client's
	// district or, if it has none, every standard that the caller administers.
	Districts []string
	// On is the date from which new cases get the version. 0 means the date from which the version legally applies, or
	// now if that has passed. On must not be before that date, nor before today.
	On calendar.Date
	// Bindings gives units to roles that the standard has not bound yet, in the same transaction.
	Bindings map[string][]string
	// IsVariant lets a district take up a procedure beside another with the same national code and level.
	IsVariant bool
	// Withdraw ends the adoptions instead, whether they are in force or scheduled. A calendar can be withdrawn only
	// before it starts.
	Withdraw bool
	// DryRun runs the checks and returns the response, but writes nothing.
	DryRun bool
	// Progress, if set, is called after each district is written. The calls are never concurrent.
	Progress func(done, total int)
}

// Adopt adds versions of procedures, or a calendar, to the standard of a province or of an independent district. A
// district runs the highest version whose adoption covers it, and no district file changes that. Open cases keep their
// version.
//
// Each standard changes in one transaction, and its districts then copy it. One that cannot be written is reported as
// [RolloutBehind], and catches up by itself.
//
// The caller needs [auth.OpProcedureAdopt] in the district that keeps each standard. Adopt checks all standards before
// it changes any. Its errors include
//
//   - [engine.ErrNotFound] if the version, the decision or a district is unknown, or if there is nothing to withdraw;
//   - [engine.ErrInvalid] if the fields of req contradict each other, or if the date is too early;
//   - [engine.ErrInvalid] if a role would be unbound, a procedure could not open its child cases, or two procedures
//     would have one code. The response is then returned too, with the details. A vacancy refuses nothing.
func (c Client) Adopt(ctx context.Context, req Adoption) (Rollout, error) {
	// checkCtx has a cache of registers, which may miss another engine's new record. The later steps use ctx.
	checkCtx, call, err := c.begin(ctx, core.Change)
	if err != nil {
		return Rollout{}, err
	}
	if err := call.Rights.Check(checkCtx, auth.OpProcedureAdopt, call.Who.District, ""); err != nil {
		return Rollout{}, err
	}
	if err := req.check(); err != nil {
		return Rollout{}, err
	}

	var x *adopter
	err = districts.RetryConflicts(func() error {
		x = &adopter{call: call, req: req, doc: Rollout{IsWithdrawal: req.Withdraw, IsDryRun: req.DryRun}}
		return x.run(ctx)
	})
	return x.doc, err
}

// check returns ErrInvalid if the fields do not say what to adopt.
func (a *Adoption) check() error {
	given := []bool{a.Procedure != "", a.Decision != "", len(a.Versions) > 0, len(a.Files) > 0, a.Calendar != nil}
	given = slices.DeleteFunc(given, func(isSet bool) bool { return !isSet })
	hasStrayVersion := a.Version > 0 && a.Procedure == ""
	if len(given) != 1 || a.Version < 0 || hasStrayVersion {
		return errs.New(errs.ErrInvalid, "name either a version of a procedure, a decision or a calendar")
	}
	return nil
}

// adopter is the state of one call of [Client.Adopt].
type adopter struct {
	*call
	req Adoption
	doc Rollout

	standards []*standard
	subjects  []*subject
	publish   func(context.Context) error // stores the versions that are not published yet, or is nil
	problems  []i18n.Text                 // the reasons for a refusal
}

// run makes one attempt at the adoption.
func (x *adopter) run(ctx context.Context) error {
	if err := x.findStandards(ctx); err != nil {
		return err
	}
	if err := x.findSubjects(ctx); err != nil {
		return err
	}

	for _, std := range x.standards {
		if err := x.draft(std); err != nil {
			return err
		}
	}
	x.standards = slices.DeleteFunc(x.standards, func(std *standard) bool { return len(std.changes) == 0 })
	if len(x.standards) == 0 {
		return x.errNothingToDo()
	}

	for _, std := range x.standards {
		if err := x.checkStandard(ctx, std); err != nil {
			return err
		}
	}
	if err := x.describe(ctx); err != nil {
		return err
	}
	if x.problems != nil {
		lines := append([]i18n.Text{i18n.T("%v: nothing was recorded", x.subjectText())}, x.problems...)
		return &errs.Error{Kind: errs.ErrInvalid, Message: i18n.Join(lines, "\n  ")}
	}

	if x.req.DryRun {
		return nil
	}
	if err := x.commit(ctx); err != nil {
		x.doc = Rollout{} // it would say that the versions are in force
		return err
	}
	return x.reconcile(ctx)
}

// errNothingToDo returns the error for a call that changes no standard.
func (x *adopter) errNothingToDo() error {
	switch {
	case x.req.Withdraw && x.req.Calendar != nil:
		return errs.New(errs.ErrInvalid, "a calendar cannot be withdrawn").WithHint("adopt the right edition instead")
	case x.req.Withdraw:
		return errs.New(errs.ErrNotFound, "%v is neither in force nor scheduled", x.subjectText())
	}
	return &errs.Error{
		Kind:    errs.ErrInvalid,
		Message: i18n.T("no district uses %v", x.subjectText()),
		Hint:    i18n.T("name the districts, which must be of the procedure's level"),
		Noun:    errs.NounDistrict,
	}
}

// commit publishes the files, and changes the standards in turn.
func (x *adopter) commit(ctx context.Context) error {
	if x.publish != nil {
		if err := x.publish(ctx); err != nil {
			return errmap.WrapFileError(err)
		}
	}

	for i, std := range x.standards {
		err := x.Districts.Commit(ctx, std.Draft)
		if err == nil {
			continue
		}
		if i == 0 || errors.Is(err, errs.ErrConflict) {
			return err
		}

		unfinished := errs.New(errs.ErrUnavailable, "%v: recorded in %d of %d standards",
			x.subjectText(), i, len(x.standards))
		x.standards = x.standards[:i]
		return unfinished.WithHint("repeat the request to finish").WithCause(errors.Join(err, x.reconcile(ctx)))
	}
	return nil
}

// reconcile has all districts copy their changed standards, and notes the results in the response.
func (x *adopter) reconcile(ctx context.Context) (failure error) {
	var ids []string
	for _, std := range x.standards {
		// The keeper comes first, because its new calendar would leave the members behind again.
		ids = append(ids, std.Keeper.District)
	}
	keepers := len(ids)
	for _, std := range x.standards {
		for _, member := range std.followers[1:] {
			ids = append(ids, member.District)
		}
	}

	done := 0
	for _, group := range [][]string{ids[:keepers], ids[keepers:]} {
		x.Districts.ReconcileEach(ctx, group, func(i int, adjusted []scheduler.Adjustment, err error) {
			failure = cmp.Or(failure, x.noteResult(ctx, group[i], adjusted, err))
			done++
			if x.req.Progress != nil {
				x.req.Progress(done, len(ids))
			}
		})
	}
	return failure
}

// noteResult adds the result of reconciling a district to the response, if the call concerns it.
func (x *adopter) noteResult(ctx context.Context, id string, adjusted []scheduler.Adjustment, failure error) error {
	i := slices.IndexFunc(x.doc.Districts, func(d RolloutDistrict) bool { return d.District == id })
	if i < 0 {
		return nil
	}
	if failure != nil {
		x.doc.Districts[i].Status = RolloutBehind
		return nil
	}

	visible, err := x.Rights.WithoutHiddenMoves(ctx, adjusted)
	for _, adjustment := range visible {
		x.doc.Districts[i].MovedDues += len(adjustment.Dues)
	}
	return err
}

// describe says in the response what the drafts do.
func (x *adopter) describe(ctx context.Context) (err error) {
	if x.doc.Vacancies, err = x.findVacancies(ctx); err != nil {
		return err
	}

	x.doc.Districts = []RolloutDistrict{}
	for _, std := range x.standards {
		for _, district := range std.followers {
			if err := x.describeDistrict(ctx, std, district); err != nil {
				return err
			}
		}
	}
	slices.SortFunc(x.doc.Districts, func(a, b RolloutDistrict) int { return cmp.Compare(a.District, b.District) })

	switch first := x.subjects[0]; {
	case x.req.Calendar != nil:
		x.doc.Calendar = districts.CalendarEdition(x.req.Calendar.Data())
		x.doc.Title = x.req.Calendar.Data().Title.In(x.Lang)
	case x.isList():
		x.doc.Title = view.Capitalise(x.subjectText().In(x.Lang))
		for _, subj := range x.subjects {
			x.doc.Versions = append(x.doc.Versions, subj.RolloutVersion)
		}
	default:
		x.doc.Procedure = first.Procedure
		x.doc.Version = first.Version
		x.doc.Title = first.Title
		if first.IsAmended && !x.req.Withdraw {
			x.note("a higher version stays in force until it is withdrawn")
		}
	}
	return nil
}

// describeDistrict adds a district to the response, if any change concerns it.
func (x *adopter) describeDistrict(ctx context.Context, std *standard, district *register.State) error {
	doc := RolloutDistrict{District: district.District, Title: district.Title.In(x.Lang), Zone: district.Zone()}
	for _, change := range std.changes {
		if !change.concerns(district) {
			continue
		}
		from := std.Keeper.VersionFor(district, change.Procedure, std.Now)
		to := std.after.VersionFor(district, change.Procedure, change.at)
		change.Districts++
		change.Replaces = appendNew(change.Replaces, from)
		change.IsAmended = change.IsAmended || (change.Version != 0 && to > change.Version)
		if !x.isList() {
			doc.From = from
			doc.To = to
		}

		switch {
		case from == to && !x.bringsCalendarTo(district):
			doc.Status = cmp.Or(doc.Status, RolloutUnchanged)
			continue
		case change.at.After(std.Now):
			doc.Status = RolloutScheduled
			doc.On = new(district.Zone().DateOf(change.at))
		case doc.On == nil:
			doc.Status = RolloutAdopted
		}

		if from != 0 {
			open, err := x.Districts.OpenByVersion(ctx, district.District, change.Procedure)
			// The count only informs, so a continued district that is down must not hold up the whole province.
			if err != nil && !errors.Is(err, errs.ErrUnavailable) {
				return err
			}
			doc.OpenCases += open[from]
			if open[from] > 0 && to != 0 && !change.at.After(std.Now) {
				left := LeftVersion{Procedure: change.Procedure, Title: change.Title, From: from, To: to}
				x.doc.Left = appendNew(x.doc.Left, left)
			}
		}
	}

	if doc.Status != "" {
		x.doc.Districts = append(x.doc.Districts, doc)
	}
	return nil
}

// bringsCalendarTo reports whether the call adopts another edition of a calendar than a district has.
func (x *adopter) bringsCalendarTo(district *register.State) bool {
	if x.req.Calendar == nil || x.req.Withdraw {
		return false
	}
	current := districts.CalendarEdition(district.LatestCalendar().Data())
	return current != districts.CalendarEdition(x.req.Calendar.Data())
}

// note adds a sentence to Rollout.Notes, once.
func (x *adopter) note(msg i18n.Msg, args ...any) {
	x.doc.Notes = appendNew(x.doc.Notes, i18n.T(msg, args...).In(x.Lang))
}
