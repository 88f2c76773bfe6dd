package console

import (
	"html/template"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// procedureSteps is a procedure as a road with its rules beside it: neither can say what the
// other does not.
type procedureSteps struct {
	Name               string
	Within             string // the one time limit of the whole, if there is one
	Dated              bool   // it is a date of the case, and Within its title
	Steps              int
	Rows               []stateRow
	Result             string // what it comes to
	OtherEnds          []string
	CommonMoves        []moveRule // what can be done at almost any step
	WideEnd, NarrowEnd template.HTML
}

// stateRow is a state: the piece of the road that runs beside it, and its rules.
type stateRow struct {
	Name                       string // in the file
	Number, Title              string
	Owner, Limit               string
	LimitInMargin              bool     // the limit is short enough to stand on the road
	Tightened                  []string // where districts allow less
	Waits                      string
	Moves                      []moveRule
	WideDiagram, NarrowDiagram template.HTML // on a desk and on a phone
}

// moveRule is a way on. On: it leads along the road.
type moveRule struct {
	Title, Text string
	OnMainPath  bool
}

// describeSteps draws a procedure and writes the rules of each state beside its piece of the road.
func (req *request) describeSteps(m *procedure.Machine, d *procedure.Definition) procedureSteps {
	doc, g, p := view.NewProcedure(m, d), newDiagram(m, d), procedureSteps{Name: m.Title.In(req.lang)}
	if len(doc.Clocks) == 1 && len(doc.Clocks[0].Within) == 1 {
		p.Within = strings.TrimPrefix(doc.Clocks[0].Allowance.In(req.lang), "trong ") // as the sentence says
		if date := m.Clocks[0].Within.Limits[0].UntilTitle; !date.IsZero() {
			p.Within, p.Dated = uncapitalise(date.In(req.lang)), true
		}
	}
	describer, narrow := moveDescriber{request: req, diagram: g, doc: &doc}, g.withGeometry(phoneGeometry)
	for i := range g.rows {
		s := g.state(i)
		row := stateRow{Name: s.Name, Number: g.rows[i].number, Title: s.Duty.In(req.lang), Owner: describer.roleTitle(s.Owner)}
		at := slices.IndexFunc(doc.States, func(o view.State) bool { return o.Name == s.Name })
		if a := doc.States[at].Allowance; a != nil {
			row.Limit = a.In(req.lang)
			row.LimitInMargin = g.rows[i].onMainPath && utf8.RuneCountInString(row.Limit) <= 18
		}
		switch s.WaitsFor {
		case procedure.WaitsForApplicant:
			row.Waits = req.say("Chờ người nộp", "Waits for the applicant")
		case procedure.WaitsForDate:
			row.Waits = req.say("Chờ đến ngày", "Waits for a date")
		case procedure.WaitsForAgency, procedure.WaitsForChild:
			row.Waits = req.say("Chờ nơi khác", "Waits for another office")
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
	p.Result, p.WideEnd, p.NarrowEnd = g.result.Title.In(req.lang), g.drawEnd(), narrow.drawEnd()
	for _, s := range g.m.States {
		if s.Final() && s != g.result {
			p.OtherEnds = append(p.OtherEnds, uncapitalise(s.Title.In(req.lang)))
		}
	}
	return p
}

// moveDescriber puts ways on into words.
type moveDescriber struct {
	*request
	diagram *diagram
	doc     *view.Procedure
}

func (d *moveDescriber) roleTitle(name string) string {
	if r := d.diagram.m.Role(name); r != nil {
		return r.Title.In(d.lang)
	}
	return map[string]string{procedure.ByApplicant: d.say("người nộp", "the applicant"), procedure.ByParent: d.say("hồ sơ phối hợp", "the parent case")}[name]
}

// describeCommon is a move that stands at almost any step, and where it does not.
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
		rule.Text += d.say("; trừ bước ", "; but for step ") + strings.Join(except, ", ")
	}
	return rule
}

func (d *moveDescriber) describe(row int, mv *procedure.Move) moveRule {
	r := moveRule{Title: mv.Title.In(d.lang)}
	var parts, targets, papers, values []string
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
			add(&targets, d.say("kết thúc: %s", "ends: %s", uncapitalise(s.Title.In(d.lang))))
			r.OnMainPath = r.OnMainPath || s == d.diagram.result
		case at > row:
			add(&targets, d.say("sang bước %s", "on to step %s", d.diagram.rows[at].number))
			r.OnMainPath = r.OnMainPath || d.diagram.rows[row].onMainPath && d.diagram.nextOnMainPath(row) == at
		case at >= 0 && at < row:
			add(&targets, d.say("về bước %s", "back to step %s", d.diagram.rows[at].number))
		}
	}
	for _, n := range needs {
		title := map[string]string{procedure.NeedReason: d.say("lý do", "the reason"), procedure.NeedLacks: d.say("giấy tờ còn thiếu", "the papers that lack")}[n.Name]
		list := &values
		if f := d.diagram.m.Field(n.Name); f != nil {
			title = uncapitalise(f.Title.In(d.lang))
		} else if i := slices.IndexFunc(d.doc.Documents, func(doc view.ProcedureDocument) bool { return doc.Name == n.Name }); i >= 0 {
			title, list = uncapitalise(d.doc.Documents[i].Title.In(d.lang)), &papers
		}
		if n.Optional {
			title += d.say(" nếu có", " if any")
		}
		add(list, title)
	}
	add(&parts, strings.Join(targets, ", "))
	if len(papers) > 0 {
		parts = append(parts, d.say("kèm ", "with ")+strings.Join(papers, ", "))
	}
	if len(values) > 0 {
		parts = append(parts, d.say("ghi rõ ", "stating ")+strings.Join(values, ", "))
	}
	if mv.AtMost > 0 {
		parts = append(parts, d.say("nhiều nhất %d lần", "at most %d time(s)", mv.AtMost))
	}
	if mv.Automatic() {
		parts = append(parts, d.say("tự động", "by itself"))
	} else if !slices.Contains(mv.By, procedure.ByHolder) {
		var by []string
		for _, name := range mv.By {
			add(&by, d.roleTitle(name))
		}
		parts = append(parts, d.say("do ", "by ")+strings.Join(by, d.say(" hoặc ", " or ")))
	}
	r.Text = strings.Join(parts, "; ")
	return r
}
