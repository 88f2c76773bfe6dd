package admin

import (
	"cmp"
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core"
)

// Adoption tells [Client.Adopt] what to put in force, where and when. Exactly one of Procedure, Decision, Files and
// Calendar must be set.
type Adoption struct {
	// Procedure is the name of a procedure.
	Procedure string
	// Version is a version that is published, or that Config.Procedures supplies. 0 means the highest version that the
	// caller may adopt and that is not withdrawn. With Cancel or Withdraw, 0 means every version.
	Version int
	// Decision selects the published versions that name it under legal.decision. Its number is enough, such as
	// "15/QĐ-UBND", unless several decisions have that number.
	Decision string
	// Files selects the versions in these procedure files. Once all districts are found ready, Adopt publishes them as
	// [Client.Publish] does, except for a dry run, a cancellation or a withdrawal.
	Files []engine.File
	// Calendar is adopted instead of a procedure. Each district keeps its own hours and closures on top of the
	// calendar, and the due dates of open cases are recomputed.
	Calendar *calendar.Calendar
	// Districts are the ids of the districts. The default is the client's district. If the client has none, the default
	// is every district that runs the procedure, has it scheduled, or uses a calendar of the same name. A procedure
	// that is new to all districts goes to all of them, unless its level is the province. If the procedures of one call
	// have both levels, the new ones of the province go only to the named districts whose units have that level, and
	// the others only to the rest.
	Districts []string
	// On is the date from which new cases get the version. 0 means the date from which the version legally applies, or
	// now if that has passed. On must not be before that date, nor before today.
	On calendar.Date
	// IsVariant lets a district take up a procedure beside another with the same national code and level.
	IsVariant bool
	// Cancel removes scheduled adoptions, and leaves what is in force. It excludes On and Withdraw.
	Cancel bool
	// Withdraw takes a version of a procedure out of force and off the schedule. Each district returns to the version
	// that it ran before, or else to the next lower one. If there is none, or if Version is 0, the district stops
	// running the procedure. A version that a central administrator withdraws without naming districts is barred
	// everywhere, even where it never ran or has been replaced, until it is adopted for all districts again. A higher
	// version that is scheduled keeps its date.
	Withdraw bool
	// DryRun runs the checks and returns the response, but writes nothing.
	DryRun bool
	// Progress, if set, is called after each district is written. The calls are never concurrent.
	Progress func(done, total int)
}

// Adopt puts versions of procedures, or a calendar, in force in one or more districts. Open cases keep their version.
// From then on, no district file changes the adopted versions or calendar in those districts.
//
// A district gets the versions that take effect on the same date in one transaction. A call for a decision or for
// several files leaves a procedure alone wherever a higher version has replaced it, and the response names it.
//
// An adoption for a later date is stored as a plan in each district, and is recorded on that date as [LoadOptions.On]
// describes. The plan is skipped if the district has meanwhile taken a higher version or a later calendar edition, or
// has dropped the procedure. A later call can cancel or replace the plan. The departure of its author does not affect
// it, and a district file that would block it is rejected.
//
// The caller needs [auth.OpProcedureAdopt] in their own district and in each that the call concerns. Only a central
// administrator can cancel or undo what a central administrator has adopted. Among the versions that are not
// withdrawn, other callers can move up only to the one in widest use, or to the highest of them in a tie.
//
// Adopt checks every district before it records the adoption in any. Its errors include
//
//   - [engine.ErrNotFound] if the version, the decision or a district is unknown, or if there is nothing to cancel or
//     withdraw;
//   - [engine.ErrInvalid] if the fields of req contradict each other, if the date is too early, or if a district is not
//     ready, for example because a role is vacant there, it has shortened a time limit by more than the version
//     allows, or a procedure could no longer open its child cases there;
//   - [engine.ErrUnavailable] if some districts cannot be written. The others are written, and repeating the call
//     finishes the rest.
//
// If districts are not ready or cannot be written, the error names them, and the response is returned too, with the
// details. Publishing the files, and barring a version or lifting its bar, come before the adoption is written. If
// one of those steps fails, its own error is returned, and the response shows the districts as left.
func (c Client) Adopt(ctx context.Context, req Adoption) (Rollout, error) {
	// checkCtx has a cache of registers, which may miss another engine's new record. The later steps use ctx.
	checkCtx, call, err := c.begin(ctx, core.Change)
	if err != nil {
		return Rollout{}, err
	}
	// This turns away an officer who may not adopt even in their own district, before any file is compiled. The right
	// in the districts of the call is checked once they are known; see findTargets.
	if err := call.Rights.Check(checkCtx, auth.OpProcedureAdopt, call.Who.District, ""); err != nil {
		return Rollout{}, err
	}
	if err := req.check(); err != nil {
		return Rollout{}, err
	}

	x := &act{call: call, req: req, isCentral: call.isCentral(checkCtx), lineages: map[string]*lineage{}}
	if err := x.findSubjects(ctx); err != nil {
		return Rollout{}, err
	}
	if err := x.check(ctx); err != nil {
		return Rollout{}, err
	}

	// A refusal or a failed write is returned together with the response, which has the details.
	err = x.refusal(ctx)
	if err == nil {
		err = x.write(ctx)
	}
	doc, readErr := x.describe(ctx, err == nil)
	return doc, cmp.Or(err, readErr)
}

// check returns ErrInvalid if the fields do not say what to adopt, or contradict each other.
func (a *Adoption) check() error {
	subjects := 0
	for _, isSet := range []bool{a.Procedure != "", a.Decision != "", len(a.Files) > 0, a.Calendar != nil} {
		if isSet {
			subjects++
		}
	}
	hasStrayVersion := a.Version > 0 && a.Procedure == "" // a decision, a file or a calendar takes no version number

	switch {
	case subjects != 1 || a.Version < 0 || hasStrayVersion:
		return errs.New(errs.ErrInvalid, "name either a version of a procedure, a decision or a calendar")
	case a.Cancel && (a.Withdraw || a.On != 0): // a cancellation removes the plans at once, whatever their dates
		return errs.New(errs.ErrInvalid, "cancelling takes neither a date nor a withdrawal")
	case a.Withdraw && a.Calendar != nil: // a district cannot be left without a calendar
		return errs.New(errs.ErrInvalid, "a calendar cannot be withdrawn").
			WithHint("adopt the right edition instead")
	}
	return nil
}

// isUndo reports whether the request cancels or withdraws, instead of putting something in force.
func (a *Adoption) isUndo() bool { return a.Cancel || a.Withdraw }
