package source

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// shortForm is a procedure file in the short form. Such a file only lists the steps, like the official table in which a
// province publishes the procedure. [shortForm.expand] applies a template to turn the steps into a full state machine.
type shortForm struct {
	// def initially holds the file's general settings, such as its title and roles. After expand, it holds the whole
	// procedure.
	def    *procedure.Definition
	online bool             // whether applicants may apply online
	total  timesByClass     // the time allowed for the whole case
	warnAt []sla.Warning    // when the case's timer warns of its due date
	needs  []procedure.Need // the inputs for opening a case
	steps  []step           // in file order; expand merges consecutive steps at the same other office
	owners []string         // each step's owner as the file gives it, before expand changes the steps
	annex  string           // the data that Parsed.Annex returns

	// traps holds the extra warnings that [Lint] reports.
	traps []procedure.Diagnostic
	// origins maps paths in the expanded procedure to the paths in the file that they came from, so that diagnostics
	// can point to the right line.
	origins map[string]string
}

// step is one step of a short-form procedure file, which lists steps instead of states and transitions. When the file
// is expanded into a state machine, consecutive steps at the same outside office are merged into one step.
type step struct {
	state      procedure.StateDef      // the state that the step becomes, so far without transitions
	transition procedure.TransitionDef // the transition that completes the step, so far without a destination
	times      timesByClass            // the time allowed for the step
	written    i18n.Text               // who does the step, in the words of the officially published procedure
	// the documents that the applicant gets when the step ends; only a merged step can have more than one
	issues  []string
	pauses  bool   // whether the step's time is excluded from the case's total
	decides bool   // whether the step approves or signs the result
	backTo  string // the earlier step to send cases back to, or "" for the default

	// impliesOffice is true if the step says "waits_for: agency" but names no office. state.At then holds a guessed
	// name, which the file need not declare.
	impliesOffice bool
}

// timesByClass holds the time allowed for a step or for a whole case. Each key names a class of districts that has a
// time of its own, such as remote districts. The key [anyClass] holds the default.
type timesByClass map[string]procedure.BudgetDef

// anyClass is the key of the default time in a [timesByClass]. The default applies to every district whose class has no
// time of its own.
const anyClass = ""

// isWait reports whether the step waits for the applicant or for a date.
func (x *step) isWait() bool {
	return x.state.WaitsFor == procedure.WaitsForApplicant || x.state.WaitsFor == procedure.WaitsForDate
}

// isAtOffice reports whether the step is done by another office, whose answer the case waits for.
func (x *step) isAtOffice() bool { return x.state.At != "" }

// annexKey is the YAML key under which an imported procedure file keeps the worksheet rows that it was built from.
const annexKey = "annex"

// Annex returns, as CSV, the worksheet rows from which this procedure file was generated when it was imported from an
// official table of steps. The file keeps the rows under the key annex, for use by the next import. They are not part
// of the definition, so they affect neither hashes nor comparisons of versions.
//
// Annex returns "" if the file has no such key, is not in the short form, or could not be expanded because of an error.
func (p *Parsed) Annex() string {
	if p.short == nil {
		return ""
	}
	return p.short.annex
}

// notCounted is the phrase that official tables of steps use in place of a time limit, for a step that pauses the
// case's timer.
//
//i18n:keep stored
var notCounted = i18n.Text{VI: "Không tính thời gian", EN: "The time is not counted"}

// readShort decodes a short-form procedure file, which lists only steps, and expands it into a full state machine in
// def. root is the file's top-level YAML map. If the file has errors, readShort records them and returns nil without
// expanding, because further errors from the expansion would mislead.
func (r *reader) readShort(root *node, def *procedure.Definition) *shortForm {
	// origins says at which key of the file to report an error in each generated part of the procedure. A part with no
	// key of its own is reported at "follows", the key that selects the short form's template.
	short := &shortForm{def: def, total: timesByClass{}, origins: map[string]string{
		"states":               "follows",
		"everywhere":           "follows",
		"open":                 "follows",
		"open.needs":           "needs",
		"timers":               "follows",
		"timers.legal":         "within",
		"timers.legal.within":  "within",
		"timers.legal.warn_at": "warn_at",
		"timers.legal.basis":   "legal.basis",
	}}

	short.keys().decode(r, short.withTotalFirst(root), "")
	if r.diagnostics.ErrorCount() > 0 { // stop here, or check could report an unreadable value again, as missing
		return nil
	}

	short.check(r)
	if r.diagnostics.ErrorCount() > 0 {
		return nil
	}

	// Save the original owners, because expand merges steps and changes their owners.
	for _, step := range short.steps {
		short.owners = append(short.owners, step.state.Owner)
	}

	short.traps = short.findTraps()
	short.expand()
	return short
}

// withTotalFirst returns a copy of the procedure file's top-level map in which the "within" key comes first. That key
// gives the total time for a case. It must be decoded before the steps, because it determines whether their days are
// working days; see [shortForm.rowTime].
func (s *shortForm) withTotalFirst(root *node) *node {
	reordered := *root
	reordered.pairs = slices.Clone(root.pairs)
	i := reordered.indexOf("within")
	if i < 0 {
		return &reordered
	}

	total := reordered.pairs[i]
	others := slices.Delete(reordered.pairs, i, i+1)
	reordered.pairs = slices.Insert(others, 0, total)
	return &reordered
}

// hasTransition reports whether test returns true for any transition of the states added to s.def so far.
func (s *shortForm) hasTransition(test func(*procedure.TransitionDef) bool) bool {
	return slices.ContainsFunc(s.def.States, func(state procedure.StateDef) bool {
		return slices.ContainsFunc(state.Transitions, func(m procedure.TransitionDef) bool { return test(&m) })
	})
}

// takeHandOver removes and returns the last step if it is named "collect", and so describes handing the result to the
// applicant. Otherwise it returns the zero step.
func (s *shortForm) takeHandOver() step {
	last := s.steps[len(s.steps)-1]
	if last.state.Name != collectState {
		return step{}
	}

	s.steps = s.steps[:len(s.steps)-1]
	return last
}

// keys returns the top-level YAML keys of a short-form procedure file, which lists only steps. Decoding the keys fills
// in s.
func (s *shortForm) keys() mapping {
	return append(headerKeys(s.def),
		required("follows", decodeFunc((*reader).template)),
		key("online", boolean(&s.online)),
		required("within", decodeFunc(func(r *reader, n *node, path string) {
			s.total[anyClass] = r.total(n, path)
		})),
		key("within_in", decodeFunc(func(r *reader, n *node, path string) {
			r.entries(n, path, func(class string, v *node, at string) {
				s.total.set(r, class, at, r.total(v, at))
			})
		})),
		key("warn_at", with(&s.warnAt, (*reader).warnings)),
		key("needs", with(&s.needs, (*reader).needs)),
		required("steps", entriesUpTo(maxSteps+1, &s.steps, s.stepDecoder)),
		key(annexKey, str(&s.annex)),
	)
}

// template validates the "follows" key of a procedure file. The key names the template that expands the file's steps
// into a state machine, and [oneStop] is the only valid name.
func (r *reader) template(n *node, path string) {
	name := r.name(n, path)
	if name != "" && name != oneStop {
		r.addError("C04", path, excerpt(name), oneStop)
	}
}

// origin translates a path in the expanded state machine to a path in the author's file, which lists only steps.
// Diagnostics need this to point to the right line. For example, "states.sign.within" becomes "steps.sign.within".
//
// A generated part has no line of its own, so it maps to "follows", the key that selects how the file is expanded. Any
// other path is returned unchanged.
func (s *shortForm) origin(path string) string {
	for prefix := path; prefix != ""; prefix = parentPath(prefix) {
		from, ok := s.origins[prefix]
		if !ok {
			continue
		}
		if from == "follows" { // generated by the template, so the file has no more exact location
			return from
		}
		return from + path[len(prefix):]
	}
	return path
}

// fee reads a procedure's fee, which is either a text or a whole number of Vietnamese đồng.
func (r *reader) fee(n *node, path string) i18n.Text {
	if n.kind == intNode {
		return feeOf(n.text)
	}
	return r.text(n, path)
}

//i18n:keep stored
func feeOf(digits string) i18n.Text { return i18n.Pairf("%s đồng", "%s VND", i18n.Number(digits)) }

// codes reads the code under which a procedure is registered nationally. If n is a list of codes, it joins them with
// commas.
func (r *reader) codes(n *node, path string) string {
	var list []string
	r.oneOrList(n, path, func(v *node, at string) { list = append(list, r.str(v, at, wantString)) })
	return strings.Join(list, ", ")
}

// defaultEvent returns the name of the transition that completes a step, for use when the procedure file gives no name.
// Normally this is the step's own name. If that would clash with a built-in or generated event, such as "withdraw",
// "_done" is appended.
func defaultEvent(step string) string {
	if procedure.IsReservedEvent(step) || slices.Contains(templateEvents, step) {
		return step + "_done"
	}
	return step
}

// forward returns the transition that completes step i and leads to the given state. The transition gets a default name
// and title if the file gives none, and issues the step's documents. If the step waits for a date, the transition fires
// automatically.
func (s *shortForm) forward(i int, next string) procedure.TransitionDef {
	row := s.steps[i]
	transition := row.transition
	transition.To = next
	transition.Event = cmp.Or(transition.Event, defaultEvent(row.state.Name))
	transition.Title = cmp.Or(transition.Title, procedure.ForwardTitle(cmp.Or(row.state.Title, row.state.Duty), i))

	// If the step issues a document, the applicant gets a notice. The "?" means that the document's file is included
	// only if the case has one.
	if len(row.issues) > 0 {
		transition.Issues = []procedure.IssuedDocument{procedure.Notice}
	}
	for _, document := range row.issues {
		transition.Issues = append(transition.Issues, procedure.IssuedDocument(document+"?"))
	}

	switch row.state.WaitsFor {
	case procedure.WaitsForDate: // automatic: the wait ends when its time limit expires
		transition.After = &procedure.Trigger{Kind: procedure.TriggerExpiry}
	case procedure.WaitsForApplicant:
		transition.By = deskOrApplicant
		// The applicant may not end a step that issues a document, because they could upload a file and pass it off as
		// the office's.
		if len(row.issues) > 0 {
			transition.By = []string{deskRole}
		}
		if row.state.Owner != deskRole { // the step's assignee must be able to end the wait too
			transition.By = append(slices.Clone(transition.By), procedure.ByAssignee)
		}
	}
	return transition
}
