package presenter

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/admin/adminview"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/indicator"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// ConfigLogHistory describes the changes of the district's register. runs supply the titles of roles and procedures, and
// published has those of any other procedure. elsewhere has the titles of the other districts and their units that the
// changes name; see [Elsewhere].
func (d *District) ConfigLogHistory(
	changes []configlog.Change, runs []*source.Summary, published, elsewhere map[string]string,
) (adminview.ConfigLogHistory, error) {
	doc := adminview.ConfigLogHistory{
		District: d.ConfigLog.District,
		Title:    d.Title(),
		Changes:  []adminview.ConfigLogChange{},
		Zone:     d.Calendar().Zone(),
	}

	describer, err := d.newChangeDescriber(changes, runs, published, elsewhere)
	if err != nil {
		return adminview.ConfigLogHistory{}, err
	}

	versions := map[string]string{} // the calendar and the framework in force, by kind
	for i := range changes {
		change := &changes[i]
		row := adminview.ConfigLogChange{
			Position: change.Position,
			At:       change.At,
			By:       change.By,
			ByName:   d.NameAt(change.By, change.At),
			Kind:     change.Kind,
			Key:      change.Key,
			Before:   rawJSON(change.Before),
			After:    rawJSON(change.Body),
		}

		// The body of a calendar or a framework is a large document, so the row shows its version in place of it.
		if change.Kind == configlog.CalendarKind || change.Kind == configlog.IndicatorSetKind {
			version, _ := json.Marshal(change.Key) // cannot fail for a string
			row.Before = rawJSON(versions[change.Kind])
			row.After = version
			versions[change.Kind] = string(version)
		}

		row.Message, err = describer.describe(change)
		if err != nil {
			return adminview.ConfigLogHistory{}, err
		}
		row.Lines = describer.lines(change, row.Message)
		doc.Changes = append(doc.Changes, row)
	}
	return doc, nil
}

// Elsewhere returns the other districts that changes name, and all units that they bind.
func Elsewhere(changes []configlog.Change) (districts, units []string, err error) {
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
		case configlog.AdoptionsKind:
			adoptions, err := organisation.ParseBody[[]configlog.Adoption](cmp.Or(ch.Body, "null"))
			if err != nil {
				return nil, nil, err
			}
			for _, adoption := range adoptions {
				districts = append(districts, adoption.Districts...)
			}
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
	i18n.Printer
	district *District
	zone     calendar.Zone

	units             map[string]string              // each unit's first title, updated as changes are described
	roles, procedures map[string]string              // current titles
	names             map[int64]configlog.NameChange // by position

	// at is the time of the change that is being described.
	at time.Time
	// calendarParts are the parts of the message of the last change of the calendar.
	calendarParts []string
	// addition is the last message without its closing "before: none", or "" if it ends otherwise.
	addition string
}

// officer returns the name that an officer had once the current change was in force.
func (r *changeDescriber) officer(id string) string {
	return r.district.OfficerAt(id, r.at.Add(calendar.Tick))
}

// newChangeDescriber collects the titles and names that the changes refer to. Its arguments are those of
// [District.ConfigLogHistory]. It adds the district's own units to elsewhere, and runs to published.
func (d *District) newChangeDescriber(
	changes []configlog.Change, runs []*source.Summary, published, elsewhere map[string]string,
) (*changeDescriber, error) {
	records := mapSlice(changes, func(change configlog.Change) configlog.Record { return change.Record })
	describer := &changeDescriber{
		Printer:    i18n.Printer{Lang: d.Lang},
		district:   d,
		zone:       d.Calendar().Zone(),
		units:      elsewhere,
		roles:      d.RoleTitles(runs),
		procedures: published,
		names:      configlog.NameChanges(records),
	}

	for _, m := range runs {
		describer.procedures[m.Name] = m.Title.In(d.Lang)
	}

	// A change may name a unit before the record that defines it, so each unit starts out with its first title.
	// changeDescriber.unit replaces that title when it reaches a later one. An empty body dissolves a unit.
	for _, change := range changes {
		definesUnit := change.Kind == string(organisation.UnitFact) && change.Body != ""
		if !definesUnit || describer.units[change.Key] != "" {
			continue
		}
		unit, err := organisation.ParseBody[organisation.Unit](change.Body)
		if err != nil {
			return nil, err
		}
		describer.units[change.Key] = unit.Title.In(d.Lang)
	}
	return describer, nil
}

// describe returns the message of a change. It fails if the record is of an unknown kind, or if describeAs cannot
// decode a body.
func (r *changeDescriber) describe(change *configlog.Change) (string, error) {
	r.at = change.At
	r.addition = "" // the method lines would otherwise show the previous change's addition in place of this message

	switch change.Kind {
	case configlog.NamesKind:
		return r.names[change.Position].Text().In(r.Lang), nil
	case configlog.CalendarKind:
		return describeAs(change, r.calendar)
	case configlog.IndicatorSetKind:
		return describeAs(change, r.indicators)
	case configlog.EpochKind:
		return describeAs(change, r.epoch)
	case configlog.ApprovalKind:
		return r.Tr("database approved: messages are sent and tokens are accepted again"), nil
	case configlog.ListKind:
		return describeAs(change, r.list)
	case configlog.ListErasureKind:
		return r.Tr("applicant's name and telephone erased from the external case ") + change.Key, nil
	case configlog.ListReminderKind:
		return r.Tr("reminder about the external case ") + change.Key, nil
	case configlog.TokenKind:
		return describeAs(change, func(id string, _, token *configlog.Credential) string {
			return r.credential(r.Tr("token ")+id, token)
		})
	case configlog.InvitationKind:
		return describeAs(change, func(_ string, _, invitation *configlog.Credential) string {
			return r.credential(r.Tr("link to set a password"), invitation)
		})
	case configlog.RevisionKind:
		return r.Tr("the district's file, revision ") + change.Body, nil
	case configlog.WebhookKind:
		return describeAs(change, r.webhook)
	case configlog.OverridesKind:
		return r.Tr("the description of the calendar was updated; working days and hours stay the same"), nil
	case configlog.TitleKind:
		return describeAs(change, func(_ string, _, title *i18n.Text) string {
			return r.Tr("the district's title") + ": " + title.In(r.Lang)
		})
	case configlog.WithdrawalKind:
		return describeAs(change, r.withdrawal)
	case configlog.AdoptionsKind:
		return describeAs(change, r.adoptions)
	case configlog.CopyKind:
		return describeAs(change, func(_ string, _, copied *configlog.Copy) string {
			return r.Tr("updated to match the province's standard, up to its change no. %d", copied.Position)
		})
	case configlog.ScheduleKind:
		return describeAs(change, r.schedule)
	case configlog.OmissionKind:
		return describeAs(change, r.omission)
	case configlog.GapKind:
		return describeAs(change, func(_ string, _, gap *configlog.Gap) string {
			return r.Tr("system clock confirmed after a gap from %s to %s",
				view.FormatTime(gap.From, r.zone), view.FormatTime(gap.To, r.zone))
		})
	}
	return r.describeFact(change)
}

// describeFact is describe for a fact of the organisation. An empty body means that the fact was removed.
func (r *changeDescriber) describeFact(change *configlog.Change) (string, error) {
	isRemoved := change.Body == ""
	switch organisation.Kind(change.Kind) {
	case organisation.UnitFact:
		return describeAs(change, r.unit)
	case organisation.CodeFact:
		return describeAs(change, func(_ string, old, now *string) string {
			return r.nowAndBefore(r.Tr("office code"), deref(old), deref(now))
		})
	case organisation.ProvinceFact:
		return describeAs(change, func(_ string, old, now *string) string {
			return r.nowAndBefore(r.Tr("province within which desks receive cases for each other"), deref(old), deref(now))
		})
	case organisation.WardsFact:
		return describeAs(change, func(_ string, old, now *organisation.Wards) string {
			return r.nowAndBefore(r.Tr("the wards' standard configuration"), r.wards(old), r.wards(now))
		})
	case organisation.MemberFact:
		if isRemoved {
			return r.Tr("no longer follows the standard of the province"), nil
		}
		return r.Tr("follows the standard of the province"), nil
	case organisation.ApplyOnlineFact:
		if isRemoved {
			return r.Tr("no longer takes applications on the public pages"), nil
		}
		return r.Tr("takes applications on the public pages"), nil
	case organisation.ClassesFact:
		return describeAs(change, func(_ string, old, now *[]string) string {
			list := func(classes *[]string) string { return strings.Join(deref(classes), ", ") }
			return r.nowAndBefore(r.Tr("classes of the district"), list(old), list(now))
		})
	case organisation.AnswersFact:
		if isRemoved {
			return r.Tr("no longer accepts requests for opinions from %s", titleOf(r.units, change.Key)), nil
		}
		return r.Tr("accepts requests for opinions from %s", titleOf(r.units, change.Key)), nil
	case organisation.LeaveFact:
		return describeAs(change, r.leave)
	case organisation.BindingFact:
		return describeAs(change, func(key string, old, now *[]string) string {
			return r.nowAndBefore(r.role(key), r.titleList(old, r.units), r.titleList(now, r.units))
		})
	case organisation.ProcedureFact:
		return describeAs(change, func(key string, old, now *int) string {
			return r.nowAndBefore(r.Tr("procedure ")+titleOf(r.procedures, key), r.version(old), r.version(now))
		})
	case organisation.AdoptionFact:
		return describeAs(change, r.adoption)
	case organisation.TighteningFact:
		return describeAs(change, r.tightening)
	case organisation.ContinuesFact:
		// A removal needs no wording, because loading a file keeps the districts that are continued already.
		return r.Tr("successor of ") + titleOf(r.units, change.Key), nil
	case organisation.ContinuedByFact:
		// This fact is removed when the successor is merged in turn: the district then becomes part of the newest one.
		return r.Tr("now part of ") + titleOf(r.units, change.Key) + textIf(isRemoved, r.Tr(": removed")), nil
	}
	return "", fmt.Errorf("record %d is of an unknown kind %q", change.Position, change.Kind)
}

func (r *changeDescriber) epoch(_ string, _, epoch *configlog.Epoch) string {
	doc := view.Epoch{Cause: string(epoch.Cause), Since: epoch.Since, At: r.at, LastNumber: epoch.LastNumber, Zone: r.zone}
	return doc.Message().In(r.Lang)
}

func (r *changeDescriber) list(_ string, old, now *configlog.List) string {
	text := r.Tr("list of cases from %s, dated %s, file %q, cases: %d; digest %.12s",
		now.System, r.zone.FormatDate(now.Day), now.File, now.Cases, now.Digest)
	if old != nil {
		text += r.Tr("; replaces %.12s", old.Digest)
	}
	return text
}

// credential says for whom a token or an invitation was issued: a service if the record has one, or else an officer.
func (r *changeDescriber) credential(what string, credential *configlog.Credential) string {
	whom := r.officer(credential.Officer)
	var service view.Service
	if err := json.Unmarshal(credential.Service, &service); err == nil {
		whom = r.Tr("the service ") + service.Name + " (" + service.Describe(r.Lang) + ")"
	}
	return r.Tr("%s issued for %s, until %s", what, whom, view.FormatTime(credential.Until, r.zone))
}

func (r *changeDescriber) webhook(id string, _, webhook *configlog.Webhook) string {
	switch {
	case webhook.IsRemoved:
		return r.Tr("webhook %s to %s removed", id, webhook.Host)
	case webhook.IsChanged:
		return r.Tr("webhook %s changed: the entries of cases are posted to %s", id, webhook.Host)
	}
	return r.Tr("webhook %s added: the entries of cases are posted to %s", id, webhook.Host)
}

func (r *changeDescriber) withdrawal(_ string, _, withdrawal *configlog.Withdrawal) string {
	title := titleOf(r.procedures, withdrawal.Procedure)
	if withdrawal.IsLifted {
		return r.Tr("version %d of «%s» may be used again", withdrawal.Version, title)
	}
	return r.Tr("version %d of «%s» is withdrawn", withdrawal.Version, title)
}

func (r *changeDescriber) omission(_ string, _, omission *configlog.Omission) string {
	file := r.Tr("their file scheduled for ") + r.zone.FormatDate(omission.On)
	if len(omission.Conflicts) == 0 {
		return file + r.Tr(" was discarded without being recorded")
	}
	return file + r.Tr(" did not overwrite other changes to ") + i18n.Join(omission.Conflicts, ", ").In(r.Lang)
}

// lines returns the [adminview.ConfigLogChange.Lines] of the change that was described last.
func (r *changeDescriber) lines(ch *configlog.Change, message string) (lines []string) {
	switch {
	case ch.Kind == configlog.CalendarKind && ch.Before != "":
		return r.calendarParts
	case ch.Kind == configlog.CopyKind: // the records before it say what has changed
		return nil
	case ch.Kind == configlog.NamesKind:
		named := func(ids []string) []string { // with the id, since the name is in question
			return mapSlice(ids, func(id string) string { return r.officer(id) + textIf(r.officer(id) != id, " ("+id+")") })
		}
		names := r.names[ch.Position]
		message = configlog.NameChange{Replaced: named(names.Replaced), Erased: names.Erased}.Text().In(r.Lang)
	}

	if message != "" {
		lines = append(lines, cmp.Or(r.addition, message))
	}
	return lines
}

// describeAs decodes the old and new values of a record as T, nil where absent, and describes
// them.
func describeAs[T any](ch *configlog.Change, describe func(key string, old, now *T) string) (string, error) {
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
	was := r.Tr("; before: ") + old
	if now == "" {
		return what + r.Tr(": removed") + was
	}
	return what + ": " + now + was
}

// added completes the description of something that had no value before.
func (r *changeDescriber) added(text string) string {
	r.addition = text
	return text + r.Tr("; before: none")
}

// titleList lists the titles of names, or returns "" for nil.
func (r *changeDescriber) titleList(names *[]string, titles map[string]string) string {
	if names == nil {
		return ""
	}
	list := joinMapped(*names, ", ", func(name string) string { return titleOf(titles, name) })
	return cmp.Or(list, r.Tr("value::none"))
}

// role describes the key of a binding: "role" or "procedure/role".
func (r *changeDescriber) role(key string) string {
	name, role, ok := strings.Cut(key, "/")
	if !ok {
		return r.Tr("role ") + cmp.Or(r.roles[key], procedure.Keyword(key).In(r.Lang))
	}
	return r.Tr("role ") + titleOf(r.roles, role) + r.Tr(" of ") + titleOf(r.procedures, name)
}

func (r *changeDescriber) version(n *int) string {
	if n == nil {
		return ""
	}
	return r.Tr("version ") + fmt.Sprint(*n)
}

func (r *changeDescriber) adoption(key string, _, a *configlog.Adoption) string {
	what := r.Tr("procedure ") + titleOf(r.procedures, key)
	if a.Calendar != nil {
		what = a.Calendar.Title.In(r.Lang) + r.Tr(", edition ") + a.Calendar.Edition
	}
	return what + r.Tr(": follows the catalogue, and no longer the district's file")
}

// tightening describes a change of a district's own limits. Its key is "procedure/limit".
func (r *changeDescriber) tightening(key string, old, now *[]organisation.TightenedLimit) string {
	limits := func(items *[]organisation.TightenedLimit) string {
		if items == nil {
			return r.Tr("as in the procedure")
		}
		return describeLimits(*items, r.Lang)
	}

	procedure, name, _ := strings.Cut(key, "/")
	what := r.Tr("limit «") + name + r.Tr("» of ") + titleOf(r.procedures, procedure)
	return r.nowAndBefore(what, limits(old), limits(now))
}

func (r *changeDescriber) leave(_ string, old, now *organisation.Leave) string {
	when := func(l *organisation.Leave) string {
		return r.dateRange(l.From, l.To) + timetext.FormatSessions(l.Hours)
	}
	substitute := func(l *organisation.Leave) string {
		return textIf(l.Substitute != "", ", "+r.officer(l.Substitute)+r.Tr(" is the substitute"))
	}

	switch {
	case old == nil:
		return r.added(r.Tr("leave of %s %s added%s", r.officer(now.Officer), when(now), substitute(now)))
	case now == nil:
		return r.Tr("leave of %s %s%s: removed", r.officer(old.Officer), when(old), substitute(old))
	}

	what := r.Tr("leave of %s", r.officer(now.Officer))
	return r.nowAndBefore(what, when(old)+substitute(old), when(now)+substitute(now))
}

// dateRange formats an inclusive range of dates.
func (r *changeDescriber) dateRange(from, to calendar.Date) string {
	first, last := startInUTC(from), startInUTC(to)
	full := r.Tr("date_layout::2 January 2006")

	layout := "2" // of the first date, without what it shares with the last
	switch {
	case from == to:
		return r.Tr("dates::on %s", last.Format(full))
	case first.Year() != last.Year():
		layout = full
	case first.Month() != last.Month():
		layout = r.Tr("date_layout::2 January")
	}
	return r.Tr("dates::from %s to %s", first.Format(layout), last.Format(full))
}

// startInUTC returns a date as a time, so that a layout can format it.
func startInUTC(d calendar.Date) time.Time {
	year, month, day := d.Civil()
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
}

func (r *changeDescriber) indicators(_ string, old, now *indicator.Data) string {
	edition := func(d *indicator.Data) string {
		if d == nil {
			return ""
		}
		return d.Title.In(r.Lang) + r.Tr(", edition ") + d.Edition
	}
	if edition(old) == edition(now) { // a release may reword an edition
		return r.Tr("indicators revised: %s", edition(now))
	}
	return r.nowAndBefore(r.Tr("indicators"), edition(old), edition(now))
}

// Renamed describes how the title of a district and the details of some officers differ. It spells out no login or
// address: a scheduled plan stores these texts, and erasing an officer removes only their names from them. That
// includes the name in lists, which the erasure recognises by the marks «» around it.
func Renamed(before, after *Names, officers []string) []i18n.Text {
	var changes []i18n.Text
	if before.District != after.District {
		changes = append(changes, i18n.T("title: %v; before: %v", after.District, before.District))
	}

	for _, id := range officers {
		old := before.Officers[id]
		now := after.Officers[id]
		name := after.Officer(id)

		if old.Name != now.Name {
			changes = append(changes, i18n.T("name: %s; before: %s", name, before.Officer(id)))
		}
		if old.Login != now.Login {
			changes = append(changes, i18n.T("login changed for %s", name))
		}
		if old.Email != now.Email {
			changes = append(changes, i18n.T("e-mail changed for %s", name))
		}
	}
	return changes
}

// schedule describes a record of scheduled changes, by their dates.
func (r *changeDescriber) schedule(_ string, _, changes *configlog.Schedule) string {
	var parts []string
	for _, key := range slices.Sorted(maps.Keys(*changes)) {
		_, id, _ := strings.Cut(key, "/")
		on := r.zone.FormatDate(configlog.PlanDate(id))

		part := r.Tr("a change is scheduled for %s", on)
		if (*changes)[key].Digest == "" {
			part = r.Tr("the change for %s is no longer pending", on)
		}

		if !slices.Contains(parts, part) {
			parts = append(parts, part)
		}
	}
	return strings.Join(parts, "; ")
}
