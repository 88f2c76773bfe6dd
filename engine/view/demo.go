package view

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
)

// Demo is the result of `motcua demo`: the parameters of a simulation and the city that it produced.
// Only this City has a census: the figures for which every case must be listed.
type Demo struct {
	Seed     uint64         `json:"seed"`
	Weeks    int            `json:"weeks"`
	From     time.Time      `json:"from"`
	DB       *string        `json:"db"`       // null if the database was not kept
	Accepted int            `json:"accepted"` // commands
	Refused  int            `json:"refused"`
	Refusals []RefusalCount `json:"refusals"` // the most frequent first
	City
	ActiveDistricts int `json:"-"` // districts that received cases of their own
}

// RefusalCount is the number of commands that were refused with one code.
type RefusalCount struct {
	Code  casefile.Code `json:"code"`
	Count int           `json:"count"`
}

// SetRefusals fills in Refused and Refusals from counts by code.
func (d *Demo) SetRefusals(counts map[casefile.Code]int) {
	d.Refused, d.Refusals = 0, []RefusalCount{}
	for code, n := range counts {
		d.Refused += n
		d.Refusals = append(d.Refusals, RefusalCount{code, n})
	}
	slices.SortFunc(d.Refusals, func(a, b RefusalCount) int { return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.Code, b.Code)) })
}

// Text describes the simulation, then the city.
func (d Demo) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	day := func(t time.Time) string { return calendar.Vietnam.Local(t).Format("02/01/2006") }
	p.Line(p.Say("Thành phố mẫu: %d địa phương, %d tuần, từ %s đến %s, mã khởi tạo %d.",
		"A sample city: %d districts, %d weeks, from %s to %s, seed %d."),
		d.ActiveDistricts, d.Weeks, day(d.From), day(d.Until), d.Seed)
	children := ""
	if d.Children != nil {
		children = fmt.Sprintf(p.Say(" (%d hồ sơ thành phần)", " (%d of them child cases)"), *d.Children)
	}
	p.Line(p.Say("%d hồ sơ%s, %d mục nhật ký; %d lệnh được nhận, %d bị từ chối.",
		"%d cases%s, %d journal entries; %d commands accepted, %d refused."),
		d.Cases, children, d.Entries, d.Accepted, d.Refused)
	return p.String() + d.City.Text(lang)
}
