package presenter

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// NewMigration returns the document of a migration without cases.
func NewMigration(from, to *procedure.Machine, lang i18n.Lang) view.Migration {
	return view.Migration{
		Procedure: to.Name, Title: to.Title.In(lang), From: from.Version, To: to.Version,
		Waived: []view.WaivedStep{}, Reasons: []view.MigrationReason{}, Cases: []view.MigrationCase{},
	}
}

// MigrationResult is what became of a case: either Entry and After are set, or Refusal.
type MigrationResult struct {
	Entry   *casefile.Entry
	After   *casefile.Case
	Refusal *casefile.Refusal
}

// AddMigration counts a case, as it was before its migration to a version, and names it if isShown.
func (c *Case) AddMigration(doc *view.Migration, to *procedure.Machine, r MigrationResult, isShown bool) {
	s := c.Summary()
	x := view.MigrationCase{
		ID: s.ID, Number: s.Number, District: s.District, State: s.State, StateTitle: s.StateTitle, Holder: s.Holder, Overdue: s.Overdue,
		ResultOverdue: s.ResultOverdue, Migrated: r.Refusal == nil, DueBefore: s.BindingDue, DueAfter: s.BindingDue,
	}
	if x.Migrated {
		if doc.Migrated++; r.Entry.AllowsMoreTime() {
			doc.Later++
		}
		x.DueAfter = timeOrNull(casefile.StatusOf(to, r.After).Limit)
		x.Dues = c.movedDues(r.Entry)
		for _, name := range r.Entry.Migration.Waived {
			i := indexOrLen(doc.Waived, func(w view.WaivedStep) bool { return w.State == name })
			if i == len(doc.Waived) {
				doc.Waived = append(doc.Waived, view.WaivedStep{State: name, Title: c.Machine.State(name).Title.In(c.Lang)})
			}
			doc.Waived[i].Cases++
		}
	} else {
		x.Code = cmp.Or(r.Refusal.Args["obstacle"], string(r.Refusal.Code))
		x.Reason = new(r.Refusal.Reason.In(c.Lang))
		i := indexOrLen(doc.Reasons, func(o view.MigrationReason) bool { return o.Reason == *x.Reason })
		if i == len(doc.Reasons) {
			doc.Reasons = append(doc.Reasons, view.MigrationReason{Code: x.Code, Reason: *x.Reason})
		}
		doc.Advice = adviceOnStaying.In(c.Lang)
		doc.Stayed++
		doc.Reasons[i].Cases++
	}
	if x.Dues == nil {
		x.Dues = []string{cmp.Or(s.DueText, c.say("no due date"))}
	}
	if isShown {
		doc.Cases = append(doc.Cases, x)
	}
}

var adviceOnStaying = i18n.T("A case that does not migrate continues under the old version, even if that version is withdrawn; tell its holder now.\nIf a step was renamed, map its state to the new name. To waive a step that the case has yet to reach, map it to an empty name.")

// movedDues describes the dues that a migration moves. A paused timer has none, so it shows its limit.
func (c *Case) movedDues(e *casefile.Entry) (dues []string) {
	for i := range e.TimerChanges {
		t := &e.TimerChanges[i]
		title := i18n.T("Limit of the step")
		if k := c.Machine.Clock(t.Timer); k != nil {
			title = k.Title
		}
		if was := c.File.Timer(t.Timer); !t.Due.Equal(t.OldDue) {
			dues = append(dues, c.RecomputedDue("", "", t.Timer, title, t.OldDue, t.Due).Message)
		} else if t.Limit != was.Limit {
			dues = append(dues, i18n.T("%s: %s → %s", title, was.Limit.Text(), t.Limit.Text()).In(c.Lang))
		}
	}
	return dues
}

// SortMigration puts the cases and reasons of a migration in their order.
func SortMigration(doc *view.Migration) {
	slices.SortFunc(doc.Cases, func(a, b view.MigrationCase) int {
		return cmp.Or(cmp.Compare(a.District, b.District), cmp.Compare(a.Number, b.Number))
	})
	slices.SortFunc(doc.Waived, func(a, b view.WaivedStep) int { return cmp.Compare(a.State, b.State) })
	slices.SortFunc(doc.Reasons, func(a, b view.MigrationReason) int {
		return cmp.Or(cmp.Compare(b.Cases, a.Cases), cmp.Compare(a.Reason, b.Reason))
	})
}

// versionChange describes the part of an entry that migrates its case.
func versionChange(x *casefile.Migration) *view.VersionChange {
	doc := &view.VersionChange{From: x.From, To: x.Version, RulesHash: x.RulesHash, By: x.By, Waived: x.Waived}
	if len(x.States) > 0 {
		doc.States = map[string]string{}
	}
	for _, s := range x.States {
		doc.States[s.From] = s.To
	}
	return doc
}

// titleOfTarget returns the title of the state that an entry entered. A later migration may have given its name to
// another state.
func (c *Case) titleOfTarget(seq int64, state string) string {
	for i := range c.Entries {
		if x := c.Entries[i].Migration; x != nil && len(x.States) > 0 && c.Entries[i].Seq > seq {
			return c.formerTitle(x, state)
		}
	}
	return c.title(c.Labels.States, state)
}

// formerTitle returns the title of a state in the version that a migration left.
func (c *Case) formerTitle(x *casefile.Migration, state string) string {
	if i := slices.IndexFunc(c.Former, func(m *procedure.Machine) bool { return m.Version == x.From }); i >= 0 && c.Former[i].State(state) != nil {
		return c.Former[i].State(state).Title.In(c.Lang)
	}
	return c.title(c.Labels.States, state)
}

// waivedSteps words the steps that a migration waived, or returns "".
func (c *Case) waivedSteps(x *casefile.Migration) string {
	return textIf(len(x.Waived) > 0, c.say("; waives: ")+joinMapped(x.Waived, ", ", func(name string) string { return c.formerTitle(x, name) }))
}

// migrator names who migrated a case.
func (c *Case) migrator(e *casefile.Entry) string {
	x := e.Migration
	if x.By == "" {
		return c.say("operator")
	}
	if strings.Contains(x.By, ":") {
		return x.By
	}
	return c.OfficerAt(x.By, e.At)
}
