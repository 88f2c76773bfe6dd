package presenter

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/indicator"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// RegisterHistory describes the changes of the district's register. runs are the procedures that
// it runs now, and elsewhere the titles of what [Elsewhere] returns for the changes.
func (d *District) RegisterHistory(changes []register.Change, runs []*procedure.Machine, elsewhere map[string]string) (view.RegisterHistory, error) {
	doc := view.RegisterHistory{District: d.Register.District, Title: d.Title(), Changes: []view.RegisterChange{}, Zone: d.Calendar().Zone()}
	describer, err := d.newChangeDescriber(changes, runs, elsewhere)
	if err != nil {
		return doc, err
	}
	versions := map[string]string{} // the calendar and the framework in force, by kind
	for i := range changes {
		ch := &changes[i]
		x := view.RegisterChange{
			Position: ch.Position, At: ch.At, By: ch.By, ByName: d.NameAt(ch.By, ch.At),
			Kind: ch.Kind, Key: ch.Key, Before: rawJSON(ch.Before), After: rawJSON(ch.Body),
		}
		if ch.Kind == register.CalendarKind || ch.Kind == register.FrameworkKind {
			after, _ := json.Marshal(ch.Key) // cannot fail for a string
			x.Before, x.After = rawJSON(versions[ch.Kind]), after
			versions[ch.Kind] = string(after)
		}
		if x.Message, err = describer.describe(ch); err != nil {
			return doc, err
		}
		x.Lines = describer.lines(ch, x.Message)
		doc.Changes = append(doc.Changes, x)
	}
	return doc, nil
}

// Elsewhere returns the other districts that changes name, and all units that they bind.
func Elsewhere(changes []register.Change) (districts, units []string, err error) {
	for _, ch := range changes {
		switch organisation.Kind(ch.Kind) {
		case organisation.ContinuesFact, organisation.ContinuedByFact, organisation.AnswersFact:
			districts = append(districts, ch.Key)
		case organisation.BindingFact:
			bound, err := organisation.ParseBody[[]string](cmp.Or(ch.Body, "null"))
			if err != nil {
				return nil, nil, err
			}
			units = append(units, bound...)
		}
	}
	return districts, units, nil
}

// rawJSON returns body as JSON, or null if it is empty.
func rawJSON(body string) json.RawMessage {
	if body == "" {
		return nil
	}
	return json.RawMessage(body)
}

// changeDescriber describes register changes as "subject: new value; before: old value". It
// must be given the changes in order.
type changeDescriber struct {
	view.Printer
	units             map[string]string // each unit's first title, updated as changes are described
	roles, procedures map[string]string // current titles
	limits            map[string]string // titles by "procedure/limit"
	district          *District
	at                time.Time                     // of the change that is being described
	names             map[int64]register.NameChange // by position
	calendarParts     []string                      // of the last change of the calendar
	addition          string                        // the last message without its closing "before: none", or "" if it ends otherwise
	zone              calendar.Zone
}

// officer returns the name that an officer had once the current change was in force.
func (r *changeDescriber) officer(id string) string {
	return r.district.OfficerAt(id, r.at.Add(calendar.Tick))
}

func (d *District) newChangeDescriber(changes []register.Change, runs []*procedure.Machine, elsewhere map[string]string) (*changeDescriber, error) {
	r := &changeDescriber{
		Printer: view.Printer{Lang: d.Lang}, district: d, zone: d.Calendar().Zone(),
		units: elsewhere, roles: d.RoleTitles(runs), procedures: map[string]string{}, limits: map[string]string{},
	}
	records := make([]register.Record, len(changes))
	for i := range changes {
		records[i] = changes[i].Record
	}
	r.names = register.NameChanges(records)
	for _, m := range runs {
		r.procedures[m.Name] = m.Title.In(d.Lang)
		for _, s := range m.States {
			r.limits[m.Name+"/"+s.Name] = s.Title.In(d.Lang)
		}
		for i := range m.Clocks {
			r.limits[m.Name+"/"+m.Clocks[i].Name] = m.Clocks[i].Title.In(d.Lang)
		}
	}
	for _, ch := range changes {
		if ch.Kind != string(organisation.UnitFact) || ch.Body == "" || r.units[ch.Key] != "" {
			continue
		}
		u, err := organisation.ParseBody[organisation.Unit](ch.Body)
		if err != nil {
			return nil, err
		}
		r.units[ch.Key] = u.Title.In(d.Lang)
	}
	return r, nil
}

func (r *changeDescriber) describe(ch *register.Change) (string, error) {
	r.at = ch.At
	r.addition = ""
	switch ch.Kind {
	case register.NamesKind:
		return r.names[ch.Position].Text().In(r.Lang), nil
	case register.CalendarKind:
		return describeAs(ch, r.calendar)
	case register.FrameworkKind:
		return describeAs(ch, r.indicators)
	case register.EpochKind:
		return describeAs(ch, func(_ string, _, e *register.Epoch) string {
			return view.Epoch{Cause: string(e.Cause), Since: e.Since, At: ch.At, LastNumber: e.LastNumber, Zone: r.zone}.Message().In(r.Lang)
		})
	case register.ApprovalKind:
		return r.Say("database approved: messages are sent and tokens are accepted again"), nil
	case register.ListKind:
		return describeAs(ch, func(_ string, old, l *register.List) string {
			text := r.Say("list of %s of %s, %q, cases: %d; digest %.12s",
				l.System, r.zone.FormatDate(l.Day), l.File, l.Cases, l.Digest)
			return text + textIf(old != nil, r.Say("; replaces %.12s", deref(old).Digest))
		})
	case register.ListErasureKind:
		return r.Say("applicant's name and telephone erased from the external case ") + ch.Key, nil
	case register.ListReminderKind:
		return r.Say("reminder about the external case ") + ch.Key, nil
	case register.TokenKind, register.InvitationKind:
		return describeAs(ch, func(id string, _, c *register.Credential) string {
			what := r.Say("token ") + id
			if ch.Kind == register.InvitationKind {
				what = r.Say("link to set a password")
			}
			whom := r.officer(c.Officer)
			if s := new(view.Service); json.Unmarshal(c.Service, s) == nil {
				whom = r.Say("the service ") + s.Name + " (" + s.Describe(r.Lang) + ")"
			}
			return r.Say("%s issued for %s, until %s", what, whom, view.FormatTime(c.Until, r.zone))
		})
	case register.RevisionKind:
		return r.Say("the district's file, revision ") + ch.Body, nil
	case register.WebhookKind:
		return describeAs(ch, func(id string, _, w *register.Webhook) string {
			if w.IsRemoved {
				return r.Say("webhook %s to %s removed", id, w.Host)
			}
			if w.IsChanged {
				return r.Say("webhook %s changed: the entries of cases are posted to %s", id, w.Host)
			}
			return r.Say("webhook %s added: the entries of cases are posted to %s", id, w.Host)
		})
	case register.OverridesKind:
		return r.Say("the description of the calendar was updated; working days and hours stay the same"), nil
	case register.TitleKind:
		return describeAs(ch, func(_ string, _, title *i18n.Text) string {
			return r.Say("the district's title") + ": " + title.In(r.Lang)
		})
	case register.WithdrawalKind:
		return describeAs(ch, func(_ string, _, w *register.Withdrawal) string {
			if w.IsLifted {
				return r.Say("version %d of «%s» may be used again", w.Version, w.Procedure)
			}
			return r.Say("version %d of «%s» is withdrawn from all districts", w.Version, w.Procedure)
		})
	case register.ScheduleKind:
		return describeAs(ch, r.schedule)
	case register.OmissionKind:
		return describeAs(ch, func(_ string, _, o *register.Omission) string {
			file := r.Say("their file scheduled for ") + r.zone.FormatDate(o.On)
			if len(o.Conflicts) == 0 {
				return file + r.Say(" was discarded without being recorded")
			}
			return file + r.Say(" did not overwrite other changes to ") + i18n.Join(o.Conflicts, ", ").In(r.Lang)
		})
	case register.GapKind:
		return describeAs(ch, func(_ string, _, gap *register.Gap) string {
			return r.Say("clock confirmed: from %s to %s",
				view.FormatTime(gap.From, r.zone), view.FormatTime(gap.To, r.zone))
		})
	}
	switch organisation.Kind(ch.Kind) {
	case organisation.UnitFact:
		return describeAs(ch, r.unit)
	case organisation.CodeFact:
		return describeAs(ch, func(_ string, old, now *string) string {
			return r.nowAndBefore(r.Say("office code"), deref(old), deref(now))
		})
	case organisation.ProvinceFact:
		return describeAs(ch, func(_ string, old, now *string) string {
			return r.nowAndBefore(r.Say("province whose desks receive for each other"), deref(old), deref(now))
		})
	case organisation.AnswersFact:
		if ch.Body == "" {
			return r.Say("no longer accepts requests for opinions from %s", titleOf(r.units, ch.Key)), nil
		}
		return r.Say("accepts requests for opinions from %s", titleOf(r.units, ch.Key)), nil
	case organisation.LeaveFact:
		return describeAs(ch, r.leave)
	case organisation.BindingFact:
		return describeAs(ch, func(key string, old, now *[]string) string {
			return r.nowAndBefore(r.role(key), r.titleList(old, r.units), r.titleList(now, r.units))
		})
	case organisation.ProcedureFact:
		return describeAs(ch, func(key string, old, now *int) string {
			return r.nowAndBefore(r.Say("procedure ")+titleOf(r.procedures, key), r.version(old), r.version(now))
		})
	case organisation.AdoptionFact:
		return describeAs(ch, r.adoption)
	case organisation.TighteningFact:
		return describeAs(ch, r.tightening)
	case organisation.ContinuesFact:
		return r.Say("continues ") + titleOf(r.units, ch.Key), nil
	case organisation.ContinuedByFact:
		return r.Say("part of ") + titleOf(r.units, ch.Key) + textIf(ch.Body == "", r.Say(": removed")), nil
	}
	return "", fmt.Errorf("record %d is of an unknown kind %q", ch.Position, ch.Kind)
}

// lines returns the [view.RegisterChange.Lines] of the change that was described last.
func (r *changeDescriber) lines(ch *register.Change, message string) (lines []string) {
	switch {
	case ch.Kind == register.CalendarKind && ch.Before != "":
		return r.calendarParts
	case ch.Kind == register.NamesKind:
		named := func(ids []string) []string { // with the id, since the name is in question
			return mapSlice(ids, func(id string) string { return r.officer(id) + textIf(r.officer(id) != id, " ("+id+")") })
		}
		names := r.names[ch.Position]
		message = register.NameChange{Replaced: named(names.Replaced), Erased: names.Erased}.Text().In(r.Lang)
	}
	if message != "" {
		lines = append(lines, cmp.Or(r.addition, message))
	}
	return lines
}

// describeAs decodes the old and new values of a record as T, nil where absent, and describes
// them.
func describeAs[T any](ch *register.Change, describe func(key string, old, now *T) string) (string, error) {
	var both [2]*T
	for i, body := range [...]string{ch.Before, ch.Body} {
		if body == "" {
			continue
		}
		both[i] = new(T)
		if err := json.Unmarshal([]byte(body), both[i]); err != nil {
			return "", fmt.Errorf("record %d: %w", ch.Position, err)
		}
	}
	return describe(ch.Key, both[0], both[1]), nil
}

// nowAndBefore describes a change of value. An empty string means no value.
func (r *changeDescriber) nowAndBefore(what, old, now string) string {
	if old == "" {
		return r.added(what + ": " + now)
	}

	r.addition = ""
	was := r.Say("; before: ") + old
	if now == "" {
		return what + r.Say(": removed") + was
	}
	return what + ": " + now + was
}

// added completes the description of something that had no value before.
func (r *changeDescriber) added(text string) string {
	r.addition = text
	return text + r.Say("; before: none")
}

// titleList lists the titles of names, or returns "" for nil.
func (r *changeDescriber) titleList(names *[]string, titles map[string]string) string {
	if names == nil {
		return ""
	}
	return cmp.Or(joinMapped(*names, ", ", func(name string) string { return titleOf(titles, name) }), r.Say("value::none"))
}

// role describes the key of a binding: "role" or "procedure/role".
func (r *changeDescriber) role(key string) string {
	procedure, role, ok := strings.Cut(key, "/")
	if !ok {
		return r.Say("role ") + titleOf(r.roles, key)
	}
	return r.Say("role ") + titleOf(r.roles, role) + r.Say(" of ") + titleOf(r.procedures, procedure)
}

func (r *changeDescriber) version(n *int) string {
	if n == nil {
		return ""
	}
	return r.Say("version ") + fmt.Sprint(*n)
}

func (r *changeDescriber) adoption(key string, _, a *organisation.Adoption) string {
	what := r.Say("procedure ") + titleOf(r.procedures, key)
	if a.Calendar != nil {
		what = a.Calendar.Title.In(r.Lang) + r.Say(", edition ") + a.Calendar.Edition
	}
	return what + r.Say(": follows the catalogue, and no longer the district's file") +
		textIf(a.IsCommon, r.Say("; decided by an administrator of all districts"))
}

func (r *changeDescriber) tightening(key string, old, now *[]organisation.TightenedLimit) string {
	limits := func(items *[]organisation.TightenedLimit) string {
		if items == nil {
			return r.Say("as in the procedure")
		}
		return describeLimits(*items, r.Lang)
	}
	procedure, name, _ := strings.Cut(key, "/")
	return r.nowAndBefore(r.Say("limit «")+cmp.Or(r.limits[key], name)+
		r.Say("» of ")+titleOf(r.procedures, procedure), limits(old), limits(now))
}

func (r *changeDescriber) leave(_ string, old, now *organisation.Leave) string {
	when := func(l *organisation.Leave) string { return r.dateRange(l.From, l.To) + view.FormatSpans(l.Hours) }
	substitute := func(l *organisation.Leave) string {
		return textIf(l.Substitute != "", ", "+r.officer(l.Substitute)+r.Say(" substitutes"))
	}
	switch {
	case old == nil:
		return r.added(r.Say("leave of %s %s added%s", r.officer(now.Officer), when(now), substitute(now)))
	case now == nil:
		return r.Say("leave of %s %s%s: removed", r.officer(old.Officer), when(old), substitute(old))
	}
	return r.nowAndBefore(r.Say("leave of %s", r.officer(now.Officer)), when(old)+substitute(old), when(now)+substitute(now))
}

// dateRange formats an inclusive range of dates.
func (r *changeDescriber) dateRange(from, to calendar.Date) string {
	first, last := startInUTC(from), startInUTC(to)
	full := r.Say("date_layout::2 January 2006")
	layout := "2" // of the first date, without what it shares with the last
	switch {
	case from == to:
		return r.Say("dates::on %s", last.Format(full))
	case first.Year() != last.Year():
		layout = full
	case first.Month() != last.Month():
		layout = r.Say("date_layout::2 January")
	}
	return r.Say("dates::from %s to %s", first.Format(layout), last.Format(full))
}

// startInUTC returns a date as a time, so that a layout can format it.
func startInUTC(d calendar.Date) time.Time {
	year, month, day := d.Civil()
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
}

// unit describes each change to a unit.
func (r *changeDescriber) unit(id string, old, now *organisation.Unit) string {
	if now == nil {
		return r.Say("existing::unit ") + titleOf(r.units, id) + r.Say(" dissolved")
	}
	title := now.Title.In(r.Lang)
	if old == nil {
		r.units[id] = title
		var parts []string
		if now.Head != "" {
			parts = append(parts, r.Say("head ")+r.officer(now.Head))
		}
		if len(now.Succeeds) > 0 {
			parts = append(parts, r.Say("succeeds ")+r.titleList(&now.Succeeds, r.units))
		}
		for _, o := range now.Officers {
			parts = append(parts, r.officer(o.ID)+" ("+r.titleList(&o.Roles, r.roles)+")")
		}
		return r.added(r.Say("unit %s added", title) + textIf(len(parts) > 0, ": "+strings.Join(parts, ", ")))
	}
	var parts []string
	differs := func(msg i18n.Msg, was, is string) {
		if was != is {
			parts = append(parts, r.nowAndBefore(r.Say(msg), was, is))
		}
	}
	differs("title", old.Title.In(r.Lang), title)
	differs("part of", textIf(old.Parent != "", titleOf(r.units, old.Parent)),
		textIf(now.Parent != "", titleOf(r.units, now.Parent)))
	differs("level", old.Level, now.Level)
	differs("division", old.Division, now.Division)
	differs("head", r.officer(old.Head), r.officer(now.Head))
	differs("telephone", old.Phone, now.Phone)
	differs("address", old.Address, now.Address)
	differs("succeeds", r.titleList(&old.Succeeds, r.units), r.titleList(&now.Succeeds, r.units))
	if staff := r.officers(old.Officers, now.Officers); len(staff) > 0 {
		parts = append(parts, staff...)
		r.addition = ""
	}
	what := titleOf(r.units, id)
	r.units[id] = title
	if len(parts) == 0 { // only the other language or an ordering changed
		return what + r.Say(": wording changed")
	}
	if r.addition != "" { // so far it is only the last part
		earlier := slices.Clone(parts[:len(parts)-1])
		r.addition = what + ": " + strings.Join(append(earlier, r.addition), "; ")
	}
	return what + ": " + strings.Join(parts, "; ")
}

// officers describes who joined, who left and whose roles changed.
func (r *changeDescriber) officers(old, now []organisation.Officer) (parts []string) {
	find := func(list []organisation.Officer, id string) *organisation.Officer {
		if i := slices.IndexFunc(list, func(o organisation.Officer) bool { return o.ID == id }); i >= 0 {
			return &list[i]
		}
		return nil
	}
	for _, o := range now {
		switch was := find(old, o.ID); {
		case was == nil:
			parts = append(parts, r.Say("%s (%s) added", r.officer(o.ID), r.titleList(&o.Roles, r.roles)))
		case !slices.Equal(was.Roles, o.Roles):
			parts = append(parts, r.nowAndBefore(r.Say("roles of ")+r.officer(o.ID),
				r.titleList(&was.Roles, r.roles), r.titleList(&o.Roles, r.roles)))
		}
	}
	for _, o := range old {
		if find(now, o.ID) == nil {
			parts = append(parts, r.officer(o.ID)+r.Say(" left; before: ")+r.titleList(&o.Roles, r.roles))
		}
	}
	return parts
}

func (r *changeDescriber) indicators(_ string, old, now *indicator.Data) string {
	edition := func(d *indicator.Data) string {
		if d == nil {
			return ""
		}
		return d.Title.In(r.Lang) + r.Say(", edition ") + d.Edition
	}
	return r.nowAndBefore(r.Say("indicators"), edition(old), edition(now))
}

// calendar describes changes of edition, hours and closures.
func (r *changeDescriber) calendar(_ string, old, now *calendar.Data) string {
	edition := func(d *calendar.Data) string { return d.Title.In(r.Lang) + r.Say(", edition ") + d.Edition }
	what := r.Say("calendar")
	if old == nil {
		return r.nowAndBefore(what, "", edition(now))
	}
	var parts []string
	if edition(old) != edition(now) {
		parts = append(parts, edition(now)+r.Say("; before: ")+edition(old))
	}
	if was, is := r.hours(old.Sessions), r.hours(now.Sessions); was != is {
		parts = append(parts, r.nowAndBefore(r.Say("hours"), was, is))
	}
	if was, is := r.hours(old.Counter), r.hours(now.Counter); was != is {
		parts = append(parts, r.nowAndBefore(r.Say("counter hours"), was, is))
	}
	parts = append(parts, r.closures(r.Say("closed "), closuresNotIn(now.Closures, old.Closures))...)
	reopened := slices.DeleteFunc(closuresNotIn(old.Closures, now.Closures), func(c calendar.Closure) bool {
		return slices.ContainsFunc(now.Closures, func(x calendar.Closure) bool { return x.Date == c.Date && len(x.Hours) == 0 })
	})
	parts = append(parts, r.closures(r.Say("no longer closed "), reopened)...)
	for _, w := range workedNotIn(now.Worked, old.Worked) {
		parts = append(parts, r.Say("worked by swap ")+r.dateRange(w.Date, w.Date))
	}
	for _, w := range workedNotIn(old.Worked, now.Worked) {
		parts = append(parts, r.Say("no longer worked ")+r.dateRange(w.Date, w.Date))
	}
	for _, year := range old.Provisional {
		if !slices.Contains(now.Provisional, year) {
			parts = append(parts, r.Say("the days off of %d are no longer provisional", year))
		}
	}
	for _, year := range now.Provisional {
		if !slices.Contains(old.Provisional, year) && year <= old.To.Year() {
			parts = append(parts, r.Say("the days off of %d are provisional again", year))
		}
	}
	if len(parts) == 0 {
		parts = append(parts, r.Say("corrected, with the same closures"))
	}
	r.calendarParts = parts
	return what + ": " + strings.Join(parts, "; ")
}

// closures describes each run of days that are closed alike.
func (r *changeDescriber) closures(what string, list []calendar.Closure) (parts []string) {
	for len(list) > 0 {
		c, n := list[0], 1
		for n < len(list) && list[n].Date == c.Date+calendar.Date(n) && list[n].Title == c.Title && slices.Equal(list[n].Hours, c.Hours) {
			n++
		}
		parts = append(parts, what+r.dateRange(c.Date, list[n-1].Date)+view.FormatSpans(c.Hours)+textIf(!c.Title.IsZero(), " ("+c.Title.In(r.Lang)+")"))
		list = list[n:]
	}
	return parts
}

func (r *changeDescriber) hours(sessions []calendar.Sessions) string {
	return joinMapped(sessions, "; ", func(s calendar.Sessions) string {
		season := s.Season.String()
		return s.Days.String() + view.FormatSpans(s.Hours) + textIf(season != "", " ("+season+")")
	})
}

// closuresNotIn returns the closures that others lacks.
func closuresNotIn(closures, others []calendar.Closure) []calendar.Closure {
	return slices.DeleteFunc(slices.Clone(closures), func(c calendar.Closure) bool {
		return slices.ContainsFunc(others, func(o calendar.Closure) bool {
			return o.Date == c.Date && (o.Title.VI == c.Title.VI || o.Title.EN == c.Title.EN) && slices.Equal(o.Hours, c.Hours)
		})
	})
}

// workedNotIn returns the worked days that others lacks.
func workedNotIn(worked, others []calendar.WorkedDay) []calendar.WorkedDay {
	return slices.DeleteFunc(slices.Clone(worked), func(w calendar.WorkedDay) bool {
		return slices.ContainsFunc(others, func(o calendar.WorkedDay) bool { return o.Date == w.Date })
	})
}

// Renamed describes how the title of a district and the details of some officers differ. It
// spells out no login or address.
func Renamed(before, after *Names, officers []string) (changes []i18n.Text) {
	if before.District != after.District {
		changes = append(changes, i18n.T("title: %v; before: %v", after.District, before.District))
	}
	for _, id := range officers {
		old, now := before.Officers[id], after.Officers[id]
		if old.Name != now.Name {
			changes = append(changes, i18n.T("name: %s; before: %s", after.Officer(id), before.Officer(id)))
		}
		if old.Login != now.Login {
			changes = append(changes, i18n.T("login changed for %s", after.Officer(id)))
		}
		if old.ListedAs != now.ListedAs {
			changes = append(changes, i18n.T("name of %s in lists: «%s»", after.Officer(id), now.ListedAs))
		}
		if old.Email != now.Email {
			changes = append(changes, i18n.T("e-mail changed for %s", after.Officer(id)))
		}
	}
	return changes
}

// schedule describes a record of scheduled changes, by their dates.
func (r *changeDescriber) schedule(_ string, _, changes *register.Schedule) string {
	var parts []string
	for _, key := range slices.Sorted(maps.Keys(*changes)) {
		_, id, _ := strings.Cut(key, "/")
		on := r.zone.FormatDate(register.PlanDate(id))
		part := r.Say("a change is scheduled for %s", on)
		if (*changes)[key].Digest == "" {
			part = r.Say("the change for %s is no longer pending", on)
		}
		if !slices.Contains(parts, part) {
			parts = append(parts, part)
		}
	}
	return strings.Join(parts, "; ")
}
