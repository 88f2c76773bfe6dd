package presenter

import (
	"cmp"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/register"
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
	Histories map[string]register.NameHistory
}

// Officer returns the latest name of an officer, or their id if they have none.
func (n *Names) Officer(id string) string { return cmp.Or(n.Officers[id].Name, id) }

// District is what documents in one language need to know of a district.
type District struct {
	Lang     i18n.Lang
	Register *register.State
	// Continued are the registers of the districts that this one continues.
	Continued []*register.State
	Names     *Names
	// Receiver is set by [District.WithReceiver].
	Receiver *District
	// TitleOf returns the title of any district. It may be nil, and other districts are then shown by id.
	TitleOf func(district string) i18n.Text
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
	lineage := append([]string{receiver.Register.District}, org.Continues()...)
	for _, district := range lineage {
		for _, id := range officers {
			name := receiver.Names.Officer(id) + " (" + receiver.Title() + ")"
			next.Names.Officers[district+":"+id] = organisation.Person{Name: name}
		}
	}
	return &next
}

func (d *District) say(msg i18n.Msg, args ...any) string { return msg.In(d.Lang, args...) }

// Title returns the title of the district.
func (d *District) Title() string { return d.Names.District.In(d.Lang) }

// Calendar returns the calendar that is in force.
func (d *District) Calendar() *calendar.Calendar { return d.Register.LatestCalendar() }

// Organisation returns the units and officers that the district has now.
func (d *District) Organisation() *organisation.View { return d.Register.Timeline.Latest() }

// Unit returns a current or former unit of the lineage, or nil.
func (d *District) Unit(id string) *organisation.Unit {
	u := d.Register.Timeline.Unit(id)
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

// Holder describes a holder by the present names.
func (d *District) Holder(h casefile.Holder) view.Holder {
	return d.holderAt(h, d.present())
}

// Document describes the district with the procedures that it runs. It leaves some fields, such as Planned and
// Elsewhere, to the caller.
func (d *District) Document(runs []*procedure.Machine) view.District {
	org := d.Organisation()
	doc := view.District{
		District:    d.Register.District,
		Title:       d.Title(),
		Continues:   slices.Clone(org.Continues()),
		ContinuedBy: org.ContinuedBy(),
		Province:    org.Province(),
		ApplyOnline: org.ApplyOnline(),
		Classes:     slices.Clone(org.Classes()),
		Position:    d.Register.Position,
		Calendar:    d.Calendar().Version(),
		Epochs:      Epochs(d.Register),
		Zone:        d.Calendar().Zone(),
		Units:       []view.Unit{},
		Leave:       []view.Leave{},
		Names:       map[string]string{},
		Roles:       d.RoleTitles(runs),
		Procedures:  []view.DistrictProcedure{},
	}

	for _, binding := range org.File(doc.District, nil).Roles {
		doc.Bound = append(doc.Bound, binding.Role)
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
	for _, machine := range runs {
		d.addProcedure(&doc, machine)
	}
	return doc
}

// addProcedure adds a procedure to the document of the district, and marks the units in which its roles are vacant.
func (d *District) addProcedure(doc *view.District, m *procedure.Machine) {
	org := d.Organisation()
	run := view.DistrictProcedure{
		Procedure:  m.Name,
		Version:    m.Version,
		RulesHash:  m.RulesHash,
		Title:      m.Title.In(d.Lang),
		Roles:      map[string][]string{},
		Allowances: Allowances(m, register.Tightened(org, m.Name), d.Lang),
		Unverified: nonNil(m.Legal.Unverified),
	}

	for _, role := range m.Roles {
		bound := nonNil(org.BoundUnits(m.Name, role.Name))
		run.Roles[role.Name] = bound
		for _, vacant := range source.VacantUnits(m, role.Name, bound, org.Unit) {
			// Several procedures may share a role, and a unit lists it once.
			if unit := doc.Unit(vacant.ID); !slices.Contains(unit.Vacant, role.Name) {
				unit.Vacant = append(unit.Vacant, role.Name)
			}
		}
	}
	doc.Procedures = append(doc.Procedures, run)
}

// RoleTitles returns the titles of all roles in a district that runs these procedures.
func (d *District) RoleTitles(runs []*procedure.Machine) map[string]string {
	titles := map[string]string{
		organisation.ListReader:    view.Keyword(organisation.ListReader).In(d.Lang),
		organisation.Auditor:       view.Keyword(organisation.Auditor).In(d.Lang),
		organisation.Administrator: view.Keyword(organisation.Administrator).In(d.Lang),
	}

	for _, m := range runs {
		for _, role := range m.Roles {
			titles[role.Name] = role.Title.In(d.Lang)
		}
	}
	return titles
}

// Allowances describes the limits of a procedure that a district has tightened: those of
// clocks, then those of states.
func Allowances(
	m *procedure.Machine, tightened map[string][]organisation.TightenedLimit, lang i18n.Lang,
) view.Allowances {
	doc := view.Allowances{Within: map[string][]string{}, WithinTitles: map[string]string{}}
	add := func(name string, title i18n.Text) {
		limits := tightened[name]
		if limits == nil { // the district has not shortened this limit
			return
		}

		// A clock or state may have alternative limits. When is the condition that chooses one, or "" if it has none.
		doc.Within[name] = mapSlice(limits, func(l organisation.TightenedLimit) string {
			return textIf(l.When != "", l.When+": ") + l.Limit.String()
		})
		doc.WithinTitles[name] = title.In(lang)
		doc.Tightened = append(doc.Tightened, "«"+title.In(lang)+"»: "+describeLimits(limits, lang))
	}

	for _, clock := range m.Timers {
		add(clock.Name, clock.Title)
	}
	for _, state := range m.States {
		add(state.Name, state.Title)
	}
	return doc
}

// Tightened returns the limits of [Allowances] in words, without their conditions, by
// the name of their clock or state. It is nil if there are none.
func Tightened(
	m *procedure.Machine, tightened map[string][]organisation.TightenedLimit, lang i18n.Lang,
) map[string][]string {
	var words map[string][]string
	add := func(name string) {
		for _, l := range tightened[name] {
			if words == nil {
				words = map[string][]string{}
			}
			words[name] = append(words[name], l.Limit.Text().In(lang))
		}
	}

	// Going by the procedure, and not by the map, leaves out any name that this version does not have.
	for _, clock := range m.Timers {
		add(clock.Name)
	}
	for _, state := range m.States {
		add(state.Name)
	}
	return words
}

func describeLimits(limits []organisation.TightenedLimit, lang i18n.Lang) string {
	return joinMapped(limits, "; ", func(l organisation.TightenedLimit) string {
		return textIf(l.When != "", l.When+": ") + l.Limit.Text().In(lang)
	})
}
