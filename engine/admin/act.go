package admin

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// act is the state of one call of [Client.Adopt]. It is checked procedure by procedure, and written district by
// district.
type act struct {
	*call
	req Adoption // what the caller has asked for

	isCentral     bool // the caller is a central administrator
	isForAll      bool // a central administrator has named no district
	hasBothLevels bool // there are procedures of the province, and others
	withdrawn     districts.Withdrawals
	now           time.Time
	warnings      []string                    // of publishing req.Files
	publish       func(context.Context) error // stores req.Files; nil if they are not to be published
	rollouts      []*rollout
	lineages      map[string]*lineage // those read so far, by district
	concerned     []*lineage          // those in which the act does something, sorted by district
}

// isList reports whether the act is about a decision or several files, and so may cover several procedures.
func (x *act) isList() bool { return x.req.Decision != "" || len(x.req.Files) > 1 }

// findSubjects makes a rollout of each procedure or of the calendar. Except in a dry run, it first tries to record the
// plans whose date has come.
func (x *act) findSubjects(ctx context.Context) (err error) {
	if x.now, err = x.Districts.Now(ctx); err != nil {
		return err
	}
	// A plan that is due changes what a district runs, and the act must be checked against that. A dry run must not
	// write, so it does without. A plan that fails is only logged, so that it does not block the act.
	if !x.req.DryRun {
		x.Districts.TryApplyPlans(ctx, x.now)
	}
	if x.withdrawn, err = x.Districts.Withdrawals(ctx); err != nil {
		return errmap.Wrap(err)
	}

	switch {
	case x.req.Decision != "":
		return x.findDecision(ctx)
	case len(x.req.Files) > 0:
		return x.compileFiles(ctx)
	}

	x.rollouts = []*rollout{{act: x, Procedure: x.req.Procedure, Version: x.req.Version}}
	if x.req.Calendar != nil { // the rollout of a calendar has no procedure to find
		return nil
	}
	return x.rollouts[0].findSubject(ctx)
}

// findDecision adds the versions that name the decision, and completes x.req.Decision to its whole text.
func (x *act) findDecision(ctx context.Context) error {
	published, err := x.Node.Machines.List(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}
	decision, err := resolveDecision(published, x.req.Decision)
	if err != nil {
		return err
	}
	x.req.Decision = decision

	// Each file has its own copy of the decision's text, and the copies may differ in case, punctuation or diacritics.
	for _, listed := range published {
		if i18n.Fold(listed.Decision) != i18n.Fold(decision) {
			continue
		}
		version, err := x.Districts.Procedure(ctx, listed.Name, listed.Version)
		if err != nil {
			return err
		}
		x.add(version)
	}
	return nil
}

// resolveDecision returns the whole text of the decision that the caller has typed, either in full or by its number,
// which is its first word.
func resolveDecision(published []catalogue.Listed, typed string) (string, error) {
	asked := i18n.Fold(typed)
	matches := map[string]string{} // the whole texts, by their folded form
	for _, listed := range published {
		if listed.Decision == "" { // it names no decision, and must not match a text that folds to nothing
			continue
		}
		number, _, _ := strings.Cut(listed.Decision, " ")
		whole := i18n.Fold(listed.Decision)
		if whole == asked || i18n.Fold(number) == asked {
			matches[whole] = listed.Decision
		}
	}

	// A decision whose whole text was typed wins over those that only have it as their number.
	if exact := matches[asked]; exact != "" {
		return exact, nil
	}

	all := slices.Sorted(maps.Values(matches))
	switch len(all) {
	case 0:
		return "", errs.New(errs.ErrNotFound, "no published procedure names the decision «%s»", typed)
	case 1:
		return all[0], nil
	default:
		return "", errs.New(errs.ErrInvalid, "several decisions have this number: %s", strings.Join(all, "; ")).
			WithHint("give its date too")
	}
}

// compileFiles adds the versions of the files, and prepares their publication if they are to be put in force.
func (x *act) compileFiles(ctx context.Context) (err error) {
	files := x.req.Files
	// To cancel or withdraw, the files only say which versions are meant. Like a dry run, that stores none of them, and
	// so needs no right to publish.
	publishes := !x.req.DryRun && !x.req.isUndo()
	// Prepare reports these faults together with its own, so that the caller sees them in one list.
	var faults source.Faults
	if publishes {
		if faults, err = x.checkPublishing(ctx, files); err != nil {
			return err
		}
	}

	beside := districts.Beside(files...)
	compiled, publish, err := x.Node.Machines.Prepare(ctx, files, beside, x.Config.Procedures, faults...)
	if err != nil {
		return errmap.WrapFileError(err)
	}

	if publishes {
		x.publish = publish
	}
	for _, version := range compiled {
		x.add(version)
		if publishes { // whoever publishes a file gets its warnings, as from Publish
			x.warnings = append(x.warnings, faultTexts(version.Warnings, x.Lang)...)
		}
	}
	return nil
}

// add adds a version to the rollout of its procedure. The highest version becomes the subject of that rollout.
func (x *act) add(p catalogue.Published) {
	i := slices.IndexFunc(x.rollouts, func(r *rollout) bool { return r.Procedure == p.Name })
	if i < 0 {
		i = len(x.rollouts)
		x.rollouts = append(x.rollouts, &rollout{act: x, Procedure: p.Name, lowest: p.Version})
	}

	r := x.rollouts[i]
	r.lowest = min(r.lowest, p.Version)
	if p.Version > r.Version {
		r.Version = p.Version
		r.subject = p
	}
}

// check decides what will happen in each district, and finds the obstacles.
func (x *act) check(ctx context.Context) error {
	published, err := x.Node.Machines.List(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}
	// If the call mixes procedures of the province with others, each may newly reach only districts of its own level.
	// findTargets drops the others, so it needs this flag; see isOfOtherLevel.
	x.hasBothLevels = slices.ContainsFunc(x.rollouts, func(r *rollout) bool {
		return r.isOfProvince() != x.rollouts[0].isOfProvince()
	})

	for _, r := range x.rollouts {
		if x.req.Calendar == nil { // a calendar has no versions in the catalogue
			r.noteRelatedVersions(published)
			// The subject may not be published yet, but checkCode must see it, in case a later procedure of the list
			// has the same national code and level.
			published = append(slices.Clip(published), r.listing())
		}
		if err := r.findTargets(ctx); err != nil {
			return err
		}
		if err := r.checkTargets(ctx); err != nil {
			return err
		}
	}

	// A lineage may have been read without getting a target, and the act then does nothing there.
	for _, district := range slices.Sorted(maps.Keys(x.lineages)) {
		if l := x.lineages[district]; l.targets != nil {
			x.concerned = append(x.concerned, l)
		}
	}

	// Withdrawing a version from all districts also bars it from later use, which is worth recording even if no
	// district runs it.
	if len(x.concerned) == 0 && !slices.ContainsFunc(x.rollouts, (*rollout).addsBar) {
		return x.errNoTarget()
	}
	return x.checkParts(ctx)
}

// errNoTarget returns the error for a call that concerns no district.
func (x *act) errNoTarget() error {
	what := x.subjectText()
	// A list leaves a procedure alone in a district that has a later version already; isAmended records that. If it
	// holds for every procedure, it is reported first, because the other messages would hide it.
	areAllAmended := !slices.ContainsFunc(x.rollouts, func(r *rollout) bool { return !r.isAmended })

	err := &errs.Error{Kind: errs.ErrNotFound}
	switch {
	case areAllAmended:
		err.Message = i18n.T("%v: later versions have replaced all the procedures", what)
	case x.req.Cancel:
		err.Message = i18n.T("%v is not scheduled", what)
		err.Hint = i18n.T("a version that is in force already must be withdrawn")
	case x.req.Withdraw:
		err.Message = i18n.T("%v is neither in force nor scheduled", what)
	default:
		// An adoption has found no district, as when it names none for a procedure of the province that nobody runs
		// yet. The subject exists, so the error is not an ErrNotFound.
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
	var reasons []i18n.Text // in the order in which they were found
	districtsByReason := map[i18n.Text][]i18n.Text{}
	for _, l := range x.concerned {
		for _, why := range l.whyNotReady() {
			district := &match.Candidate{ID: l.district, Title: x.Districts.DistrictTitle(ctx, l.district)}
			reasons = appendNew(reasons, why)
			districtsByReason[why] = append(districtsByReason[why], district.Label())
		}
	}
	if reasons == nil {
		return nil
	}

	lines := []i18n.Text{i18n.T("%v: nothing was recorded in any district, because some are not ready", x.subjectText())}
	for _, why := range reasons {
		lines = append(lines, i18n.T("  %v: %v", i18n.Join(districtsByReason[why], ", "), why))
	}

	err := &errs.Error{Kind: errs.ErrInvalid, Message: i18n.Join(lines, "\n")}
	// The files are published only once all districts are ready, but a district can bind only a role that is published.
	if x.publish != nil && slices.ContainsFunc(x.concerned, (*lineage).mayLackNewRole) {
		err.Hint = i18n.T("if a role is new, publish the files first, so that districts can bind it")
	}
	return err
}

// whyNotReady returns the distinct obstacles in a district, with suggestions for the roles that are bound to no unit.
func (l *lineage) whyNotReady() (reasons []i18n.Text) {
	for _, t := range l.targets {
		if t.status == RolloutRefused {
			reasons = appendNew(reasons, districts.ObstaclesText(t.obstacles, t.machine))
		}
		for _, role := range t.obstacles.Unbound {
			if body, unit := l.likelyUnit(role); unit != nil {
				reasons = appendNew(reasons, i18n.T("«%s» seems to be the unit «%v»", body, unit.Title))
			}
		}
	}
	return reasons
}

// mayLackNewRole reports whether the district has left a role unbound that the files may have introduced: one that is
// neither a rank nor of the form "rank@body".
func (l *lineage) mayLackNewRole() bool {
	mayBeNew := func(role string) bool { return !strings.Contains(role, "@") && !procedure.IsRank(role) }
	return slices.ContainsFunc(l.targets, func(t *target) bool {
		return slices.ContainsFunc(t.obstacles.Unbound, mayBeNew)
	})
}

// likelyUnit returns the body of a role, which is the part after its "@", and the unit with the shortest title that
// has all the words of the body's name. The unit is nil if there is none.
func (l *lineage) likelyUnit(role string) (body string, likely *organisation.Unit) {
	_, body, _ = strings.Cut(role, "@")
	if body == "" {
		return "", nil
	}

	words := strings.Split(body, "_")
	for _, unit := range l.state.Timeline.Latest().Units() {
		title := i18n.Fold(unit.Title.VI)
		lacksWord := slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(title, word) })
		if lacksWord {
			continue
		}
		if likely == nil || len(unit.Title.VI) < len(likely.Title.VI) {
			likely = &unit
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

// describe returns the response. If the act succeeded, the response counts the open cases that remain on the replaced
// versions. If a count cannot be read, the rest of the response is returned with the error.
func (x *act) describe(ctx context.Context, succeeded bool) (Rollout, error) {
	doc := Rollout{
		IsWithdrawal: x.req.Withdraw,
		IsDryRun:     x.req.DryRun,
		Districts:    []RolloutDistrict{},
		Warnings:     x.warnings,
	}

	switch first := x.rollouts[0]; {
	case x.req.Calendar != nil:
		doc.Calendar = districts.CalendarEdition(x.req.Calendar.Data())
		doc.Title = x.req.Calendar.Data().Title.In(x.Lang)
	case !x.isList():
		doc.Procedure = first.Procedure
		doc.Version = first.Version
		doc.Title = first.subject.Title.In(x.Lang)
	default:
		doc.Title = view.Capitalise(x.subjectText().In(x.Lang))
		for _, r := range x.rollouts {
			doc.Versions = append(doc.Versions, r.describeVersion())
		}
	}

	var failure error
	for _, l := range x.concerned {
		district, err := x.describeLineage(ctx, l, succeeded)
		doc.Districts = append(doc.Districts, district)
		failure = errors.Join(failure, err)
	}
	return doc, failure
}

// describeVersion describes one procedure of a list.
func (r *rollout) describeVersion() RolloutVersion {
	doc := RolloutVersion{
		Procedure: r.Procedure,
		Version:   r.Version,
		Title:     r.subject.Title.In(r.Lang),
		Districts: len(r.targets),
		Replaces:  []int{},
		IsAmended: r.isAmended,
	}
	for _, t := range r.targets {
		doc.Replaces = appendNew(doc.Replaces, t.From)
	}
	return doc
}

// statusOrder lists the statuses by weight. A district has the weightiest status of its procedures.
var statusOrder = []RolloutStatus{
	RolloutUnchanged, RolloutBarred, RolloutCancelled, RolloutAdopted, RolloutScheduled, RolloutRefused,
}

// describeLineage sums up what the act does in one district. If a count cannot be read, the rest of the description is
// returned with the error.
func (x *act) describeLineage(ctx context.Context, l *lineage, succeeded bool) (RolloutDistrict, error) {
	doc := RolloutDistrict{District: l.district, Title: x.Districts.DistrictTitle(ctx, l.district).In(x.Lang)}

	// The act may have moved due dates of open cases. Those of cases that are hidden from the caller are not counted.
	adjusted, failure := x.Rights.WithoutHiddenMoves(ctx, l.adjusted)
	for _, adjustment := range adjusted {
		doc.MovedDues += len(adjustment.Dues)
	}

	for _, t := range l.targets {
		x.addOutcome(&doc, t)
		x.addObstacles(&doc, t)

		// Open cases keep their version, so the response says how many stay on the replaced one. After a refusal or a
		// failure, the version may not have been replaced at all.
		replacesVersion := t.From != 0 && t.From != t.To // From is 0 if the district ran no version
		if succeeded && replacesVersion {
			open, err := x.Districts.OpenByVersion(ctx, l.district, t.Procedure, time.Time{}, time.Time{})
			doc.OpenCases += open[t.From]
			failure = errors.Join(failure, err)
		}
	}

	if l.err != nil {
		doc.Status = RolloutLeft
	}
	return doc, failure
}

// addOutcome merges the status, date and versions of a target into the description of its district, which shows the
// weightiest status and the latest date.
func (x *act) addOutcome(doc *RolloutDistrict, t *target) {
	if slices.Index(statusOrder, t.status) > slices.Index(statusOrder, doc.Status) {
		doc.Status = t.status
	}
	if t.on != 0 && (doc.On == nil || t.on > *doc.On) {
		doc.On = &t.on
		doc.Zone = t.state.Zone()
	}
	if !x.isList() {
		doc.From = t.From
		doc.To = t.To
	}
}

// addObstacles adds the obstacles and warnings of a target to the description of its district. It skips those that are
// there already, because several procedures of a list may need the same role or give the same warning.
func (x *act) addObstacles(doc *RolloutDistrict, t *target) {
	for _, role := range slices.Concat(t.obstacles.Unbound, t.obstacles.Vacant) {
		if slices.ContainsFunc(doc.Unfilled, func(u UnfilledRole) bool { return u.Role == role }) {
			continue
		}
		unfilled := UnfilledRole{Role: role, Title: t.machine.Role(role).Title.In(x.Lang)}
		if _, unit := t.likelyUnit(role); unit != nil {
			unfilled.Unit = unit.Title.In(x.Lang)
		}
		doc.Unfilled = append(doc.Unfilled, unfilled)
	}

	for _, why := range t.obstacles.Others {
		doc.Problems = appendNew(doc.Problems, why.In(x.Lang))
	}
	for _, warning := range t.warnings {
		doc.Warnings = appendNew(doc.Warnings, warning.In(x.Lang))
	}
	doc.IsDuplicate = doc.IsDuplicate || t.isDuplicate
}

// subjectText names what the act is about, for a message.
func (x *act) subjectText() i18n.Text {
	r := x.rollouts[0]
	switch {
	case x.req.Calendar != nil:
		return i18n.T("calendar «%s»", x.req.Calendar.Name())
	case x.req.Decision != "":
		return i18n.T("decision %s", x.req.Decision)
	case x.isList():
		return i18n.T("the list of %d procedures", len(x.rollouts))
	case r.Version == 0:
		return i18n.T("«%v»", r.subject.Title)
	}
	return i18n.T("version %d of «%v»", r.Version, r.subject.Title)
}
