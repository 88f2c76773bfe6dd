package presenter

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
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Survey is what has been read of a district for its report.
type Survey struct {
	*District
	*finding.Survey
	Query view.ReportQuery
	// Runs are the procedures that the district runs.
	Runs []*procedure.Machine
	// Numbers are the numbers of the cases that the survey names, and Journals the journals of
	// those with an answered finding, both by id.
	Numbers  map[string]string
	Journals map[string][]view.Entry
	// Others are the districts that this district continues, by id.
	Others map[string]*District
	// Common is the framework that the reader's program gives to all districts, or nil.
	Common *finding.Framework

	recorded, applied *finding.Framework // the last that FrameworkAt found in a register, and what it chose for that
	isTranslated      bool               // FrameworkAt has returned a framework of an earlier release
}

// Report returns the district's part of a report, and its place in a ranking. It leaves to the
// caller the dependency cycles and the external cases.
func (s *Survey) Report() (view.DistrictReport, view.DistrictRank) {
	doc := view.DistrictReport{
		District: s.District.Register.District, Title: s.Title(), From: timeOrNull(s.From), To: s.To,
		Calendar: s.Calendar().Version(), Offset: s.Calendar().Zone().OffsetAt(s.To), Zone: s.Calendar().Zone(),
		Backlogs: []view.Backlog{}, Vacant: []view.Vacancy{}, Findings: []view.CaseFinding{}, Offices: []view.OfficeFinding{},
		Cycles: []view.DependencyCycle{}, Units: []view.UnitReport{}, Procedures: []view.ProcedureCount{}, Readings: []view.Reading{},
		Manifestations: []view.Manifestation{}, Cases: newCaseFlow(&s.Sum.Filed), Children: newCaseFlow(&s.Sum.Children),
	}
	s.addCases(&doc)
	s.addBacklogs(&doc)
	s.addOffices(&doc)
	s.addUnjudged(&doc)
	s.addUnits(&doc)
	for _, x := range s.Sum.Agencies {
		doc.Agencies = append(doc.Agencies, view.AgencyWait{Title: x.Title.In(s.Lang), Asked: x.Asked, Late: x.Late, Waited: x.Waited.Seconds()})
	}
	doc.Corrections = mapSlice(s.Sum.Corrections, func(x finding.Corrections) view.UnitCorrections {
		return view.UnitCorrections{Corrections: x, Title: s.member(x.District).unitTitleAt(x.Unit, s.To)}
	})
	if s.Owner.Unit != "" {
		doc.Owner = s.UnitTitle(s.Owner.Unit)
	} else {
		doc.Owner = s.OfficerAt(s.Owner.Officer, s.To)
	}
	if s.Traffic != nil {
		doc.Network = newNetwork(s.Traffic, s.Query.MinCases)
	}
	if framework := s.FrameworkAt(s.District.Register, s.District.Register.Position); framework != nil {
		doc.Indicators = new(framework.Version())
		doc.IsTranslated = s.isTranslated
		doc.Readings = mapSlice(framework.MainReadings(&s.Sum), func(r finding.Reading) view.Reading { return newReading(&r, s.Lang) })
		addManifestations(&doc, s.Lang, framework.Data())
	}
	place := view.DistrictRank{District: doc.District, Title: doc.Title, First: doc.Cases.First}
	for unit, n := range s.Sum.Overdue {
		if s.Query.Unit == "" || s.Query.Unit == unit {
			place.Late += n
			place.ResultOverdue += s.Sum.ResultOverdue[unit]
		}
	}
	place.Score = s.score(doc.Cases.Received+doc.Children.Received, func(*finding.CaseFinding) bool { return true })
	return doc, place
}

// AllReadings returns every rate and index, including those that a report leaves to the workbook.
func (s *Survey) AllReadings() []view.Reading {
	framework := s.FrameworkAt(s.District.Register, s.District.Register.Position)
	if framework == nil {
		return nil
	}
	return mapSlice(framework.Readings(&s.Sum), func(r finding.Reading) view.Reading { return newReading(&r, s.Lang) })
}

// AddPraised names the best units of the period as an overview does, from own and external cases together. A report on
// one unit has nothing to compare it with, and names none.
func (s *Survey) AddPraised(doc *view.DistrictReport, external []ExternalCase) {
	doc.Praised = []string{}
	if s.Query.Unit != "" {
		return
	}
	results := mapSlice(s.Sum.Results, ResultOf)
	blamed := s.blamedUnits()
	for i := range external {
		if x := external[i].Settlement(); !x.At.IsZero() && !x.At.Before(s.From) {
			results = append(results, ResultOf(x))
		}
		if c := external[i].Summary(); c.Overdue && c.Holder != nil {
			blamed[c.Holder.Unit] = true
		}
	}
	units, sum := s.Units(results, "", view.MonthOf(s.Calendar().DateOf(s.To)))
	doc.Praised = praised(faultlessUnits(units, blamed), sum)
	doc.PraisedTitles = mapSlice(doc.Praised, s.UnitTitle)
}

// blamedUnits returns the units that hold or have delayed a case that is late now, and those that passed the buck or
// showed a habit in the period.
func (s *Survey) blamedUnits() map[string]bool {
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
		if IsHabit(f) {
			blamed[f.Unit] = true
		}
	}
	return blamed
}

// FrameworkAt returns the indicators to apply at a position of a register. A district's own edition applies only if it
// is one of the common framework: in 0.1.0 a district could choose another, and an operator can record any.
func (s *Survey) FrameworkAt(state *register.State, position int64) *finding.Framework {
	own := state.Framework(position)
	if own != s.recorded || s.applied == nil { // this is called for every entry
		if s.recorded, s.applied = own, own; own == nil || s.Common != nil && !register.IsEditionOf(own, s.Common) {
			s.applied = s.Common
		}
	}
	framework := cmp.Or(s.Query.Indicators, s.applied)
	if framework != nil && framework.IsTranslated() {
		s.isTranslated = true
	}
	return framework
}

// indicator returns an indicator of the framework that found something.
func (s *Survey) indicator(version, id string) *indicator.Indicator {
	framework := cmp.Or(s.Query.Indicators, s.District.Register.FrameworkVersion(version))
	if s.Common != nil && s.Common.Version() == version {
		framework = s.Common
	}
	for i := 0; framework == nil && i < len(s.Continued); i++ {
		framework = s.Continued[i].FrameworkVersion(version)
	}
	return framework.Indicator(id)
}

// answerPeriod is how long respondents have to answer a finding before others see it unanswered.
var answerPeriod = calendar.Limit{N: 3, Unit: calendar.WorkingDay}

// isReady reports whether a finding may be shown above the unit: it was answered,
// or its respondents have had three working days.
func (s *Survey) isReady(f *view.Finding) bool {
	if f.IsAnswered {
		return true
	}
	due, _, err := s.Calendar().Due(answerPeriod, f.Since, nil)
	return err == nil && due.Before(s.To)
}

// addCases adds the counts by procedure, the findings about cases, and the time accounts.
func (s *Survey) addCases(doc *view.DistrictReport) {
	titles := map[string]string{}
	for _, m := range s.Runs {
		titles[m.Name] = m.Title.In(s.Lang)
	}
	for i := range s.Sum.Procedures {
		p := &s.Sum.Procedures[i]
		titles[p.Name] = p.Title.In(s.Lang)
		doc.Procedures = append(doc.Procedures, view.ProcedureCount{
			Procedure: p.Name, Title: titles[p.Name], Cases: newCaseFlow(&p.Filed), Children: newCaseFlow(&p.Children),
		})
	}
	ref := func(id, procedure string) view.CaseRef {
		return view.CaseRef{Case: id, CaseNumber: s.Numbers[id], Procedure: procedure, ProcedureTitle: titleOf(titles, procedure)}
	}
	for i := range s.Cases {
		found := &s.Cases[i]
		f := s.member(found.District).finding(&found.Finding, s.indicator(found.Framework, found.Indicator), found.Machine)
		f.ID = found.ID
		f.IsAnswered = found.IsAnswered
		f.Answers = mapSlice(found.Answers, func(e *casefile.Entry) view.Entry { return s.Journals[found.Case][e.Seq-1] })
		doc.Findings = append(doc.Findings, view.CaseFinding{CaseRef: ref(found.Case, found.Procedure), Ready: s.isReady(&f), Finding: f})
	}
	slices.SortStableFunc(doc.Findings, func(a, b view.CaseFinding) int { return compareIndicators(&a.Finding, &b.Finding) })
	for i := range s.Accounts {
		x := &s.Accounts[i]
		doc.Accounts = append(doc.Accounts, view.TimeAccount{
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
func (s *Survey) addBacklogs(doc *view.DistrictReport) {
	roles := s.roleTitles(s.Runs)
	roles[organisation.AnyRole] = s.say("any officer")
	for _, x := range s.Sum.Queues {
		if s.Query.Unit != "" && s.Query.Unit != x.Unit {
			continue
		}
		awaited := mapSlice(x.Awaited, func(title i18n.Text) string { return title.In(s.Lang) })
		slices.Sort(awaited)
		doc.Backlogs = append(doc.Backlogs, view.Backlog{
			Unit: x.Unit, UnitTitle: s.UnitTitle(x.Unit), Procedure: x.Procedure, ProcedureTitle: x.Title.In(s.Lang),
			State: x.State, StateTitle: x.Step.In(s.Lang), Cases: x.Cases, Late: x.Late, ResultOverdue: x.Overdue, Since: x.Since,
			Inherited: len(x.LateFrom), InheritedFrom: nonNil(mapSlice(slices.Compact(slices.Sorted(slices.Values(x.LateFrom))), s.UnitTitle)),
			Awaited: slices.Compact(awaited),
		})
		if u := s.District.Unit(x.Unit); s.Query.To != "" || u == nil || len(u.OfficersInRole(x.Role)) > 0 {
			continue
		}
		i := indexOrLen(doc.Vacant, func(v view.Vacancy) bool { return v.Unit == x.Unit && v.Role == x.Role })
		if i == len(doc.Vacant) {
			doc.Vacant = append(doc.Vacant, view.Vacancy{Unit: x.Unit, UnitTitle: s.UnitTitle(x.Unit), Role: x.Role, RoleTitle: titleOf(roles, x.Role)})
		}
		doc.Vacant[i].Cases += x.Cases
	}
	slices.SortStableFunc(doc.Backlogs, func(a, b view.Backlog) int {
		return cmp.Or(cmp.Compare(b.ResultOverdue, a.ResultOverdue), cmp.Compare(b.Late, a.Late), a.Since.Compare(b.Since))
	})
}

// addOffices adds the findings about how offices work.
func (s *Survey) addOffices(doc *view.DistrictReport) {
	for i := range s.Offices {
		doc.Offices = append(doc.Offices, s.officeFinding(&s.Offices[i]))
	}
}

func (s *Survey) officeFinding(f *finding.OfficeFinding) view.OfficeFinding {
	described := s.member(f.District).finding(&finding.Finding{
		Condition: f.Condition, From: f.From, To: f.To, Count: f.Count, Parties: []finding.Party{{Part: finding.Held, Unit: f.Unit, Officer: f.Officer}},
		OtherActor: f.OtherActor,
	}, s.indicator(f.Framework, f.Indicator), nil)
	if f.CasesOf != "" {
		numbers := mapSlice(f.Cites, func(c finding.Citation) string { return s.Numbers[c.Case] })
		slices.Sort(numbers)
		described.Message += ": " + strings.Join(numbers, ", ")
	}
	return view.OfficeFinding{
		Indicator: f.Indicator, Title: described.Title, Severity: described.Severity, Message: described.Message,
		Unit: f.Unit, Officer: f.Officer, From: f.From, To: f.To, Count: f.Count, Entries: nonNil(f.Cites), Parameters: parameterMap(f.Parameters),
	}
}

// addUnjudged adds the units that had too few cases for their habits to be judged, by quarter and indicator.
func (s *Survey) addUnjudged(doc *view.DistrictReport) {
	doc.Unjudged = []view.Unjudged{}
	for _, x := range s.Unjudged {
		quarter := view.QuarterOf(s.Calendar().DateOf(x.Quarter))
		i := indexOrLen(doc.Unjudged, func(u view.Unjudged) bool { return u.Quarter == quarter && u.Habit == x.Indicator })
		if i == len(doc.Unjudged) {
			title := s.indicator(x.Framework, x.Indicator).Title.In(s.Lang)
			doc.Unjudged = append(doc.Unjudged, view.Unjudged{Quarter: quarter, Habit: x.Indicator, Title: title, Units: []string{}, UnitTitles: []string{}})
		}
		row := &doc.Unjudged[i]
		if x.Unit != "" && !slices.Contains(row.Units, x.Unit) {
			row.Units = append(row.Units, x.Unit)
			row.UnitTitles = append(row.UnitTitles, s.UnitTitle(x.Unit))
		}
	}
}

// addUnits adds and ranks the units.
func (s *Survey) addUnits(doc *view.DistrictReport) {
	for _, u := range s.Sum.Units {
		if s.Query.Unit != "" && u.Unit != s.Query.Unit {
			continue
		}
		x := view.UnitReport{
			District: u.District, Unit: u.Unit, Title: s.member(u.District).unitTitleAt(u.Unit, s.To), Early: u.Early,
			InTime: u.InTime, Late: u.Late, Open: u.Open, Worked: u.Worked.Seconds(), Items: u.Items,
		}
		x.CurrentTitle = s.member(u.District).changedTitle(u.Unit, x.Title)
		if former := s.Others[u.District]; former != nil {
			x.Title += ", " + former.Title()
		}
		x.Score = s.score(u.Cases, func(f *finding.CaseFinding) bool {
			return f.UnitDistrict == u.District && slices.ContainsFunc(f.Answerable(), func(p finding.Party) bool { return p.Unit == u.Unit })
		})
		doc.Units = append(doc.Units, x)
	}
	rank(doc.Units, s.Query.MinCases, func(u *view.UnitReport) *view.Score { return &u.Score })
}

// score compares the cases that have a matching finding with a number of cases.
func (s *Survey) score(cases int, matches func(*finding.CaseFinding) bool) view.Score {
	score := view.Score{Cases: cases}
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

// RankDistricts sorts and numbers districts as a report does its units.
func RankDistricts(list []view.DistrictRank, minCases int) {
	rank(list, minCases, func(d *view.DistrictRank) *view.Score { return &d.Score })
}

func newCaseFlow(t *finding.Tally) view.CaseFlow {
	return view.CaseFlow{Received: t.Received(), Carried: t.Carried, New: t.New, First: t.First, Due: t.Due, Promised: t.Promised}
}

func newReading(r *finding.Reading, lang i18n.Lang) view.Reading {
	doc := view.Reading{
		Indicator: r.Indicator.ID, Reading: r.Indicator.Reading, Title: r.Indicator.Title.In(lang), Description: r.Indicator.Message.In(lang),
	}
	for _, v := range r.Values {
		x := view.ReadingValue{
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
func addManifestations(doc *view.DistrictReport, lang i18n.Lang, d indicator.Data) {
	found := map[string]int{}
	for i := range doc.Findings {
		found[doc.Findings[i].Indicator]++
	}
	for i := range doc.Offices {
		found[doc.Offices[i].Indicator]++
	}
	for _, m := range d.Manifestations {
		x := view.Manifestation{ID: m.ID, Title: m.Title.In(lang), Measured: m.Measured, Official: m.Official, Indicators: []string{}}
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
func rank[T any](list []T, minCases int, score func(*T) *view.Score) {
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
