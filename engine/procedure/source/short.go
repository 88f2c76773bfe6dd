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
	Name      string // of the step
	Owner     string // the role
	Written   string // who acts, in the Vietnamese words of the published table; "" if the file does not say
	IsOutside bool   // the role belongs to an outside body, which no district binds
	Decides   bool   // the step decides the case
}

// Rows returns the steps of a short file as they are written, before the template joins any. It returns nil for the
// long form and for a file with an error. The caller must not change them.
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

// readShort reads a short file into d. It returns nil if the file has an error, because faults
// of the expansion would then only mislead.
func (r *reader) readShort(root *node, d *procedure.Definition) *shortForm {
	s := &shortForm{def: d, origins: map[string]string{
		"states": "follows", "everywhere": "follows", "open": "follows", "clocks": "follows",
		"open.needs": "needs", "clocks.legal.within": "within", "clocks.legal.warn_at": "warn_at", "clocks.legal": "within",
		"clocks.legal.basis": "legal.basis",
	}}
	// The total comes first, wherever it stands: the limits of the steps are read in its light.
	sorted := *root
	sorted.pairs = slices.Clone(root.pairs)
	if i := slices.IndexFunc(sorted.pairs, func(p pair) bool { return p.key.text == "within" }); i >= 0 {
		total := sorted.pairs[i]
		//i18n:keep vocabulary
		if strings.HasSuffix(strings.ToLower(total.value.text), " giờ") {
			total.value = s.inKindOfTotal(total.value)
		}
		sorted.pairs = slices.Insert(slices.Delete(sorted.pairs, i, i+1), 0, total)
	}
	s.keys().decode(r, &sorted, "")
	if r.faults.ErrorCount() == 0 {
		s.check(r)
	}
	if r.faults.ErrorCount() > 0 {
		return nil
	}
	for _, x := range s.steps {
		s.rows = append(s.rows, Row{x.state.Name, x.state.Owner, x.written.VI, x.isOutside(), x.decides})
	}
	s.expand()
	return s
}

// hasMove reports whether a move of the states so far passes a test.
func (s *shortForm) hasMove(test func(*procedure.MoveDef) bool) bool {
	return slices.ContainsFunc(s.def.States, func(state procedure.StateDef) bool {
		return slices.ContainsFunc(state.Moves, func(m procedure.MoveDef) bool { return test(&m) })
	})
}

// takeHandOver removes the last step and returns it, if it describes the hand-over.
func (s *shortForm) takeHandOver() (last step) {
	if n := len(s.steps) - 1; s.steps[n].state.Name == collectState {
		last, s.steps = s.steps[n], s.steps[:n]
	}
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

// template checks the name of the template that a file follows. A file that follows a removed one is told what to write.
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

func (s *shortForm) stepKeys(x *step, name string) mapping {
	x.state.Name = name
	return mapping{
		key("title", text(&x.state.Title)),
		required("owner", word(&x.state.Owner)),
		required("duty", text(&x.state.Duty)),
		key("within", decodeFunc(func(r *reader, n *node, path string) {
			if strings.EqualFold(n.text, notCounted.VI) {
				x.pauses = true
				return
			}
			x.state.Within = r.allowance(s.inKindOfTotal(n), path, wantReason)
			if limits := x.state.Within.Limits; len(limits) == 1 && limits[0].Limit.Unit == calendar.Minute && !isInDays.MatchString(n.text) {
				limits[0].Limit.Unit = calendar.WorkingMinute // the hours of a row are office hours in any language
			}
		})),
		key("waits_for", word(&x.state.WaitsFor)),
		key("pauses", decodeFunc(func(r *reader, n *node, path string) { x.pauses = r.boolean(n, path) || x.pauses })),
		key("event", word(&x.move.Event)),
		key("needs", with(&x.move.Needs, (*reader).needs)),
		key("not_by", words(&x.move.NotBy)),
		key("back_to", word(&x.backTo)),
		key("written", text(&x.written)),
		key("decides", boolean(&x.decides)),
	}
}

//i18n:keep vocabulary
var isInDays = regexp.MustCompile(`(?i)day|week|ngày|tuần`)

// inKindOfTotal returns the limit of a step with the "làm việc" that tables leave out: after
// "ngày" under a total in working time, and after "giờ" and "phút". It returns any other
// value as it is.
//
//i18n:keep vocabulary
func (s *shortForm) inKindOfTotal(n *node) *node {
	_, unit, _ := strings.Cut(strings.ToLower(n.text), " ")
	working := len(s.within.Limits) > 0 && s.within.Limits[0].Limit.Unit.IsWorkingTime()
	if _, ok := parseLimit(n.text + " làm việc"); ok && n.kind == textNode &&
		((unit == "ngày" && working) || unit == "giờ" || unit == "phút") {
		full := *n
		full.text += " làm việc"
		return &full
	}
	return n
}

// maxSteps leaves room for the states of the template.
const maxSteps = 56

// check reports what would make the expansion meaningless. Compile checks everything else.
func (s *shortForm) check(r *reader) {
	if len(s.within.Limits) == 0 {
		r.fault("C04", "within", "within", wantLimit)
	}
	if len(s.steps) > maxSteps || !slices.ContainsFunc(s.steps, func(x step) bool { return !x.pauses && x.state.Name != collectState }) {
		r.fault("C04", "steps", "steps", i18n.T("1 to 56 steps, at least one of them with counted time").String())
	}
	s.checkDecidingStep(r)
	var earlier []string
	for i, x := range s.steps {
		name := x.state.Name
		path := "steps." + name
		handsOver := name == collectState && i == len(s.steps)-1
		switch {
		case handsOver && (len(x.state.Within.Limits) > 0 || x.state.Within.As != "" || x.backTo != "" || x.isOutside()):
			r.fault("C10 reserved", path).Hint = i18n.T("collect is the wait for the applicant, whose time is not counted")
		case !handsOver && isTemplateName(name):
			r.fault("C10 reserved", path)
		}
		if x.backTo != "" && !slices.Contains(earlier, x.backTo) {
			r.fault("C04", path+".back_to", x.backTo, i18n.T("the name of an earlier step").String()).Hint = didYouMean(x.backTo, earlier)
		}
		earlier = append(earlier, name)
	}
}

// origin returns the path of the short file that a path of the expansion comes from.
func (s *shortForm) origin(path string) string {
	for prefix := path; prefix != ""; prefix = prefix[:max(strings.LastIndexByte(prefix, '.'), 0)] {
		if from, ok := s.origins[prefix]; ok {
			if from == "follows" {
				return from
			}
			return from + path[len(prefix):]
		}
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
	x := s.steps[i]
	m := x.move
	m.To = next
	if m.Event == "" {
		if m.Event = x.state.Name; procedure.IsReservedEvent(m.Event) || slices.Contains(templateEvents, m.Event) {
			m.Event += "_done"
		}
	}
	title := cmp.Or(x.state.Title, x.state.Duty)
	if len([]rune(title.VI)) > 60 { // too long for a button
		//i18n:keep stored
		title = i18n.Pairf("Hoàn thành bước %s", "Finish step %s", strconv.Itoa(i+1))
	}
	m.Title = cmp.Or(m.Title, title)
	return m
}
