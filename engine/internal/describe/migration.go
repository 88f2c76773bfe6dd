package describe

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
		Procedure: to.Name, Title: to.Title.In(lang), From: from.Version, To: to.Version, Reasons: []view.MigrationReason{}, Cases: []view.MigrationCase{},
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
		Migrated: r.Refusal == nil, DueBefore: s.BindingDue, DueAfter: s.BindingDue,
	}
	if x.Migrated {
		if doc.Migrated++; r.Entry.AllowsMoreTime() {
			doc.Later++
		}
		x.DueAfter, x.Dues = timeOrNull(casefile.StatusOf(to, r.After).Limit), c.movedDues(r.Entry)
	} else {
		x.Reason = new(r.Refusal.Reason.In(c.Lang))
		i := indexOrLen(doc.Reasons, func(o view.MigrationReason) bool { return o.Reason == *x.Reason })
		if i == len(doc.Reasons) {
			doc.Reasons = append(doc.Reasons, view.MigrationReason{Reason: *x.Reason})
		}
		doc.Advice = adviceOnStaying.In(c.Lang)
		doc.Stayed++
		doc.Reasons[i].Cases++
	}
	if x.Dues == nil {
		x.Dues = []string{cmp.Or(s.DueText, c.say("chưa có hạn", "no due date"))}
	}
	if isShown {
		doc.Cases = append(doc.Cases, x)
	}
}

var adviceOnStaying = i18n.T(
	"Hồ sơ ở lại vẫn chạy tiếp theo phiên bản cũ, kể cả khi phiên bản đó đã bị thu hồi; hãy báo ngay cho người đang giữ.\n"+
		"Nếu hồ sơ không được phép kết thúc như vậy, hãy cho hủy rồi nhập lại; hồ sơ mới tính từ lúc tiếp nhận ban đầu.",
	"A case that stays goes on under the old version, even if that is withdrawn; tell its holder now.\n"+
		"If it must not end that way, have it voided and then entered again; the new case counts from the first receipt.")

// movedDues describes the dues that a migration moves. A paused timer has none, so it shows its limit.
func (c *Case) movedDues(e *casefile.Entry) (dues []string) {
	for i := range e.TimerChanges {
		t := &e.TimerChanges[i]
		title := i18n.T("Hạn của bước", "Limit of the step")
		if k := c.Machine.Clock(t.Timer); k != nil {
			title = k.Title
		}
		if was := c.File.Timer(t.Timer); !t.Due.Equal(t.OldDue) {
			dues = append(dues, c.RecomputedDue("", "", t.Timer, title, t.OldDue, t.Due).Message)
		} else if t.Limit != was.Limit {
			dues = append(dues, i18n.Textf("%s: %s → %s", "%s: %s → %s", title, was.Limit.Text(), t.Limit.Text()).In(c.Lang))
		}
	}
	return dues
}

// SortMigration puts the cases and reasons of a migration in their order.
func SortMigration(doc *view.Migration) {
	slices.SortFunc(doc.Cases, func(a, b view.MigrationCase) int {
		return cmp.Or(cmp.Compare(a.District, b.District), cmp.Compare(a.Number, b.Number))
	})
	slices.SortFunc(doc.Reasons, func(a, b view.MigrationReason) int {
		return cmp.Or(cmp.Compare(b.Cases, a.Cases), cmp.Compare(a.Reason, b.Reason))
	})
}

// migrator names who migrated a case.
func (c *Case) migrator(x *casefile.Migration) string {
	if x.By == "" {
		return c.say("người vận hành", "operator")
	}
	if strings.Contains(x.By, ":") {
		return x.By
	}
	return c.Names.Officer(x.By)
}

// machineOf returns the version of the case's procedure that has an identity.
func (c *Case) machineOf(identity string) *procedure.Machine {
	if i := slices.IndexFunc(c.Former, func(m *procedure.Machine) bool { return m.Identity == identity }); i >= 0 {
		return c.Former[i]
	}
	return c.Machine
}
