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
func (c *call) checkLists(ctx context.Context, d *presenter.District, incoming []districts.List) (checked []CheckedList, err error) {
	stored, err := c.Districts.Lists(ctx, d.Register.District)
	if err != nil {
		return nil, err
	}
	after := slices.Concat(incoming, slices.DeleteFunc(slices.Clone(stored), func(old districts.List) bool {
		return slices.ContainsFunc(incoming, func(list districts.List) bool { return list.ID() == old.ID() })
	}))
	for i, list := range incoming {
		effect, warnings := compareList(&list, listsOf(stored, list.System))
		if effect != ListUnchanged {
			earlier := slices.Concat(stored, incoming[:i])
			warnings = slices.Concat(warnings, checkListDistrict(&list, d.Names.District, earlier), checkListUnits(&list, d.Organisation().Units(), earlier))
		}
		if all := listsOf(after, list.System); effect != ListUnchanged && latestDay(all) == list.Day {
			report, err := districts.ReadLists(all, d, time.Time{})
			if err != nil {
				return nil, errs.Invalid(err)
			}
			for _, doubt := range report.Doubts {
				if doubt.Kind == externallist.DoubtList {
					warnings = append(warnings, doubt.Message)
				}
			}
		}
		x := CheckedList{File: list.File, Day: list.Day, System: list.System, ExternalCases: len(list.Cases), Effect: effect}
		for _, w := range warnings {
			x.Warnings = append(x.Warnings, w.In(d.Lang))
		}
		checked = append(checked, x)
	}
	return checked, nil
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
	latest := latestDay(stored)
	if effect = ListAdded; list.Day < latest {
		effect = ListEarlier
	}
	for _, old := range stored {
		if old.Day != list.Day {
			continue
		}
		same, changed := overlap(list, &old)
		switch lost := len(old.Cases) - same - changed; {
		case same == len(list.Cases) && lost == 0:
			return ListUnchanged, nil
		case old.File != list.File && changed > 0:
			warn("The file «%s» of the same day has different data for %d case(s). To replace that file, use its name.", old.File, changed)
		case old.File != list.File:
		case list.Day < latest:
			effect = ListReplaces
			warn("It replaces the list of a past day, so the cases' history changes.")
		default:
			if effect = ListReplaces; 2*lost > len(old.Cases) {
				warn("It lacks %d of the %d cases in the file of that name, which it replaces. If it is another part, give it another name.", lost, len(old.Cases))
			}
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
	public := func(row externallist.Case) externallist.Case {
		row.Applicant, row.Phone = "", ""
		return row
	}
	rows := map[string]externallist.Case{}
	for _, row := range other.Cases {
		rows[row.Code] = public(row)
	}
	for _, row := range list.Cases {
		if theirs, ok := rows[row.Code]; theirs == public(row) {
			same++
		} else if ok {
			changed++
		}
	}
	return same, changed
}

// checkListDistrict warns of a list that seems to belong to another district, judging by its place or by the office in
// its codes. A place or office that occurs in an earlier list is accepted as the district's own.
func checkListDistrict(list *districts.List, district i18n.Text, earlier []districts.List) []i18n.Text {
	place, isCommune := communeIn(list.Place)
	own, _ := communeIn(cmp.Or(district.VI, district.EN))
	if isCommune && place != own && !slices.ContainsFunc(earlier, func(old districts.List) bool { return old.Place == list.Place }) {
		return []i18n.Text{i18n.T("The list says «%s», but this is %s.", list.Place, district)}
	}
	office, usual := list.Office(), ""
	for _, old := range slices.Backward(earlier) {
		other := old.Office()
		if other == office {
			return nil
		}
		usual = cmp.Or(usual, other)
	}
	if office == "" || usual == "" {
		return nil
	}
	return []i18n.Text{i18n.T("Its codes begin with %s, but those of earlier lists with %s. It may be the list of another office.", office, usual)}
}

// checkListUnits warns of each title that matches no unit of the district, but resembles one. It does so only for the
// first list that has the title.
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
		at := slices.IndexFunc(units, func(u organisation.Unit) bool {
			return organisation.Abbreviates(u.Title.VI, title) || organisation.Abbreviates(title, u.Title.VI)
		})
		if at >= 0 && organisation.UnitsTitled(units, title) == nil {
			warnings = append(warnings, i18n.T("«%s» is counted as a different unit from «%s». If they are the same, give the unit the title that the list uses.", title, units[at].Title))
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

// unmatchedNames returns the holders of open external cases whose names fit no officer, or several, by name.
func unmatchedNames(all []presenter.ExternalCase) (names []UnmatchedName) {
	at := map[string]int{}
	for i := range all {
		for _, h := range all[i].Holders() {
			found := all[i].Staff.Candidates(h)
			if len(found) == 1 {
				continue
			}
			n := UnmatchedName{Name: h.Officer, Unit: h.Unit, ListedAs: h.Officer}
			if len(found) > 1 {
				n.ListedAs, n.Officers = presenter.NameWithUnit(h), found
			}
			if _, isKnown := at[n.ListedAs]; !isKnown {
				at[n.ListedAs], names = len(names), append(names, n)
			}
			names[at[n.ListedAs]].Open++
		}
	}
	slices.SortFunc(names, func(a, b UnmatchedName) int { return cmp.Compare(a.ListedAs, b.ListedAs) })
	return names
}
