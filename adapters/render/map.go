package render

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// MapStyle is the style sheet of the drawings of a [ProcessMap].
//
//go:embed map.css
var MapStyle string

// MapOptions say what [Map] shows besides the procedure.
type MapOptions struct {
	// Lang is the language of all texts.
	Lang i18n.Lang
	// Figures are those of the version that is drawn. Without them, the map shows the usual time allowed.
	Figures *report.ProcedureMap
	// Units has, by role, the titles of the district's units that have it. A lane shows them below its own title.
	Units map[string][]string
	// CasesURL returns the address of the list of those cases of the procedure that a query selects. If it is nil, no
	// count is a link.
	CasesURL func(view.Query) string
}

// MapLink is a text that counts something on a map, with the address of the cases behind it.
type MapLink struct {
	// Text also gives the number of the cases if it counts moves, and some case has made several.
	Text string
	// URL is "" if there are no cases, or the map has no links.
	URL string
}

// ProcessMap is the picture of a procedure.
type ProcessMap struct {
	// Main is the main path.
	Main MapPath
	// Exceptions are the other paths, in the order of their letters.
	Exceptions []MapPath
	// OtherEndings are the endings besides that of the main path.
	OtherEndings []MapLink

	lang i18n.Lang
}

// MapPath is one path of a [ProcessMap].
type MapPath struct {
	// Letter is "" for the main path.
	Letter string
	// Anchor is the id that a page must give to the path, because connectors link to it.
	Anchor string
	// Title is that of the procedure for the main path. For an exception, it says what happens.
	Title string
	// Origin says from which steps an exception is entered, and how often. It is "" for the main path.
	Origin string
	// Entries says how often an exception was entered. Its text is "" for the main path, and if no move is counted.
	Entries MapLink
	// Queue counts the cases that are in the path now.
	Queue MapQueue
	// Wide and Phone are svg elements, for a wide screen and for a narrow one. All text in them is escaped, so
	// they can go into an HTML page, which must also include [MapStyle].
	Wide, Phone string

	wideHeight int
}

// MapQueue counts the cases that are in some steps now.
type MapQueue struct {
	// Text is such as "3 here" or "2 of 7 overdue". It is "" if there are no cases.
	Text string
	// URL lists the cases that the first number of Text counts. It is "" if there are none, or the map has no links.
	URL string
	// Overdue is the number of cases that are past the applicant's due date.
	Overdue int
	// StepLate is the number of other cases that are past the due date of their step.
	StepLate int
}

// Map draws the process map of a procedure. Time runs down, with one card for each step and a lane for each role. A run
// of steps at another office is one card, in that office's lane. No two cards overlap, and no line crosses a card.
func Map(proc *view.Procedure, options MapOptions) ProcessMap {
	subject := newMapSubject(proc, options)
	drawn := mapSlice(subject.paths, subject.drawPath)
	return ProcessMap{Main: drawn[0], Exceptions: drawn[1:], OtherEndings: subject.otherEndings(), lang: options.Lang}
}

// Standalone returns an SVG file that has the wide drawings of all paths below each other, and their style.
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

// mapSubject holds what all drawings of a map share, and puts its parts into words.
type mapSubject struct {
	MapOptions
	proc  *view.Procedure
	paths procedure.Paths
	lanes [][]string // the roles of each lane; nil if there would be too many lanes
}

func newMapSubject(proc *view.Procedure, options MapOptions) *mapSubject {
	if options.Figures == nil {
		options.Figures = &report.ProcedureMap{} // drawn like a period without cases
	}
	paths := procedure.NewPaths(proc.Machine, proc.Definition)
	return &mapSubject{MapOptions: options, proc: proc, paths: paths, lanes: chooseMapLanes(paths)}
}

// drawPath draws a path in both sizes, and describes it.
func (s *mapSubject) drawPath(path procedure.Path) MapPath {
	drawn := MapPath{
		Letter: path.Letter,
		Anchor: pathAnchor(path.Letter),
		Title:  s.pathTitle(path),
		Queue:  s.queue(path.Steps...),
	}
	// Only an exception has a letter. If the figures count no moves, as on a map without figures, its origin goes
	// without "0 times".
	if path.Letter != "" {
		if entries := s.entries(path); s.hasTransitions() {
			drawn.Entries = s.moved(s.tr("%d {time|times}", entries), entries, view.Query{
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

// pathAnchor returns the id of the path with a letter.
func pathAnchor(letter string) string { return "path" + textIf(letter != "", "-"+letter) }

func (s *mapSubject) tr(msg i18n.Msg, args ...any) string { return msg.In(s.Lang, args...) }

func (s *mapSubject) duration(seconds int64) string {
	return breakdownHours(seconds, s.Lang)
}

// roleOf returns who does a step: the role or the field that names another office, or else the step's owner.
func roleOf(step procedure.Step) string { return cmp.Or(step.At, step.Owner) }

// roleTitle returns the title of a result of roleOf.
func (s *mapSubject) roleTitle(name string) string {
	return s.proc.Machine.OfficeTitle(name).In(s.Lang)
}

// unitTitles names the units that have some roles, each once. It omits a unit whose title is that of its role.
func (s *mapSubject) unitTitles(roles []string) string {
	var titles []string
	for _, role := range roles {
		for _, title := range s.Units[role] {
			if title != s.roleTitle(role) {
				titles = append(titles, title)
			}
		}
	}
	slices.Sort(titles)
	return strings.Join(slices.Compact(titles), "; ")
}

// hasTransitions reports whether the figures count any move. If not, the lines are drawn without counts.
func (s *mapSubject) hasTransitions() bool { return len(s.Figures.Transitions) > 0 }

// countTransitions adds up the moves that matches accepts. An opening comes from "".
func (s *mapSubject) countTransitions(matches func(from string, transition report.MapTransition) bool) (count int) {
	for _, transition := range s.Figures.Transitions {
		if matches(deref(transition.From), transition) {
			count += transition.Count
		}
	}
	return count
}

// casesURL returns the address of the cases that a query selects, or "" if the map has no links.
func (s *mapSubject) casesURL(query view.Query) string {
	if s.CasesURL == nil {
		return ""
	}
	return s.CasesURL(query)
}

// moved links a text that counts some moves to the cases that made them. The query says which moves.
func (s *mapSubject) moved(text string, transitions int, query view.Query) MapLink {
	if transitions == 0 || s.CasesURL == nil {
		return MapLink{Text: text}
	}

	query.Report.MeasuredIn = s.Figures.Period
	if cases := s.Figures.CasesWithTransition(query); cases != transitions {
		text = s.tr("%[2]s in %[1]d {case|cases}", cases, text)
	}
	return MapLink{Text: text, URL: s.CasesURL(query)}
}

// linkCount returns how often a link of a step was taken.
func (s *mapSubject) linkCount(step procedure.Step, link procedure.Link) int {
	return s.countTransitions(func(from string, transition report.MapTransition) bool {
		return from == step.Name && transition.To == link.To.Name && transition.SendsBack == link.SendsBack
	})
}

// entries returns how many cases were opened if path is the main path, or else how often its first step was entered
// from outside it.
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

// waysInto returns the numbers of the other paths' steps that lead to the first step of an exception, and for each of
// them the first move that does so.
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

// pathTitle names the main path after the procedure, and an exception after the move that starts it. A move with
// several branches also leads elsewhere, so its title would mislead, and the first step gives the name instead.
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

// origin says where the cases of a path come from.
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

// queue counts the cases that are in some steps, and names the worst of their conditions.
func (s *mapSubject) queue(steps ...procedure.Step) (queue MapQueue) {
	here := 0
	query := view.Query{Open: true} // those that wait to be collected count too, although they are not pending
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

// isBottleneck reports whether a step is the one with the most excess.
func (s *mapSubject) isBottleneck(step procedure.Step) bool {
	return deref(s.Figures.Bottleneck) == step.Name
}

// stepNote says what is special about a step, or returns "". A card has one note, so the first that applies is taken.
// The order matters, because a step with At also has an Agency, and one with an Agency also has WaitsFor.
func (s *mapSubject) stepNote(step procedure.Step) string {
	switch {
	case step.At != "" && len(step.Steps) > 1: // the lane or the card names the office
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
		return s.tr("The case is decided here")
	case len(step.Opens) > 0: // these are child cases, such as requests for opinions; each may have a condition
		return s.tr("May send a request to %d {office|offices}", len(step.Opens))
	}
	return ""
}

// usualBudget returns the limit of a step that applies unless a condition holds, or "" if it has no limit.
func (s *mapSubject) usualBudget(step procedure.Step) string {
	limits := step.Within.Limits
	if len(limits) == 0 {
		return ""
	}
	return procedure.Budget{Limits: limits[len(limits)-1:]}.Text().In(s.Lang)
}

// measuredBudget says how much working time the measured cases most often had in a step, or returns "" if they had
// no allowance. It can exceed the limit, because a limit in days ends with a working day.
func (s *mapSubject) measuredBudget(step procedure.Step) string {
	seconds := deref(s.Figures.Step(step.Name).AllowedSeconds)
	if seconds == 0 {
		return ""
	}
	return s.tr("map::budget %s", s.duration(seconds))
}

// ending names a final state and, if moves are counted, says how often a case has ended in it.
func (s *mapSubject) ending(state *procedure.State) MapLink {
	title := state.Title.In(s.Lang)
	if !s.hasTransitions() {
		return MapLink{Text: title}
	}

	count := s.countTransitions(func(_ string, transition report.MapTransition) bool { return transition.To == state.Name })
	link := s.moved(fmt.Sprint(count), count, view.Query{Report: view.ReportFilter{To: state.Name}})
	link.Text = fmt.Sprintf("%s (%s)", title, link.Text)
	return link
}

func (s *mapSubject) otherEndings() (endings []MapLink) {
	for _, written := range s.proc.States { // in the order of the file
		state := s.proc.Machine.State(written.Name)
		if state.Final() && state != s.paths[0].Next {
			endings = append(endings, s.ending(state))
		}
	}
	return endings
}

// joinPhrases joins the phrases that are not empty.
func joinPhrases(separator string, phrases ...string) string {
	return strings.Join(slices.DeleteFunc(phrases, func(phrase string) bool { return phrase == "" }), separator)
}
