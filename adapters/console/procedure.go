package console

import (
	"cmp"
	"html/template"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// catalogueView is what the districts run.
type catalogueView struct {
	frameView
	Own, Others []catalogueRow
}

// catalogueRow is a procedure in its last version.
type catalogueRow struct {
	Name, Title, Code string
	Version           int
}

func (v *visit) catalogue() error {
	all, err := v.Catalogue(v.ctx())
	if err != nil {
		return err
	}
	p := catalogueView{frameView: v.frame(v.say("Thủ tục", "Procedures"), "/procedures")}
	for i := range all {
		c := &all[i]
		if i+1 < len(all) && all[i+1].Name == c.Name && len(c.Runs) == 0 {
			continue // a later one follows, and nobody runs this one
		}
		list := &p.Others
		if slices.ContainsFunc(c.Runs, func(r engine.Adoption) bool { return r.District == v.home.Name }) {
			list = &p.Own
		}
		*list = append(*list, catalogueRow{c.Name, c.Title.In(v.lang), c.Code, c.Version})
	}
	for _, list := range [][]catalogueRow{p.Own, p.Others} {
		slices.SortFunc(list, func(a, b catalogueRow) int { return compareTitles(a.Title, b.Title) })
	}
	return v.show(http.StatusOK, "catalogue.html", p)
}

// procedureView is a procedure that is published.
type procedureView struct {
	frameView
	roadView
	ID, Code      string
	Version       int
	Identity      string
	Clocks        []clockRule
	Runs          []inForceView
	Basis, Unsure []string
	Papers        []string
}

// roadView is a procedure as a road with its rules beside it: neither can say what the
// other does not.
type roadView struct {
	Name         string
	Within       string // the one time limit of the whole, if there is one
	Dated        bool   // it is a date of the case, and Within its title
	Steps        int
	Rows         []stateView
	Last         string // what it comes to
	Ends         []string
	Always       []ruleView // what can be done at almost any step
	End, ThinEnd template.HTML
}

// inForceView is a district that runs the procedure: this version or, if Version is set,
// another.
type inForceView struct {
	Place, Since, Shorter string
	Version               int
}

// stateView is a state: the piece of the road that runs beside it, and its rules.
type stateView struct {
	Name          string // in the file
	Number, Title string
	Who, Limit    string
	Beside        bool     // the limit is short enough to stand on the road
	Shorter       []string // where districts allow less
	Waits         string
	Moves         []ruleView
	Road, Thin    template.HTML // on a desk and on a phone
}

// ruleView is a way on. On: it leads along the road.
type ruleView struct {
	Title, Says string
	On          bool
}

func (v *visit) procedure() error {
	version, _ := strconv.Atoi(v.r.URL.Query().Get("version")) // 0 is the last
	if version == 0 {
		if i := slices.IndexFunc(v.home.Runs, func(r engine.DistrictProcedure) bool { return r.Procedure == v.r.PathValue("name") }); i >= 0 {
			version = v.home.Runs[i].Version
		}
	}
	m, d, err := v.Procedure(v.ctx(), v.r.PathValue("name"), version)
	if err != nil {
		return err
	}
	doc := view.NewProcedure(m, d)
	p := procedureView{
		frameView: v.frame(m.Title.In(v.lang), "/procedures"), roadView: v.road(m, d), ID: m.Name, Code: cmp.Or(m.Code, m.Name), Version: m.Version, Identity: m.Identity[:8],
		Basis: m.Legal.Basis, Unsure: m.Legal.Unverified,
	}
	for _, k := range doc.Clocks {
		p.Clocks = append(p.Clocks, clockRule{k.Title.In(v.lang), k.Allowance.In(v.lang)})
	}
	for _, f := range doc.Documents {
		p.Papers = append(p.Papers, f.Title.In(v.lang))
	}
	all, err := v.Catalogue(v.ctx())
	if err != nil {
		return err
	}
	for i := range all {
		if all[i].Name != m.Name {
			continue
		}
		for _, r := range all[i].Runs {
			if err := v.runs(&p, &all[i], &r); err != nil {
				return err
			}
		}
	}
	return v.show(http.StatusOK, "procedure.html", p)
}

// runs says that a district runs a version, since when, and which of the limits it made
// shorter: those of a step stand with the step.
func (v *visit) runs(p *procedureView, c *engine.CatalogueVersion, r *engine.Adoption) error {
	names, err := v.Names(v.ctx(), r.District)
	if err != nil {
		return err
	}
	x := inForceView{Place: names.District.In(v.lang)}
	if r.Since.Year() > 1970 { // a sample city has always been there
		x.Since = v.home.Calendar.Local(r.Since).Format("02/01/2006")
	}
	if c.Version != p.Version {
		x.Version = c.Version
		p.Runs = append(p.Runs, x)
		return nil
	}
	for _, t := range r.Within {
		var limits []string
		for _, item := range t.Items {
			limits = append(limits, item.Limit.Text().In(v.lang))
		}
		shorter := strings.Join(limits, v.say(" hoặc ", " or "))
		if i := slices.IndexFunc(p.Rows, func(s stateView) bool { return s.Name == t.Name }); i >= 0 {
			p.Rows[i].Shorter = append(p.Rows[i].Shorter, v.say("Rút ngắn ở %s: %s", "Shorter in %s: %s", x.Place, shorter))
		} else {
			x.Shorter = shorter
		}
	}
	p.Runs = append(p.Runs, x)
	return nil
}

// road draws a procedure and writes the rules of each state beside its piece of the road.
func (v *visit) road(m *procedure.Machine, d *procedure.Definition) roadView {
	doc, r, p := view.NewProcedure(m, d), newRoad(m, d), roadView{Name: m.Title.In(v.lang)}
	if len(doc.Clocks) == 1 && len(doc.Clocks[0].Within) == 1 {
		p.Within = strings.TrimPrefix(doc.Clocks[0].Allowance.In(v.lang), "trong ") // as the sentence says
		if date := m.Clocks[0].Within.Limits[0].UntilTitle; !date.IsZero() {
			p.Within, p.Dated = lower(date.In(v.lang)), true
		}
	}
	t, small := rules{visit: v, road: r, doc: &doc}, r.in(thin)
	for i := range r.rows {
		s := r.state(i)
		x := stateView{Name: s.Name, Number: r.rows[i].number, Title: s.Duty.In(v.lang), Who: t.role(s.Owner)}
		at := slices.IndexFunc(doc.States, func(o view.State) bool { return o.Name == s.Name })
		if a := doc.States[at].Allowance; a != nil {
			x.Limit = a.In(v.lang)
			x.Beside = r.rows[i].on && utf8.RuneCountInString(x.Limit) <= 18
		}
		switch s.WaitsFor {
		case procedure.WaitsForApplicant:
			x.Waits = v.say("Chờ người nộp", "Waits for the applicant")
		case procedure.WaitsForDate:
			x.Waits = v.say("Chờ đến ngày", "Waits for a date")
		case procedure.WaitsForAgency, procedure.WaitsForChild:
			x.Waits = v.say("Chờ nơi khác", "Waits for another office")
		}
		for _, def := range r.def(s.Name).Moves {
			if mv := s.Move(def.Event); mv != nil {
				x.Moves = append(x.Moves, t.move(i, mv))
			}
		}
		x.Road, x.Thin = r.draw(i), small.draw(i)
		p.Rows = append(p.Rows, x)
		if r.rows[i].on {
			p.Steps++
		}
	}
	for _, def := range d.Everywhere {
		p.Always = append(p.Always, t.always(def.Event))
	}
	p.Last, p.End, p.ThinEnd = r.last.Title.In(v.lang), r.end(), small.end()
	for _, s := range r.m.States {
		if s.Final() && s != r.last {
			p.Ends = append(p.Ends, lower(s.Title.In(v.lang)))
		}
	}
	return p
}

// rules puts ways on into words.
type rules struct {
	*visit
	road *road
	doc  *view.Procedure
}

func (t *rules) role(name string) string {
	if r := t.road.m.Role(name); r != nil {
		return r.Title.In(t.lang)
	}
	return map[string]string{procedure.ByApplicant: t.say("người nộp", "the applicant"), procedure.ByParent: t.say("hồ sơ phối hợp", "the parent case")}[name]
}

// always is a move that stands at almost any step, and where it does not.
func (t *rules) always(event string) (rule ruleView) {
	var but []string
	for i := range t.road.rows {
		if mv := t.road.state(i).Move(event); mv == nil {
			but = append(but, t.road.rows[i].number)
		} else if rule.Title == "" {
			rule = t.move(i, mv)
		}
	}
	if len(but) > 0 {
		rule.Says += t.say("; trừ bước ", "; but for step ") + strings.Join(but, ", ")
	}
	return rule
}

func (t *rules) move(row int, mv *procedure.Move) ruleView {
	r := ruleView{Title: mv.Title.In(t.lang)}
	var says, to, with, tell []string
	add := func(list *[]string, s string) {
		if s != "" && !slices.Contains(*list, s) {
			*list = append(*list, s)
		}
	}
	needs := slices.Clone(mv.Needs)
	for _, b := range mv.Branches {
		needs = append(needs, b.Needs...)
		s := t.road.m.State(b.To)
		switch at := t.road.row(b.To); {
		case s == nil:
		case s.Final():
			add(&to, t.say("kết thúc: %s", "ends: %s", lower(s.Title.In(t.lang))))
			r.On = r.On || s == t.road.last
		case at > row:
			add(&to, t.say("sang bước %s", "on to step %s", t.road.rows[at].number))
			r.On = r.On || t.road.rows[row].on && t.road.next(row) == at
		case at >= 0 && at < row:
			add(&to, t.say("về bước %s", "back to step %s", t.road.rows[at].number))
		}
	}
	for _, n := range needs {
		title := map[string]string{procedure.NeedReason: t.say("lý do", "the reason"), procedure.NeedLacks: t.say("giấy tờ còn thiếu", "the papers that lack")}[n.Name]
		list := &tell
		if f := t.road.m.Field(n.Name); f != nil {
			title = lower(f.Title.In(t.lang))
		} else if i := slices.IndexFunc(t.doc.Documents, func(d view.ProcedureDocument) bool { return d.Name == n.Name }); i >= 0 {
			title, list = lower(t.doc.Documents[i].Title.In(t.lang)), &with
		}
		if n.Optional {
			title += t.say(" nếu có", " if any")
		}
		add(list, title)
	}
	add(&says, strings.Join(to, ", "))
	if len(with) > 0 {
		says = append(says, t.say("kèm ", "with ")+strings.Join(with, ", "))
	}
	if len(tell) > 0 {
		says = append(says, t.say("ghi rõ ", "stating ")+strings.Join(tell, ", "))
	}
	if mv.AtMost > 0 {
		says = append(says, t.say("nhiều nhất %d lần", "at most %d time(s)", mv.AtMost))
	}
	if mv.Automatic() {
		says = append(says, t.say("tự động", "by itself"))
	} else if !slices.Contains(mv.By, procedure.ByHolder) {
		var by []string
		for _, name := range mv.By {
			add(&by, t.role(name))
		}
		says = append(says, t.say("do ", "by ")+strings.Join(by, t.say(" hoặc ", " or ")))
	}
	r.Says = strings.Join(says, "; ")
	return r
}

// clockRule is a time limit of the whole case.
type clockRule struct{ Title, Allowance string }
