package render

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/alphabet"
)

// MapStyle is the CSS that a page must include in order to show the SVG drawings of a [ProcessMap].
//
//go:embed map.css
var MapStyle string

// MapOptions configures how [Map] draws a procedure.
type MapOptions struct {
	// Lang is the language of all texts.
	Lang i18n.Lang
	// Figures holds the statistics to show on the map, which must be for the version that is drawn. If it is nil, the
	// map shows only each step's usual time limit.
	Figures *report.ProcedureMap
	// Units maps each role to the names of the district's units that perform it. The names appear below the title of
	// the role's swimlane.
	Units map[string][]string
	// CasesURL returns the URL of a page that lists the procedure's cases that match a query. It turns the counts on
	// the map into links. If it is nil, the counts are plain text.
	CasesURL func(view.Query) string
}

// MapLink is a label on a process map, usually a count, with a link to the cases that were counted.
type MapLink struct {
	// Text is the label. A case can make the same transition more than once, so a link may give two numbers, as in "5
	// times in 3 cases".
	Text string
	// URL is the address of the list of cases. It is "" if there are no cases, or if MapOptions.CasesURL is nil.
	URL string
}

// ProcessMap is a flowchart of a procedure, as drawn by [Map]. It has a separate drawing for the main path and for each
// exception path.
type ProcessMap struct {
	// Main is the path that a case normally takes.
	Main MapPath
	// Exceptions are the other paths, such as a request for missing documents. They are labelled "A", "B" and so on, in
	// order.
	Exceptions []MapPath
	// OtherEndings lists the final states other than the one in which the main path ends.
	OtherEndings []MapLink

	lang i18n.Lang
}

// MapPath is the drawing of one sequence of steps in a [ProcessMap]: either the procedure's main path, or an exception
// path that branches off it.
type MapPath struct {
	// Letter labels an exception path: "A", "B" and so on. It is "" for the main path.
	Letter string
	// Anchor is the HTML id that the page must give to this path's element, because the drawings link to it.
	Anchor string
	// Title is the path's heading. The main path uses the procedure's title. An exception path is named after the
	// transition that leads into it, or after its first step.
	Title string
	// Origin says where cases enter an exception path and how often, as in "from step 2 · 5 times". It is "" for the
	// main path.
	Origin string
	// Entries is a label such as "5 times" that says how often cases entered an exception path. It is empty for the
	// main path, and if the map has no such statistics.
	Entries MapLink
	// Queue counts the cases that are in the path's steps now.
	Queue MapQueue
	// Wide and Phone are the drawing as an <svg> element, for a wide screen and for a narrow screen. All text in them
	// is escaped, so they can be inserted into an HTML page. The page must also include [MapStyle].
	Wide, Phone string

	wideHeight int
}

// MapQueue is the label on a process map that counts the cases which are now in a step or a path.
type MapQueue struct {
	// Text is the label, such as "3 here" or "2 of 7 overdue". It is "" if there are no cases.
	Text string
	// URL links to the list of the counted cases; for "2 of 7 overdue", it lists the two overdue cases. It is "" if
	// there are no cases, or if MapOptions.CasesURL is nil.
	URL string
	// Overdue is the number of cases that are past the applicant's due date.
	Overdue int
	// StepLate is the number of other cases that are past the due date of their step.
	StepLate int
}

// Map draws a procedure as an SVG flowchart, optionally with statistics about its cases. The chart runs from top to
// bottom, with a box for each step and a swimlane for each role. Consecutive steps that another office carries out
// share one box, in that office's lane. No boxes overlap, and no line crosses a box.
func Map(proc *view.Procedure, options MapOptions) ProcessMap {
	subject := newMapSubject(proc, options)
	drawn := mapSlice(subject.paths, subject.drawPath)
	return ProcessMap{Main: drawn[0], Exceptions: drawn[1:], OtherEndings: subject.otherEndings(), lang: options.Lang}
}

// Standalone returns the whole map as a self-contained SVG file. The file includes the style sheet, and stacks the
// wide-screen drawings of all the paths vertically.
func (m ProcessMap) Standalone() string {
	const margin = 20

	var body strings.Builder
	y := margin
	writeLine := func(class, text string) {
		for _, line := range wrap(class, text, wideMap.width, maxCardLines) {
			fmt.Fprintf(&body, `<text class="%s" x="%d" y="%d">%s</text>`+"\n", class, margin, y+baseline, escape(line.text))
			y += lineHeight
		}
	}

	for _, path := range slices.Concat([]MapPath{m.Main}, m.Exceptions) {
		writeLine("m-heading", joinPhrases(" · ", path.Letter, path.Title, path.Origin))
		y += lineHeight / 2
		fmt.Fprintf(&body, `<g id="%s" transform="translate(%d %d)">%s</g>`+"\n", path.Anchor, margin, y, path.Wide)
		y += path.wideHeight + margin
	}
	if len(m.OtherEndings) > 0 {
		endings := joinMapped(m.OtherEndings, " · ", func(ending MapLink) string { return ending.Text })
		writeLine("m-title", i18n.T("Other endings:").In(m.lang)+" "+endings)
	}

	const file = `<svg xmlns="http://www.w3.org/2000/svg" class="process-map" viewBox="0 0 %d %d" width="%[1]d" height="%[2]d">
<title>%s</title>
<style>%s</style>
%s</svg>
`
	return fmt.Sprintf(file, wideMap.width+2*margin, y+margin, escape(m.Main.Title), MapStyle, body.String())
}

// mapSubject holds the procedure and the options for one process map, which all of the map's drawings share. Its
// methods compute the labels and counts.
type mapSubject struct {
	MapOptions
	proc  *view.Procedure
	paths procedure.Paths
	lanes [][]string // the roles in each swimlane; nil if there would be too many lanes
}

func newMapSubject(proc *view.Procedure, options MapOptions) *mapSubject {
	if options.Figures == nil {
		options.Figures = &report.ProcedureMap{} // drawn like a period without cases
	}
	paths := procedure.NewPaths(proc.Machine, proc.Definition)
	return &mapSubject{MapOptions: options, proc: proc, paths: paths, lanes: chooseMapLanes(paths)}
}

// drawPath draws one path of the procedure's flowchart, for both wide and narrow screens. It also fills in the path's
// title and case counts.
func (s *mapSubject) drawPath(path procedure.Path) MapPath {
	drawn := MapPath{
		Letter: path.Letter,
		Anchor: pathAnchor(path.Letter),
		Title:  s.pathTitle(path),
		Queue:  s.queue(path.Steps...),
	}
	// Say where and how often cases enter an exception path (any path with a letter). If the map has no statistics on
	// transitions, omit the count instead of showing "0 times".
	if path.Letter != "" {
		if entries := s.entries(path); s.hasTransitions() {
			drawn.Entries = s.transitionsLink(s.tr("%d {time|times}", entries), entries, view.Query{
				Report: view.ReportFilter{To: path.Steps[0].Name},
			})
		}
		drawn.Origin = joinPhrases(" · ", s.origin(path), drawn.Entries.Text)
	}

	wide := newPathLayout(s, path, wideMap)
	drawn.Wide = drawLayout(wide, drawn.Title)
	drawn.wideHeight = wide.height
	drawn.Phone = drawLayout(newPathLayout(s, path, phoneMap), drawn.Title)
	return drawn
}

// pathAnchor returns the HTML id for a path of the flowchart. It is "path" for the main path, whose letter is "", and
// "path-A" for exception path A.
func pathAnchor(letter string) string { return "path" + textIf(letter != "", "-"+letter) }

func (s *mapSubject) tr(msg i18n.Msg, args ...any) string { return msg.In(s.Lang, args...) }

func (s *mapSubject) duration(seconds int64) string {
	return breakdownHours(seconds, s.Lang)
}

// roleOf returns the identifier that selects a step's swimlane in the flowchart. This is normally the role that owns
// the step. If another office carries out the step, it is the name of the role or case field that specifies that
// office.
func roleOf(step procedure.Step) string { return cmp.Or(step.At, step.Owner) }

// roleTitle returns the display title of a role or office, given its identifier from [roleOf].
func (s *mapSubject) roleTitle(name string) string {
	return s.proc.Machine.OfficeTitle(name).In(s.Lang)
}

// unitTitles returns the subtitle of a swimlane: the sorted, distinct names of the units that perform the given roles,
// joined by semicolons. It omits a unit whose name merely repeats the title of its role.
func (s *mapSubject) unitTitles(roles []string) string {
	var titles []string
	for _, role := range roles {
		for _, title := range s.Units[role] {
			if title != s.roleTitle(role) {
				titles = append(titles, title)
			}
		}
	}
	slices.SortFunc(titles, alphabet.Order(s.Lang))
	return strings.Join(slices.Compact(titles), "; ")
}

// hasTransitions reports whether the map has statistics on how often cases made each transition. If not, its arrows are
// drawn without counts.
func (s *mapSubject) hasTransitions() bool { return len(s.Figures.Transitions) > 0 }

// countTransitions adds up how often cases made the transitions that satisfy matches, according to the process map's
// statistics. matches receives the state that a transition leaves, or "" for the transition that opens a case.
func (s *mapSubject) countTransitions(matches func(state string, transition report.MapTransition) bool) (count int) {
	for _, transition := range s.Figures.Transitions {
		if matches(deref(transition.From), transition) {
			count += transition.Count
		}
	}
	return count
}

// casesURL returns the URL of the list of cases that match query, or "" if the map is drawn without links.
func (s *mapSubject) casesURL(query view.Query) string {
	if s.CasesURL == nil {
		return ""
	}
	return s.CasesURL(query)
}

// transitionsLink turns a label on the flowchart, such as "5 times", into a link to the cases that were counted. It
// takes the label, the count that the label shows, and a query that selects the cases.
//
// A case can make the same transition twice, so there may be fewer cases than the count. The label then becomes "5
// times in 3 cases". If the count is 0, or the map is drawn without links, the label is returned without a URL.
func (s *mapSubject) transitionsLink(text string, transitions int, query view.Query) MapLink {
	if transitions == 0 || s.CasesURL == nil {
		return MapLink{Text: text}
	}

	query.Report.MeasuredIn = s.Figures.Period
	if cases := s.Figures.CasesWithTransition(query); cases != transitions {
		text = s.tr("%[2]s in %[1]d {case|cases}", cases, text)
	}
	return MapLink{Text: text, URL: s.CasesURL(query)}
}

// linkCount returns the number to show on one arrow of the flowchart: how often cases followed the link from the given
// step. Two arrows can join the same steps if one of them sends the case back for rework. Each then has its own count.
func (s *mapSubject) linkCount(step procedure.Step, link procedure.Link) int {
	return s.countTransitions(func(from string, transition report.MapTransition) bool {
		return from == step.Name && transition.To == link.To.Name && transition.SendsBack == link.SendsBack
	})
}

// entries returns how often cases entered one path of a procedure's flowchart. Every new case enters the main path. The
// other paths are labelled with letters, and handle exceptions such as missing documents. A case enters one of those
// when it moves to the path's first step from outside the path.
func (s *mapSubject) entries(path procedure.Path) int {
	return s.countTransitions(func(from string, transition report.MapTransition) bool {
		if path.Letter == "" {
			return from == ""
		}
		return transition.To == path.Steps[0].Name && !hasStep(path, from)
	})
}

func hasStep(path procedure.Path, name string) bool {
	return slices.ContainsFunc(path.Steps, func(step procedure.Step) bool { return step.Name == name })
}

// waysInto finds the steps from which a case can branch off into an exception path of the flowchart, such as a request
// for missing documents. It returns two parallel slices: each step's number on the chart, such as "2" or "A1", and the
// transition that leads from that step into the path. If a step has several such transitions, the first is used.
func (s *mapSubject) waysInto(exception procedure.Path) (numbers []string, transitions []*procedure.Transition) {
	first := exception.Steps[0].State
	for _, step := range s.paths.Steps() {
		i := slices.IndexFunc(step.Links, func(link procedure.Link) bool { return link.To == first })
		if i >= 0 && !hasStep(exception, step.Name) {
			numbers = append(numbers, step.Number)
			transitions = append(transitions, step.Links[i].Transition)
		}
	}
	return numbers, transitions
}

// pathTitle returns the heading for a path of the flowchart. The main path gets the procedure's title. Any other path
// is named after the first transition that leads into it.
//
// A transition with several branches does not describe this path alone. In that case, or if no transition leads in, the
// path is named after its first step.
func (s *mapSubject) pathTitle(path procedure.Path) string {
	if path.Letter == "" {
		return s.proc.Title.In(s.Lang)
	}

	_, transitions := s.waysInto(path)
	if len(transitions) > 0 && len(transitions[0].Branches) == 1 {
		return transitions[0].Title.In(s.Lang)
	}
	return path.Steps[0].Title.In(s.Lang)
}

// origin returns a label that says how cases enter a path of the flowchart. An exception path branches off from other
// steps, and gets a label such as "from steps 2, 3".
//
// The main path, whose Letter is empty, gets the number of cases that were opened, such as "40 cases". If the flowchart
// shows no statistics, the main path gets the title of the action that opens a case.
func (s *mapSubject) origin(path procedure.Path) string {
	switch {
	case path.Letter == "" && s.hasTransitions():
		return s.tr("%d {case|cases}", s.entries(path))
	case path.Letter == "":
		return s.proc.Open.Title.In(s.Lang)
	}

	switch numbers, _ := s.waysInto(path); len(numbers) {
	case 0:
		return s.tr("when the case is opened")
	case 1:
		return s.tr("from step %s", numbers[0])
	default:
		return s.tr("from steps %s", strings.Join(numbers, ", "))
	}
}

// queue returns the label that counts the cases which are now in the given steps. The label shows the most serious
// status that any of the cases has: "2 of 7 overdue", or else "1 of 7 step late", or else "7 here". It returns the zero
// MapQueue if there are no cases.
func (s *mapSubject) queue(steps ...procedure.Step) (queue MapQueue) {
	here := 0
	query := view.Query{Open: true} // Open also includes cases whose result is waiting for collection
	for _, step := range steps {
		query.Report.States = append(query.Report.States, step.Name)
		figures := s.Figures.Step(step.Name)
		here += figures.Here
		queue.Overdue += figures.ResultOverdue
		queue.StepLate += figures.StepLate
	}

	switch {
	case queue.Overdue > 0:
		queue.Text = s.tr("map::%d of %d overdue", queue.Overdue, here)
		query.ResultOverdue = true
	case queue.StepLate > 0:
		queue.Text = s.tr("map::%d of %d step late", queue.StepLate, here)
		query.Report.StepLate = true
	case here > 0:
		queue.Text = s.tr("map::%d here", here)
	default:
		return MapQueue{}
	}
	queue.URL = s.casesURL(query)
	return queue
}

// isBottleneck reports whether step has the largest overrun of all the procedure's steps.
func (s *mapSubject) isBottleneck(step procedure.Step) bool {
	return deref(s.Figures.Bottleneck) == step.Name
}

// stepNote returns the short note for a step's box in the flowchart, such as "Waits for the applicant". It returns ""
// for an ordinary step. A box has room for only one note, so if several apply, the most specific wins.
func (s *mapSubject) stepNote(step procedure.Step) string {
	switch {
	case step.At != "" && len(step.Steps) > 1: // the swimlane or the box already names the office
		return s.tr("%d steps at another office", len(step.Steps))
	case step.At != "":
		return s.tr("At another office")
	case !step.Agency.IsZero():
		return s.tr("Waits for: %s", step.Agency)
	case step.WaitsFor == procedure.WaitsForApplicant:
		return s.tr("Waits for the applicant")
	case step.WaitsFor == procedure.WaitsForDate:
		return s.tr("Waits for a date")
	case step.WaitsFor == procedure.WaitsForProgram:
		return s.tr("Waits for a program")
	case step.WaitsFor != "": // it waits for a child case, or for an agency that the procedure does not name
		return s.tr("Waits for another office")
	case step.Name == s.proc.Definition.Decides:
		return s.tr("This step decides the case")
	case slices.ContainsFunc(step.Opens, func(child procedure.Child) bool { return child.ForEach != "" }):
		return s.tr("May send a request for each item")
	case len(step.Opens) > 0: // child cases, such as requests for opinions; "may" because each can have a condition
		return s.tr("May send a request to %d {office|offices}", len(step.Opens))
	}
	return ""
}

// usualBudget formats a step's usual time limit, such as "5 working days", or returns "" if the step has no limit. A
// step can list several limits with conditions. The usual limit is then the last one, which applies if no other does.
//
// None of several limits that depend on dates is usual, so they are all given. A step that has no limit of its own, but
// ends when a timer expires, shows that timer's limit.
func (s *mapSubject) usualBudget(step procedure.Step) string {
	limits := step.Within.Limits
	for _, transition := range step.Transitions {
		if len(limits) == 0 && transition.Automatic() && transition.After.Kind == procedure.TriggerExpiryOf {
			limits = s.proc.Machine.Timer(transition.After.Timer).Within.Limits
		}
	}

	if last := len(limits) - 1; last > 0 && !limits[last].Limit.IsDated() {
		limits = limits[last:]
	}
	return procedure.Budget{Limits: limits}.Text().In(s.Lang)
}

// ending returns the flowchart's label for a final state. If the map has statistics, the label includes the number of
// times that cases ended there, as in "Refused (4)", and can link to those cases.
func (s *mapSubject) ending(state *procedure.State) MapLink {
	title := state.Title.In(s.Lang)
	if !s.hasTransitions() {
		return MapLink{Text: title}
	}

	count := s.countTransitions(func(_ string, transition report.MapTransition) bool {
		return transition.To == state.Name
	})
	link := s.transitionsLink(fmt.Sprint(count), count, view.Query{Report: view.ReportFilter{To: state.Name}})
	link.Text = fmt.Sprintf("%s (%s)", title, link.Text)
	return link
}

// otherEndings returns a label for each of the procedure's final states, except the one in which the main path ends.
func (s *mapSubject) otherEndings() (endings []MapLink) {
	for _, written := range s.proc.States { // in the order of the procedure file
		state := s.proc.Machine.State(written.Name)
		if state.Final() && state != s.paths[0].Next {
			endings = append(endings, s.ending(state))
		}
	}
	return endings
}

// joinPhrases is like strings.Join, but skips empty strings. It may modify the phrases slice.
func joinPhrases(separator string, phrases ...string) string {
	return strings.Join(slices.DeleteFunc(phrases, func(phrase string) bool { return phrase == "" }), separator)
}
