package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// procedurePhrases describes the parts of a procedure in one language. A [ProcedureDiff] and the
// printed text of a procedure both use it, so that they name things in the same way.
type procedurePhrases struct {
	lang        i18n.Lang
	roles       []view.Named
	inputs      []view.Named // documents and fields
	states      []view.Named
	transitions []view.Named
	timers      []view.Named
	useTitles   bool // refer to states by title, where their names are not shown
}

// newProcedurePhrases collects the titles of the procedures. If several of them declare the same name, the title in the
// first is used.
func newProcedurePhrases(lang i18n.Lang, procedures ...view.Procedure) *procedurePhrases {
	w := &procedurePhrases{lang: lang}
	for _, proc := range procedures {
		w.roles = append(w.roles, proc.Roles...)
		for _, document := range proc.Documents {
			w.inputs = append(w.inputs, document.Named)
		}
		for _, field := range proc.Data {
			w.inputs = append(w.inputs, field.Named)
		}
		for _, timer := range proc.Timers {
			w.timers = append(w.timers, timer.Named)
		}

		for _, state := range proc.States {
			w.states = append(w.states, state.Named)
			for _, transition := range state.Transitions {
				w.transitions = append(w.transitions, view.Named{Name: transition.Event, Title: transition.Title})
			}
		}
	}
	return w
}

// role returns the title of a role or of a built-in actor such as "applicant".
func (w *procedurePhrases) role(role string) string { return w.title(w.roles, role) }

// office returns the title of the role or field that an at names.
func (w *procedurePhrases) office(at string) string {
	return w.title(slices.Concat(w.roles, w.inputs), at)
}

// stepOwner returns the title of a role in another office. One that no procedure declares has that of its rank.
func (w *procedurePhrases) stepOwner(role string) string {
	titles := slices.Clone(w.roles)
	rank, _ := procedure.SplitRole(role)
	if i := slices.IndexFunc(procedure.Ranks, func(r procedure.Named) bool { return r.Name == rank }); i >= 0 {
		titles = append(titles, view.Named{Name: role, Title: procedure.Ranks[i].Title})
	}
	return w.title(titles, role)
}

// event returns the title of a move, in quotation marks.
func (w *procedurePhrases) event(name string) string {
	return "«" + w.title(w.transitions, name) + "»"
}

// need returns the title of an element of [view.Move.Needs], and says if the input is optional.
func (w *procedurePhrases) need(need string) string {
	name, optional := strings.CutSuffix(need, "?")
	return w.title(w.inputs, name) + textIf(optional, w.tr(" (if any)"))
}

// issued returns the title of an element of [view.Move.Issues]. A declared document is written as in a need.
func (w *procedurePhrases) issued(name string) string {
	if procedure.IssuedDocument(name).IsAttachment() {
		return w.need(name)
	}
	return w.keyword(name)
}

// nationalStatus returns the number and title of a state's national status, or "" if it has none.
func (w *procedurePhrases) nationalStatus(s view.State) string {
	if s.NationalStatus == 0 {
		return ""
	}
	return fmt.Sprintf("%d %s", s.NationalStatus, procedure.NationalStatus(s.NationalStatus).Text().In(w.lang))
}

// limits describes each limit of an allowance, in the words of [procedure.Allowance.Text].
func (w *procedurePhrases) limits(budget procedure.Budget) []string {
	if len(budget.Limits) <= 1 {
		return []string{budget.Text().In(w.lang)}
	}

	return mapSlice(budget.Limits, func(limit procedure.GuardedLimit) string {
		alone := procedure.Budget{Limits: []procedure.GuardedLimit{limit}}
		if limit.When == nil {
			return w.tr("otherwise: %s", alone.Text())
		}
		return alone.Text().In(w.lang)
	})
}

// extensions describes each extension of a time limit that a move can grant, in sorted order.
func (w *procedurePhrases) extensions(m view.Transition) []string {
	var list []string
	for _, e := range m.Extensions {
		list = append(list, w.tr("“%s” by %s", w.title(w.timers, e.Timer), e.Limit.Text().In(w.lang)))
	}
	slices.Sort(list)
	return list
}

// target describes where a branch leads, or why it is refused. The phrase starts with a space.
func (w *procedurePhrases) target(b view.Branch) string {
	back := textIf(b.SendsBack, w.tr(" [return]"))
	switch {
	case b.Refuse != nil:
		return w.tr(" refused: ") + b.Refuse.In(w.lang)
	case b.To == "":
		return w.tr(" (stays in this step)") + back
	case w.useTitles:
		return " → «" + w.stateTitle(b.To) + "»" + back
	}
	return " → " + b.To + back
}

// branch describes the condition of a branch, its target, and what it needs and issues.
func (w *procedurePhrases) branch(b view.Branch) string {
	when := w.tr("otherwise")
	if b.When != "" {
		when = w.tr("if ") + b.WhenText.In(w.lang)
	}
	if b.Refuse != nil {
		when += ","
	}
	line := when + w.target(b)
	if len(b.Needs) > 0 {
		line += w.tr("; needs: ") + joinMapped(b.Needs, ", ", w.need)
	}
	if len(b.Issues) > 0 {
		line += w.tr("; issues: ") + joinMapped(b.Issues, ", ", w.issued)
	}
	return line
}

// title returns the title of name among names, falling back to the keywords.
func (w *procedurePhrases) title(names []view.Named, name string) string {
	for _, n := range names {
		if n.Name == name {
			return n.Title.In(w.lang)
		}
	}
	return w.keyword(name)
}

func (w *procedurePhrases) stateTitle(name string) string { return w.title(w.states, name) }

func (w *procedurePhrases) tr(msg i18n.Msg, args ...any) string {
	return i18n.T(msg, args...).In(w.lang)
}

func (w *procedurePhrases) keyword(name string) string { return procedure.Keyword(name).In(w.lang) }
