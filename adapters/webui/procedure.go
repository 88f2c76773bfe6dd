package webui

import (
	"cmp"
	"fmt"
	"html/template"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// cataloguePage lists the procedures that the user's district runs, and the others.
type cataloguePage struct {
	layout
	Own, Others []catalogueRow
}

// catalogueRow is a version of a procedure: the one that the user's district runs, or else the usual one.
type catalogueRow struct {
	Name, Title, Code string
	Version           int
}

// showCatalogue lists the procedures that the user's district runs, and then the others in their usual versions.
func (req *request) showCatalogue() error {
	doc, err := req.client.Procedures(req.ctx())
	if err != nil {
		return err
	}

	page := cataloguePage{layout: req.newLayout(req.say("Procedures"), "/procedures")}
	others := doc.Usual()
	for _, v := range doc.Procedures {
		if slices.Contains(v.Districts, req.home.District) {
			page.Own = append(page.Own, catalogueRow{v.Procedure, v.Title, v.Code, v.Version})
			delete(others, v.Procedure)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(others)) { // so that equal titles come in the same order each time
		v := others[name]
		page.Others = append(page.Others, catalogueRow{v.Procedure, v.Title, v.Code, v.Version})
	}

	byTitle := func(a, b catalogueRow) int { return compareTitles(a.Title, b.Title) }
	slices.SortFunc(page.Own, byTitle)
	slices.SortFunc(page.Others, byTitle)
	return req.render(http.StatusOK, "catalogue.html", page)
}

// versionOrUsual returns a version of a procedure or, for 0, the one that most districts run.
func (req *request) versionOrUsual(name string, version int) (view.Procedure, error) {
	if version == 0 {
		all, err := req.client.Procedures(req.ctx())
		if err != nil {
			return view.Procedure{}, err
		}
		version = all.Usual()[name].Version
	}
	return req.client.Procedure(req.ctx(), name, version)
}

// procedurePage shows a published procedure.
type procedurePage struct {
	layout
	procedureSteps
	ID, Code          string
	Version           int
	RulesHash         string
	Clocks            []clockRule
	Runs              []districtUse
	Basis, Unverified []string
	Documents         []string
	CanAdopt          bool
}

// clockRule is a time limit of the whole case.
type clockRule struct{ Title, Allowance string }

// districtUse is a district that runs the procedure. Version is set only if it differs
// from the one shown.
type districtUse struct {
	District, Since, Tightened string
	Version                    int
}

// showProcedure shows the version in the URL, or else the district's version, or else the usual one.
func (req *request) showProcedure() error {
	name := req.r.PathValue("name")
	version, _ := strconv.Atoi(req.r.URL.Query().Get("version")) // 0 names none
	doc, err := req.versionOrUsual(name, cmp.Or(version, req.home.Runs(name).Version))
	if err != nil {
		return err
	}

	machine := doc.Machine
	page := procedurePage{
		layout:         req.newLayout(machine.Title.In(req.lang), "/procedures"),
		procedureSteps: req.describeSteps(&doc),
		ID:             machine.Name,
		Code:           cmp.Or(machine.Code, machine.Name),
		Version:        machine.Version,
		RulesHash:      machine.RulesHash[:8],
		Basis:          machine.Legal.Basis,
		Unverified:     machine.Legal.Unverified,
		CanAdopt:       req.can(auth.OpProcedureAdopt, req.user.District),
	}
	for _, clock := range doc.Clocks {
		page.Clocks = append(page.Clocks, clockRule{clock.Title.In(req.lang), clock.Allowance.In(req.lang)})
	}
	for _, document := range doc.Documents {
		page.Documents = append(page.Documents, document.Title.In(req.lang))
	}

	all, err := req.client.Procedures(req.ctx())
	if err != nil {
		return err
	}
	for _, published := range all.Procedures {
		if published.Procedure != machine.Name {
			continue
		}
		for _, adoption := range published.Adoptions {
			req.addDistrictUse(&page, published.Version, adoption)
		}
	}

	return req.render(http.StatusOK, "procedure.html", page)
}

// addDistrictUse adds a district that runs a version, with the date of adoption. For the version that the page shows,
// it also adds limits that the district has tightened: those of a state at that state, and those of one clock, the
// last by name, at the district.
func (req *request) addDistrictUse(page *procedurePage, version int, adoption view.Adoption) {
	use := districtUse{District: adoption.DistrictTitle}
	if !adoption.Since.IsZero() { // zero means that the district has run it from the beginning
		use.Since = req.cal.Zone().Format(adoption.Since, "{date}")
	}

	if version != page.Version { // its limits belong to a version that the page does not show
		use.Version = version
		page.Runs = append(page.Runs, use)
		return
	}

	for _, name := range slices.Sorted(maps.Keys(adoption.Tightened)) {
		limits := strings.Join(adoption.Tightened[name], req.say(" or "))
		i := slices.IndexFunc(page.Rows, func(row stateRow) bool { return row.Name == name })
		// A name without a row is taken for a clock of the whole case. The district's line has room for one text,
		// which names no clock, so a later clock replaces an earlier one.
		if i < 0 {
			use.Tightened = limits
			continue
		}
		row := &page.Rows[i]
		row.Tightened = append(row.Tightened, req.say("Shortened in %s: %s", use.District, limits))
	}
	page.Runs = append(page.Runs, use)
}

// procedureSteps shows the states of a procedure: a diagram with the rules beside it.
// Both are built from the same rows, so they cannot disagree.
type procedureSteps struct {
	Name               string
	Within             string // the overall time limit, if there is exactly one
	Dated              bool   // that limit is a date field of the case, and Within is its title
	Steps              int    // the number of states on the main path
	Rows               []stateRow
	Result             string // the final state of the main path
	OtherEnds          []string
	CommonMoves        []moveRule // moves that are possible in almost every state
	WideEnd, NarrowEnd template.HTML
}

// stateRow is a state with its rules and its slice of the diagram.
type stateRow struct {
	Name                       string // as written in the procedure's file
	Number, Title, ShortTitle  string
	Owner, Limit               string
	LimitInMargin              bool     // Limit is short enough to be shown in the diagram
	Tightened                  []string // shorter limits that districts have set
	Waits                      string
	Decides                    bool // it is the deciding step of a short file
	Moves                      []moveRule
	WideDiagram, NarrowDiagram template.HTML // for wide screens and for phones
}

// moveRule describes a move.
type moveRule struct {
	Title, Text string
	OnMainPath  bool
}

// withinSameDay words a limit of the same day for a sentence that already says "within". In Vietnamese, the
// limit's own text would repeat that word.
func (req *request) withinSameDay(limit calendar.Limit) string {
	day := req.say("within::same day")
	if limit.CutOff == 0 {
		return day
	}

	minutes := max(limit.CutOff, 0) // calendar.CutOffMidnight is negative
	return req.say("%s, cut-off %s", day, fmt.Sprintf("%02d:%02d", minutes/60, minutes%60))
}

// describeSteps draws a procedure and describes the state in each row of the diagram. Final states are only named.
func (req *request) describeSteps(doc *view.Procedure) procedureSteps {
	wide := newDiagram(doc.Machine, doc.Definition)
	narrow := wide.withGeometry(phoneGeometry)
	describer := moveDescriber{request: req, diagram: wide, doc: doc}

	steps := procedureSteps{Name: doc.Machine.Title.In(req.lang)}
	steps.Within, steps.Dated = req.describeOverallLimit(doc)

	for i := range wide.rows {
		row := describer.describeState(i)
		row.WideDiagram = wide.drawRow(i)
		row.NarrowDiagram = narrow.drawRow(i)
		steps.Rows = append(steps.Rows, row)
		if wide.rows[i].onMainPath {
			steps.Steps++
		}
	}
	for _, def := range doc.Definition.Everywhere {
		steps.CommonMoves = append(steps.CommonMoves, describer.describeCommon(def.Event))
	}

	steps.Result = wide.result.Title.In(req.lang)
	steps.WideEnd = wide.drawEnd()
	steps.NarrowEnd = narrow.drawEnd()
	for _, state := range doc.Machine.States {
		if state.Final() && state != wide.result {
			steps.OtherEnds = append(steps.OtherEnds, view.Uncapitalise(state.Title.In(req.lang)))
		}
	}
	return steps
}

// describeOverallLimit words the time limit of the whole case, or returns "" unless there is exactly one.
// If that limit is a date field of the case, the text is the field's title and isDate is true.
func (req *request) describeOverallLimit(doc *view.Procedure) (text string, isDate bool) {
	if len(doc.Clocks) != 1 || len(doc.Clocks[0].Within) != 1 {
		return "", false
	}

	only := doc.Machine.Clocks[0].Within.Limits[0]
	switch {
	case !only.UntilTitle.IsZero():
		return view.Uncapitalise(only.UntilTitle.In(req.lang)), true
	case only.Limit.Unit == calendar.SameDay:
		return req.withinSameDay(only.Limit.Limit), false
	}
	return doc.Clocks[0].Allowance.In(req.lang), false
}

// maxMarginLetters is the length of the longest time limit that is shown in the margin of the diagram.
const maxMarginLetters = 18

// moveDescriber describes states and their moves in the user's language.
type moveDescriber struct {
	*request
	diagram *diagram
	doc     *view.Procedure
}

// describeState returns the rules of the state in a row of the diagram, without the drawings.
func (d *moveDescriber) describeState(index int) stateRow {
	state := d.diagram.state(index)
	place := d.diagram.rows[index]
	row := stateRow{
		Name:       state.Name,
		Number:     place.number,
		Title:      state.Duty.In(d.lang),
		ShortTitle: cmp.Or(state.Title, state.Duty).In(d.lang),
		Owner:      d.roleTitle(state.Owner),
		Decides:    state.Name == d.doc.Definition.Decides,
	}

	i := slices.IndexFunc(d.doc.States, func(s view.State) bool { return s.Name == state.Name })
	if allowance := d.doc.States[i].Allowance; allowance != nil {
		row.Limit = allowance.In(d.lang)
		// The style sheet puts such a limit at a fixed place, on the line of the main path. The limit of a state
		// beside that path would seem to belong to the path, so it stays in the text.
		row.LimitInMargin = place.onMainPath && utf8.RuneCountInString(row.Limit) <= maxMarginLetters
	}

	switch state.WaitsFor {
	case procedure.WaitsForApplicant:
		row.Waits = d.say("Waits for the applicant")
	case procedure.WaitsForDate:
		row.Waits = d.say("Waits for a date")
	case procedure.WaitsForProgram:
		row.Waits = d.say("Waits for a program")
	case procedure.WaitsForAgency, procedure.WaitsForChild:
		row.Waits = d.say("Waits for another office")
	}

	// The definition has only the state's own moves. Those of all states are described once, by describeCommon.
	// The compiler builds a move for each of them, so the nil test is only a safeguard.
	for _, def := range d.diagram.stateDef(state.Name).Moves {
		if move := state.Move(def.Event); move != nil {
			row.Moves = append(row.Moves, d.describe(index, move))
		}
	}
	return row
}

func (d *moveDescriber) roleTitle(name string) string {
	if r := d.diagram.m.Role(name); r != nil {
		return r.Title.In(d.lang)
	}
	return map[string]string{
		procedure.ByApplicant: d.say("the applicant"),
		procedure.ByParent:    d.say("the parent case"),
		procedure.ByProgram:   d.say("a program"),
	}[name]
}

// describeCommon describes a move that almost every state has, and names the exceptions.
func (d *moveDescriber) describeCommon(event string) (rule moveRule) {
	var except []string
	for i := range d.diagram.rows {
		move := d.diagram.state(i).Move(event)
		if move == nil {
			except = append(except, d.diagram.rows[i].number)
		} else if rule.Title == "" { // the first state that has the move stands for all
			rule = d.describe(i, move)
		}
	}

	if len(except) > 0 {
		rule.Text += d.say("; except at step ") + strings.Join(except, ", ")
	}
	return rule
}

// describe says where a move from the given row leads, what it needs and who makes it.
func (d *moveDescriber) describe(row int, move *procedure.Move) moveRule {
	var parts []string
	targets, onMainPath := d.describeTargets(row, move)
	if len(targets) > 0 {
		parts = append(parts, strings.Join(targets, ", "))
	}

	documents, values := d.describeNeeds(move)
	if len(documents) > 0 {
		parts = append(parts, d.say("with ")+strings.Join(documents, ", "))
	}
	if len(values) > 0 {
		parts = append(parts, d.say("stating ")+strings.Join(values, ", "))
	}
	if move.AtMost > 0 {
		parts = append(parts, d.say("at most %d {time|times}", move.AtMost))
	}

	switch {
	case move.Automatic():
		parts = append(parts, d.say("automatic"))
	// The row already names the holder's role, so a move that the holder can make gets no "by", even if others can
	// make it too.
	case !slices.Contains(move.By, procedure.ByHolder):
		var roles []string
		for _, name := range move.By {
			roles = appendPhrase(roles, d.roleTitle(name))
		}
		parts = append(parts, d.say("by ")+strings.Join(roles, d.say(" or ")))
	}

	return moveRule{Title: move.Title.In(d.lang), Text: strings.Join(parts, "; "), OnMainPath: onMainPath}
}

// describeTargets says where the branches of a move from a row lead, and reports whether one of them follows the
// main path or ends in its result. It leaves out a branch that refuses, stays in the row, or leads to an open state
// that has no row.
func (d *moveDescriber) describeTargets(row int, move *procedure.Move) (targets []string, onMainPath bool) {
	rows := d.diagram.rows
	for _, branch := range move.Branches {
		target := d.diagram.m.State(branch.To)
		if target == nil { // a branch that stays in the state, or refuses, names no target
			continue
		}

		switch targetRow := d.diagram.rowOf(branch.To); {
		case target.Final():
			targets = appendPhrase(targets, d.say("ends: %s", view.Uncapitalise(target.Title.In(d.lang))))
			if target == d.diagram.result {
				onMainPath = true
			}
		case targetRow > row:
			targets = appendPhrase(targets, d.say("on to step %s", rows[targetRow].number))
			if rows[row].onMainPath && d.diagram.nextOnMainPath(row) == targetRow {
				onMainPath = true
			}
		// A state beside the main path has no row if only a common move leads there, because addSideStates follows just
		// the states' own moves. There is then no step number to name.
		case targetRow >= 0 && targetRow < row:
			targets = appendPhrase(targets, d.say("back to step %s", rows[targetRow].number))
		}
	}
	return targets, onMainPath
}

// describeNeeds names the documents and the values that a move or any of its branches needs.
func (d *moveDescriber) describeNeeds(move *procedure.Move) (documents, values []string) {
	needs := slices.Clone(move.Needs)
	for _, branch := range move.Branches {
		needs = append(needs, branch.Needs...)
	}

	for _, need := range needs {
		title, isDocument := d.needTitle(need.Name)
		if need.Optional {
			title += d.say(" if any")
		}
		if isDocument {
			documents = appendPhrase(documents, title)
		} else {
			values = appendPhrase(values, title)
		}
	}
	return documents, values
}

// needTitle returns the title of a field, a document or a built-in need, for use inside a sentence.
func (d *moveDescriber) needTitle(name string) (title string, isDocument bool) {
	if field := d.diagram.m.Field(name); field != nil {
		return view.Uncapitalise(field.Title.In(d.lang)), false
	}
	for _, document := range d.doc.Documents {
		if document.Name == name {
			return view.Uncapitalise(document.Title.In(d.lang)), true
		}
	}

	switch name {
	case procedure.NeedReason:
		return d.say("the reason"), false
	case procedure.NeedLacks:
		return d.say("the missing documents"), false
	}
	return "", false
}

// appendPhrase appends a phrase to a list, unless the phrase is empty or already in it.
func appendPhrase(phrases []string, phrase string) []string {
	if phrase == "" || slices.Contains(phrases, phrase) {
		return phrases
	}
	return append(phrases, phrase)
}
