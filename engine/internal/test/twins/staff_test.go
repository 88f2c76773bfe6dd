package twins

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/internal/test/testcity"
)

// This file draws and plays the stories of the schedule law. Each has the ward a, with the officers a1 to a4. A merger
// also has the ward b, with b1 to b4. Days are counted from testcity.Monday, on which the change is made or scheduled.

const (
	staffChangeDay = 7
	staffLastDay   = 9
	staffLeaveDay  = 5 // the first day of the leave that a4 and b4 have from the start

	staffCalendar = `language: 1
calendar: plain
edition: "1"
title: Plain
offset: "+07:00"
from: "2026-01-01"
to: "2026-12-31"
sessions: [{days: mon-fri, hours: ["08:00-16:00"]}]
source: [Test]
`

	staffProcedure = `language: 1
procedure: letter
version: 1
title: Letter
legal: {basis: [Law]}
roles: {desk: Desk, boss: Boss}
open: {title: File, by: desk, to: sign}
states:
  sign: {owner: boss, duty: Sign, within: 1 working day, transitions: {sign: {title: Sign, to: done}}}
  done: {title: Done, outcome: done}
`
	staffStandard = `language: 1
district: province
calendar: plain
units: {hq: {title: Province, level: province}}
wards:
  units: {desk: {title: desk}, office: {title: office}, archive: {title: archive}}
  roles: {desk: desk, boss: office}
  procedures: [letter]
`
	// In the file of a ward, @ stands for its id.
	staffWard = `language: 1
district: @
units:
  desk: {title: desk, head: @1, officers: {@1: [desk], @2: [desk]}}
  office: {title: office, head: @3, officers: {@2: [boss], @3: [boss, administrator]}}
  archive: {title: archive, officers: {@4: [desk, auditor]}}
leave: [{officer: @4, from: "2026-03-07", to: "2026-03-12", substitute: @1}]
`
	staffOfMember      = "province: province\n"
	staffOfIndependent = "calendar: plain\nroles: {desk: desk, boss: office}\nprocedures: [letter]\n"
)

var plainCalendar = sync.OnceValues(func() (*calendar.Calendar, error) {
	return source.Calendar("plain", []byte(staffCalendar))
})

// The kinds of change.
const (
	staffFile           = "a's file"
	staffReorganisation = "a dissolves a unit"
	staffMerger         = "a and b become m"
	staffAbsorption     = "a absorbs b"
	staffNewStandard    = "the province dissolves a unit of all wards"
)

// The kinds of event. A change's own edits have the last three kinds, or staffLeaves.
const (
	staffLeaves     = "leaves"
	staffLosesRole  = "loses the role"
	staffStepsDown  = "no longer heads the unit"
	staffTakesLeave = "takes leave"
	staffEndsLeave  = "cancels the leave"
	staffMoves      = "moves to the unit"
	staffGainsRole  = "gains the role in the unit"
	staffHeads      = "heads the unit"
)

type staffStory struct {
	AreMembers bool   // the wards follow a province's standard
	Change     string // the kind of change
	// Dissolved is the unit that a reorganisation or a new standard hands to the office. A merger may dissolve it too.
	Dissolved  string
	OmitsLeave bool         // a merger's file does not repeat the leave that the former wards have recorded
	Edits      []staffEvent // what else the change's file does
	Events     []staffEvent // what happens before the change's day
}

type staffEvent struct {
	Kind, Officer, Role, Unit, Substitute string
	From, Days                            int // of a leave
	On                                    int // the day for which the event is scheduled, or 0 if it is recorded at once
}

var staffStories = rapid.Custom(func(t *rapid.T) (s staffStory) {
	s.Change = rapid.SampledFrom([]string{
		staffFile, staffReorganisation, staffMerger, staffAbsorption, staffNewStandard,
	}).Draw(t, "change")

	// Only the province can dissolve a unit of its standard.
	s.AreMembers = s.Change == staffNewStandard || (s.Change != staffReorganisation && rapid.Bool().Draw(t, "members"))
	mayDissolve := s.isMerger() && !s.AreMembers
	if s.Change == staffReorganisation || s.Change == staffNewStandard || (mayDissolve && rapid.Bool().Draw(t, "fewer")) {
		s.Dissolved = rapid.SampledFrom([]string{"archive", "desk"}).Draw(t, "dissolved")
	}
	s.OmitsLeave = s.isMerger() && rapid.Bool().Draw(t, "omits leave")

	officers := []string{"a1", "a2", "a3", "a4"}
	if s.isMerger() {
		officers = append(officers, "b1", "b2", "b3", "b4")
	}
	edits := staffEvents(officers, staffLeaves, staffMoves, staffGainsRole, staffHeads)
	s.Edits = rapid.SliceOfN(edits, 0, 2).Draw(t, "edits")
	events := staffEvents(officers, staffLeaves, staffLosesRole, staffStepsDown, staffTakesLeave, staffEndsLeave)
	s.Events = rapid.SliceOfN(events, 1, 3).Draw(t, "events")

	// Schedule only the last event, so that the events happen in the same order on both roads.
	s.Events[len(s.Events)-1].On = rapid.SampledFrom([]int{0, 0, 0, 6, staffChangeDay, 8}).Draw(t, "on")
	return s
}).Filter(func(s staffStory) bool { // see the intended differences
	vacatesOffice := func(e staffEvent) bool {
		return e.Officer == "a3" && (e.Kind == staffLeaves || e.Kind == staffStepsDown)
	}
	return s.Change != staffNewStandard || s.Dissolved != "desk" || !slices.ContainsFunc(s.Events, vacatesOffice)
})

func staffEvents(officers []string, kinds ...string) *rapid.Generator[staffEvent] {
	return rapid.Custom(func(t *rapid.T) staffEvent {
		e := staffEvent{Kind: rapid.SampledFrom(kinds).Draw(t, "kind")}
		e.Officer = rapid.SampledFrom(officers).Draw(t, "officer")
		ward, number := e.Officer[:1], e.Officer[1]-'1'

		switch e.Kind {
		case staffLosesRole: // one that the officer has from the start
			held := [][]string{{"desk"}, {"desk", "boss"}, {"boss", "administrator"}, {"desk", "auditor"}}
			e.Role = rapid.SampledFrom(held[number]).Draw(t, "role")
		case staffStepsDown:
			e.Unit = rapid.SampledFrom([]string{"desk", "office"}).Draw(t, "unit")
			e.Officer = ward + map[string]string{"desk": "1", "office": "3"}[e.Unit]
		case staffEndsLeave:
			e.Officer, e.From = ward+"4", staffLeaveDay
		case staffTakesLeave: // before, across or after the change's day; it may replace the leave from the start
			e.From, e.Days = rapid.IntRange(4, 9).Draw(t, "from"), rapid.IntRange(1, 5).Draw(t, "days")
			e.Substitute = rapid.SampledFrom([]string{"", ward + "1", ward + "2"}).Draw(t, "substitute")
		case staffMoves, staffGainsRole, staffHeads:
			e.Unit = rapid.SampledFrom([]string{"desk", "office", "archive"}).Draw(t, "unit")
			e.Role = rapid.SampledFrom([]string{"desk", "boss", "auditor"}).Draw(t, "role")
		}
		return e
	})
}

func staffDate(day int) calendar.Date {
	return calendar.DateOf(testcity.Monday.Date()) + calendar.Date(day)
}

// applyTo makes the event happen in f. It does nothing if the officer is not there.
func (e staffEvent) applyTo(f *organisation.File) {
	if !f.HasOfficer(e.Officer) {
		return
	}
	give := func(roles ...string) { // unlike File.SetPost, this binds no role, which a member may not do
		unit := f.Unit(e.Unit)
		if !unit.ListsOfficer(e.Officer) {
			unit.Officers = append(unit.Officers, organisation.Officer{ID: e.Officer})
		}
		officer := &unit.Officers[slices.IndexFunc(unit.Officers, e.isOf)]
		officer.Roles = slices.Compact(slices.Sorted(slices.Values(slices.Concat(officer.Roles, roles))))
	}

	switch e.Kind {
	case staffLeaves:
		f.RemoveOfficer(e.Officer)
	case staffLosesRole, staffStepsDown:
		e.demote(f)
	case staffGainsRole:
		give(e.Role)
	case staffHeads:
		f.Unit(e.Unit).Head = e.Officer
	case staffMoves:
		var roles []string
		for i, unit := range f.Units {
			if at := slices.IndexFunc(unit.Officers, e.isOf); at >= 0 {
				roles = append(roles, unit.Officers[at].Roles...)
				f.Units[i].Officers = slices.Delete(unit.Officers, at, at+1)
			}
		}
		give(roles...)
	case staffTakesLeave, staffEndsLeave:
		e.recordLeave(f)
	}
}

func (e staffEvent) isOf(o organisation.Officer) bool { return o.ID == e.Officer }

func (e staffEvent) demote(f *organisation.File) {
	for i, unit := range f.Units {
		isThatUnit := unit.ID == e.Unit || (f.Unit(e.Unit) == nil && unit.ID == "office") // the successor of all
		if e.Kind == staffStepsDown && isThatUnit && unit.Head == e.Officer {
			f.Units[i].Head = ""
		}
		if at := slices.IndexFunc(unit.Officers, e.isOf); at >= 0 {
			unit.Officers[at].Roles = slices.DeleteFunc(unit.Officers[at].Roles, func(r string) bool { return r == e.Role })
		}
	}
}

func (e staffEvent) recordLeave(f *organisation.File) {
	leave := organisation.Leave{Officer: e.Officer, From: staffDate(e.From), To: staffDate(e.From + e.Days - 1)}
	if e.Substitute != e.Officer && f.HasOfficer(e.Substitute) {
		leave.Substitute = e.Substitute
	}
	f.Leave = slices.DeleteFunc(f.Leave, func(l organisation.Leave) bool {
		return l.Officer == leave.Officer && l.From == leave.From
	})
	if e.Kind == staffTakesLeave {
		f.Leave = append(f.Leave, leave)
	}
}

func (s staffStory) isMerger() bool { return s.Change == staffMerger || s.Change == staffAbsorption }

func (s staffStory) wards() []string {
	if s.isMerger() {
		return []string{"a", "b"}
	}
	return []string{"a"}
}

// ward returns the file with which a ward starts.
func (s staffStory) ward(id string) *organisation.File {
	text := strings.ReplaceAll(staffWard, "@", id) + staffOfIndependent
	if s.AreMembers {
		text = strings.ReplaceAll(staffWard, "@", id) + staffOfMember
	}
	return source.District(id, []byte(text)).File
}

// file returns the district file that makes the story's change.
func (s staffStory) file() *organisation.File {
	if s.Change == staffNewStandard {
		text := strings.NewReplacer(
			s.Dissolved+": {title: "+s.Dissolved+"}", "spare: {title: spare}",
			"{title: office}", "{title: office, succeeds: ["+s.Dissolved+"]}",
			"desk: "+s.Dissolved+",", "desk: office,",
		).Replace(staffStandard)
		return source.District("province", []byte(text)).File
	}

	f := s.ward("a")
	if s.isMerger() {
		b := s.ward("b")
		for i, unit := range b.Units {
			f.Units[i].Officers = append(f.Units[i].Officers, unit.Officers...)
		}
		f.Leave = append(f.Leave, b.Leave...)
		f.Continues = []string{"b"}
	}
	if s.Change == staffMerger {
		f.District, f.Continues = "m", []string{"a", "b"}
	}
	if s.OmitsLeave {
		f.Leave = nil
	}
	for _, edit := range s.Edits {
		edit.applyTo(f)
	}
	f.Dissolve(s.Dissolved, "office")
	return f
}

// staffProvince is the database in which one road of a story is played.
type staffProvince struct {
	*testcity.City
	wards []string
	day   int
}

func staffOpen(t *testing.T, story staffStory) *staffProvince {
	p := &staffProvince{wards: story.wards(), City: testcity.OpenCity(t, engine.Config{
		Store:      memory.New(memory.Config{Virtual: true}),
		Calendars:  func(string) (*calendar.Calendar, error) { return plainCalendar() },
		Procedures: func(string) ([]byte, error) { return []byte(staffProcedure), nil },
	})}
	testcity.Must(t, p.reach(0))
	if story.AreMembers {
		p.Load(staffStandard)
	}
	for _, ward := range p.wards {
		testcity.Must(t, p.load(story.ward(ward), 0))
	}
	return p
}

func (p *staffProvince) reach(day int) error {
	p.day = day
	return p.Advance(p.T.Context(), testcity.Monday.AddDate(0, 0, day))
}

// load schedules f for a day. On day 0, it loads f at once.
func (p *staffProvince) load(f *organisation.File, day int) error {
	var options admin.LoadOptions
	if day > 0 {
		options.On = staffDate(day)
	}
	// Give each file a name of its own, because it would otherwise replace one that is scheduled for the same day.
	file := source.File{Name: fmt.Sprint("day ", p.day), Text: source.FormatDistrict(f)}
	_, err := admin.For(p.InDistrict("")).LoadDistricts(p.T.Context(), []source.File{file}, options)
	return err
}

// export returns the file of a ward or, after a merger, of its successor.
func (p *staffProvince) export(ward string) *organisation.File {
	district, err := p.InDistrict(ward).District(p.T.Context())
	testcity.Must(p.T, err)
	if district.ContinuedBy != "" {
		ward = district.ContinuedBy
	}
	exported, err := admin.For(p.InDistrict(ward)).DistrictFile(p.T.Context())
	testcity.Must(p.T, err)
	return source.District(ward, []byte(exported.File)).File
}

// live records one event a day, in the ward where its officer then works.
func (p *staffProvince) live(events []staffEvent) {
	for _, event := range events {
		testcity.Must(p.T, p.reach(p.day+1))
		f := p.export(event.Officer[:1])
		event.applyTo(f)
		if err := p.load(f, event.On); err != nil {
			p.T.Fatalf("%+v: %v", event, err)
		}
	}
}

// staff lists every post, role and leave in the wards.
func (p *staffProvince) staff() (lines []string) {
	for _, ward := range p.wards {
		f := p.export(ward)
		for _, unit := range f.Units {
			lines = append(lines, fmt.Sprintf("%s: the head of %s is %q", f.District, unit.ID, unit.Head))
			for _, officer := range unit.Officers {
				for _, role := range officer.Roles {
					if role != organisation.ListReader { // see the intended differences
						lines = append(lines, fmt.Sprintf("%s: %s is %s in %s", f.District, officer.ID, role, unit.ID))
					}
				}
			}
		}
		for _, leave := range f.Leave {
			lines = append(lines, fmt.Sprintf("%s: on leave: %v", f.District, leave))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(lines)))
}
