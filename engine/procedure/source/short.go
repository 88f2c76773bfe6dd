package source

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// shortForm is a procedure written as a list of steps, as a province's decision publishes it.
// The template that it follows adds the rest; see [shortForm.expand].
type shortForm struct {
	// def holds the keys that both forms have, and after expand the whole procedure.
	def    *procedure.Definition
	online bool
	within procedure.AllowanceDef
	warnAt []procedure.Warning
	needs  []procedure.Need
	steps  []step
	rows   []Row // the steps as they are written

	// origins maps a path of the expansion to the path of the short file that it comes from.
	origins map[string]string
}

// step is one row of the table.
type step struct {
	state   procedure.StateDef // its name, title, owner, duty, within and waits_for
	move    procedure.MoveDef  // the move that ends it, without its destination
	written i18n.Text          // who acts, in the words of the table
	pauses  bool
	decides bool
	backTo  string
}

// Row says who acts in one step of a short file.
type Row struct {
	// Name is the name of the step.
	Name string
	// Owner is the role that acts.
	Owner string
	// Written says who acts in the Vietnamese words of the published table, or is "" if the file does not say.
	Written string
	// IsOutside means that the role belongs to an outside body, which no district binds.
	IsOutside bool
	// Decides means that the step decides the case.
	Decides bool
}

// Rows returns the steps of a short file as they are written, before the template joins any. It returns nil for the
// long form and for a file that an error has kept from being expanded. The caller must not change them.
func (p *Parsed) Rows() []Row {
	if p.short == nil {
		return nil
	}
	return p.short.rows
}

// notCounted is what tables write in place of a limit for a step that pauses the clock.
//
//i18n:keep stored
var notCounted = i18n.Text{VI: "Không tính thời gian", EN: "The time is not counted"}

// readShort reads a short file into def and expands it. If it finds an error before that, it returns nil, because
// faults of the expansion would then only mislead.
func (r *reader) readShort(root *node, def *procedure.Definition) *shortForm {
	short := &shortForm{def: def, origins: map[string]string{
		"states":               "follows",
		"everywhere":           "follows",
		"open":                 "follows",
		"open.needs":           "needs",
		"clocks":               "follows",
		"clocks.legal":         "within",
		"clocks.legal.within":  "within",
		"clocks.legal.warn_at": "warn_at",
		"clocks.legal.basis":   "legal.basis",
	}}

	short.keys().decode(r, short.withTotalFirst(root), "")
	if r.faults.ErrorCount() > 0 { // check could report a value that could not be read a second time, as missing
		return nil
	}

	short.check(r)
	if r.faults.ErrorCount() > 0 {
		return nil
	}

	// The expansion joins steps and changes their owners, so keep them as they are written.
	for _, step := range short.steps {
		short.rows = append(short.rows, Row{
			Name:      step.state.Name,
			Owner:     step.state.Owner,
			Written:   step.written.VI,
			IsOutside: step.isOutside(),
			Decides:   step.decides,
		})
	}

	short.expand()
	return short
}

// withTotalFirst returns a copy of a file's top level that begins with the total, the key within. The total must
// be decoded before the steps, because the unit of their limits depends on it: see [shortForm.inKindOfTotal].
func (s *shortForm) withTotalFirst(root *node) *node {
	reordered := *root
	reordered.pairs = slices.Clone(root.pairs)
	i := reordered.indexOf("within")
	if i < 0 {
		return &reordered
	}

	// A total in "giờ" means office hours, as it does in a step.
	total := reordered.pairs[i]
	//i18n:keep vocabulary
	if strings.HasSuffix(strings.ToLower(total.value.text), " giờ") {
		total.value = s.inKindOfTotal(total.value)
	}

	others := slices.Delete(reordered.pairs, i, i+1)
	reordered.pairs = slices.Insert(others, 0, total)
	return &reordered
}

// hasMove reports whether a move of the states so far passes a test.
func (s *shortForm) hasMove(test func(*procedure.MoveDef) bool) bool {
	return slices.ContainsFunc(s.def.States, func(state procedure.StateDef) bool {
		return slices.ContainsFunc(state.Moves, func(m procedure.MoveDef) bool { return test(&m) })
	})
}

// takeHandOver removes the last step and returns it, if it describes the hand-over of the result to the
// applicant. Otherwise it returns the zero step.
func (s *shortForm) takeHandOver() step {
	last := s.steps[len(s.steps)-1]
	if last.state.Name != collectState {
		return step{}
	}

	s.steps = s.steps[:len(s.steps)-1]
	return last
}

// keys returns the top-level keys of a short file.
func (s *shortForm) keys() mapping {
	return append(headerKeys(s.def),
		required("follows", decodeFunc((*reader).template)),
		key("online", boolean(&s.online)),
		required("within", allowance(&s.within, wantLimit)),
		key("warn_at", with(&s.warnAt, (*reader).warnings)),
		key("needs", with(&s.needs, (*reader).needs)),
		required("steps", entriesUpTo(maxSteps+1, &s.steps, s.stepKeys)),
	)
}

// template checks the name of the template that a file follows. A file that follows a removed one is told what
// to write.
func (r *reader) template(n *node, path string) {
	name := r.name(n, path)
	if name == "" || name == oneStop {
		return
	}

	f := r.fault("C04", path, excerpt(name), oneStop)
	if name == "one-stop-1" || name == "one-stop-2" {
		f.Cause = CauseDecidingStep
		f.Message = i18n.T("the template «%s» was removed; write «follows: %s», and mark the step that approves or signs the result with «decides: true»", name, oneStop)
	}
	if name == "one-stop-1" {
		f.Message = i18n.T("%v; also delete the keys examines, action and back_at_most, if a step has them", f.Message)
	}
}

// stepKeys returns the keys of one step.
func (s *shortForm) stepKeys(row *step, name string) mapping {
	row.state.Name = name
	return mapping{
		key("title", text(&row.state.Title)),
		required("owner", word(&row.state.Owner)),
		required("duty", text(&row.state.Duty)),
		key("within", s.stepTime(row)),
		key("waits_for", word(&row.state.WaitsFor)),
		key("pauses", decodeFunc(func(r *reader, n *node, path string) {
			if r.boolean(n, path) { // false must not undo what within has set
				row.pauses = true
			}
		})),
		key("event", word(&row.move.Event)),
		key("needs", with(&row.move.Needs, (*reader).needs)),
		key("not_by", words(&row.move.NotBy)),
		key("back_to", word(&row.backTo)),
		key("written", text(&row.written)),
		key("decides", boolean(&row.decides)),
	}
}

// stepTime decodes the key within of a step: an allowance, or the words for a step that pauses the clock.
func (s *shortForm) stepTime(row *step) decoder {
	return decodeFunc(func(r *reader, n *node, path string) {
		if strings.EqualFold(n.text, notCounted.VI) {
			row.pauses = true
			return
		}
		row.state.Within = r.allowance(s.inKindOfTotal(n), path, wantReason)

		// The hours of a row are office hours in any language.
		limits := row.state.Within.Limits
		isInMinutes := len(limits) == 1 && limits[0].Limit.Unit == calendar.Minute
		if isInMinutes && !daysOrWeeks.MatchString(n.text) {
			limits[0].Limit.Unit = calendar.WorkingMinute
		}
	})
}

//i18n:keep vocabulary
var daysOrWeeks = regexp.MustCompile(`(?i)day|week|ngày|tuần`)

// inKindOfTotal returns the limit of a step with the "làm việc" (working) that tables leave out: after
// "ngày" (days) under a total in working time, and after "giờ" (hours) and "phút" (minutes). It returns
// any other value as it is.
//
//i18n:keep vocabulary
func (s *shortForm) inKindOfTotal(n *node) *node {
	_, unit, _ := strings.Cut(strings.ToLower(n.text), " ")
	totalIsWorkingTime := len(s.within.Limits) > 0 && s.within.Limits[0].Limit.Unit.IsWorkingTime()
	meansWorkingTime := unit == "giờ" || unit == "phút" || (unit == "ngày" && totalIsWorkingTime)
	if n.kind != textNode || !meansWorkingTime {
		return n
	}

	completed := *n
	completed.text += " làm việc"
	if _, ok := parseLimit(completed.text); !ok {
		return n
	}
	return &completed
}

// maxSteps leaves room for the states of the template.
const maxSteps = 56

// check reports what would make the expansion meaningless. Compile checks everything else.
func (s *shortForm) check(r *reader) {
	if len(s.within.Limits) == 0 {
		r.fault("C04", "within", "within", wantLimit)
	}

	isCounted := func(row step) bool { return !row.pauses && row.state.Name != collectState }
	if len(s.steps) > maxSteps || !slices.ContainsFunc(s.steps, isCounted) {
		r.fault("C04", "steps", "steps", i18n.T("1 to 56 steps, at least one of them with counted time").String())
	}

	s.checkDecidingStep(r)
	s.checkStepNames(r)
}

// checkStepNames reports a step that has a reserved name, or whose back_to names no earlier step. It also reports a
// hand-over that has a time or a back_to, or that an outside body does.
func (s *shortForm) checkStepNames(r *reader) {
	var earlier []string
	for i, row := range s.steps {
		name := row.state.Name
		path := "steps." + name

		// The template's names are reserved, except that the last step may describe the hand-over.
		isHandOver := name == collectState && i == len(s.steps)-1
		hasTime := len(row.state.Within.Limits) > 0 || row.state.Within.As != ""
		// The template makes the hand-over a wait for the applicant, with no limit and with moves of its own. It would
		// silently lose a time, a back_to or a wait for an agency. A pause loses nothing, because the clock has stopped
		// there.
		switch {
		case isHandOver && (hasTime || row.backTo != "" || row.isOutside()):
			r.fault("C10 reserved", path).Hint = i18n.T("collect is the wait for the applicant, whose time is not counted")
		case !isHandOver && isTemplateName(name):
			r.fault("C10 reserved", path)
		}

		if row.backTo != "" && !slices.Contains(earlier, row.backTo) {
			fault := r.fault("C04", path+".back_to", row.backTo, i18n.T("the name of an earlier step").String())
			fault.Hint = didYouMean(row.backTo, earlier)
		}
		earlier = append(earlier, name)
	}
}

// origin returns the path of the short file that a path of the expansion comes from.
func (s *shortForm) origin(path string) string {
	for prefix := path; prefix != ""; prefix = parentPath(prefix) {
		from, ok := s.origins[prefix]
		if !ok {
			continue
		}
		if from == "follows" { // the template made it, so the file has nothing more exact to point at
			return from
		}
		return from + path[len(prefix):]
	}
	return path
}

// fee reads a fee: a text, or a whole number of đồng.
func (r *reader) fee(n *node, path string) i18n.Text {
	if n.kind == intNode {
		return feeOf(n.text)
	}
	return r.text(n, path)
}

//i18n:keep stored
func feeOf(digits string) i18n.Text { return i18n.Pairf("%s đồng", "%s VND", i18n.Number(digits)) }

// codes reads one national code or a list of them, which it joins with commas.
func (r *reader) codes(n *node, path string) string {
	var list []string
	r.oneOrList(n, path, func(v *node, at string) { list = append(list, r.str(v, at, wantString)) })
	return strings.Join(list, ", ")
}

// forward returns the move that ends step i and leads to the state next. Its event has the name
// of the step, unless the engine or the template uses that name.
func (s *shortForm) forward(i int, next string) procedure.MoveDef {
	row := s.steps[i]
	move := row.move
	move.To = next
	if move.Event == "" {
		move.Event = row.state.Name
		if procedure.IsReservedEvent(move.Event) || slices.Contains(templateEvents, move.Event) {
			move.Event += "_done"
		}
	}

	title := cmp.Or(row.state.Title, row.state.Duty)
	if len([]rune(title.VI)) > 60 { // too long for a button
		//i18n:keep stored
		title = i18n.Pairf("Hoàn thành bước %s", "Finish step %s", strconv.Itoa(i+1))
	}
	move.Title = cmp.Or(move.Title, title)
	return move
}
