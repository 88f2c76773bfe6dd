package view

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/indicator"
)

// addVacancy adds x, merging it with a vacancy of the same unit and role.
func (d *DistrictReport) addVacancy(x Vacancy) {
	if i := slices.IndexFunc(d.Vacant, func(o Vacancy) bool { return o.Unit == x.Unit && o.Role == x.Role }); i >= 0 {
		d.Vacant[i].Cases += x.Cases
		return
	}
	d.Vacant = append(d.Vacant, x)
}

// reportBuilder builds a report in one language.
type reportBuilder struct {
	ReportQuery
	lang i18n.Lang
}

// ShowReport returns a report of every district that has the unit and owner named in q.
func ShowReport(ctx context.Context, eng *engine.Engine, lang i18n.Lang, q ReportQuery) (Report, error) {
	r, doc := reportBuilder{q, lang}, Report{Districts: []DistrictReport{}, Ranking: []DistrictRank{}, query: q}
	names, err := reportDistricts(ctx, eng, q.District)
	if err != nil {
		return doc, err
	}
	known := q.Unit+q.Owner+q.Procedure == ""
	for _, name := range names {
		d, err := eng.District(ctx, name)
		if err != nil {
			return doc, err
		}
		owner := r.resolveOwner(&d)
		if q.Unit != "" && findUnit(&d, q.Unit) == nil || q.Owner != "" && owner == (finding.Owner{}) {
			continue
		}
		result, err := r.fetch(ctx, eng, &d, owner)
		if err != nil {
			return doc, err
		}
		known = known || q.Procedure == "" || len(result.Sum.Procedures) > 0 ||
			slices.ContainsFunc(d.Runs, func(p engine.DistrictProcedure) bool { return p.Procedure == q.Procedure })
		part, err := r.district(ctx, eng, &d, &result)
		if err != nil {
			return doc, err
		}
		doc.Districts = append(doc.Districts, part)
		if q.Owner == "" && !q.Network {
			late := 0
			for _, x := range part.Backlogs {
				late += x.Late
			}
			doc.Ranking = append(doc.Ranking, DistrictRank{part.District, part.Title, part.Cases.First, late, part.score})
		}
	}
	rank(doc.Ranking, q.MinCases, func(p *DistrictRank) *Score { return &p.Score })
	if !known {
		asked := strings.TrimSpace(q.Unit + " " + q.Owner + " " + q.Procedure)
		return doc, i18n.NewError("không địa phương nào có %q; xem motcua district show", "no district has %q; see motcua district show", asked)
	}
	doc.AsOf, err = fetchAsOf(ctx, eng, q.District)
	return doc, err
}

// fetch has the engine analyse the log of one district.
func (r *reportBuilder) fetch(ctx context.Context, eng *engine.Engine, d *engine.District, owner finding.Owner) (engine.Report, error) {
	q := engine.ReportOptions{
		District: d.Name, Procedure: r.Procedure, Unit: r.Unit, Indicators: r.Indicators, Owner: owner, Traffic: r.Network, Designed: r.Designed,
	}
	var err error
	if q.From, err = parseBound(r.From, d.Calendar.Offset(), 0); err != nil {
		return engine.Report{}, err
	}
	if q.To, err = ParseAsOf(r.To, d.Calendar.Offset()); err != nil {
		return engine.Report{}, err
	}
	if !q.To.IsZero() && q.To.Before(q.From) {
		return engine.Report{}, i18n.NewError("kỳ báo cáo kết thúc trước khi bắt đầu", "the period ends before it starts")
	}
	if r.Progress != nil {
		q.Progress = r.Progress(d.Name)
		defer q.Progress(0)
	}
	return eng.Report(ctx, q)
}

// district builds the report of one district, with the parts that need further queries.
func (r *reportBuilder) district(ctx context.Context, eng *engine.Engine, d *engine.District, t *engine.Report) (DistrictReport, error) {
	journals, err := r.fetchJournals(ctx, eng, t)
	if err != nil {
		return DistrictReport{}, err
	}
	doc := r.build(d, t, journals)
	for i := range doc.Units {
		if u := &doc.Units[i]; u.District != d.Name {
			former, err := eng.District(ctx, u.District)
			if err != nil {
				return doc, err
			}
			u.Title = unitTitle(&former, u.Unit, r.lang) + ", " + former.Names.District.In(r.lang)
		}
	}
	var at time.Time
	if r.To != "" {
		at = t.To
	}
	doc.Watched, err = countSystems(ctx, eng, d.Name, at, func(c *engine.Case) bool {
		return r.Procedure == "" && (r.Unit == "" || r.Unit == c.Holder.Unit)
	})
	return doc, err
}

// fetchJournals returns the journals of the cases with an answered finding, by case id.
func (r *reportBuilder) fetchJournals(ctx context.Context, eng *engine.Engine, t *engine.Report) (map[string][]Entry, error) {
	all := map[string][]Entry{}
	for i := range t.Findings {
		f := &t.Findings[i]
		if len(f.Answers) == 0 || all[f.Case] != nil {
			continue
		}
		c, err := eng.Case(ctx, t.District, f.Case)
		if err != nil {
			return nil, err
		}
		person := ""
		if r.Reader != nil {
			if person, err = r.Reader(c.District, c.ID); err != nil {
				return nil, err
			}
		}
		if all[f.Case], err = fetchJournal(ctx, eng, &c, r.lang, person); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// resolveOwner resolves Owner in a district, as a unit or else as an officer.
func (r *reportBuilder) resolveOwner(d *engine.District) (o finding.Owner) {
	for _, u := range slices.Concat(d.Units, d.Former) {
		if u.ID == r.Owner {
			return finding.Owner{Unit: u.ID}
		}
		if u.ListsOfficer(r.Owner) {
			o.Officer = r.Owner
		}
	}
	return o
}

// build converts the engine's report of a district.
func (r *reportBuilder) build(d *engine.District, t *engine.Report, journals map[string][]Entry) DistrictReport {
	lang := r.lang
	doc := DistrictReport{
		District: t.District, Title: d.Names.District.In(lang), From: timeOrNull(t.From),
		To: t.To, Calendar: t.Calendar.Version(), Offset: t.Calendar.Offset(),
		Backlogs: []Backlog{}, Vacant: []Vacancy{}, Findings: []CaseFinding{}, Offices: []OfficeFinding{},
		Cycles: []DependencyCycle{}, Units: []UnitReport{}, Procedures: []ProcedureCount{}, Readings: []Reading{},
		Manifestations: []Manifestation{}, Cases: newCaseFlow(&t.Sum.Filed), Children: newCaseFlow(&t.Sum.Children),
	}
	titles := map[string]string{}
	for _, p := range d.Runs {
		titles[p.Procedure] = p.Title.In(lang)
	}
	for i := range t.Sum.Procedures {
		p := &t.Sum.Procedures[i]
		titles[p.Name] = p.Title.In(lang)
		doc.Procedures = append(doc.Procedures, ProcedureCount{p.Name, titles[p.Name], newCaseFlow(&p.Filed), newCaseFlow(&p.Children)})
	}
	ref := func(id, procedure string) CaseRef {
		return CaseRef{id, t.Numbers[id], procedure, titleOf(titles, procedure)}
	}
	for i := range t.Findings {
		f := &t.Findings[i]
		doc.Findings = append(doc.Findings, CaseFinding{
			ref(f.Case, f.Procedure), f.Ready(t.Calendar, t.To), newFinding(&f.Finding, lang, journals[f.Case]),
		})
	}
	roles := roleTitles(d, lang)
	for _, x := range t.Sum.Queues {
		if r.Unit == "" || r.Unit == x.Unit {
			doc.Backlogs = append(doc.Backlogs, Backlog{
				x.Unit, unitTitle(d, x.Unit, lang), x.Procedure, x.Title.In(lang), x.State, x.Step.In(lang), x.Cases, x.Late, x.Since,
			})
			if u := findUnit(d, x.Unit); r.To == "" && u != nil && len(u.OfficersInRole(x.Role)) == 0 {
				doc.addVacancy(Vacancy{
					Unit: x.Unit, UnitTitle: u.Title.In(lang), Role: x.Role, RoleTitle: titleOf(roles, x.Role), Cases: x.Cases,
				})
			}
		}
	}
	slices.SortStableFunc(doc.Backlogs, func(a, b Backlog) int { return cmp.Or(cmp.Compare(b.Late, a.Late), a.Since.Compare(b.Since)) })
	for i := range t.Offices {
		f := &t.Offices[i]
		doc.Offices = append(doc.Offices, OfficeFinding{
			Indicator: f.Indicator, Title: f.Title.In(lang), Severity: f.Severity, Message: f.Message.In(lang), Unit: f.Unit, Officer: f.Officer,
			From: f.From, To: f.To, Count: f.Count, Entries: f.Cites, Parameters: parameterMap(f.Parameters),
		})
	}
	for _, p := range d.Runs {
		if r.Procedure == "" || r.Procedure == p.Procedure {
			doc.Cycles = append(doc.Cycles, newDependencyCycles(p.Procedure, p.Title, p.DependencyCycles, lang)...)
		}
	}
	for _, x := range t.Readings {
		doc.Readings = append(doc.Readings, newReading(&x, lang))
	}
	for i := range t.Accounts {
		x := &t.Accounts[i]
		doc.Accounts = append(doc.Accounts, TimeAccount{
			ref(x.Case, x.Procedure), x.Worked.Seconds(), x.Watched.Seconds(), x.Others.Seconds(), x.Open, x.Overdue,
		})
	}
	if who := r.resolveOwner(d); who.Unit != "" {
		doc.Owner = unitTitle(d, who.Unit, lang)
	} else if who.Officer != "" {
		doc.Owner = d.Names.Officer(who.Officer)
	}
	if t.Traffic != nil {
		doc.Network = newNetwork(t.Traffic, r.MinCases)
	}
	if t.Indicators != nil {
		doc.Indicators = new(t.Indicators.Version())
		doc.addManifestations(lang, t.Indicators.Data())
	}
	doc.addUnits(r, d, t)
	return doc
}

func newCaseFlow(t *finding.Tally) CaseFlow {
	return CaseFlow{Received: t.Received(), Carried: t.Carried, New: t.New, First: t.First, Due: t.Due, Promised: t.Promised}
}

func newReading(r *finding.Reading, lang i18n.Lang) Reading {
	doc := Reading{
		Indicator: r.Indicator.ID, Reading: r.Indicator.Reading, Title: r.Indicator.Title.In(lang), Description: r.Indicator.Message.In(lang),
	}
	for _, v := range r.Values {
		x := ReadingValue{
			Name: v.Name, Title: v.Title.In(lang), Unit: v.Unit, Part: v.Part,
			Whole: v.Whole, Among: v.Among.In(lang), Measurable: !v.Unmeasurable,
		}
		if tenths, ok := v.Tenths(); ok {
			x.Value = new(float64(tenths) / 10)
		}
		doc.Values = append(doc.Values, x)
	}
	return doc
}

// addManifestations counts the findings of each manifestation, leaving out praise.
func (doc *DistrictReport) addManifestations(lang i18n.Lang, d indicator.Data) {
	found := map[string]int{}
	for i := range doc.Findings {
		found[doc.Findings[i].Indicator]++
	}
	for i := range doc.Offices {
		found[doc.Offices[i].Indicator]++
	}
	for _, m := range d.Manifestations {
		x := Manifestation{ID: m.ID, Title: m.Title.In(lang), Measured: m.Measured, Official: m.Official, Indicators: []string{}}
		n := 0
		for _, i := range d.Indicators {
			if slices.Contains(i.Measures, m.ID) && i.Severity != finding.Praise {
				x.Indicators, x.Found = append(x.Indicators, i.ID), &n
				n += found[i.ID]
			}
		}
		doc.Manifestations = append(doc.Manifestations, x)
	}
}

// addUnits adds and ranks the units, and scores the district.
func (doc *DistrictReport) addUnits(r *reportBuilder, d *engine.District, t *engine.Report) {
	for _, u := range t.Sum.Units {
		if r.Unit != "" && u.Unit != r.Unit {
			continue
		}
		x := UnitReport{
			District: u.District, Unit: u.Unit, Title: unitTitle(d, u.Unit, r.lang), Early: u.Early,
			InTime: u.InTime, Late: u.Late, Open: u.Open, Worked: u.Worked.Seconds(),
		}
		x.add(u.Cases, t.Findings, func(f *engine.CaseFinding) bool {
			return len(f.Parties) > 0 && f.Parties[0].Unit == u.Unit && f.District == u.District // the first party is responsible
		})
		doc.Units = append(doc.Units, x)
	}
	doc.score.add(doc.Cases.Received+doc.Children.Received, t.Findings, func(*engine.CaseFinding) bool { return true })
	rank(doc.Units, r.MinCases, func(u *UnitReport) *Score { return &u.Score })
}

// add sets the number of cases and adds the findings that match.
func (s *Score) add(cases int, list []engine.CaseFinding, matches func(*engine.CaseFinding) bool) {
	s.Cases = cases
	for i := range list {
		switch f := &list[i]; {
		case !matches(f):
		case f.Severity == finding.Praise:
			s.Praise++
		default:
			s.Findings++
			s.Weight += f.Weight
		}
	}
	s.Per100 = math.Round(1000*float64(s.Weight)/float64(max(cases, 1))) / 10
}

// rank sorts by weight per case, the highest first, and numbers the elements. Those with fewer
// than minCases cases come last and get no rank.
func rank[T any](list []T, minCases int, score func(*T) *Score) {
	slices.SortStableFunc(list, func(a, b T) int {
		x, y := score(&a), score(&b)
		return cmp.Or(cmp.Compare(min(y.Cases/minCases, 1), min(x.Cases/minCases, 1)),
			cmp.Compare(y.Per100, x.Per100), cmp.Compare(y.Cases, x.Cases))
	})
	for i := range list {
		if s := score(&list[i]); s.Cases >= minCases {
			s.Rank = new(i + 1)
		}
	}
}

// reportDistricts returns the districts to report on: all for "", else the named one. As of a
// date before that district existed, it returns its predecessors.
func reportDistricts(ctx context.Context, eng *engine.Engine, district string) ([]string, error) {
	if district == "" {
		return eng.Districts(ctx)
	}
	logs, err := eng.Logs(ctx, district)
	if err != nil || logs[0] == district {
		return []string{district}, err
	}
	all, err := eng.Districts(ctx)
	return slices.DeleteFunc(all, func(name string) bool { return !slices.Contains(logs, name) }), err
}
