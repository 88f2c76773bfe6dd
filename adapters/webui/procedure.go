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

func (req *request) showCatalogue() error {
	doc, err := req.client.Procedures(req.ctx())
	if err != nil {
		return err
	}
	p := cataloguePage{layout: req.newLayout(req.say("Procedures"), "/procedures")}
	usual := doc.Usual()
	for _, v := range doc.Procedures {
		if slices.Contains(v.Districts, req.home.District) {
			p.Own = append(p.Own, catalogueRow{v.Procedure, v.Title, v.Code, v.Version})
			delete(usual, v.Procedure)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(usual)) {
		v := usual[name]
		p.Others = append(p.Others, catalogueRow{v.Procedure, v.Title, v.Code, v.Version})
	}
	for _, list := range [][]catalogueRow{p.Own, p.Others} {
		slices.SortFunc(list, func(a, b catalogueRow) int { return compareTitles(a.Title, b.Title) })
	}
	return req.render(http.StatusOK, "catalogue.html", p)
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

func (req *request) showProcedure() error {
	name := req.r.PathValue("name")
	version, _ := strconv.Atoi(req.r.URL.Query().Get("version")) // 0 means the district's version, or else the usual one
	doc, err := req.versionOrUsual(name, cmp.Or(version, req.home.Runs(name).Version))
	if err != nil {
		return err
	}
	m := doc.Machine
	p := procedurePage{
		layout: req.newLayout(m.Title.In(req.lang), "/procedures"), procedureSteps: req.describeSteps(&doc),
		ID: m.Name, Code: cmp.Or(m.Code, m.Name), Version: m.Version, RulesHash: m.RulesHash[:8],
		Basis: m.Legal.Basis, Unverified: m.Legal.Unverified, CanAdopt: req.can(auth.OpProcedureAdopt, req.user.District),
	}
	for _, k := range doc.Clocks {
		p.Clocks = append(p.Clocks, clockRule{k.Title.In(req.lang), k.Allowance.In(req.lang)})
	}
	for _, f := range doc.Documents {
		p.Documents = append(p.Documents, f.Title.In(req.lang))
	}
	all, err := req.client.Procedures(req.ctx())
	if err != nil {
		return err
	}
	for _, v := range all.Procedures {
		if v.Procedure != m.Name {
			continue
		}
		for _, a := range v.Adoptions {
			req.addDistrictUse(&p, v.Version, a)
		}
	}
	return req.render(http.StatusOK, "procedure.html", p)
}

// addDistrictUse adds a district that runs a version, with the date of adoption and the
// limits it has tightened. A tightened limit of a state is shown at that state.
func (req *request) addDistrictUse(p *procedurePage, version int, a view.Adoption) {
	use := districtUse{District: a.DistrictTitle}
	if !a.Since.IsZero() {
		use.Since = req.cal.Zone().Format(a.Since, "{date}")
	}
	if version != p.Version {
		use.Version = version
		p.Runs = append(p.Runs, use)
		return
	}
	for _, name := range slices.Sorted(maps.Keys(a.Tightened)) {
		tightened := strings.Join(a.Tightened[name], req.say(" or "))
		if i := slices.IndexFunc(p.Rows, func(s stateRow) bool { return s.Name == name }); i >= 0 {
			p.Rows[i].Tightened = append(p.Rows[i].Tightened, req.say("Shortened in %s: %s", use.District, tightened))
		} else {
			use.Tightened = tightened
		}
	}
	p.Runs = append(p.Runs, use)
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

// describeSteps draws a procedure and describes each of its states.
func (req *request) describeSteps(doc *view.Procedure) procedureSteps {
	m, d := doc.Machine, doc.Definition
	g := newDiagram(m, d)
	p := procedureSteps{Name: m.Title.In(req.lang)}
	if len(doc.Clocks) == 1 && len(doc.Clocks[0].Within) == 1 {
		p.Within = doc.Clocks[0].Allowance.In(req.lang)
		if limit := m.Clocks[0].Within.Limits[0].Limit; limit.Unit == calendar.SameDay {
			p.Within = req.withinSameDay(limit.Limit)
		}
		if date := m.Clocks[0].Within.Limits[0].UntilTitle; !date.IsZero() {
			p.Within = view.Uncapitalise(date.In(req.lang))
			p.Dated = true
		}
	}
	describer := moveDescriber{request: req, diagram: g, doc: doc}
	narrow := g.withGeometry(phoneGeometry)
	for i := range g.rows {
		s := g.state(i)
		row := stateRow{Name: s.Name, Number: g.rows[i].number, Title: s.Duty.In(req.lang), Owner: describer.roleTitle(s.Owner)}
		at := slices.IndexFunc(doc.States, func(o view.State) bool { return o.Name == s.Name })
		row.Decides = s.Name == d.Decides
		row.ShortTitle = cmp.Or(s.Title, s.Duty).In(req.lang)
		if a := doc.States[at].Allowance; a != nil {
			row.Limit = a.In(req.lang)
			row.LimitInMargin = g.rows[i].onMainPath && utf8.RuneCountInString(row.Limit) <= 18
		}
		switch s.WaitsFor {
		case procedure.WaitsForApplicant:
			row.Waits = req.say("Waits for the applicant")
		case procedure.WaitsForDate:
			row.Waits = req.say("Waits for a date")
		case procedure.WaitsForProgram:
			row.Waits = req.say("Waits for a program")
		case procedure.WaitsForAgency, procedure.WaitsForChild:
			row.Waits = req.say("Waits for another office")
		}
		for _, def := range g.stateDef(s.Name).Moves {
			if mv := s.Move(def.Event); mv != nil {
				row.Moves = append(row.Moves, describer.describe(i, mv))
			}
		}
		row.WideDiagram, row.NarrowDiagram = g.drawRow(i), narrow.drawRow(i)
		p.Rows = append(p.Rows, row)
		if g.rows[i].onMainPath {
			p.Steps++
		}
	}
	for _, def := range d.Everywhere {
		p.CommonMoves = append(p.CommonMoves, describer.describeCommon(def.Event))
	}
	p.Result = g.result.Title.In(req.lang)
	p.WideEnd = g.drawEnd()
	p.NarrowEnd = narrow.drawEnd()
	for _, s := range g.m.States {
		if s.Final() && s != g.result {
			p.OtherEnds = append(p.OtherEnds, view.Uncapitalise(s.Title.In(req.lang)))
		}
	}
	return p
}

// moveDescriber describes moves in the user's language.
type moveDescriber struct {
	*request
	diagram *diagram
	doc     *view.Procedure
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
		if mv := d.diagram.state(i).Move(event); mv == nil {
			except = append(except, d.diagram.rows[i].number)
		} else if rule.Title == "" {
			rule = d.describe(i, mv)
		}
	}
	if len(except) > 0 {
		rule.Text += d.say("; except at step ") + strings.Join(except, ", ")
	}
	return rule
}

// describe says where a move from the given row leads, what it needs and who makes it.
func (d *moveDescriber) describe(row int, mv *procedure.Move) moveRule {
	r := moveRule{Title: mv.Title.In(d.lang)}
	var parts, targets, attachments, values []string
	add := func(list *[]string, s string) {
		if s != "" && !slices.Contains(*list, s) {
			*list = append(*list, s)
		}
	}
	needs := slices.Clone(mv.Needs)
	for _, b := range mv.Branches {
		needs = append(needs, b.Needs...)
		s := d.diagram.m.State(b.To)
		switch at := d.diagram.rowOf(b.To); {
		case s == nil:
		case s.Final():
			add(&targets, d.say("ends: %s", view.Uncapitalise(s.Title.In(d.lang))))
			r.OnMainPath = r.OnMainPath || s == d.diagram.result
		case at > row:
			add(&targets, d.say("on to step %s", d.diagram.rows[at].number))
			r.OnMainPath = r.OnMainPath || d.diagram.rows[row].onMainPath && d.diagram.nextOnMainPath(row) == at
		case at >= 0 && at < row:
			add(&targets, d.say("back to step %s", d.diagram.rows[at].number))
		}
	}
	for _, n := range needs {
		title := map[string]string{
			procedure.NeedReason: d.say("the reason"),
			procedure.NeedLacks:  d.say("the missing documents"),
		}[n.Name]
		list := &values
		if f := d.diagram.m.Field(n.Name); f != nil {
			title = view.Uncapitalise(f.Title.In(d.lang))
		} else if i := slices.IndexFunc(d.doc.Documents, func(doc view.ProcedureDocument) bool { return doc.Name == n.Name }); i >= 0 {
			title = view.Uncapitalise(d.doc.Documents[i].Title.In(d.lang))
			list = &attachments
		}
		if n.Optional {
			title += d.say(" if any")
		}
		add(list, title)
	}
	add(&parts, strings.Join(targets, ", "))
	if len(attachments) > 0 {
		parts = append(parts, d.say("with ")+strings.Join(attachments, ", "))
	}
	if len(values) > 0 {
		parts = append(parts, d.say("stating ")+strings.Join(values, ", "))
	}
	if mv.AtMost > 0 {
		parts = append(parts, d.say("at most %d {time|times}", mv.AtMost))
	}
	if mv.Automatic() {
		parts = append(parts, d.say("automatic"))
	} else if !slices.Contains(mv.By, procedure.ByHolder) {
		var by []string
		for _, name := range mv.By {
			add(&by, d.roleTitle(name))
		}
		parts = append(parts, d.say("by ")+strings.Join(by, d.say(" or ")))
	}
	r.Text = strings.Join(parts, "; ")
	return r
}
