package render

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// personalValuesText returns one line per value.
func personalValuesText(v view.PersonalValues, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Table("", 2, mapSlice(v.Values, valueRow)...)
	return p.String()
}

func valueRow(v view.Value) []string { return []string{v.Title + ":", v.Value} }

// caseDetailText starts with the holder, duty and deadline, and ends with the journal.
func caseDetailText(v view.CaseDetail, lang i18n.Lang) string {
	p := NewPrinter(lang)
	if v.External != nil {
		p.writeExternal(&v)
		return p.String()
	}
	p.Line("%s — %s (%s)", v.Number, v.Title, v.DistrictTitle)
	rows := p.summaryRows(&v.Case)
	if v.TakenInBy != "" {
		rows = append(rows, []string{p.Say("Received at:"), v.TakenInByTitle})
	}
	if v.Key != "" {
		rows = append(rows, []string{p.Say("Key:"), v.Key})
	}
	if v.Progress != nil && v.Progress.Why != "" {
		rows = append(rows, []string{p.Say("Reason:"), v.Progress.Why})
	}
	if v.Applicant != "" {
		rows = append(rows, []string{p.Say("Applicant:"), v.Applicant})
	}
	if len(v.Readers) > 0 {
		rows = append(rows, []string{p.Say("Readers:"), joinMapped(v.Readers, ", ", func(r view.Person) string { return r.Name })})
	}
	rows = append(rows, []string{
		p.Say("Received:"), view.FormatTime(*v.Received, v.Zone) + " (" + p.Say("%d {day|days}", v.AgeDays) + ")",
	})
	p.Table("", 2, slices.Concat(rows, p.clockRows(&v), p.documentRows(&v), p.relativeRows(&v))...)
	p.writeDoubt("", v.Doubt)
	if v.EarlierObjection != "" {
		p.Line("%s", v.EarlierObjection)
	}
	if text := v.DeliveryText(); !text.IsZero() {
		p.Line("%s.", text.In(lang))
	}
	p.writeFields(&v)
	p.writePending(&v)
	p.writeNext(&v)
	p.writeFindings(&v)
	for _, x := range v.Cycles {
		p.Line("%s %s: %s", p.Say("The applicant cannot get"), x.DocumentTitle, x.Message)
	}
	p.writeHolderTimes(&v)
	p.Line("%s", p.Say("Journal:"))
	p.writeJournal(v.Journal, v.Zone)
	return p.String()
}

// writeFields lists the values, except the applicant's name, which stands above.
func (p *Printer) writeFields(v *view.CaseDetail) {
	fields := slices.DeleteFunc(slices.Clone(v.Fields), func(f view.Value) bool { return f.IsPersonal && f.Value == v.Applicant })
	if len(fields) > 0 {
		p.Line("%s", p.Say("Values:"))
	}
	p.Table("  ", 2, mapSlice(fields, valueRow)...)
}

// writePending says which correction waits for whom.
func (p *Printer) writePending(v *view.CaseDetail) {
	if x := v.Pending; x != nil {
		heads := strings.Join(mapSlice(x.Confirmers, func(head view.Person) string { return head.Name }), ", ")
		p.Line("%s", p.Say("Waiting for %s to confirm:", cmp.Or(heads, p.Say("a head"))))
		p.Line("  %s%s", x.Message, textIf(x.Reason != "", " — "+x.Reason))
	}
}

// writeNext lists the moves that somebody may still make, and who: first those that the reader can.
func (p *Printer) writeNext(v *view.CaseDetail) {
	write := func(isPossible bool, heading string) {
		var rows [][]string
		for i := range v.Next {
			if n := &v.Next[i]; !n.IsSpent && n.Possible == isPossible && !casefile.IsCorrection(n.Event) {
				needs := textIf(len(n.Needs) > 0, " ["+strings.Join(n.Needs, ", ")+"]")
				rows = append(rows, []string{n.Event, n.Title + textIf(len(n.ByTitles) > 0, " — "+strings.Join(n.ByTitles, "; ")) + needs})
			}
		}
		if len(rows) > 0 {
			p.Line("%s", heading)
		}
		p.Table("  ", 2, rows...)
	}
	write(true, p.Say("Next:"))
	write(false, p.Say("For others, or not possible now:"))
}

// writeFindings writes the item, if there is one.
func (p *Printer) writeFindings(v *view.CaseDetail) {
	if item := v.Item; item != nil {
		p.Line("%s", p.Say("Findings (not a verdict):"))
		p.Line("  %s: %s (%s)", item.Title, item.Message, p.citations(item.Entries))
		p.writeItem(item, "    ", v.Zone)
	}
}

// writeHolderTimes writes the table of working time by holder. It rounds the running sum, so
// that the minutes shown add up to the total.
func (p *Printer) writeHolderTimes(v *view.CaseDetail) {
	if len(v.Holders) == 0 {
		return
	}
	p.Line("%s", p.Say("Working time by holder (hours:minutes):"))
	rows := [][]string{{
		p.Say("UNIT"), p.Say("OFFICER"), p.Say("WORKED"),
		p.Say("WAITED ON OTHERS"), p.Say("TOTAL"),
	}}
	var sum, shown int64
	minutes := func(part int64) time.Duration {
		sum += part
		n := (sum+microsPerMinute/2)/microsPerMinute - shown
		shown += n
		return time.Duration(n) * time.Minute
	}
	row := func(unit, officer string, worked, waited time.Duration) {
		rows = append(rows, []string{unit, officer, FormatHours(worked), FormatHours(waited), FormatHours(worked + waited)})
	}
	var allWorked, allWaited time.Duration
	for _, h := range v.Holders {
		officer := cmp.Or(h.OfficerName, deref(h.Officer), p.Say("not claimed"))
		worked := minutes(h.Worked)
		waited := minutes(h.Waited)
		row(h.UnitTitle, officer, worked, waited)
		allWorked, allWaited = allWorked+worked, allWaited+waited
	}
	row(p.Say("Total"), "", allWorked, allWaited)
	p.Table("  ", 2, rows...)
}

const microsPerMinute = int64(time.Minute / time.Microsecond)

func (p *Printer) clockRows(v *view.CaseDetail) (rows [][]string) {
	for _, k := range v.Clocks {
		text := p.Say("time_limit::stopped")
		switch {
		case k.Running && k.Paused:
			text = p.Say("paused")
		case k.Running && k.Due != nil:
			text = p.Say("until ") + view.FormatDue(*k.Due, v.Zone) + view.ProvisionalNote(k.Provisional).In(p.Lang)
		case k.Running:
			text = p.Say("running, no due date yet")
		}
		if k.Target != nil {
			text += p.Say("; district: ") + view.FormatDue(*k.Target, v.Zone)
		}
		if k.Promised != nil {
			text += p.Say("; promised: ") + view.FormatDue(*k.Promised, v.Zone)
		}
		text += textIf(k.Overdue, p.Say(" — overdue"))
		rows = append(rows, []string{p.Say("Limit:"), cmp.Or(k.Title, k.Name) + ": " + text})
	}
	return rows
}

// relativeRows returns rows for the parent, the children, the predecessor and the followers.
func (p *Printer) relativeRows(v *view.CaseDetail) (rows [][]string) {
	if v.Parent != nil {
		rows = append(rows, []string{p.Say("Parent case:"), v.Number[:max(0, strings.LastIndex(v.Number, "."))]})
	}
	for _, ch := range v.Children {
		end := p.Say("open")
		if ch.Outcome != nil {
			end = p.keyword(*ch.Outcome)
		}
		if ch.AwaitsApplicant {
			end = p.Say("waiting for the applicant")
		}
		if ch.Vacant {
			end = p.Say("nobody there can claim it; tell that district's administrator")
		}
		if ch.IsDeferred {
			end = p.Say("not arrived, because that district does not accept it yet; tell that district's administrator")
		}
		if ch.Silent {
			end = p.Say("%s, by silence", end)
		}
		if _, opinion := procedure.SplitOpinion(ch.Procedure); opinion != "" && ch.Outcome != nil {
			end = ch.StateTitle
		}
		if ch.ObjectionStands {
			end = ch.Objection
		} else if ch.Replaced {
			end = p.Say("%s; no longer counts", end)
		}
		rows = append(rows, []string{
			p.Say("Child case:"), cmp.Or(ch.Title, ch.Name) + " " + ch.Number + " (" + ch.DistrictTitle + "): " + end,
		})
	}
	if v.Follows != nil && v.Numbers[*v.Follows] != "" { // the reader may not see that case
		rows = append(rows, []string{
			p.Say("Follows:"), v.Numbers[*v.Follows] +
				textIf(v.Recognised, p.Say(" (matched by applicant)")),
		})
	}
	for _, id := range v.Followers {
		rows = append(rows, []string{p.Say("Followed by:"), v.Numbers[id]})
	}
	return rows
}

// documentRows returns one row that lists the documents, or none.
func (p *Printer) documentRows(v *view.CaseDetail) (rows [][]string) {
	var names []string
	for _, d := range v.Documents {
		about := strings.Join(mapSlice(d.Files, func(f view.CaseFile) string { return f.Ref + textIf(f.Name != nil, ": "+deref(f.Name)) }), ", ")
		switch {
		case d.OnPaper:
			about = d.Name + p.Say(", received on paper")
		case d.Erased:
			about = d.Name + p.Say(", erased")
		case d.Size == nil:
			about = d.Name + p.Say(", no file here")
		}
		names = append(names, d.Title+" ("+about+")")
	}
	if len(names) > 0 {
		rows = append(rows, []string{p.Say("Documents:"), strings.Join(names, "; ")})
	}
	return rows
}
