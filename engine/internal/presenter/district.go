package presenter

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// Names are the display names of a district and its officers. They are stored outside the
// register, whose hashed records hold only ids, so that they can be erased. An officer who
// has left keeps their name until then, because old cases refer to them.
type Names struct {
	// District is the district's title, or its id if it has none.
	District i18n.Text
	// Officers are the officers who have a name or a login, by id.
	Officers map[string]organisation.Person
	// Histories has the earlier names too, by id. An officer who is missing here has the same name at all times.
	Histories map[string]configlog.NameHistory
}

// Officer returns the latest name of an officer, or their id if they have none.
func (n *Names) Officer(id string) string { return cmp.Or(n.Officers[id].Name, id) }

// District is what documents in one language need to know of a district.
type District struct {
	Lang      i18n.Lang
	ConfigLog *configlog.State
	// Continued are the registers of the districts that this one continues.
	Continued []*configlog.State
	Names     *Names
	// Receiver is set by [District.WithReceiver].
	Receiver *District
	// TitleOf returns the title of any district. It may be nil, and other districts are then shown by id.
	TitleOf func(district string) i18n.Text
	// UnitTitleOf returns the title that a unit of any district had at a given time. It may be nil, and the units of
	// other districts are then shown by id.
	UnitTitleOf func(district, unit string, at time.Time) i18n.Text
}

// WithReceiver returns a copy of d for the cases that the desk of another district took in. The copy also names the
// officers of that district, who appear in the journal as "district:id".
func (d *District) WithReceiver(receiver *District) *District {
	next := *d
	next.Receiver = receiver
	next.Names = &Names{
		District:  d.Names.District,
		Officers:  map[string]organisation.Person{},
		Histories: d.Names.Histories,
	}
	maps.Copy(next.Names.Officers, d.Names.Officers)

	// The serving officers include those without a name, and the names include those who have left. A journal names an
	// officer with the district of that time, which may be one that the receiver has continued since.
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

// Calendar returns the calendar that is in force.
func (d *District) Calendar() *calendar.Calendar { return d.ConfigLog.LatestCalendar() }

// Organisation returns the units and officers that the district has now.
func (d *District) Organisation() *organisation.View { return d.ConfigLog.Timeline.Latest() }

// Unit returns a current or former unit of the lineage, or nil.
func (d *District) Unit(id string) *organisation.Unit {
	u := d.ConfigLog.Timeline.Unit(id)
	for i := 0; u == nil && i < len(d.Continued); i++ {
		u = d.Continued[i].Timeline.Unit(id)
	}
	return u
}

// UnitTitle returns the latest title of a unit, or its id if the lineage never had it.
func (d *District) UnitTitle(id string) string {
	if u := d.Unit(id); u != nil {
		return u.Title.In(d.Lang)
	}
	return id
}

// Assignee describes a holder by the present names.
func (d *District) Assignee(h journal.Assignee) view.Assignee {
	return d.assigneeAt(h, d.present())
}

// Document describes the district with the procedures that it runs. It leaves some fields, such as Planned and
// Elsewhere, to the caller.
func (d *District) Document(runs []*source.Summary) view.District {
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
		Roles:       d.RoleTitles(runs),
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
			doc.Names[id] = person.Name
		}
	}

	for _, u := range org.Units() {
		unit := view.Unit{
			ID:       u.ID,
			Title:    u.Title.In(d.Lang),
			Parent:   orNull(u.Parent),
			Level:    orNull(u.Level),
			Division: u.Division,
			Head:     orNull(u.Head),
			Officers: map[string][]string{},
		}
		for _, officer := range u.Officers {
			unit.Officers[officer.ID] = nonNil(officer.Roles)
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

	// The procedures come last, because they mark vacant roles in doc.Units.
	d.addProcedures(&doc, runs)
	return doc
}

// addProcedures adds procedures to the document of the district. Those with the same bindings share one map, because
// a province's wards would otherwise keep hundreds of thousands.
func (d *District) addProcedures(doc *view.District, runs []*source.Summary) {
	org := d.Organisation()
	shared := map[string]map[string][]string{}
	doc.Procedures = make([]view.DistrictProcedure, len(runs))

	for i, run := range runs {
		bindings := map[string][]string{}
		var key strings.Builder
		for _, role := range run.Roles {
			bound := nonNil(org.BoundUnits(run.Name, role.Name))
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
			Unverified:  nonNil(run.Legal.Unverified),
			IsForPublic: run.IsReceivedAnywhere,
		}
	}
}

// markVacant notes that a role is vacant in some units. Several procedures may share a role, and a unit lists it once.
func markVacant(doc *view.District, role string, units []*organisation.Unit) {
	for _, vacant := range units {
		if unit := doc.Unit(vacant.ID); !slices.Contains(unit.Vacant, role) {
			unit.Vacant = append(unit.Vacant, role)
		}
	}
}

// RoleTitles returns the titles of all roles in a district that runs these procedures.
func (d *District) RoleTitles(runs []*source.Summary) map[string]string {
	org := d.Organisation()
	names := []string{organisation.ListReader, organisation.Auditor, organisation.Administrator}
	for _, binding := range deref(org.Membership()).Roles {
		names = append(names, binding.Role)
	}
	for _, unit := range org.Units() {
		for _, officer := range unit.Officers {
			names = append(names, officer.Roles...)
		}
	}

	// A usual role has a title even if no procedure in force declares it.
	titles := map[string]string{}
	for _, name := range names {
		if title := procedure.Keyword(name); title.EN != name {
			titles[name] = title.In(d.Lang)
		}
	}

	for _, m := range runs {
		for _, role := range m.Roles {
			titles[role.Name] = role.Title.In(d.Lang)
		}
	}
	return titles
}

func describeLimits(limits []organisation.TightenedLimit, lang i18n.Lang) string {
	return joinMapped(limits, "; ", func(l organisation.TightenedLimit) string {
		return textIf(l.When != "", l.When+": ") + l.Limit.Text().In(lang)
	})
}
