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
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/indicator"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/adminview"
)

// ConfigLogHistory describes the changes to a district's configuration for administrators, with titles in place of ids.
// The changes must be in log order. The titles come from:
//
//   - procedures: those that the district runs
//   - published: the titles of other procedures, by name
//   - elsewhere: the titles of other districts and their units, by id; see [Elsewhere]
//
// Both maps must be non-nil, and are modified.
func (d *District) ConfigLogHistory(
	changes []configlog.Change, procedures []*source.Summary, published, elsewhere map[string]string,
) (adminview.ConfigLogHistory, error) {
	doc := adminview.ConfigLogHistory{
		District: d.ConfigLog.District,
		Title:    d.Title(),
		Changes:  []adminview.ConfigLogChange{},
		Zone:     d.Calendar().Zone(),
	}

	describer, err := d.newChangeDescriber(changes, procedures, published, elsewhere)
	if err != nil {
		return adminview.ConfigLogHistory{}, err
	}

	versions := map[string]string{} // the latest version of the calendar and of the indicator set, by record kind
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

		// A calendar or an indicator set is a large document, so show only its version.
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

// Elsewhere returns the ids of the districts and units that the given configuration changes refer to. These may lie
// outside the district, so the caller must look up their titles before calling [District.ConfigLogHistory]. The units
// are all those that a change assigns to a role, including the district's own. The results may contain duplicates.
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

// rawJSON converts JSON text to a RawMessage. For "" it returns nil, which is encoded as null.
func rawJSON(body string) json.RawMessage {
	if body == "" {
		return nil
	}
	return json.RawMessage(body)
}

// changeDescriber turns the records of a district's configuration log into messages, typically of the form "subject:
// new value; before: old value". It tracks the titles of units as it goes, so it must be given the changes in log
// order.
type changeDescriber struct {
	i18n.Printer
	district *District
	zone     calendar.Zone

	// units holds the titles of units and other districts, by id. It is updated as changes are described.
	units             map[string]string
	roles, procedures map[string]string              // current titles, by name
	names             map[int64]configlog.NameChange // changes to officers' names, by position in the log

	// The time of the change being described.
	at time.Time
	// calendarParts holds the parts of the message for the latest calendar change. The history page shows each part on
	// its own line.
	calendarParts []string
	// If the latest change added a new setting, this is its message without the suffix "; before: none". The history
	// page shows this shorter form. It is "" for other changes.
	addition string
}

// officer returns an officer's name as of just after the change being described.
func (r *changeDescriber) officer(id string) string {
	return r.district.OfficerAt(id, r.at.Add(calendar.Tick))
}

// newChangeDescriber returns a describer for the given configuration changes. The describer needs titles to show in
// place of ids, and the other parameters supply them:
//
//   - procedures: those that the district runs;
//   - published: the titles of other procedures, by name;
//   - elsewhere: the titles of other districts and their units, by id.
//
// The describer keeps both maps, and adds the district's own procedures and units to them.
func (d *District) newChangeDescriber(
	changes []configlog.Change, procedures []*source.Summary, published, elsewhere map[string]string,
) (*changeDescriber, error) {
	records := MapSlice(changes, func(change configlog.Change) configlog.Record { return change.Record })
	describer := &changeDescriber{
		Printer:    i18n.Printer{Lang: d.Lang},
		district:   d,
		zone:       d.Calendar().Zone(),
		units:      elsewhere,
		roles:      d.RoleTitles(procedures),
		procedures: published,
		names:      configlog.NameChanges(records),
	}

	for _, m := range procedures {
		describer.procedures[m.Name] = m.Title.In(d.Lang)
	}

	// A change may mention a unit before the record that defines it, so start each unit with its first title.
	// [changeDescriber.unit] updates the title as it reaches later records. An empty body means that the unit was
	// dissolved.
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

// describe returns a message for administrators that says what one configuration change did. It returns an error if the
// record has an unknown kind or cannot be decoded.
func (r *changeDescriber) describe(change *configlog.Change) (string, error) {
	r.at = change.At
	r.addition = "" // otherwise the lines method would show the previous change's text

	switch change.Kind {
	case configlog.NamesKind, configlog.LoginsKind:
		return r.names[change.Position].Text().In(r.Lang), nil
	case configlog.CalendarKind:
		return describeAs(change, r.calendar)
	case configlog.IndicatorSetKind:
		return describeAs(change, r.indicators)
	case configlog.EpochKind:
		return describeAs(change, r.epoch)
	case configlog.ApprovalKind:
		return r.Tr("database approved for use: the server sends messages and accepts access tokens again"), nil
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
		return describeAs(change, func(owner string, _, copied *configlog.Copy) string {
			if owner == change.District {
				return r.Tr("brought the district's own procedures and calendar into force, up to change no. %d", copied.Position)
			}
			return r.Tr("updated to match the province's standard, up to its change no. %d", copied.Position)
		})
	case configlog.ScheduleKind:
		return describeAs(change, r.schedule)
	case configlog.OmissionKind:
		return describeAs(change, r.omission)
	case configlog.GapKind:
		return describeAs(change, func(_ string, _, gap *configlog.Gap) string {
			return r.Tr("the server's clock jumped from %s to %s, and the new time was confirmed as correct",
				view.FormatTime(gap.From, r.zone), view.FormatTime(gap.To, r.zone))
		})
	}
	return r.describeFact(change)
}

// describeFact returns the message for a change to one setting (fact) of the district's organisation, such as a unit or
// an officer's leave. An empty change.Body means that the setting was removed. An unknown kind of record is an error.
func (r *changeDescriber) describeFact(change *configlog.Change) (string, error) {
	isRemoved := change.Body == ""
	switch organisation.Kind(change.Kind) {
	case organisation.UnitFact:
		return describeAs(change, r.unit)
	case organisation.CodeFact:
		return describeAs(change, func(_ string, old, now *string) string {
			return r.nowAndBefore(r.Tr("office code"), Deref(old), Deref(now))
		})
	case organisation.ProvinceFact:
		return describeAs(change, func(_ string, old, now *string) string {
			return r.nowAndBefore(r.Tr("province within which desks receive cases for each other"), Deref(old), Deref(now))
		})
	case organisation.WardsFact:
		return describeAs(change, r.wardsChange)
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
			list := func(classes *[]string) string { return strings.Join(Deref(classes), ", ") }
			return r.nowAndBefore(r.Tr("the district's classes (types of area)"), list(old), list(now))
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
	case organisation.ContinuesFact:
		// This district has taken over another in a merger. Loading a district file never removes a merger, so removal
		// needs no message.
		return r.Tr("successor of ") + titleOf(r.units, change.Key), nil
	case organisation.ContinuedByFact:
		// This district has merged into another. The setting is removed if that other district later merges into a
		// third.
		return r.Tr("now part of ") + titleOf(r.units, change.Key) + textIf(isRemoved, r.Tr(": removed")), nil
	}
	return "", fmt.Errorf("record %d is of an unknown kind %q", change.Position, change.Kind)
}

// epoch describes a record of a break in the district's history, such as a database restore.
func (r *changeDescriber) epoch(_ string, _, epoch *configlog.Epoch) string {
	doc := view.Epoch{Cause: string(epoch.Cause), Since: epoch.Since, At: r.at, LastNumber: epoch.LastNumber, Zone: r.zone}
	return doc.Message().In(r.Lang)
}

// credential describes the issue of an API token or a password link, saying who got it and when it expires. The
// recipient is a service if the record names one, and otherwise an officer. label is the display name of the token or
// link.
func (r *changeDescriber) credential(label string, credential *configlog.Credential) string {
	whom := r.officer(credential.Officer)
	var service view.Service
	if err := json.Unmarshal(credential.Service, &service); err == nil {
		whom = r.Tr("the service ") + service.Name + " (" + service.Describe(r.Lang) + ")"
	}
	return r.Tr("%s issued for %s, until %s", label, whom, view.FormatTime(credential.Until, r.zone))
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
		return r.Tr("version %d of “%s” may be used again", withdrawal.Version, title)
	}
	return r.Tr("version %d of “%s” is withdrawn", withdrawal.Version, title)
}

// omission describes a scheduled change of configuration that was not fully carried out. The change was a configuration
// file that was to take effect on a given date. Either the whole file was discarded, or some parts were skipped because
// they conflicted with other changes.
func (r *changeDescriber) omission(_ string, _, omission *configlog.Omission) string {
	file := r.Tr("the district file that this person scheduled for ") + r.zone.FormatDate(omission.On)
	if len(omission.Conflicts) == 0 {
		return file + r.Tr(" was discarded, and never took effect")
	}
	return file + r.Tr(" did not overwrite other changes to ") + i18n.Join(omission.Conflicts, ", ").In(r.Lang)
}

// lines returns a change's message in the short form that the history page shows; see
// [adminview.ConfigLogChange.Lines]. It returns nil if the change is not worth showing.
//
// Call it straight after [changeDescriber.describe] has returned the message, because it uses state that the earlier
// call leaves in r.
func (r *changeDescriber) lines(ch *configlog.Change, message string) (lines []string) {
	switch {
	case ch.Kind == configlog.CalendarKind && ch.Before != "":
		return r.calendarParts
	case ch.Kind == configlog.CopyKind: // this only marks a synchronisation, and the preceding records say what changed
		return nil
	case ch.Kind == configlog.NamesKind, ch.Kind == configlog.LoginsKind:
		named := func(ids []string) []string { // add the id, because the name itself is what changed
			return MapSlice(ids, func(id string) string {
				name := strings.TrimSuffix(r.officer(id), " ("+id+")")
				return name + textIf(name != id, " ("+id+")")
			})
		}
		names := r.names[ch.Position]
		names.Added = nil
		names.Replaced = named(names.Replaced)
		names.Logins = named(names.Logins)
		message = names.Text().In(r.Lang)
	}

	if message != "" {
		lines = append(lines, cmp.Or(r.addition, message))
	}
	return lines
}

// describeAs decodes the old and new JSON values of a configuration change as type T, and returns the result of calling
// describe with them. A value that is absent is passed as nil.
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

// nowAndBefore formats a change to a setting, given the setting's display name and its old and new values. An example
// is "telephone: 222; before: 111". An empty old value gives "telephone: 222; before: none", and an empty new value
// gives "telephone: removed; before: 111".
//
// The history page omits "; before: none". So if the old value is empty, nowAndBefore also saves the short form
// "telephone: 222" in r.addition for that page. Otherwise it clears r.addition.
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

// added returns the message for a setting that had no value before, by appending "; before: none" to the given text. It
// also saves the text without that suffix in r.addition, for the history page.
func (r *changeDescriber) added(text string) string {
	r.addition = text
	return text + r.Tr("; before: none")
}

// titleList joins the titles of the given names with commas, using the name itself where it has no title. It returns ""
// if names is nil, and "none" if the list is empty.
func (r *changeDescriber) titleList(names *[]string, titles map[string]string) string {
	if names == nil {
		return ""
	}
	list := joinMapped(*names, ", ", func(name string) string { return titleOf(titles, name) })
	return cmp.Or(list, r.Tr("value::none"))
}

// role returns the display name of a role, for a message about which of the district's units perform that role. The key
// is the role's name, or "procedure/role" if the units perform the role in one procedure only.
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

// dateRange formats an inclusive range of dates without repeating a shared month or year, as in "from 2 to 5 March
// 2026". A single day is formatted as "on 2 March 2026".
func (r *changeDescriber) dateRange(from, to calendar.Date) string {
	first, last := startInUTC(from), startInUTC(to)
	full := r.Tr("date_layout::2 January 2006")

	layout := "2" // layout of the first date, omitting what it shares with the last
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

// startInUTC returns midnight UTC at the start of a date, so that the date can be formatted with [time.Time.Format].
func startInUTC(d calendar.Date) time.Time {
	year, month, day := d.Civil()
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
}

// indicators describes a change to the district's indicator set.
func (r *changeDescriber) indicators(_ string, old, now *indicator.Data) string {
	edition := func(d *indicator.Data) string {
		if d == nil {
			return ""
		}
		return d.Title.In(r.Lang) + r.Tr(", edition ") + d.Edition
	}
	if edition(old) == edition(now) { // a software release can reword the indicators without changing the edition
		return r.Tr("indicators revised: %s", edition(now))
	}
	return r.nowAndBefore(r.Tr("indicators"), edition(old), edition(now))
}

// Renamed describes how a configuration change affects display names. It returns one text for a changed district title,
// and one for each changed name, login or e-mail address of the given officers.
//
// The texts never quote a login or an address. The texts may be stored, and erasing an officer's personal data removes
// only the officer's name from stored texts.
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

// schedule returns the display text for a log record in which configuration changes were scheduled, or removed from the
// schedule. It gives only their dates, as in "a change is scheduled for DATE".
//
// changes has one entry per change. The date is read from the part of the key after the slash. An empty Digest means
// that the change is no longer pending.
func (r *changeDescriber) schedule(_ string, _, changes *configlog.Schedule) string {
	var parts []string
	for _, key := range slices.Sorted(maps.Keys(*changes)) {
		_, id, _ := strings.Cut(key, "/")
		date := configlog.PlanDate(id)
		on := r.zone.FormatDate(date)

		var part string
		switch {
		case (*changes)[key].Digest != "":
			part = r.Tr("a change is scheduled for %s", on)
		case r.zone.DateOf(r.at) < date: // no change is applied before its date
			part = r.Tr("the change scheduled for %s was cancelled", on)
		default:
			part = r.Tr("the change scheduled for %s has been either applied or discarded", on)
		}

		if !slices.Contains(parts, part) {
			parts = append(parts, part)
		}
	}
	return strings.Join(parts, "; ")
}
