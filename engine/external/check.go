package external

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/organisation"
)

// checkLists reports the effect that storing each incoming list would have, and warns of likely mistakes.
func (c *call) checkLists(
	ctx context.Context, district *presenter.District, incoming []districts.List,
) (checked []CheckedList, err error) {
	stored, err := c.Districts.Lists(ctx, district.Register.District)
	if err != nil {
		return nil, err
	}

	// The doubts about a list depend on the other lists of its system, so they are judged as if all incoming lists had
	// been stored.
	isReplaced := func(old districts.List) bool {
		return slices.ContainsFunc(incoming, func(list districts.List) bool { return list.ID() == old.ID() })
	}
	afterLoad := slices.Concat(incoming, slices.DeleteFunc(slices.Clone(stored), isReplaced))

	for i, list := range incoming {
		effect, warnings := compareList(&list, listsOf(stored, list.System))
		// An unchanged list adds no row, so sending it again does not repeat the warnings of its first load.
		if effect != ListUnchanged {
			doubts, err := doubtsAboutLatest(district, listsOf(afterLoad, list.System), list.Day)
			if err != nil {
				return nil, err
			}
			earlier := slices.Concat(stored, incoming[:i])
			warnings = slices.Concat(
				warnings,
				checkListDistrict(&list, district.Names.District, earlier),
				checkListUnits(&list, district.Organisation().Units(), earlier),
				doubts,
			)
		}

		doc := CheckedList{
			File:          list.File,
			Day:           list.Day,
			System:        list.System,
			ExternalCases: len(list.Cases),
			Effect:        effect,
		}
		for _, warning := range warnings {
			doc.Warnings = append(doc.Warnings, warning.In(district.Lang))
		}
		checked = append(checked, doc)
	}
	return checked, nil
}

// doubtsAboutLatest returns the doubts that the daily report of one system's lists has about the list as a whole. It
// returns none unless day is that of the latest list.
func doubtsAboutLatest(d *presenter.District, lists []externallist.List, day calendar.Date) ([]i18n.Text, error) {
	if latestDay(lists) != day {
		return nil, nil
	}
	report, err := districts.ReadLists(lists, d, time.Time{})
	if err != nil {
		return nil, errs.Invalid(err)
	}

	var doubts []i18n.Text
	for _, doubt := range report.Doubts {
		if doubt.Kind == externallist.DoubtList {
			doubts = append(doubts, doubt.Message)
		}
	}
	return doubts, nil
}

// listsOf returns the lists that belong to one system.
func listsOf(all []districts.List, system string) (lists []externallist.List) {
	for _, list := range all {
		if list.System == system {
			lists = append(lists, list.List)
		}
	}
	return lists
}

// latestDay returns the day of the latest list, or 0 if there is none.
func latestDay(lists []externallist.List) (day calendar.Date) {
	for _, l := range lists {
		day = max(day, l.Day)
	}
	return day
}

// compareList compares a list with the stored lists of its system, and returns the effect of storing it.
func compareList(list *districts.List, stored []externallist.List) (effect ListEffect, warnings []i18n.Text) {
	warn := func(msg i18n.Msg, args ...any) { warnings = append(warnings, i18n.T(msg, args...)) }
	isOfPastDay := list.Day < latestDay(stored)
	effect = ListAdded
	if isOfPastDay {
		effect = ListEarlier
	}

	// A list is unchanged if a stored file of its day has the same rows, applicants aside. That file may have another
	// name, unless one has the list's own name and would be replaced.
	isNamesake := func(old externallist.List) bool { return old.Day == list.Day && old.File == list.File }
	hasNamesake := slices.ContainsFunc(stored, isNamesake)
	for _, old := range stored {
		if old.Day != list.Day {
			continue
		}
		same, changed := overlap(list, &old)
		lost := len(old.Cases) - same - changed
		hasSameRows := same == len(list.Cases) && lost == 0
		if hasSameRows && (isNamesake(old) || !hasNamesake) {
			return ListUnchanged, nil
		}

		// A day's list may come in several files, so only a file of the same name is replaced. Rows that differ from
		// those of another file suggest a corrected export that was saved under a new name.
		if old.File != list.File {
			if changed > 0 {
				warn("The file «%s» of the same day has different data for %d case(s). To replace that file, use its name.", old.File, changed)
			}
			continue
		}
		effect = ListReplaces
		// Replacing a list of the latest day is routine. It is suspect only if most cases vanish, as when the parts of
		// a list are exported under one name.
		if isOfPastDay {
			warn("It replaces the list of a past day, so the cases' history changes.")
		} else if 2*lost > len(old.Cases) {
			warn("It lacks %d of the %d cases in the file of that name, which it replaces. If it is another part, give it another name.", lost, len(old.Cases))
		}
	}

	switch {
	case len(list.Cases) == 0:
		warn("The list has no cases.")
	case !slices.ContainsFunc(list.Cases, func(row externallist.Case) bool { return !row.Due.IsZero() }):
		//i18n:keep vocabulary
		warn("The list gives no due dates, so it cannot show what is late. Export it with the column «Ngày hẹn trả».")
	}
	return effect, warnings
}

// overlap counts the cases that two lists share, separately for equal and for changed rows. It ignores applicants.
func overlap(list *districts.List, other *externallist.List) (same, changed int) {
	otherRows := map[string]externallist.Case{}
	for _, row := range other.Cases {
		otherRows[row.Code] = withoutApplicant(row)
	}

	for _, row := range list.Cases {
		if theirs, isShared := otherRows[row.Code]; theirs == withoutApplicant(row) {
			same++
		} else if isShared {
			changed++
		}
	}
	return same, changed
}

// withoutApplicant returns a row without the name and telephone number of its applicant.
func withoutApplicant(row externallist.Case) externallist.Case {
	row.Applicant = ""
	row.Phone = ""
	return row
}

// checkListDistrict warns of a list that seems to belong to another district, judging by its place or by the office in
// its codes. A place or office that occurs in an earlier list is accepted as the district's own, so that the warning
// does not come every day.
func checkListDistrict(list *districts.List, district i18n.Text, earlier []districts.List) []i18n.Text {
	place, isCommune := communeIn(list.Place)
	own, _ := communeIn(cmp.Or(district.VI, district.EN))
	// Only a commune's name can be compared with the district's. Any other title may just be that of an office in it.
	isKnownPlace := slices.ContainsFunc(earlier, func(old districts.List) bool { return old.Place == list.Place })
	if isCommune && place != own && !isKnownPlace {
		return []i18n.Text{i18n.T("The list says «%s», but this is %s.", list.Place, district)}
	}

	office := list.Office()
	usual := "" // the office of the last earlier list that has one
	for _, old := range slices.Backward(earlier) {
		other := old.Office()
		if other == office {
			return nil
		}
		usual = cmp.Or(usual, other)
	}
	if office == "" || usual == "" { // this list is empty, or no earlier one has codes to compare with
		return nil
	}
	return []i18n.Text{i18n.T("Its codes begin with %s, but those of earlier lists with %s. It may be the list of another office.", office, usual)}
}

// checkListUnits warns of each title that matches no unit of the district, but resembles one. It does so only for the
// first list that has the title, because the units may really differ, and the warning would then come every day.
func checkListUnits(list *districts.List, units []organisation.Unit, earlier []districts.List) (warnings []i18n.Text) {
	seen := map[string]bool{}
	for _, old := range earlier {
		for i := range old.Cases {
			seen[old.Cases[i].Unit] = true
		}
	}

	for i := range list.Cases {
		title := list.Cases[i].Unit
		if seen[title] {
			continue
		}
		seen[title] = true

		// Either the district or the list may use the short form of a title.
		similar := slices.IndexFunc(units, func(u organisation.Unit) bool {
			return organisation.Abbreviates(u.Title.VI, title) || organisation.Abbreviates(title, u.Title.VI)
		})
		if similar >= 0 && organisation.UnitsTitled(units, title) == nil {
			warnings = append(warnings, i18n.T("«%s» is counted as a different unit from «%s». If they are the same, give the unit the title that the list uses.", title, units[similar].Title))
		}
	}
	return warnings
}

// communeIn returns the folded place name in a title, without a prefix such as "UBND xã" and without the province after
// a comma. It also reports whether the title is that of a commune.
func communeIn(title string) (name string, isCommune bool) {
	title, _, _ = strings.Cut(title, ",")
	name = strings.TrimPrefix(strings.TrimPrefix(i18n.Fold(title), "ubnd"), "uybannhandan")
	for _, kind := range []string{"xa", "phuong", "dackhu"} {
		if rest, ok := strings.CutPrefix(name, kind); ok {
			return rest, true
		}
	}
	return name, false
}

// unmatchedNames returns the holders of open external cases whose names fit no officer, or several, sorted by ListedAs.
func unmatchedNames(all []presenter.ExternalCase) (names []UnmatchedName) {
	indexOf := map[string]int{} // into names, by ListedAs
	for i := range all {
		for _, holder := range all[i].Holders() {
			candidates := all[i].Staff.Candidates(holder)
			if len(candidates) == 1 { // the name is matched, so the administrator has nothing to settle
				continue
			}

			name := UnmatchedName{Name: holder.Officer, Unit: holder.Unit, ListedAs: holder.Officer}
			// The administrator enters ListedAs for the officer who is meant. If the name fits several, it includes the
			// unit, so that namesakes in different units can each get their own cases.
			if len(candidates) > 1 {
				name.ListedAs = presenter.NameWithUnit(holder)
				name.Officers = candidates
			}
			if _, isKnown := indexOf[name.ListedAs]; !isKnown {
				indexOf[name.ListedAs] = len(names)
				names = append(names, name)
			}
			names[indexOf[name.ListedAs]].Open++
		}
	}

	slices.SortFunc(names, func(a, b UnmatchedName) int { return cmp.Compare(a.ListedAs, b.ListedAs) })
	return names
}
