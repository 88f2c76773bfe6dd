package view

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Products is an officer's work in one month, as their self-assessment lists it.
type Products struct {
	Officer     string `json:"officer"`
	OfficerName string `json:"officer_name,omitempty"` // omitted if unknown
	Month       string `json:"month"`                  // "2026-12"
	ProductTotals
	Kinds    []ProductCount `json:"kinds"`
	Products []Product      `json:"products"`
	AsOf     AsOf           `json:"as_of"`
}

// ProductCount counts one kind of work: one move of one procedure.
type ProductCount struct {
	Procedure string `json:"procedure"`
	Title     string `json:"title"`
	Did       string `json:"did"`
	ProductTotals
}

// ProductTotals counts work by timeliness. Work that was already late when it reached the
// officer is not their lateness: it counts in LateBefore, not in Late.
type ProductTotals struct {
	Count      int `json:"count"`
	InTime     int `json:"in_time"`
	Late       int `json:"late"`
	LateBefore int `json:"late_before"`
	NoDue      int `json:"no_due"`
}

func (t *ProductTotals) count(p *Product) {
	t.Count++
	switch {
	case p.Due == nil:
		t.NoDue++
	case p.LateBefore:
		t.LateBefore++
	case p.Late:
		t.Late++
	default:
		t.InTime++
	}
}

// Product is one piece of work: a case received or a step completed.
type Product struct {
	Case       string                     `json:"case"`
	Number     string                     `json:"number"`
	District   string                     `json:"district"`
	Procedure  string                     `json:"procedure"`
	Title      string                     `json:"title"`
	Duty       *string                    `json:"duty"` // null for the receipt of a case
	Did        string                     `json:"did"`
	Entry      int64                      `json:"entry"`
	For        *string                    `json:"for"`
	ForName    string                     `json:"for_name,omitempty"` // omitted if unknown
	Issued     []procedure.IssuedDocument `json:"issued"`
	Received   time.Time                  `json:"received"`
	Due        *time.Time                 `json:"due"`
	Done       time.Time                  `json:"done"`
	Late       bool                       `json:"late"`
	LateBefore bool                       `json:"late_before"` // it was already late when it reached the officer
	Worked     float64                    `json:"worked_seconds"`

	offset calendar.Offset
}

// ShowProducts returns an officer's work in a month such as "2026-12", or in the current month
// for "". An empty district is resolved by [engine.Engine.ResolveOfficer].
func ShowProducts(ctx context.Context, eng *engine.Engine, lang i18n.Lang, district, officer, month string) (v Products, err error) {
	now, err := eng.Now(ctx)
	if err != nil {
		return v, err
	}
	if month == "" {
		month = calendar.Vietnam.Local(now).Format("2006-01")
	}
	first, ok := calendar.ParseDate(month + "-01")
	if !ok {
		return v, i18n.NewError("tháng «%s» không đọc được; viết như 2026-12", "cannot read month «%s»; write it like 2026-12", month)
	}
	if err := eng.ResolveOfficer(ctx, &district, &officer); err != nil {
		return v, err
	}
	logs, err := eng.Logs(ctx, district)
	if err != nil {
		return v, err
	}
	v = Products{Officer: officer, Month: month, Kinds: []ProductCount{}, Products: []Product{}}
	for _, name := range logs {
		d, err := eng.District(ctx, name)
		if err != nil {
			return v, err
		}
		year, m, _ := first.Civil()
		from, to := d.Calendar.Midnight(first), d.Calendar.Midnight(calendar.DateOf(year, m+1, 1))
		all, err := eng.Products(ctx, name, officer, from, to)
		if err != nil {
			return v, err
		}
		v.OfficerName = cmp.Or(v.OfficerName, d.Names.Officers[officer].Name)
		for i := range all {
			v.add(&all[i], &d, lang)
		}
	}
	slices.SortStableFunc(v.Products, func(a, b Product) int { return a.Done.Compare(b.Done) })
	slices.SortStableFunc(v.Kinds, func(a, b ProductCount) int { return cmp.Compare(a.Title, b.Title) })
	v.AsOf, err = fetchAsOf(ctx, eng, district)
	return v, err
}

func (v *Products) add(p *engine.Product, d *engine.District, lang i18n.Lang) {
	x := Product{
		Case: p.Case, Number: p.Number, District: p.District, Procedure: p.Procedure,
		Title: p.Title.In(lang), Duty: orNull(p.Duty.In(lang)), Did: p.Move.In(lang),
		Entry: p.Entry, For: orNull(p.For), ForName: d.Names.Officers[p.For].Name, Issued: nonNil(p.Issued),
		Received: p.Received, Due: timeOrNull(p.Due), Done: p.Done,
		Late: p.Late, LateBefore: p.LateBefore, Worked: p.Worked.Seconds(), offset: d.Calendar.Offset(),
	}
	if p.For == engine.Applicant {
		x.ForName = keywords[p.For].In(lang)
	}
	v.Products = append(v.Products, x)
	i := slices.IndexFunc(v.Kinds, func(k ProductCount) bool { return k.Procedure == x.Procedure && k.Did == x.Did })
	if i < 0 {
		i = len(v.Kinds)
		v.Kinds = append(v.Kinds, ProductCount{Procedure: x.Procedure, Title: x.Title, Did: x.Did})
	}
	v.Kinds[i].count(&x)
	v.count(&x)
}

// Text returns the totals, then each piece of work with its dates.
func (v Products) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	p.Line("%s, %s: %s", cmp.Or(v.OfficerName, v.Officer), p.Say("tháng "+v.Month[5:]+"/"+v.Month[:4], "month "+v.Month),
		p.Count(v.Count, "sản phẩm công việc", "work item", "work items"))
	if v.Count == 0 {
		return p.String()
	}
	p.Line("%s %d, %s %d, %s %d", p.Say("Đúng hạn", "On time"), v.InTime, p.Say("trễ hạn", "late"),
		v.Late, p.Say("không quy định thời hạn", "no due date"), v.NoDue)
	if v.LateBefore > 0 {
		p.Line(p.Say("Đã quá hạn từ trước khi nhận: %d", "Already late when received: %d"), v.LateBefore)
	}
	rows := [][]string{{
		p.Say("THỦ TỤC", "PROCEDURE"), p.Say("CÔNG VIỆC", "WORK"), p.Say("SỐ LƯỢNG", "COUNT"),
		p.Say("ĐÚNG HẠN", "ON TIME"), p.Say("TRỄ HẠN", "LATE"),
	}}
	for _, k := range v.Kinds {
		rows = append(rows, []string{k.Title, k.Did, FormatCount(k.Count), FormatCount(k.InTime), FormatCount(k.Late)})
	}
	p.Line("")
	p.Table("", 2, rows...)
	rows = [][]string{{
		p.Say("HỒ SƠ", "CASE"), p.Say("CÔNG VIỆC", "WORK"), p.Say("NHẬN", "RECEIVED"), p.Say("HẠN", "DUE"), p.Say("XONG", "DONE"), "",
	}}
	for _, x := range v.Products {
		due, progress := "-", ""
		if x.Due != nil {
			due = formatDue(*x.Due, x.offset)
		}
		switch {
		case x.LateBefore:
			progress = p.Say("trễ hạn, đã quá hạn khi nhận", "late, already when received")
		case x.Late:
			progress = p.Say("trễ hạn", "late")
		}
		if x.For != nil {
			progress = strings.TrimPrefix(progress+", "+p.Say("làm thay ", "for ")+cmp.Or(x.ForName, *x.For), ", ")
		}
		rows = append(rows, []string{x.Number, x.Did, formatTime(x.Received, x.offset), due, formatTime(x.Done, x.offset), progress})
	}
	p.Line("")
	p.Table("", len(rows[0]), rows...)
	return p.String()
}
