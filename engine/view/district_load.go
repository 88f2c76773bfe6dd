package view

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure/source"
)

// LoadResult reports the changes made by loading district files.
type LoadResult struct {
	Districts []LoadedDistrict `json:"districts"`
}

// LoadedDistrict reports the changes made by one file: the number of records added to the
// register, and its new position.
type LoadedDistrict struct {
	District string `json:"district"`
	Title    string `json:"title"`
	Records  int    `json:"records"`
	Position int64  `json:"position"`
	Calendar string `json:"calendar"`
	// Continued reports the same for each district that this one continues.
	Continued []ContinuedDistrict `json:"continued,omitempty"`
	// On is the date on which the file takes effect, or null if it was recorded at once.
	// Planned lists the dates of all stored files.
	On      *calendar.Date  `json:"on"`
	Planned []calendar.Date `json:"planned"`
	// Reorganised lists the open cases whose holder changed as a result.
	Reorganised []ReorganisedCase `json:"reorganised"`
	Warnings    []string          `json:"warnings"`
}

// ContinuedDistrict is a continued district whose register the same file changed.
type ContinuedDistrict struct {
	District string `json:"district"`
	Title    string `json:"title"`
	Records  int    `json:"records"`
	Position int64  `json:"position"`
}

// ReorganisedCase is a case that moved to another unit, or back to its unit's queue.
type ReorganisedCase struct {
	Case   string `json:"case"`
	Number string `json:"number"`
	From   Holder `json:"from"`
	To     Holder `json:"to"`
}

// Add adds the result of loading one file.
func (l *LoadResult) Add(ctx context.Context, eng *engine.Engine, lang i18n.Lang, d *engine.LoadResult) error {
	names, err := eng.Names(ctx, d.District)
	if err != nil {
		return err
	}
	x := LoadedDistrict{
		District: d.District, Title: names.District.In(lang), Records: d.Records, Position: d.Position, Calendar: d.Calendar,
		On: orNull(d.On), Planned: nonNil(d.Planned), Reorganised: []ReorganisedCase{},
		Warnings: mapSlice(d.Warnings, func(f source.Fault) string { return f.In(lang) }),
	}
	for _, c := range d.Continued {
		old, err := eng.Names(ctx, c.District)
		if err != nil {
			return err
		}
		x.Continued = append(x.Continued, ContinuedDistrict{c.District, old.District.In(lang), c.Records, c.Position})
	}
	var now engine.District
	if len(d.Reassigned) > 0 {
		if now, err = eng.District(ctx, d.District); err != nil {
			return err
		}
	}
	holder := func(h *casefile.Holder) Holder {
		return Holder{
			Unit: h.Unit, UnitTitle: unitTitle(&now, h.Unit, lang), Role: h.Role,
			Officer: orNull(h.Officer), OfficerName: names.Officers[h.Officer].Name,
		}
	}
	for i := range d.Reassigned {
		r := &d.Reassigned[i]
		x.Reorganised = append(x.Reorganised, ReorganisedCase{r.Case, r.Number, holder(&r.From), holder(&r.To)})
	}
	l.Districts = append(l.Districts, x)
	return nil
}

// Text summarises the changes of each district.
func (l LoadResult) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	for _, d := range l.Districts {
		if d.On != nil {
			p.Line(p.Say("%s: tệp chờ đến ngày %s; khi đó mới ghi vào sổ đăng ký", "%s: the file waits for %s, and is recorded then"),
				d.Title, formatDate(*d.On))
			continue
		}
		p.Line(p.Say("%s: %s, sổ đăng ký đến mục %d, lịch %s", "%s: %s, register at record %d, calendar %s"),
			d.Title, p.Count(d.Records, "thay đổi", "change", "changes"), d.Position, d.Calendar)
		for _, c := range d.Continued {
			p.Line(p.Say("  tiếp nối %s: %s", "  continues %s: %s"), c.Title, p.Count(c.Records, "thay đổi", "change", "changes"))
		}
		for _, r := range d.Reorganised {
			p.Line(p.Say("  hồ sơ %s: %s → %s", "  case %s: %s → %s"), r.Number, r.From.label(), r.To.label())
		}
		for _, on := range d.Planned {
			p.Line(p.Say("  tệp chờ đến ngày %s sẽ thay toàn bộ nội dung này; nếu tệp ấy còn thiếu thay đổi vừa nạp, hãy sửa và nạp lại với --on",
				"  the file that waits for %s will stand in place of all this; if it lacks what changed now, load it again with --on"),
				formatDate(on))
		}
	}
	return p.String()
}
