package view

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Cases is a page of cases. Next is the cursor of the next page, or null on the last.
type Cases struct {
	Cases []ListedCase `json:"cases"`
	Next  *string      `json:"next"`
	AsOf  AsOf         `json:"as_of"`

	isWorklist bool // the page lists one officer's work
}

// ListedCase is a case in a list. In an officer's worklist, Why is the reason it is there:
// held, unclaimed, substitute, waiting, listed, vacant, absent or asked. For is the officer
// whom they stand in for.
type ListedCase struct {
	Case
	Asked   bool    `json:"asked"` // a finding awaits the officer's answer
	Why     *string `json:"why"`
	For     *string `json:"for"`
	ForName string  `json:"for_name,omitempty"`
	// Applicant is set only by [Cases.NameApplicants].
	Applicant string `json:"applicant,omitempty"`
}

// ShowCases returns a page of the cases that match q.
func ShowCases(ctx context.Context, eng *engine.Engine, lang i18n.Lang, q engine.Query) (l Cases, err error) {
	page, err := eng.Page(ctx, q)
	if err != nil {
		return l, err
	}
	l = Cases{Cases: make([]ListedCase, len(page.Cases)), Next: orNull(page.Next), isWorklist: q.Mine != ""}
	for i := range page.Cases {
		c := &page.Cases[i]
		l.Cases[i] = ListedCase{Case: newCase(c, lang), Why: orNull(string(c.Why)), Asked: c.NeedsAnswer, For: orNull(c.For)}
		if c.For != "" {
			people, err := eng.Names(ctx, c.District)
			if err != nil {
				return l, err
			}
			l.Cases[i].ForName = people.Officer(c.For)
		}
	}
	l.AsOf, err = fetchAsOf(ctx, eng, q.District)
	return l, err
}

// NameApplicants fills in the applicant of each case, where that may be read. reader returns
// the person as whom a case is read.
func (l *Cases) NameApplicants(ctx context.Context, eng *engine.Engine, reader func(district, id string) (string, error)) error {
	for i := range l.Cases {
		c := &l.Cases[i]
		if c.Watched != nil {
			continue // Watched has the applicant from the list
		}
		person, err := reader(c.District, c.ID)
		if err != nil {
			return err
		}
		if c.Applicant, err = eng.ApplicantName(ctx, c.District, c.ID, person); err != nil {
			return err
		}
	}
	return nil
}

// Text returns the page as a table.
func (l Cases) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	var rows [][]string
	switch {
	case len(l.Cases) == 0 && l.isWorklist:
		return p.Say("Không có việc nào.\n", "There is nothing to do.\n")
	case len(l.Cases) == 0:
		return p.Say("Không có hồ sơ nào.\n", "There are no cases.\n")
	case l.isWorklist:
		rows = p.taskRows(l.Cases)
	default:
		rows = p.caseRows(l.Cases)
	}
	p.Table("", len(rows[0]), rows...)
	if l.Next != nil {
		p.Line("%s: --after %q", p.Say("Còn nữa", "More results"), *l.Next)
	}
	return p.String()
}

func (p *Printer) caseRows(list []ListedCase) [][]string {
	rows := [][]string{{
		p.Say("HỒ SƠ", "CASE"), p.Say("ĐỊA PHƯƠNG", "DISTRICT"), p.Say("THỦ TỤC", "PROCEDURE"),
		p.Say("TRẠNG THÁI", "STATE"), p.Say("NGƯỜI XỬ LÝ", "HOLDER"), p.Say("HẠN", "DUE"),
	}}
	named := slices.ContainsFunc(list, func(c ListedCase) bool { return c.Applicant != "" })
	if named {
		rows[0] = slices.Insert(rows[0], 1, p.Say("NGƯỜI NỘP", "APPLICANT"))
	}
	for i := range list {
		c := &list[i].Case
		state := truncate(c.StateTitle, 40)
		if c.Watched != nil {
			state += " [" + c.Watched.System + "]"
		}
		rows = append(rows, []string{c.Number, c.DistrictTitle, truncate(c.Title, 40), state, c.holderCell() + c.absenceNote(p), p.dueCell(c)})
		if named {
			rows[i+1] = slices.Insert(rows[i+1], 1, list[i].Applicant)
		}
	}
	return rows
}

func (p *Printer) taskRows(list []ListedCase) [][]string {
	rows := [][]string{{
		p.Say("HẠN", "DUE"), p.Say("HỒ SƠ", "CASE"), p.Say("THỦ TỤC", "PROCEDURE"), p.Say("VIỆC", "DUTY"), p.Say("VÌ SAO", "WHY"),
	}}
	for i := range list {
		c := &list[i]
		duty := cmp.Or(deref(c.Duty), c.StateTitle)
		rows = append(rows, []string{p.dueCell(&c.Case), c.Number, truncate(c.Title, 40), duty, p.whyCell(c)})
	}
	return rows
}

func (p *Printer) whyCell(c *ListedCase) string {
	asked := p.Say("có dấu hiệu chờ trả lời", "a finding needs an answer")
	if engine.Why(deref(c.Why)) == engine.WhyAsked {
		return asked
	}
	return p.whyListed(c) + textIf(c.Asked, "; "+asked)
}

func (p *Printer) whyListed(c *ListedCase) string {
	switch engine.Why(deref(c.Why)) {
	case engine.WhyHeld:
		return p.Say("đang xử lý", "yours")
	case engine.WhyUnclaimed:
		return p.Say("chưa phân công", "not claimed")
	case engine.WhyWaiting:
		return p.Say("chờ nơi khác", "waiting on others")
	case engine.WhyVacant:
		return p.Say("khuyết: chưa có người xử lý, cần phân công", "vacant: nobody can take it; assign someone")
	case engine.WhyAbsent:
		return c.Holder.officerLabel() + c.absenceNote(p)
	case engine.WhyListed:
		return p.Say("theo danh sách của hệ thống chính thức", "listed by an official system")
	}
	return p.Say("thay ", "for ") + c.ForName
}

// DateFilters selects cases by date, as a user typed the bounds. Each is an instant, a date,
// which includes the whole day, or "" for no bound.
type DateFilters struct{ DueFrom, DueUntil, OpenedFrom, OpenedUntil, ChangedFrom, ChangedUntil string }

// Apply parses the bounds into q.
func (s DateFilters) Apply(q *engine.Query, at calendar.Offset) (err error) {
	read := func(text string, after time.Duration) (t time.Time) {
		if err == nil {
			t, err = parseBound(text, at, after)
		}
		return t
	}
	until := func(text string, after time.Duration) time.Time {
		t := read(text, after)
		if !t.IsZero() {
			t = t.Add(calendar.Tick) // the bound is inclusive
		}
		return t
	}
	const day = 24 * time.Hour
	q.Due = engine.Span{From: read(s.DueFrom, calendar.Tick), Until: until(s.DueUntil, day)} // 24:00 belongs to the date it ends
	q.Opened = engine.Span{From: read(s.OpenedFrom, 0), Until: until(s.OpenedUntil, day-calendar.Tick)}
	q.Changed = engine.Span{From: read(s.ChangedFrom, 0), Until: until(s.ChangedUntil, day-calendar.Tick)}
	return err
}
