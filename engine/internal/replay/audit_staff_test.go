package replay

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
)

// handmadeSurvey returns a procedure in which the office with the role boss carries out a step, and gives opinions.
func handmadeSurvey(t *testing.T) *procedure.Machine {
	t.Helper()
	m, _, diags := source.Procedure("", []byte(`
language: 1
procedure: survey
version: 1
title: Đo đạc | Survey
legal: {basis: [Luật]}
roles: {desk: Một cửa | Desk, boss: Lãnh đạo | Boss, clerk: Lưu trữ | Clerk}
open: {title: Nộp | Submit, by: [desk], to: measure}
states:
  measure:
    at: boss
    owner: desk
    duty: Đo | Measure
    within: 1 working day
    steps: {visit: {owner: boss, within: 1 working day, duty: Đến đo | Visit}}
    transitions:
      measured: {title: Đã đo | Measured, to: consult}
  consult:
    owner: desk
    duty: Chờ | Wait
    waits_for: child
    within: 5 working days
    opens:
      archive: {at: clerk, within: 2 working days}
      books: {at: boss, within: 2 working days}
      fire: {at: boss, within: 2 working days}
    transitions:
      heard: {title: Đã có ý kiến | Heard, after: all children, to: done}
  done: {title: Xong | Done, outcome: done}
`), nil)
	if err := diags.Err(); err != nil {
		t.Fatal(err)
	}
	return m
}

// bossAt gives the role boss to the units, or to nobody.
func bossAt(hour int, units ...string) logChange {
	if len(units) == 0 {
		return factsAt(hour, organisation.Fact{Kind: organisation.BindingFact, Key: "boss"})
	}
	return factsAt(hour, factOf(organisation.BindingFact, "boss", units))
}

// opinionOf returns a request for the opinion "books" that was made at the given hour, and ended half an hour later.
// The unit is written as "UNIT" or "DISTRICT:UNIT".
func opinionOf(unit string, hour int, outcome procedure.Outcome, changes ...func(*casefile.Child)) casefile.Child {
	child := casefile.Child{
		ID: fmt.Sprint(unit, hour), Name: "books", District: "ward", Unit: unit, Outcome: outcome,
		RequestedAt: clockAt(hour, 0), EndedAt: clockAt(hour, 30),
		Requested: 2 * int64(hour), EndedSeq: 2*int64(hour) + 1,
	}
	if district, unit, isElsewhere := strings.Cut(unit, ":"); isElsewhere {
		child.District, child.Unit = district, unit
	}
	for _, change := range changes {
		change(&child)
	}
	return child
}

func inSilence(c *casefile.Child)   { c.IsSilent = true }
func sinceUndone(c *casefile.Child) { c.IsDropped = true }

// surveyCase builds the history of a survey, which stays with the office boss.
type surveyCase struct{ *caseAudit }

// newSurveyCase returns a case without entries. The office is in officeDistrict, which is "" if no unit has its role.
func newSurveyCase(t *testing.T, m *procedure.Machine, officeDistrict string, changes ...logChange) surveyCase {
	t.Helper()
	a, _ := handmadeAudit(t, changes...)
	ca := handmadeCase(a, 1)
	ca.m, ca.history.Machine, ca.c.Procedure = m, m, m.Name
	ca.c.State, ca.c.Assignee.Office = "measure", journal.Office{Name: "boss", District: officeDistrict}
	return surveyCase{ca}
}

// add appends an entry by An, and returns it.
func (c surveyCase) add(hour int, kind journal.Kind) *history.Entry {
	seq := int64(len(c.history.Entries)) + 1
	entry := &journal.Entry{Seq: seq, At: clockAt(hour, 0), Kind: kind, Actor: "an", Assignee: c.c.Assignee}
	c.history.Entries = append(c.history.Entries, history.Entry{Entry: entry, Before: c.c, Machine: c.m})
	return &c.history.Entries[seq-1]
}

func (c surveyCase) ask(children ...casefile.Child) {
	for _, child := range children {
		c.c.Children = append(c.c.Children, child)
		request := journal.ChildRequest{ID: child.ID, Name: child.Name, IsSteps: child.IsSteps}
		c.add(child.RequestedAt.Hour(), journal.Moved).ChildRequests = []journal.ChildRequest{request}
	}
}

// decideForOffice has the desk enter the office's decision.
func (c surveyCase) decideForOffice(hour int) {
	c.add(hour, journal.Moved).Transition = c.m.State("measure").Transitions[0]
}

// wantEvidence checks that acts consists of one act that is always reported, written as "AUTHOR, RECORD: TEXT", or
// that it is empty if want is "".
func wantEvidence(t *testing.T, name string, acts []act, want string) {
	t.Helper()
	var got []string
	for _, listed := range acts {
		got = append(got, fmt.Sprintf("%s, %d: %s", cmp.Or(listed.by, "nobody"), listed.record, listed.what.EN))
		if !listed.isEvidence {
			t.Errorf("%s: %q is reported only if it saved the case", name, listed.what.EN)
		}
	}
	if strings.Join(got, "\n") != want {
		t.Errorf("%s: the acts are\n%q, want\n%q", name, got, want)
	}
}

// The unit land has the role from 01:00, by record 2, and is asked at 02:00.
func TestAskingAnotherUnitIsListedIfItsAgreementOverrulesTheFirst(t *testing.T) {
	const (
		instead   = ": caused the request for an opinion to go to “works” instead of “land”, "
		overruled = instead + "whose objection then no longer counted"
	)
	type children = []casefile.Child
	m := handmadeSurvey(t)
	objected, unanswered := opinionOf("land", 2, procedure.Refused), opinionOf("land", 2, "")
	agreed := func(changes ...func(*casefile.Child)) casefile.Child {
		return opinionOf("works", 5, procedure.Done, changes...)
	}
	rebound, shared := bossAt(3, "works"), bossAt(3, "land", "works")
	unit := func(id string, succeeds ...string) organisation.Fact {
		return factOf(organisation.UnitFact, id, organisation.Unit{ID: id, Succeeds: succeeds})
	}
	binding := func(key string) organisation.Fact { return factOf(organisation.BindingFact, key, []string{"works"}) }

	for name, x := range map[string]struct {
		change   logChange
		children children
		want     string
	}{
		"an objection, and a rebinding": {rebound, children{objected, agreed()}, "chi, 3" + overruled},
		"no answer, and a rebinding": {
			rebound, children{unanswered, agreed()}, "chi, 3" + instead + "which had not answered",
		},
		"an objection, and no rebinding": {shared, children{objected, agreed()}, "an, 0" + overruled},
		"no answer, and no rebinding":    {shared, children{unanswered, agreed()}, ""},
		"a rebinding among other records": {
			factsAt(3, unit("boss"), binding("desk"), binding("survey/boss"), binding("tax")),
			children{objected, agreed()}, "chi, 5" + overruled,
		},
		"the first unit had agreed": {rebound, children{opinionOf("land", 2, procedure.Done), agreed()}, ""},
		"the first unit agrees too": {
			rebound, children{objected, agreed(), opinionOf("land", 6, procedure.Done)}, "",
		},
		"its successor agrees":         {factsAt(3, unit("works", "land")), children{objected, agreed()}, ""},
		"the second unit objects":      {rebound, children{unanswered, opinionOf("works", 5, procedure.Refused)}, ""},
		"the second unit stays silent": {rebound, children{objected, agreed(inSilence)}, ""},
		"the second request is undone": {
			rebound, children{unanswered, agreed(sinceUndone)}, "",
		},
		"it answers another question": {
			rebound, children{unanswered, agreed(func(c *casefile.Child) { c.Name = "fire" })}, "",
		},
	} {
		c := newSurveyCase(t, m, "", bossAt(1, "land"), x.change)
		c.ask(x.children...)
		wantEvidence(t, name, c.rebindingActs(), x.want)
	}
}

func removedFrom(unit string) string {
	return "chi, 3: removed the role “Boss” from the office “" + unit +
		"”, and the case's own district then answered in that office's place"
}

func TestOwnAnswerIsListedIfTheDistrictTookOrSharedTheRoleOfAnOfficeElsewhere(t *testing.T) {
	const sharing = "chi, 3: let the role “Boss”, held by the office “town:land”, also be held by the district's own " +
		"unit “works”, which then answered the district's request"
	type changes = []logChange
	m := handmadeSurvey(t)
	town, taken := bossAt(1, "town:land"), removedFrom("town:land")
	takeover, both := changes{town, bossAt(2, "works")}, bossAt(2, "town:land", "works")
	agreed := opinionOf("works", 5, procedure.Done)
	ended := func(isSteps bool, state string) casefile.Child {
		child := opinionOf("works", 5, procedure.Withdrawn)
		child.IsSteps, child.EndState = isSteps, state
		return child
	}

	for name, x := range map[string]struct {
		changes changes
		child   casefile.Child
		want    string
	}{
		"an agreement":              {takeover, agreed, taken},
		"an objection":              {takeover, opinionOf("works", 5, procedure.Refused), taken},
		"a decision on the steps":   {takeover, ended(true, "did_measured"), taken},
		"steps without a decision":  {takeover, ended(true, "withdrawn"), ""},
		"no answer":                 {takeover, opinionOf("works", 5, ""), ""},
		"an answer from elsewhere":  {takeover, opinionOf("city:works", 5, procedure.Done), ""},
		"a request that was undone": {takeover, opinionOf("works", 5, procedure.Done, sinceUndone), ""},

		"the role is given back afterwards": {
			changes{town, bossAt(2, "works"), bossAt(6, "town:land")}, agreed, taken,
		},
		"the role is taken afterwards":       {changes{town, bossAt(5, "works")}, agreed, ""},
		"the role moves within the district": {changes{bossAt(1, "land"), bossAt(2, "works")}, agreed, ""},
		"the other district has merged into this one": {
			changes{town, bossAt(2, "works"), factsAt(3, factOf(organisation.ContinuesFact, "town", true))}, agreed, "",
		},
		"the role is shared later":        {changes{town, both}, agreed, sharing},
		"the role was always shared":      {changes{both}, agreed, ""},
		"the own unit had the role first": {changes{bossAt(1, "works"), both}, agreed, ""},
	} {
		c := newSurveyCase(t, m, "", x.changes...)
		c.ask(x.child)
		acts := c.takeoverActs(nil)
		wantEvidence(t, name, acts, x.want)
		wantEvidence(t, name+", if listed already", c.takeoverActs(acts), "")
	}
}

// The request for the steps is made at 02:00. There is another entry at 04:00, and the desk decides at 06:00.
func TestDesksDecisionForAnOfficeIsListedIfARebindingLeftItToTheDesk(t *testing.T) {
	type changes = []logChange
	m := handmadeSurvey(t)
	steps := func(unit string, outcome procedure.Outcome, isDeclined bool) []casefile.Child {
		child := opinionOf(unit, 2, outcome)
		child.IsSteps, child.IsDeclined = true, isDeclined
		return []casefile.Child{child}
	}
	fromTown := changes{bossAt(0, "town:land"), bossAt(3), bossAt(5, "town:land")}
	fromOwn, toCity := changes{bossAt(0, "land"), bossAt(3)}, changes{bossAt(0, "town:land"), bossAt(1, "city:land")}

	for name, x := range map[string]struct {
		changes        changes
		officeDistrict string
		requests       []casefile.Child
		want           string
	}{
		"an office elsewhere lost the role for a while": {fromTown, "", nil, removedFrom("town:land")},
		"an own unit was never asked":                   {fromOwn, "", nil, ""},
		"an own unit was still at work":                 {fromOwn, "", steps("land", "", false), removedFrom("land")},
		"an own unit had finished":                      {fromOwn, "", steps("land", procedure.Done, false), ""},
		"an own unit had declined":                      {fromOwn, "", steps("land", "", true), ""},
		"an own unit owed only an opinion":              {fromOwn, "", []casefile.Child{opinionOf("land", 2, "")}, ""},
		"the role went to a district that declined": {
			toCity, "city", steps("city:land", "", true), removedFrom("town:land"),
		},
		"the role went to a district that accepted":      {toCity, "city", steps("city:land", "", false), ""},
		"the role went to a district that was not asked": {toCity, "city", nil, ""},
	} {
		c := newSurveyCase(t, m, x.officeDistrict, x.changes...)
		c.ask(x.requests...)
		c.add(4, journal.Moved)
		c.decideForOffice(6)
		wantEvidence(t, name, c.takeoverActs(nil), x.want)
	}
}

func TestRecallOfStepsIsListedIfTheDeskThenDecidesThoseSteps(t *testing.T) {
	const listed = "binh, 0: recalled the case from the office “Boss”, after which “an” recorded that office's " +
		"action on its behalf"
	m := handmadeSurvey(t)
	isSteps := func(c *casefile.Child) { c.IsSteps = true }

	for name, x := range map[string]struct {
		isSteps bool
		then    func(c surveyCase)
		want    string
	}{
		"steps":                       {true, func(surveyCase) {}, listed},
		"an opinion":                  {false, func(surveyCase) {}, ""},
		"the office is asked again":   {true, func(c surveyCase) { c.ask(opinionOf("land", 4, "", isSteps)) }, ""},
		"the case stays in the steps": {true, func(c surveyCase) { c.add(4, journal.Moved) }, listed},
		"the case leaves the steps": {
			true, func(c surveyCase) { c.add(4, journal.Moved).Assignee.Office = journal.Office{} }, "",
		},
		"the office's district is edited": {
			true, func(c surveyCase) { c.add(4, journal.Corrected).Assignee.Office.District = "city" }, listed,
		},
	} {
		c := newSurveyCase(t, m, "town")
		c.ask(opinionOf("town:land", 2, "", func(c *casefile.Child) { c.IsSteps = x.isSteps }))
		recall := c.add(3, journal.RequestChanged)
		recall.Event, recall.Actor, recall.Child.ID = journal.EventRequestRecall, "binh", c.c.Children[0].ID
		x.then(c)
		c.decideForOffice(6)
		wantEvidence(t, name, c.recallingActs(), x.want)
	}
}

func TestObjectionStandsUntilTheSameUnitExplicitlyAgreesInALaterCase(t *testing.T) {
	type children = []casefile.Child
	objects := func(unit string) casefile.Child { return opinionOf(unit, 2, procedure.Refused) }
	agrees := func(unit string, changes ...func(*casefile.Child)) children {
		return children{opinionOf(unit, 5, procedure.Done, changes...)}
	}
	land := children{objects("land")}

	for name, x := range map[string]struct {
		first, second, own children // the requests of each case
		want               []string
	}{
		"it agrees in this case":       {land, nil, agrees("land"), nil},
		"it agrees in a case between":  {land, agrees("land"), nil, nil},
		"it had agreed before":         {agrees("land"), land, nil, []string{"land"}},
		"it never objected":            {children{opinionOf("land", 2, "")}, nil, nil, nil},
		"it has not answered":          {land, nil, children{opinionOf("land", 5, "")}, []string{"land"}},
		"it stays silent":              {land, nil, agrees("land", inSilence), []string{"land"}},
		"its request is undone":        {land, nil, agrees("land", sinceUndone), []string{"land"}},
		"a namesake elsewhere agrees":  {land, nil, agrees("town:land"), []string{"land"}},
		"its request has no district":  {land, nil, agrees("land", func(c *casefile.Child) { c.District = "" }), nil},
		"the objector cannot be named": {children{objects("")}, nil, nil, nil},
		"several object, one twice": {
			land, children{objects("town:tax"), objects("land")}, nil, []string{"land", "town:tax"},
		},
	} {
		a, _ := handmadeAudit(t)
		ca := handmadeCase(a, 1)
		ca.c.Children = x.own
		got := ca.remainingObjectors([]*casefile.Case{{Children: x.second}, {Children: x.first}})
		if !slices.Equal(got, x.want) {
			t.Errorf("%s: the objectors are %q, want %q", name, got, x.want)
		}
	}
}

func TestRefilingAfterAnObjectionIsListedOnceTheApplicationIsGranted(t *testing.T) {
	const listed = "nobody, 0: an application was filed again after an objection by “land”, and then granted without " +
		"that unit's agreement"
	for name, x := range map[string]struct {
		earlier, outcome procedure.Outcome
		issued           []procedure.IssuedDocument
		want             string
	}{
		"granted":                     {procedure.Refused, procedure.Done, nil, listed},
		"awaiting collection":         {procedure.Refused, "", []procedure.IssuedDocument{procedure.Result}, listed},
		"pending":                     {procedure.Refused, "", nil, ""},
		"granted, as the earlier was": {procedure.Done, procedure.Done, nil, ""},
	} {
		a, _ := handmadeAudit(t)
		ca := handmadeCase(a, 1)
		objection := opinionOf("land", 2, procedure.Refused)
		ca.earlier = &casefile.Case{Outcome: x.earlier, Children: []casefile.Child{objection}}
		ca.c.Outcome, ca.entries = x.outcome, []journal.Entry{{Issued: x.issued}}
		ca.history.Entries = []history.Entry{{Entry: &ca.entries[0]}}

		acts, err := ca.bypassingActs()
		if err != nil {
			t.Fatal(err)
		}
		wantEvidence(t, name, acts, x.want)
	}
}

// The span ends at 10:00 on the first day of Bình's leave. An's leave, in the next week, is recorded together with it.
func TestLeaveIsCitedForASpanThatItTookOffAnOfficer(t *testing.T) {
	const cited = "chi, 4: recorded leave for “binh”; as a result, some delay is charged to a unit instead of " +
		"that officer"
	leave := func(officer string, day int) organisation.Fact {
		date := calendar.DateOf(2026, 3, day)
		away := organisation.Leave{Officer: officer, From: date, To: date}
		return factOf(organisation.LeaveFact, officer+" "+date.String(), away)
	}
	desk := factOf(organisation.UnitFact, "desk", organisation.Unit{
		ID: "desk", Officers: []organisation.Officer{{ID: "binh", Roles: []string{"desk"}}},
	})
	binh, queue := journal.Assignee{Officer: "binh"}, journal.Assignee{Unit: "desk", Role: "desk"}

	for name, x := range map[string]struct {
		recorded int // the hour
		reason   attribution.Reason
		assignee journal.Assignee
		want     string
	}{
		"the assignee's leave":            {8, attribution.Leave, binh, cited},
		"leave that empties the unit":     {8, attribution.Vacant, queue, cited},
		"leave entered later that day":    {15, attribution.Leave, binh, cited},
		"leave entered on the next day":   {24, attribution.Leave, binh, ""},
		"a span charged for other causes": {8, "", binh, ""},
	} {
		a, _ := handmadeAudit(t, factsAt(1, desk), factsAt(x.recorded, leave("an", 9), leave("binh", 2)))
		var span attribution.Span
		span.To, span.Reason, span.Assignee = clockAt(10, 0), x.reason, x.assignee
		var acts []act
		if covering, ok := handmadeCase(a, 1).coveringLeave(&span); ok {
			acts = append(acts, covering)
		}
		wantEvidence(t, name, acts, x.want)
	}
}
