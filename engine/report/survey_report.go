package report

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/indicator"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/view"
)

// report returns the district's part of a report, and its place in a ranking. It leaves to the
// caller the dependency cycles and the external cases.
func (s *survey) report() (DistrictReport, DistrictRank) {
	doc := DistrictReport{
		District: s.District.Register.District, Title: s.Title(), From: timeOrNull(s.From), To: s.To,
		Calendar: s.Calendar().Version(), Offset: s.Calendar().Zone().OffsetAt(s.To), Zone: s.Calendar().Zone(),
		Backlogs: []Backlog{}, Vacant: []Vacancy{}, Findings: []CaseFinding{}, Offices: []OfficeFinding{},
		Cycles: []view.DependencyCycle{}, Units: []UnitReport{}, Procedures: []ProcedureCount{}, Readings: []Reading{},
		Manifestations: []Manifestation{}, Cases: newCaseFlow(&s.Sum.Filed), Children: newCaseFlow(&s.Sum.Children),
	}
	s.addCases(&doc)
	s.addBacklogs(&doc)
	s.addOffices(&doc)
	s.addUnjudged(&doc)
	s.addUnits(&doc)
	for _, x := range s.Sum.Agencies {
		doc.Agencies = append(doc.Agencies, AgencyWait{Title: x.Title.In(s.Lang), Asked: x.Asked, Late: x.Late, Waited: x.Waited.Seconds()})
	}
	doc.Corrections = mapSlice(s.Sum.Corrections, func(x finding.Corrections) UnitCorrections {
		return UnitCorrections{Corrections: x, Title: s.member(x.District).UnitTitleAt(x.Unit, s.To)}
	})
	if s.Owner.Unit != "" {
		doc.Owner = s.unitTitleAtEnd(s.Owner.Unit)
	} else {
		doc.Owner = s.OfficerAt(s.Owner.Officer, s.To)
	}
	if s.Traffic != nil {
		doc.Network = newNetwork(s.Traffic, s.query.MinCases)
	}
	if framework := s.frameworkAt(s.District.Register, s.District.Register.Position); framework != nil {
		doc.Indicators = new(framework.Version())
		doc.Readings = mapSlice(framework.MainReadings(&s.Sum), func(r finding.Reading) Reading { return newReading(&r, s.Lang) })
		addManifestations(&doc, s.Lang, framework.Data())
	}
	place := DistrictRank{District: doc.District, Title: doc.Title, First: doc.Cases.First}
	for unit, n := range s.Sum.Overdue {
		if s.query.Unit == "" || s.query.Unit == unit {
			place.Late += n
			place.ResultOverdue += s.Sum.ResultOverdue[unit]
		}
	}
	place.Score = s.score(doc.Cases.Received+doc.Children.Received, func(*finding.CaseFinding) bool { return true })
	return doc, place
}

// allReadings returns every rate and index, including those that a report leaves to the workbook.
func (s *survey) allReadings() []Reading {
	framework := s.frameworkAt(s.District.Register, s.District.Register.Position)
	if framework == nil {
		return nil
	}
	return mapSlice(framework.Readings(&s.Sum), func(r finding.Reading) Reading { return newReading(&r, s.Lang) })
}

// addPraised names the best units of the period as an overview does, from own and external cases together. A report on
// one unit has nothing to compare it with, and names none.
func (s *survey) addPraised(doc *DistrictReport, external []presenter.ExternalCase) {
	doc.Praised = []string{}
	if s.query.Unit != "" {
		return
	}
	results := mapSlice(s.Sum.Results, resultOf)
	blamed := s.blamedUnits()
	for i := range external {
		if x := external[i].Settlement(); !x.At.IsZero() && !x.At.Before(s.From) {
			results = append(results, resultOf(x))
		}
		if c := external[i].Summary(); c.Overdue && c.Holder != nil {
			blamed[c.Holder.Unit] = true
		}
	}
	units, sum := resultsByUnit(s.District, results, "", view.MonthOf(s.Calendar().DateOf(s.To)))
	doc.Praised = praised(faultlessUnits(units, blamed), sum)
	doc.PraisedTitles = mapSlice(doc.Praised, s.unitTitleAtEnd)
}

// blamedUnits returns the units that hold or have delayed a case that is late now, and those that passed the buck or
// showed a habit in the period.
func (s *survey) blamedUnits() map[string]bool {
	blamed := map[string]bool{}
	maps.Copy(blamed, s.Sum.Delaying)
	for unit := range s.Sum.Overdue {
		blamed[unit] = true
	}
	for i := range s.Cases {
		for _, unit := range buckPassers(&s.Cases[i].Finding) {
			blamed[unit] = true
		}
	}
	for _, f := range s.Offices {
		if isHabit(f) {
			blamed[f.Unit] = true
		}
	}
	return blamed
}

// answerPeriod is how long respondents have to answer a finding before others see it unanswered.
var answerPeriod = calendar.Limit{N: 3, Unit: calendar.WorkingDay}

// isReady reports whether a finding may be shown above the unit: it was answered,
// or its respondents have had three working days.
func (s *survey) isReady(f *view.Finding) bool {
	if f.IsAnswered {
		return true
	}
	due, _, err := s.Calendar().Due(answerPeriod, f.Since, nil)
	return err == nil && due.Before(s.To)
}

// addCases adds the counts by procedure, the findings about cases, and the time accounts.
func (s *survey) addCases(doc *DistrictReport) {
	titles := map[string]string{}
	for _, m := range s.runs {
		titles[m.Name] = m.Title.In(s.Lang)
	}
	for i := range s.Sum.Procedures {
		p := &s.Sum.Procedures[i]
		titles[p.Name] = p.Title.In(s.Lang)
		doc.Procedures = append(doc.Procedures, ProcedureCount{
			Procedure: p.Name, Title: titles[p.Name], Cases: newCaseFlow(&p.Filed), Children: newCaseFlow(&p.Children),
		})
	}
	ref := func(id, procedure string) CaseRef {
		return CaseRef{Case: id, CaseNumber: s.numbers[id], Procedure: procedure, ProcedureTitle: cmp.Or(titles[procedure], procedure)}
	}
	for i := range s.Cases {
		found := &s.Cases[i]
		f := s.member(found.District).Finding(&found.Finding, s.indicator(found.Framework, found.Indicator), found.Machine)
		f.ID = found.ID
		f.IsAnswered = found.IsAnswered
		f.Answers = mapSlice(found.Answers, func(e *casefile.Entry) view.Entry { return s.journals[found.Case][e.Seq-1] })
		doc.Findings = append(doc.Findings, CaseFinding{CaseRef: ref(found.Case, found.Procedure), Ready: s.isReady(&f), Finding: f})
	}
	slices.SortStableFunc(doc.Findings, func(a, b CaseFinding) int { return compareIndicators(&a.Finding, &b.Finding) })
	for i := range s.Accounts {
		x := &s.Accounts[i]
		doc.Accounts = append(doc.Accounts, TimeAccount{
			CaseRef: ref(x.Case, x.Procedure), Worked: x.Worked.Seconds(), Watched: x.Watched.Seconds(), Others: x.Others.Seconds(),
			Open: x.Open, Overdue: x.Overdue, Responsible: x.Responsible,
		})
	}
}

// compareIndicators orders findings by family, and then by indicator.
func compareIndicators(a, b *view.Finding) int {
	families := finding.Families()
	return cmp.Or(
		cmp.Compare(slices.Index(families, a.Family), slices.Index(families, b.Family)),
		cmp.Compare(finding.Rank(a.Indicator), finding.Rank(b.Indicator)),
		cmp.Compare(a.Indicator, b.Indicator),
	)
}

// addBacklogs adds the open cases by unit and step, and the roles that nobody has there now.
func (s *survey) addBacklogs(doc *DistrictReport) {
	roles := s.RoleTitles(s.runs)
	roles[organisation.AnyRole] = i18n.T("any officer").In(s.Lang)
	for _, x := range s.Sum.Queues {
		if s.query.Unit != "" && s.query.Unit != x.Unit {
			continue
		}
		awaited := mapSlice(x.Awaited, func(title i18n.Text) string { return title.In(s.Lang) })
		slices.Sort(awaited)
		doc.Backlogs = append(doc.Backlogs, Backlog{
			Unit: x.Unit, UnitTitle: s.unitTitleAtEnd(x.Unit), Procedure: x.Procedure, ProcedureTitle: x.Title.In(s.Lang),
			State: x.State, StateTitle: x.Step.In(s.Lang), Cases: x.Cases, Late: x.Late, ResultOverdue: x.Overdue, Since: x.Since,
			Inherited: len(x.LateFrom), InheritedFrom: nonNil(mapSlice(slices.Compact(slices.Sorted(slices.Values(x.LateFrom))), s.unitTitleAtEnd)),
			Awaited: slices.Compact(awaited),
		})
		if u := s.District.Unit(x.Unit); s.query.To != "" || u == nil || len(u.OfficersInRole(x.Role)) > 0 {
			continue
		}
		i := indexOrLen(doc.Vacant, func(v Vacancy) bool { return v.Unit == x.Unit && v.Role == x.Role })
		if i == len(doc.Vacant) {
			doc.Vacant = append(doc.Vacant, Vacancy{Unit: x.Unit, UnitTitle: s.unitTitleAtEnd(x.Unit), Role: x.Role, RoleTitle: cmp.Or(roles[x.Role], x.Role)})
		}
		doc.Vacant[i].Cases += x.Cases
	}
	slices.SortStableFunc(doc.Backlogs, func(a, b Backlog) int {
		return cmp.Or(cmp.Compare(b.ResultOverdue, a.ResultOverdue), cmp.Compare(b.Late, a.Late), a.Since.Compare(b.Since))
	})
}

// addOffices adds the findings about how offices work.
func (s *survey) addOffices(doc *DistrictReport) {
	for i := range s.Offices {
		doc.Offices = append(doc.Offices, s.officeFinding(&s.Offices[i]))
	}
}

func (s *survey) officeFinding(f *finding.OfficeFinding) OfficeFinding {
	described := s.member(f.District).Finding(&finding.Finding{
		Condition: f.Condition, From: f.From, To: f.To, Count: f.Count, Parties: []finding.Party{{Part: finding.Held, Unit: f.Unit, Officer: f.Officer}},
		OtherActor: f.OtherActor,
	}, s.indicator(f.Framework, f.Indicator), nil)
	if f.CasesOf != "" {
		numbers := mapSlice(f.Cites, func(c finding.Citation) string { return s.numbers[c.Case] })
		slices.Sort(numbers)
		described.Message += ": " + strings.Join(numbers, ", ")
	}
	return OfficeFinding{
		Indicator: f.Indicator, Title: described.Title, Severity: described.Severity, Message: described.Message,
		Unit: f.Unit, Officer: f.Officer, From: f.From, To: f.To, Count: f.Count, Entries: nonNil(f.Cites), Parameters: presenter.ParameterMap(f.Parameters),
	}
}

// addUnjudged adds the units that had too few cases for their habits to be judged, by quarter and indicator.
func (s *survey) addUnjudged(doc *DistrictReport) {
	doc.Unjudged = []Unjudged{}
	for _, x := range s.Unjudged {
		quarter := view.QuarterOf(s.Calendar().DateOf(x.Quarter))
		i := indexOrLen(doc.Unjudged, func(u Unjudged) bool { return u.Quarter == quarter && u.Habit == x.Indicator })
		if i == len(doc.Unjudged) {
			title := s.indicator(x.Framework, x.Indicator).Title.In(s.Lang)
			doc.Unjudged = append(doc.Unjudged, Unjudged{Quarter: quarter, Habit: x.Indicator, Title: title, Units: []string{}, UnitTitles: []string{}})
		}
		row := &doc.Unjudged[i]
		if x.Unit != "" && !slices.Contains(row.Units, x.Unit) {
			row.Units = append(row.Units, x.Unit)
			row.UnitTitles = append(row.UnitTitles, s.unitTitleAtEnd(x.Unit))
		}
	}
}

// addUnits adds and ranks the units.
func (s *survey) addUnits(doc *DistrictReport) {
	for _, u := range s.Sum.Units {
		if s.query.Unit != "" && u.Unit != s.query.Unit {
			continue
		}
		x := UnitReport{
			District: u.District, Unit: u.Unit, Title: s.member(u.District).UnitTitleAt(u.Unit, s.To), Early: u.Early,
			InTime: u.InTime, Late: u.Late, Open: u.Open, Worked: u.Worked.Seconds(), Items: u.Items,
		}
		x.CurrentTitle = changedTitle(s.member(u.District), u.Unit, x.Title)
		if former := s.others[u.District]; former != nil {
			x.Title += ", " + former.Title()
		}
		x.Score = s.score(u.Cases, func(f *finding.CaseFinding) bool {
			return f.UnitDistrict == u.District && slices.ContainsFunc(f.Answerable(), func(p finding.Party) bool { return p.Unit == u.Unit })
		})
		doc.Units = append(doc.Units, x)
	}
	rank(doc.Units, s.query.MinCases, func(u *UnitReport) *Score { return &u.Score })
}

// score compares the cases that have a matching finding with a number of cases.
func (s *survey) score(cases int, matches func(*finding.CaseFinding) bool) Score {
	score := Score{Cases: cases}
	withFindings := map[string]bool{}
	for i := range s.Cases {
		if f := &s.Cases[i]; matches(f) {
			score.Findings++
			withFindings[f.Case] = true
		}
	}
	// A finding may concern a case that is not counted, such as a voided one. The share must not exceed the whole.
	whole := max(cases, len(withFindings), 1)
	score.Per100 = math.Round(1000*float64(len(withFindings))/float64(whole)) / 10
	return score
}

// rankDistricts sorts and numbers districts as a report does its units.
func rankDistricts(list []DistrictRank, minCases int) {
	rank(list, minCases, func(d *DistrictRank) *Score { return &d.Score })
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

// addManifestations counts the findings of each manifestation.
func addManifestations(doc *DistrictReport, lang i18n.Lang, d indicator.Data) {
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
			if slices.Contains(i.Measures, m.ID) {
				x.Indicators, x.Found = append(x.Indicators, i.ID), &n
				n += found[i.ID]
			}
		}
		doc.Manifestations = append(doc.Manifestations, x)
	}
}

// rank sorts by Per100, the highest first, and numbers the elements. Those with fewer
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
