package admin

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// act is the state of one call of [Client.Adopt]. It is checked procedure by procedure, and written district by district.
type act struct {
	*call
	Adoption
	isCentral     bool // the caller is a central administrator
	isForAll      bool // a central administrator has named no district
	hasBothLevels bool // there are procedures of the province, and others
	withdrawn     districts.Withdrawals
	now           time.Time
	warnings      []string                    // of publishing Files
	publish       func(context.Context) error // stores Files; nil if they are not to be published
	rollouts      []*rollout
	lineages      map[string]*lineage // those read so far, by district
	concerned     []*lineage          // those in which the act does something, sorted by district
}

func (x *act) isList() bool { return x.Decision != "" || len(x.Files) > 1 }

// findSubjects records the plans whose date has come, and then makes a rollout of each procedure or of the calendar.
func (x *act) findSubjects(ctx context.Context) (err error) {
	if x.now, err = x.call.Districts.Now(ctx); err != nil {
		return err
	}
	if !x.DryRun {
		x.call.Districts.TryApplyPlans(ctx, x.now)
	}
	if x.withdrawn, err = x.call.Districts.Withdrawals(ctx); err != nil {
		return errmap.Wrap(err)
	}
	switch {
	case x.Decision != "":
		return x.findDecision(ctx)
	case len(x.Files) > 0:
		return x.compileFiles(ctx)
	}
	x.rollouts = []*rollout{{act: x, Procedure: x.Procedure, Version: x.Version}}
	if x.Calendar != nil {
		return nil
	}
	return x.rollouts[0].findSubject(ctx)
}

// findDecision adds the versions that name the decision, and completes x.Decision to its whole text.
func (x *act) findDecision(ctx context.Context) error {
	published, err := x.call.Node.Machines.List(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}
	asked, found := i18n.Fold(x.Decision), map[string]string{} // the whole texts, by their folded form
	for _, v := range published {
		if number, _, _ := strings.Cut(v.Decision, " "); v.Decision != "" && (i18n.Fold(v.Decision) == asked || i18n.Fold(number) == asked) {
			found[i18n.Fold(v.Decision)] = v.Decision
		}
	}
	switch all := slices.Sorted(maps.Values(found)); {
	case len(all) == 0:
		return &errs.Error{Kind: errs.ErrNotFound, Message: i18n.T("no published procedure names the decision «%s»", x.Decision)}
	case len(all) > 1 && found[asked] == "":
		return &errs.Error{
			Kind: errs.ErrInvalid, Message: i18n.T("several decisions have this number: %s", strings.Join(all, "; ")),
			Hint: i18n.T("give its date too"),
		}
	default:
		x.Decision = cmp.Or(found[asked], all[0])
	}
	for _, v := range published {
		if i18n.Fold(v.Decision) == i18n.Fold(x.Decision) {
			p, err := x.call.Districts.Procedure(ctx, v.Name, v.Version)
			if err != nil {
				return err
			}
			x.add(p)
		}
	}
	return nil
}

// compileFiles adds the versions of x.Files, and prepares their publication if they are to be put in force.
func (x *act) compileFiles(ctx context.Context) (err error) {
	var faults source.Faults
	publishes := !x.DryRun && !x.Cancel && !x.Withdraw
	if publishes {
		if faults, err = x.checkPublishing(ctx, x.Files); err != nil {
			return err
		}
	}
	compiled, publish, err := x.call.Node.Machines.Prepare(ctx, x.Files, districts.Beside(x.Files...), x.Config.Procedures, faults...)
	if err != nil {
		return errmap.WrapFileError(err)
	}
	for _, p := range compiled {
		if x.add(p); publishes {
			x.publish = publish
			x.warnings = append(x.warnings, faultTexts(p.Warnings, x.Lang)...)
		}
	}
	return nil
}

// add adds a version to the rollout of its procedure.
func (x *act) add(p catalogue.Published) {
	i := slices.IndexFunc(x.rollouts, func(r *rollout) bool { return r.Procedure == p.Name })
	if i < 0 {
		i = len(x.rollouts)
		x.rollouts = append(x.rollouts, &rollout{act: x, Procedure: p.Name, lowest: p.Version})
	}
	r := x.rollouts[i]
	if r.lowest = min(r.lowest, p.Version); p.Version > r.Version {
		r.Version, r.subject = p.Version, p
	}
}

// check decides what will happen in each district, and finds the obstacles.
func (x *act) check(ctx context.Context) error {
	published, err := x.call.Node.Machines.List(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}
	x.hasBothLevels = slices.ContainsFunc(x.rollouts, func(r *rollout) bool { return r.isOfProvince() != x.rollouts[0].isOfProvince() })
	for _, r := range x.rollouts {
		if x.Calendar == nil {
			own := catalogue.Listed{Heading: source.Heading{Name: r.Procedure, Version: r.Version, Title: r.subject.Title, Code: r.subject.Code, Level: r.subject.Level}}
			r.decisions = map[int]string{}
			for _, other := range published {
				if other.Name == own.Name {
					r.decisions[other.Version] = other.Decision
				} else if own.HasCodeOf(other.Heading) {
					r.sameCode = append(r.sameCode, other)
				}
			}
			published = append(slices.Clip(published), own) // it may not be published yet
		}
		if err := r.findTargets(ctx); err != nil {
			return err
		}
		if err := r.checkTargets(ctx); err != nil {
			return err
		}
	}
	for _, district := range slices.Sorted(maps.Keys(x.lineages)) {
		if l := x.lineages[district]; l.parts != nil {
			x.concerned = append(x.concerned, l)
		}
	}
	if len(x.concerned) == 0 && !slices.ContainsFunc(x.rollouts, (*rollout).addsBar) {
		return x.errNoTarget()
	}
	return x.checkParts(ctx)
}

// errNoTarget returns the error for a call that concerns no district.
func (x *act) errNoTarget() error {
	what := x.subjectText()
	err := &errs.Error{Kind: errs.ErrNotFound}
	switch {
	case !slices.ContainsFunc(x.rollouts, func(r *rollout) bool { return !r.isAmended }):
		err.Message = i18n.T("%v: later versions have replaced all the procedures", what)
	case x.Cancel:
		err.Message = i18n.T("%v is not scheduled", what)
		err.Hint = i18n.T("a version that is in force already must be withdrawn")
	case x.Withdraw:
		err.Message = i18n.T("%v is neither in force nor scheduled", what)
	default:
		err.Message = i18n.T("no district uses %v", what)
		err.Kind = errs.ErrInvalid
		err.Hint = i18n.T("name the districts")
		err.Noun = errs.NounDistrict
	}
	return err
}

// refusal returns an error that names the districts that are not ready, or nil if all are. Districts with the same
// reason share a line.
func (x *act) refusal(ctx context.Context) error {
	var reasons []i18n.Text
	var hint i18n.Text
	byReason := map[i18n.Text][]i18n.Text{}
	for _, l := range x.concerned {
		var own []i18n.Text
		for _, t := range l.parts {
			if t.status == RolloutRefused {
				own = appendNew(own, districts.ObstaclesText(t.obstacles, t.machine))
			}
			for _, role := range t.obstacles.Unbound {
				if x.publish != nil && !strings.Contains(role, "@") && !procedure.IsRank(role) {
					hint = i18n.T("if a role is new, publish the files first, so that districts can bind it")
				}
				if body, unit := l.likelyUnit(role); unit != nil {
					own = appendNew(own, i18n.T("«%s» seems to be the unit «%v»", body, unit.Title))
				}
			}
		}
		for _, why := range own {
			label := (&match.Candidate{ID: l.district, Title: x.call.Districts.DistrictTitle(ctx, l.district)}).Label()
			reasons = appendNew(reasons, why)
			byReason[why] = append(byReason[why], label)
		}
	}
	if reasons == nil {
		return nil
	}
	lines := []i18n.Text{i18n.T("%v: nothing was recorded in any district, because some are not ready", x.subjectText())}
	for _, why := range reasons {
		lines = append(lines, i18n.T("  %v: %v", i18n.Join(byReason[why], ", "), why))
	}
	return &errs.Error{Kind: errs.ErrInvalid, Message: i18n.Join(lines, "\n"), Hint: hint}
}

// likelyUnit returns the body of a role, and the unit with the shortest title that has all the words of the body's name.
// The unit is nil if there is none.
func (l *lineage) likelyUnit(role string) (body string, likely *organisation.Unit) {
	_, body, _ = strings.Cut(role, "@")
	for _, u := range l.state.Timeline.Latest().Units() {
		title := i18n.Fold(u.Title.VI)
		lacks := func(word string) bool { return !strings.Contains(title, word) }
		if body != "" && !slices.ContainsFunc(strings.Split(body, "_"), lacks) && (likely == nil || len(u.Title.VI) < len(likely.Title.VI)) {
			likely = &u
		}
	}
	return body, likely
}

// appendNew appends a value to a list that lacks it.
func appendNew[T comparable](list []T, value T) []T {
	if slices.Contains(list, value) {
		return list
	}
	return append(list, value)
}

// parallelDistricts is how many districts are written at once. Each write waits until no node relies on the district's
// old register.
const parallelDistricts = 8

// write publishes the files, and records or schedules the act in all districts. Its error names the districts in which
// that failed.
func (x *act) write(ctx context.Context) error {
	if x.publish != nil {
		if err := x.publish(ctx); err != nil {
			for _, l := range x.concerned {
				l.err = err
			}
			return errmap.WrapFileError(err)
		}
	}
	if err := x.recordWithdrawals(ctx); err != nil {
		return err
	}
	var (
		group errgroup.Group
		mu    sync.Mutex
		done  int
	)
	if group.SetLimit(parallelDistricts); x.call.Districts.IsVirtual {
		group.SetLimit(1) // each record moves the clock
	}
	for _, l := range x.concerned {
		group.Go(func() error {
			if l.err = ctx.Err(); l.err == nil {
				l.err = x.writeLineage(ctx, l)
			}
			mu.Lock()
			defer mu.Unlock()
			if done++; x.Progress != nil {
				x.Progress(done, len(x.concerned))
			}
			return l.err
		})
	}
	cause := group.Wait()
	if cause == nil {
		return nil
	}
	var left []string
	for _, l := range x.concerned {
		if l.err != nil {
			left = append(left, l.district)
		}
	}
	return &errs.Error{
		Kind: errs.ErrUnavailable, Err: cause, Hint: i18n.T("repeat the request to finish"),
		Message: i18n.T("%v: done in %d of %d districts; left: %s", x.subjectText(), len(x.concerned)-len(left), len(x.concerned), strings.Join(left, ", ")),
	}
}

// describe returns the response. If the act succeeded, the response counts the open cases that remain on the replaced
// versions.
func (x *act) describe(ctx context.Context, succeeded bool) (Rollout, error) {
	doc := Rollout{IsWithdrawal: x.Withdraw, IsDryRun: x.DryRun, Districts: []RolloutDistrict{}, Warnings: x.warnings}
	switch first := x.rollouts[0]; {
	case x.Calendar != nil:
		doc.Calendar = districts.CalendarEdition(x.Calendar.Data())
		doc.Title = x.Calendar.Data().Title.In(x.Lang)
	case !x.isList():
		doc.Procedure = first.Procedure
		doc.Version = first.Version
		doc.Title = first.subject.Title.In(x.Lang)
	default:
		doc.Title = view.Capitalise(x.subjectText().In(x.Lang))
		for _, r := range x.rollouts {
			v := RolloutVersion{
				Procedure: r.Procedure, Version: r.Version, Title: r.subject.Title.In(x.Lang), Districts: len(r.targets), Replaces: []int{}, IsAmended: r.isAmended,
			}
			for _, t := range r.targets {
				v.Replaces = appendNew(v.Replaces, t.From)
			}
			doc.Versions = append(doc.Versions, v)
		}
	}
	var failure error
	for _, l := range x.concerned {
		d, err := x.describeLineage(ctx, l, succeeded)
		doc.Districts = append(doc.Districts, d)
		failure = errors.Join(failure, err)
	}
	return doc, failure
}

// statusOrder lists the statuses by weight. A district has the weightiest status of its procedures.
var statusOrder = []RolloutStatus{
	RolloutUnchanged, RolloutBarred, RolloutCancelled, RolloutAdopted, RolloutScheduled, RolloutRefused,
}

func (x *act) describeLineage(ctx context.Context, l *lineage, succeeded bool) (RolloutDistrict, error) {
	d := RolloutDistrict{District: l.district, Title: x.call.Districts.DistrictTitle(ctx, l.district).In(x.Lang)}
	adjusted, failure := x.Rights.WithoutHiddenMoves(ctx, l.adjusted)
	for _, a := range adjusted {
		d.MovedDues += len(a.Dues)
	}
	for _, t := range l.parts {
		if slices.Index(statusOrder, t.status) > slices.Index(statusOrder, d.Status) {
			d.Status = t.status
		}
		if t.on != 0 && (d.On == nil || t.on > *d.On) {
			d.On, d.Zone = &t.on, t.state.Zone()
		}
		if !x.isList() {
			d.From, d.To = t.From, t.To
		}
		for _, role := range slices.Concat(t.obstacles.Unbound, t.obstacles.Vacant) {
			unfilled := UnfilledRole{Role: role, Title: t.machine.Role(role).Title.In(x.Lang)}
			if _, unit := l.likelyUnit(role); unit != nil {
				unfilled.Unit = unit.Title.In(x.Lang)
			}
			if !slices.ContainsFunc(d.Unfilled, func(u UnfilledRole) bool { return u.Role == role }) {
				d.Unfilled = append(d.Unfilled, unfilled)
			}
		}
		for _, why := range t.obstacles.Others {
			d.Problems = appendNew(d.Problems, why.In(x.Lang))
		}
		for _, warning := range t.warnings {
			d.Warnings = appendNew(d.Warnings, warning.In(x.Lang))
		}
		if d.IsDuplicate = d.IsDuplicate || t.isDuplicate; succeeded && t.From != 0 && t.From != t.To {
			open, err := x.call.Districts.OpenByVersion(ctx, l.district, t.Procedure, time.Time{}, time.Time{})
			d.OpenCases += open[t.From]
			failure = errors.Join(failure, err)
		}
	}
	if l.err != nil {
		d.Status = RolloutLeft
	}
	return d, failure
}

// subjectText names what the act is about, for a message.
func (x *act) subjectText() i18n.Text {
	r := x.rollouts[0]
	switch {
	case x.Calendar != nil:
		return i18n.T("calendar «%s»", x.Calendar.Name())
	case x.Decision != "":
		return i18n.T("decision %s", x.Decision)
	case x.isList():
		return i18n.T("the list of %d procedures", len(x.rollouts))
	case r.Version == 0:
		return i18n.T("«%v»", r.subject.Title)
	}
	return i18n.T("version %d of «%v»", r.Version, r.subject.Title)
}

// recordWithdrawals records in every district the bars that the act puts on versions, or lifts.
func (x *act) recordWithdrawals(ctx context.Context) error {
	var changes []register.Withdrawal
	for _, r := range x.rollouts {
		changes = append(changes, r.withdrawals()...)
	}
	if len(changes) == 0 {
		return nil
	}
	logs, err := x.call.Node.Districts.Logs(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}
	metadata, err := x.call.Districts.ListMetadata(ctx, logs)
	if err != nil {
		return err
	}
	if err := x.call.Districts.IndexWithdrawals(ctx, changes); err != nil {
		return err
	}
	for _, meta := range metadata {
		if meta.HasLeft {
			continue
		}
		by, err := x.Rights.AuthorIn(ctx, meta.District)
		if err != nil {
			return err
		}
		if err := x.call.Districts.RecordWithdrawals(ctx, meta.District, by, changes); err != nil {
			return err
		}
	}
	return nil
}
