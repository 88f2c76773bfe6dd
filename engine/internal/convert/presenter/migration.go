package presenter

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// NewMigration returns an empty report for migrating cases from one version of a procedure to another. Add each case
// with [Case.AddMigration], and then call [SortMigration].
func NewMigration(from, to *procedure.Machine, lang i18n.Lang) view.Migration {
	return view.Migration{
		Procedure: to.Name, Title: to.Title.In(lang), From: from.Version, To: to.Version,
		Waived: []view.WaivedStep{}, Reasons: []view.MigrationReason{}, Cases: []view.MigrationCase{},
	}
}

// MigrationResult is the outcome of trying to migrate one case to another version of its procedure. On success, it
// holds the migration's journal entry and the migrated case. Otherwise only Refusal is set.
type MigrationResult struct {
	Entry   *journal.Entry
	After   *casefile.Case
	Refusal *casefile.Refusal
}

// AddMigration adds a case to the report on migrating cases to a new version of their procedure. The receiver must be
// the case as it was before the migration, with c.Definition set. The new version is to, and its fee is newFee.
//
// The case is always counted, but it is listed in doc.Cases only if isShown is true. Pass false for a user who may
// migrate cases but may not see their numbers.
func (c *Case) AddMigration(
	doc *view.Migration, to *procedure.Machine, newFee i18n.Text, result MigrationResult, isShown bool,
) {
	summary := c.Summary()
	row := view.MigrationCase{
		ID:            summary.ID,
		Number:        summary.Number,
		District:      summary.District,
		State:         summary.State,
		StateTitle:    summary.StateTitle,
		Assignee:      summary.Assignee,
		AnyOverdue:    summary.AnyOverdue,
		ResultOverdue: summary.Result.Overdue,
		Migrated:      result.Refusal == nil,
		DueBefore:     summary.EarliestDue,
		DueAfter:      summary.EarliestDue,
	}

	if row.Migrated {
		row.DueAfter = TimeOrNull(casefile.StatusOf(to, result.After).Due)
		row.Dues = c.movedDues(result.Entry)
		c.describeMigratedFee(doc, &row, to, result.After)
		c.countMigrated(doc, result.Entry)
		c.adviseOnFee(doc, newFee)
	} else {
		// All refusals that are specific to migration share one code, so report the "obstacle" argument that tells them
		// apart. Other refusals have no such argument.
		row.Code = cmp.Or(result.Refusal.Args["obstacle"], string(result.Refusal.Code))
		row.Reason = new(result.Refusal.Reason.In(c.Lang))
		c.countNotMigrated(doc, row.Code, *row.Reason)
		c.adviseOnSteps(doc, row.Code, to)
		if row.Code == "condition" {
			doc.ChangedConditions = c.countInSteps(doc.ChangedConditions, result.Refusal.Names)
		}
	}

	// If no time limit changes, show the due date that the case keeps.
	if row.Dues == nil {
		row.Dues = []string{cmp.Or(summary.EarliestDueText, c.tr("no due date"))}
	}
	if isShown {
		doc.Cases = append(doc.Cases, row)
	}
}

// countMigrated adds a successfully migrated case to the totals in doc, a report on migrating cases to another
// procedure version. The entry e records the migration, including any steps that the case was allowed to skip (waived).
func (c *Case) countMigrated(doc *view.Migration, e *journal.Entry) {
	doc.Migrated++
	if e.AllowsMoreTime() {
		doc.Later++
	}
	isEarlier := func(change sla.Change) bool { return !change.Due.IsZero() && change.Due.Before(change.OldDue) }
	if slices.ContainsFunc(e.TimerChanges, isEarlier) {
		doc.Earlier++
	}

	doc.Waived = c.countInSteps(doc.Waived, e.Migration.Waived)
	doc.WaivedConditions = c.countInSteps(doc.WaivedConditions, e.Migration.WaivedConditions)
}

// countInSteps adds the case to the count of each of the named steps, and returns the counts sorted by step.
func (c *Case) countInSteps(counts []view.WaivedStep, steps []string) []view.WaivedStep {
	byState := func(w view.WaivedStep, name string) int { return cmp.Compare(w.State, name) }
	for _, name := range steps {
		i, isCounted := slices.BinarySearchFunc(counts, name, byState)
		if !isCounted {
			title := c.Machine.State(name).Title.In(c.Lang)
			counts = slices.Insert(counts, i, view.WaivedStep{State: name, Title: title})
		}
		counts[i].Cases++
	}
	return counts
}

// describeMigratedFee sets the fees in row, and warns in doc if they differ. after is the case under the version to.
func (c *Case) describeMigratedFee(doc *view.Migration, row *view.MigrationCase, to *procedure.Machine, after *casefile.Case) {
	row.FeeBefore = c.textsOf(c.current().Data)[procedure.FeeDue]
	row.FeeAfter = c.textsOf(after.Data)[procedure.FeeDue]
	amount := func(digits string) string {
		if digits == "" {
			return c.tr("value::none")
		}
		return c.Money(digits)
	}

	isKept := row.FeeAfter != "" && to.Formula(procedure.FeeDue) != nil && !after.IsComputed(procedure.FeeDue)
	switch {
	case row.FeeBefore != row.FeeAfter:
		row.Fee = c.tr("Fee: %s → %s", amount(row.FeeBefore), amount(row.FeeAfter))
		addAdvice(doc, c.tr("The new version's formula changes the fee of a migrated case, also on its receipt."))
	case isKept && after.HasPaid() && after.Covers(after.Value(procedure.FeeDue)):
		row.Fee = c.tr("Fee: stays %s, because it is paid", amount(row.FeeAfter))
	case isKept:
		row.Fee = c.tr("Fee: stays %s, because an officer has set it", amount(row.FeeAfter))
	case row.FeeAfter != "":
		row.Fee = c.tr("Fee: stays %s", amount(row.FeeAfter))
	}
}

// adviseOnFee warns in doc if the migration changes the fee of a case that has no amount of its own; see [Case.Fee].
func (c *Case) adviseOnFee(doc *view.Migration, newFee i18n.Text) {
	before := procedure.ShownFee(c.Machine, c.Definition).In(c.Lang)
	after := newFee.In(c.Lang)
	if before == after || c.File.Value(procedure.FeeDue).Type == procedure.Money {
		return
	}
	none := c.tr("value::none")
	addAdvice(doc, c.tr("The fee of a migrated case changes from %s to %s, also on its receipt.",
		cmp.Or(before, none), cmp.Or(after, none)))
}

func addAdvice(doc *view.Migration, advice string) {
	if !strings.Contains(doc.Advice, advice) {
		doc.Advice = strings.TrimSpace(doc.Advice + "\n" + advice)
	}
}

// countNotMigrated adds a case that could not be migrated to the totals in doc, the migration's report. Cases with the
// same reason text are counted together in doc.Reasons.
func (c *Case) countNotMigrated(doc *view.Migration, code, reason string) {
	doc.Stayed++
	addAdvice(doc, c.tr("A case that does not migrate continues under the old version, even if that version is withdrawn; tell its assignee now."))

	i := IndexOrLen(doc.Reasons, func(r view.MigrationReason) bool { return r.Reason == reason })
	if i == len(doc.Reasons) {
		doc.Reasons = append(doc.Reasons, view.MigrationReason{Code: code, Reason: reason})
	}
	doc.Reasons[i].Cases++
}

// adviseOnSteps says in doc what to do if the steps of the version to keep the case from migrating. code identifies the
// obstacle.
func (c *Case) adviseOnSteps(doc *view.Migration, code string, to *procedure.Machine) {
	// Only a step that the new version lacks can have been renamed, and each explains at most one new step.
	removed := countStepsNotIn(c.Machine, to)
	isRenameEnough := removed > 0 && removed >= countStepsNotIn(to, c.Machine)

	isAboutSteps := code == "current_step" || code == "earlier_step"
	if code == "later_step" || (isAboutSteps && removed > 0) {
		addAdvice(doc, c.tr("If a step was renamed, map its old name to the new name. To waive a step that the case has yet to reach, map it to no step."))
	}
	if code == "earlier_step" && !isRenameEnough {
		addAdvice(doc, c.tr("A case cannot migrate past a step that it has not been through, so let such cases finish under the old version. If they need one of the other changes, adopt a higher version that has only that change and the old steps, and migrate the cases to it. Then adopt the version with the new steps again, under a still higher number."))
	}
}

func countStepsNotIn(m, other *procedure.Machine) (count int) {
	for _, state := range m.States {
		if !state.Final() && other.State(state.Name) == nil {
			count++
		}
	}
	return count
}

// movedDues returns a line for each due date that migration entry e changes, in the form "title: old → new". If a
// timer's limit changes but its due date does not, as for a paused timer, the line shows the two limits instead. The
// receiver must be the case as it was before the migration.
func (c *Case) movedDues(e *journal.Entry) []string {
	var dues []string
	for i := range e.TimerChanges {
		change := &e.TimerChanges[i]
		title := i18n.T("Step time limit")
		if timer := c.Machine.Timer(change.Timer); timer != nil {
			title = timer.Title
		}

		old := c.File.Timer(change.Timer)
		if !change.Due.Equal(change.OldDue) {
			dues = append(dues, c.DueChangeText(title, change.OldDue, change.Due))
		} else if change.Limit != old.Limit {
			dues = append(dues, i18n.T("%s: %s → %s", title, c.Machine.LimitText(old.Limit), c.Machine.LimitText(change.Limit)).In(c.Lang))
		}
	}
	return dues
}

// SortMigration sorts the lists in a migration's report: cases by district and number, and reasons for not migrating by
// frequency.
func SortMigration(doc *view.Migration) {
	slices.SortFunc(doc.Cases, func(a, b view.MigrationCase) int {
		return cmp.Or(cmp.Compare(a.District, b.District), cmp.Compare(a.Number, b.Number))
	})

	// The most frequent reason comes first.
	slices.SortFunc(doc.Reasons, func(a, b view.MigrationReason) int {
		return cmp.Or(cmp.Compare(b.Cases, a.Cases), cmp.Compare(a.Reason, b.Reason))
	})
}

// versionChange converts the details of a case's migration to another procedure version into the form that API
// responses use.
func versionChange(migration *journal.Migration) *view.VersionChange {
	doc := &view.VersionChange{
		From:             migration.From,
		To:               migration.Version,
		RulesHash:        migration.RulesHash,
		By:               migration.By,
		Waived:           migration.Waived,
		WaivedConditions: migration.WaivedConditions,
	}

	if len(migration.States) > 0 {
		doc.States = map[string]string{}
	}
	for _, state := range migration.States {
		doc.States[state.From] = state.To
	}
	return doc
}

// titleOfTarget returns the display title of the named state, which the case entered at journal entry seq.
//
// A later migration to another procedure version may have renamed states, so that the name now means something else.
// The title is then taken from the version before that migration.
func (c *Case) titleOfTarget(seq int64, state string) string {
	if renaming := c.History.RenamingAfter(seq); renaming != nil {
		return c.formerTitle(renaming.Migration, state)
	}
	return c.title(c.Labels.States, state)
}

// formerTitle returns the title that a state had in the procedure version that the case ran before the given migration.
// It falls back on c.Labels if that version is not loaded or lacks the state.
func (c *Case) formerTitle(migration *journal.Migration, state string) string {
	i := slices.IndexFunc(c.Former, func(m *procedure.Machine) bool { return m.Version == migration.From })
	if i >= 0 {
		if former := c.Former[i].State(state); former != nil {
			return former.Title.In(c.Lang)
		}
	}
	return c.title(c.Labels.States, state)
}

// waivedSteps returns a suffix that lists the steps that a migration allowed the case to skip, such as "; waives: Site
// visit", and those whose conditions it changed. It returns "" if there are none.
func (c *Case) waivedSteps(migration *journal.Migration) (suffix string) {
	title := func(state string) string { return c.formerTitle(migration, state) }
	if len(migration.Waived) > 0 {
		suffix += c.tr("; waives: ") + joinMapped(migration.Waived, ", ", title)
	}
	if len(migration.WaivedConditions) > 0 {
		suffix += c.tr("; changes a condition in: %s", joinMapped(migration.WaivedConditions, ", ", title))
	}
	return suffix
}

// migrator returns the display name of whoever ordered the migration that entry e records. That is an administrator or,
// if the entry names nobody, the server's operator.
func (c *Case) migrator(e *journal.Entry) string {
	by := e.Migration.By
	if by == "" {
		return c.tr("operator")
	}

	if strings.Contains(by, ":") { // "district:id" names an administrator of another district
		return by
	}
	return c.OfficerAt(by, e.At)
}
