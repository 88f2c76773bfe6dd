package presenter

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Names holds the display names of a district and its officers. Officers' names are stored outside the hashed
// configuration log, so that they can be erased. The name of an officer who has left is kept until it is erased,
// because old cases refer to that officer.
type Names struct {
	// District is the district's title, or its id if it has none.
	District i18n.Text
	// Officers holds the officers who have a name or a login, keyed by id.
	Officers map[string]organisation.Person
	// Histories holds officers' earlier names too, keyed by id. An officer who is not listed has always had the same
	// name.
	Histories map[string]configlog.NameHistory
	// Namesakes is the result of [organisation.Namesakes] for Officers.
	Namesakes map[string]string
}

// Officer returns the latest name of an officer, or the id if the officer has no name.
func (n *Names) Officer(id string) string { return cmp.Or(n.Officers[id].Name, id) }

// Label is like [Names.Officer], but adds the login if another officer has the same name.
func (n *Names) Label(id string) string { return cmp.Or(n.Namesakes[id], n.Officer(id)) }

// District holds the configuration and names that are needed to display a district and its cases in one language.
type District struct {
	Lang      i18n.Lang
	ConfigLog *configlog.State
	// Continued holds the configurations of the districts that were merged into this district.
	Continued []*configlog.State
	Names     *Names
	// Receiver is the other district whose front desk received the case being shown, or nil; see
	// [District.WithReceiver].
	Receiver *District
	// TitleOf returns the title of any district. It may be nil, and other districts are then shown by id.
	TitleOf func(district string) i18n.Text
	// UnitTitleOf returns the title that a unit of any district had at a given time. It may be nil, and the units of
	// other districts are then shown by id.
	UnitTitleOf func(district, unit string, at time.Time) i18n.Text
}

// WithReceiver returns a copy of d that can also name the officers of another district. It is needed when an applicant
// has handed in an application for d at that other district's front desk. The case's journal then identifies those
// officers as "district:id", and the copy shows them as "Name (District title)".
func (d *District) WithReceiver(receiver *District) *District {
	next := *d
	next.Receiver = receiver
	next.Names = &Names{
		District:  d.Names.District,
		Officers:  map[string]organisation.Person{},
		Histories: d.Names.Histories,
		Namesakes: d.Names.Namesakes,
	}
	maps.Copy(next.Names.Officers, d.Names.Officers)

	// Collect ids from both the organisation and the name list, because some current officers have no name and some
	// named officers have left.
	//
	// Old entries may use the id of a district that has since merged into the other district, so cover those ids too.
	org := receiver.Organisation()
	officers := slices.AppendSeq(slices.Clone(org.People()), maps.Keys(receiver.Names.Officers))
	lineage := append([]string{receiver.ConfigLog.District}, org.Continues()...)
	for _, district := range lineage {
		for _, id := range officers {
			name := receiver.Names.Officer(id) + " (" + receiver.Title() + ")"
			next.Names.Officers[district+":"+id] = organisation.Person{Name: name}
		}
	}
	return &next
}

func (d *District) tr(msg i18n.Msg, args ...any) string { return msg.In(d.Lang, args...) }

// Title returns the title of the district.
func (d *District) Title() string { return d.Names.District.In(d.Lang) }

// Calendar returns the district's latest calendar.
func (d *District) Calendar() *calendar.Calendar { return d.ConfigLog.LatestCalendar() }

// Organisation returns the units and officers that the district has now.
func (d *District) Organisation() *organisation.View { return d.ConfigLog.Timeline.Latest() }

// WithSubUnits returns id, followed by the ids of all the units that are now under that unit, at any depth.
func (d *District) WithSubUnits(id string) []string {
	org := d.Organisation()
	ids := []string{id}
	for _, unit := range org.Units() {
		if org.IsAbove(id, unit.ID) {
			ids = append(ids, unit.ID)
		}
	}
	return ids
}

// Unit returns the unit with the given id, or nil if there is none. It also finds dissolved units, and the units of
// districts that were merged into this district.
func (d *District) Unit(id string) *organisation.Unit {
	u := d.ConfigLog.Timeline.Unit(id)
	for i := 0; u == nil && i < len(d.Continued); i++ {
		u = d.Continued[i].Timeline.Unit(id)
	}
	return u
}

// UnitTitle returns the latest title of a current or former unit, or the id if [District.Unit] does not find the unit.
func (d *District) UnitTitle(id string) string {
	if u := d.Unit(id); u != nil {
		return u.Title.In(d.Lang)
	}
	return id
}

// Assignee describes the unit and officer that hold a case, using their current names.
func (d *District) Assignee(h journal.Assignee) view.Assignee {
	return d.assigneeAt(h, d.present())
}

// Document returns the display form of the district: its units, officers, leave and the procedures that it runs. The
// caller fills in some remaining fields, such as [view.District.Planned].
func (d *District) Document(procedures []*source.Summary) view.District {
	org := d.Organisation()
	doc := view.District{
		District:    d.ConfigLog.District,
		Title:       d.Title(),
		Continues:   slices.Clone(org.Continues()),
		ContinuedBy: org.ContinuedBy(),
		Province:    org.Province(),
		ApplyOnline: org.ApplyOnline(),
		Classes:     slices.Clone(org.Classes()),
		Position:    d.ConfigLog.Position,
		Calendar:    d.Calendar().Version(),
		Epochs:      Epochs(d.ConfigLog),
		Zone:        d.Calendar().Zone(),
		Units:       []view.Unit{},
		Leave:       []view.Leave{},
		Names:       map[string]string{},
		Roles:       d.RoleTitles(procedures),
	}

	for _, binding := range org.File(doc.District, nil).Roles {
		doc.Bound = append(doc.Bound, binding.Role)
	}

	if membership := org.Membership(); membership != nil {
		doc.IsMember = true
		for _, unit := range membership.Units {
			doc.StandardUnits = append(doc.StandardUnits, unit.ID)
		}
	}

	for id, person := range d.Names.Officers {
		// An officer may have a login and no name.
		if person.Name != "" {
			doc.Names[id] = d.Names.Label(id)
		}
	}

	for _, u := range org.Units() {
		unit := view.Unit{
			ID:       u.ID,
			Title:    u.Title.In(d.Lang),
			Parent:   OrNull(u.Parent),
			Level:    OrNull(u.Level),
			Division: u.Division,
			Head:     OrNull(u.Head),
			Officers: map[string][]string{},
		}
		for _, officer := range u.Officers {
			unit.Officers[officer.ID] = NonNil(officer.Roles)
		}
		doc.Units = append(doc.Units, unit)
	}

	for _, leave := range org.Leave() {
		doc.Leave = append(doc.Leave, view.Leave{
			Officer:    leave.Officer,
			From:       leave.From,
			To:         leave.To,
			Hours:      slices.Clone(leave.Hours),
			Substitute: leave.Substitute,
		})
	}

	// Add the procedures last, because that marks vacant roles in doc.Units.
	d.addProcedures(&doc, procedures)
	return doc
}

// addProcedures fills in doc.Procedures from the procedures that the district runs. It also marks in doc.Units the
// roles that no officer fills.
//
// Each procedure has a map from its roles to the units that perform them. Procedures with equal maps share a single
// map, to save memory. Otherwise the districts of a province would together hold hundreds of thousands of maps.
func (d *District) addProcedures(doc *view.District, runs []*source.Summary) {
	org := d.Organisation()
	shared := map[string]map[string][]string{}
	doc.Procedures = make([]view.DistrictProcedure, len(runs))

	for i, run := range runs {
		bindings := map[string][]string{}
		var key strings.Builder
		for _, role := range run.Roles {
			bound := NonNil(org.BoundUnits(run.Name, role.Name))
			bindings[role.Name] = bound
			key.WriteString(role.Name + "=" + strings.Join(bound, ",") + " ")
		}
		for _, need := range run.RoleNeeds {
			markVacant(doc, need.Role, need.Staffing.VacantUnits(need.Role, bindings[need.Role], org.Unit))
		}
		if shared[key.String()] == nil {
			shared[key.String()] = bindings
		}

		doc.Procedures[i] = view.DistrictProcedure{
			Procedure:   run.Name,
			Version:     run.Version,
			RulesHash:   run.RulesHash,
			Code:        run.Code,
			Sector:      run.Sector.In(d.Lang),
			Title:       run.Title.In(d.Lang),
			Roles:       shared[key.String()],
			Unverified:  NonNil(run.Legal.Unverified),
			IsForPublic: run.IsReceivedAnywhere,
			IsInternal:  run.IsInternal,
		}
	}
}

// markVacant adds a role to the list of vacant roles of each given unit in doc. It skips a unit that already lists the
// role, because several procedures may share a role.
func markVacant(doc *view.District, role string, units []*organisation.Unit) {
	for _, vacant := range units {
		if unit := doc.Unit(vacant.ID); !slices.Contains(unit.Vacant, role) {
			unit.Vacant = append(unit.Vacant, role)
		}
	}
}

// RoleTitles returns the display titles of the district's roles, keyed by role name. It covers the roles declared by
// the given procedures, and common roles such as administrator that have a built-in title.
func (d *District) RoleTitles(runs []*source.Summary) map[string]string {
	org := d.Organisation()
	names := []string{organisation.ListReader, organisation.Auditor, organisation.Administrator}
	for _, binding := range Deref(org.Membership()).Roles {
		names = append(names, binding.Role)
	}
	for _, unit := range org.Units() {
		for _, officer := range unit.Officers {
			names = append(names, officer.Roles...)
		}
	}

	// Start with the built-in titles, so that a common role has a title even if no current procedure declares it.
	titles := map[string]string{}
	for _, name := range names {
		if title := procedure.Keyword(name); title.EN != name {
			titles[name] = title.In(d.Lang)
		}
	}

	ranks := map[string]int{}
	for name := range titles {
		ranks[name] = builtInTitle
	}
	for _, m := range runs {
		for _, role := range m.Roles {
			if rank := titleRank(m, role); rank >= ranks[role.Name] {
				titles[role.Name], ranks[role.Name] = role.Title.In(d.Lang), rank
			}
		}
	}
	return titles
}

// Procedures may give one role different titles. These constants rank the titles, from the worst name for the role in a
// whole district to the best.
const (
	untranslatedTitle = iota // in Vietnamese only, such as the words of one step of an imported annex
	builtInTitle
	ownTitle
)

func titleRank(m *source.Summary, role procedure.Named) int {
	switch {
	case role.Title.EN == role.Title.VI && m.Title.HasVietnamese():
		return untranslatedTitle
	case role.Title.Equal(procedure.Keyword(role.Name)):
		return builtInTitle
	}
	return ownTitle
}
