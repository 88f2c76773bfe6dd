package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// procedurePhrases turns the parts of a procedure, such as roles and transitions, into phrases in one language. It
// holds the titles of those parts. The description of a procedure and the comparison of two versions ([ProcedureDiff])
// both use it, so that their wording agrees.
type procedurePhrases struct {
	lang        i18n.Lang
	roles       []view.Named
	inputs      []view.Named // documents and fields
	states      []view.Named
	transitions []view.Named
	timers      []view.Named
	useTitles   bool // whether to refer to a target state by its title instead of its name
}

// newProcedurePhrases collects the display titles of the roles, documents, fields, timers, states and transitions in
// the given procedures. If several procedures declare the same name, the title from the first procedure is used.
func newProcedurePhrases(lang i18n.Lang, procedures ...view.Procedure) *procedurePhrases {
	w := &procedurePhrases{lang: lang}
	for _, proc := range procedures {
		w.roles = append(w.roles, proc.Roles...)
		for _, document := range proc.Documents {
			w.inputs = append(w.inputs, document.Named)
		}
		for _, field := range proc.Data {
			w.inputs = append(w.inputs, field.Named)
			for _, column := range field.Of {
				w.inputs = append(w.inputs, view.Named{Name: field.Name + "." + column.Name, Title: column.Title})
			}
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

// office returns the title for the value of an "at" key in a procedure file. That key says which office gets some work,
// by naming either a role or a data field.
func (w *procedurePhrases) office(at string) string {
	return w.title(slices.Concat(w.roles, w.inputs), at)
}

// itemWord is how a [view.ChildDefinition] with ForEach refers to its item.
const itemWord = "item"

// officeOf returns the title of the office that gets child. If an item chooses the office, the result is the title of
// its list or column.
func (w *procedurePhrases) officeOf(child view.ChildDefinition) string {
	column, isOfItem := procedure.Pair{From: itemWord, To: child.ForEach}.Rename(child.At)
	if isOfItem && child.ForEach != "" {
		return w.title(w.inputs, column)
	}
	return w.office(child.At)
}

// stepOwner returns the display title of a role that does a step at another office. If the procedure declares no title
// for a role such as "head@tax", the result is the standard title of the rank before the "@", here "Head of the
// division".
func (w *procedurePhrases) stepOwner(role string) string {
	titles := slices.Clone(w.roles)
	rank, _ := procedure.SplitRole(role)
	if i := slices.IndexFunc(procedure.Ranks, func(r procedure.Named) bool { return r.Name == rank }); i >= 0 {
		titles = append(titles, view.Named{Name: role, Title: procedure.Ranks[i].Title})
	}
	return w.title(titles, role)
}

// event returns the title of the transition with the given event name, in quotation marks.
func (w *procedurePhrases) event(name string) string {
	return "“" + w.title(w.transitions, name) + "”"
}

// need returns the title of an input that a transition asks for; see [view.Transition.Needs]. A name that ends in "?"
// is optional, and its title is followed by "(if any)".
func (w *procedurePhrases) need(need string) string {
	name, optional := strings.CutSuffix(need, "?")
	return w.title(w.inputs, name) + textIf(optional, w.tr(" (if any)"))
}

// issued returns the title of a document that a transition issues; see [view.Transition.Issues]. The name refers either
// to a document that the procedure declares, or to a standard document such as "receipt".
func (w *procedurePhrases) issued(name string) string {
	if procedure.IssuedDocument(name).IsAttachment() {
		return w.need(name)
	}
	return w.keyword(name)
}

// nationalStatus returns the number and title of the status that the national public service portal shows for cases in
// a state. It returns "" if the state has no such status.
func (w *procedurePhrases) nationalStatus(s view.State) string {
	if s.NationalStatus == 0 {
		return ""
	}
	return fmt.Sprintf("%d %s", s.NationalStatus, procedure.NationalStatus(s.NationalStatus).Text().In(w.lang))
}

// limits describes a time budget in words, with one phrase for each of its limits. A budget can have several limits
// that apply under different conditions. The phrase for the default limit then starts with "otherwise:".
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

// extensions returns a sorted list of the timer extensions that a transition can grant. Each phrase gives the timer's
// title and the maximum extension.
func (w *procedurePhrases) extensions(m view.Transition) []string {
	var list []string
	for _, e := range m.Extensions {
		list = append(list, w.tr("“%s” by %s", w.title(w.timers, e.Timer), e.Limit.Text().In(w.lang)))
	}
	slices.Sort(list)
	return list
}

// target describes where one branch of a transition leads, as in " → review". If the branch refuses the command, the
// phrase gives the reason instead. The phrase always starts with a space.
func (w *procedurePhrases) target(b view.Branch) string {
	back := textIf(b.SendsBack, w.tr(" [return]"))
	switch {
	case b.Refuse != nil:
		return w.tr(" refused: ") + b.Refuse.In(w.lang)
	case b.To == "":
		return w.tr(" (stays in this step)") + back
	case w.useTitles:
		return " → “" + w.stateTitle(b.To) + "”" + back
	}
	return " → " + b.To + back
}

// branch describes one branch of a transition that has several possible results. The phrase gives the branch's
// condition ("if ..." or "otherwise"), the state that it leads to, the inputs that it needs and the documents that it
// issues.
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

// title looks up a name in the given list, and returns its display title. A name that is not listed may be a built-in
// word of the procedure language, such as "supplement_request", and then gets that word's standard title. Any other
// name is returned unchanged.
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
