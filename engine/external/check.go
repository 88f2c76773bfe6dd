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
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/view"
)

// checkLists says what storing each of the incoming lists would do, and why it may be a mistake.
func (c *call) checkLists(ctx context.Context, d *describe.District, incoming []tenant.List) (checked []view.CheckedList, err error) {
	stored, err := c.LoadLists(ctx, d.Register.District)
	if err != nil {
		return nil, err
	}
	after := slices.Concat(incoming, slices.DeleteFunc(slices.Clone(stored), func(old tenant.List) bool {
		return slices.ContainsFunc(incoming, func(n tenant.List) bool { return n.ID() == old.ID() })
	}))
	for i, n := range incoming {
		effect, warnings := compareList(&n, listsOf(stored, n.System))
		if effect != view.ListUnchanged {
			warnings = append(warnings, checkListDistrict(&n, d.Names.District, slices.Concat(stored, incoming[:i]))...)
		}
		if all := listsOf(after, n.System); effect != view.ListUnchanged && latestDay(all) == n.Day {
			m, err := tenant.ReadLists(all, d, time.Time{})
			if err != nil {
				return nil, errs.Invalid(err)
			}
			for _, doubt := range m.Doubts {
				if doubt.Kind == externallist.DoubtList {
					warnings = append(warnings, doubt.Message)
				}
			}
		}
		x := view.CheckedList{File: n.File, Day: n.Day, System: n.System, ExternalCases: len(n.Cases), Effect: effect}
		for _, w := range warnings {
			x.Warnings = append(x.Warnings, w.In(d.Lang))
		}
		checked = append(checked, x)
	}
	return checked, nil
}

func listsOf(notes []tenant.List, system string) (lists []externallist.List) {
	for _, n := range notes {
		if n.System == system {
			lists = append(lists, n.List)
		}
	}
	return lists
}

func latestDay(lists []externallist.List) (day calendar.Date) {
	for _, l := range lists {
		day = max(day, l.Day)
	}
	return day
}

// compareList compares a list with the stored ones of its system.
func compareList(n *tenant.List, stored []externallist.List) (effect view.ListEffect, warnings []i18n.Text) {
	warn := func(vi, en string, args ...any) { warnings = append(warnings, i18n.Textf(vi, en, args...)) }
	latest := latestDay(stored)
	if effect = view.ListAdded; n.Day < latest {
		effect = view.ListEarlier
	}
	for _, old := range stored {
		if old.Day != n.Day {
			continue
		}
		same, changed := overlap(n, &old)
		switch lost := len(old.Cases) - same - changed; {
		case same == len(n.Cases) && lost == 0:
			return view.ListUnchanged, nil
		case old.File != n.File && changed > 0:
			warn("Tệp «%s» cùng ngày ghi khác về %d hồ sơ. Để thay tệp ấy, hãy đặt cùng tên với nó.",
				"The file «%s» of the same day says otherwise of %d dossier(s). To replace that file, use its name.", old.File, changed)
		case old.File != n.File:
		case n.Day < latest:
			effect = view.ListReplaces
			warn("Tệp thay danh sách của một ngày đã qua, nên lịch sử hồ sơ sẽ đổi.", "It replaces the list of a past day, so the dossiers' history changes.")
		default:
			if effect = view.ListReplaces; 2*lost > len(old.Cases) {
				warn("Tệp thiếu %d trong %d hồ sơ của tệp cùng tên mà nó thay. Nếu đây là một phần khác, hãy đặt tên khác.",
					"It lacks %d of the %d dossiers in the file of that name, which it replaces. If it is another part, give it another name.", lost, len(old.Cases))
			}
		}
	}
	switch {
	case len(n.Cases) == 0:
		warn("Danh sách không có hồ sơ nào.", "The list has no dossiers.")
	case !slices.ContainsFunc(n.Cases, func(d externallist.Case) bool { return !d.Due.IsZero() }):
		warn("Danh sách không ghi hạn, nên không biết được hồ sơ nào trễ. Hãy xuất kèm cột «Ngày hẹn trả».",
			"The list gives no due dates, so it cannot show what is late. Export it with the column «Ngày hẹn trả».")
	}
	return effect, warnings
}

// overlap counts the dossiers that two lists share, by whether their rows agree. Applicants do not count.
func overlap(n *tenant.List, other *externallist.List) (same, changed int) {
	public := func(d externallist.Case) externallist.Case {
		d.Applicant, d.Phone = "", ""
		return d
	}
	rows := map[string]externallist.Case{}
	for _, d := range other.Cases {
		rows[d.Code] = public(d)
	}
	for _, d := range n.Cases {
		if row, ok := rows[d.Code]; row == public(d) {
			same++
		} else if ok {
			changed++
		}
	}
	return same, changed
}

// checkListDistrict warns of a list that seems to be another ward's: by its title, or by the office in its
// codes. What an earlier list has had is taken for the ward's own.
func checkListDistrict(n *tenant.List, district i18n.Text, earlier []tenant.List) []i18n.Text {
	place, isCommune := communeIn(n.Place)
	own, _ := communeIn(cmp.Or(district.VI, district.EN))
	if isCommune && place != own && !slices.ContainsFunc(earlier, func(e tenant.List) bool { return e.Place == n.Place }) {
		return []i18n.Text{i18n.Textf("Tiêu đề danh sách ghi «%s», còn đây là %s.", "The list's title says «%s», but this is %s.", n.Place, district)}
	}
	office, usual := n.Office(), ""
	for _, e := range slices.Backward(earlier) {
		other := e.Office()
		if other == office {
			return nil
		}
		usual = cmp.Or(usual, other)
	}
	if office == "" || usual == "" {
		return nil
	}
	return []i18n.Text{i18n.Textf("Mã hồ sơ bắt đầu bằng %s, còn ở các danh sách trước là %s. Đây có thể là danh sách của nơi khác.",
		"Its codes begin with %s, but those of earlier lists with %s. It may be the list of another office.", office, usual)}
}

// communeIn returns the folded name in a title, without "UBND xã" and the like, and without the
// province after a comma. It reports whether the title is that of a commune.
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
