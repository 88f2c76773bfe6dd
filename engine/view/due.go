package view

import (
	"context"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
)

// CaseDues explains the due dates of a case, the earliest first.
type CaseDues struct {
	Case
	Dues []CaseDue `json:"dues"`
	AsOf AsOf      `json:"as_of"`
}

// CaseDue is one time limit of a case, with a proof in the format of `calendar due`. Proof is
// null if nothing is counted; then Explanation gives the reason, or Until names the field that
// holds the date.
type CaseDue struct {
	Clock
	Expires     *time.Time      `json:"expires"`
	Basis       []string        `json:"basis"`
	Proof       *calendar.Proof `json:"proof"`
	Explanation *string         `json:"words"`
	Until       *string         `json:"until"`
	District    *Due            `json:"district_due"` // the district's tighter date, or null
	Changes     []DueChange     `json:"changes"`
}

// DueChange is an entry that moved a due date.
type DueChange struct {
	Entry int64                    `json:"entry"`
	At    time.Time                `json:"at"`
	Kind  casefile.TimerChangeKind `json:"kind"` // extend, move, recompute
	Added *string                  `json:"added"`
	From  *time.Time               `json:"from"`
	To    *time.Time               `json:"to"`
}

// ShowCaseDues explains one clock of a case, or all running limits if clock is empty. If
// district is empty, it is looked up.
func ShowCaseDues(ctx context.Context, eng *engine.Engine, lang i18n.Lang, district, id, clock string) (v CaseDues, err error) {
	c, err := findCase(ctx, eng, district, id)
	if err != nil {
		return v, err
	}
	v = CaseDues{Case: newCase(&c, lang), Dues: []CaseDue{}}
	dues, err := eng.Dues(ctx, c.District, c.ID, clock)
	if err != nil {
		return v, err
	}
	for i := range dues {
		d := &dues[i]
		x := CaseDue{
			Clock: newClock(&d.Clock, lang), Basis: nonNil(d.Basis), Proof: d.Proof,
			Explanation: orNull(d.Explanation.In(lang)), Until: orNull(d.Until), Changes: []DueChange{},
		}
		if x.Due != nil {
			x.Expires = timeOrNull(x.Due.Add(calendar.Tick))
		}
		if d.TargetProof != nil {
			x.District = new(newDue(*d.TargetProof))
		}
		for _, k := range d.Changes {
			x.Changes = append(x.Changes, DueChange{
				Entry: k.Seq, At: k.At, Kind: k.Kind, Added: orNull(k.Added.In(lang)), From: timeOrNull(k.Old), To: timeOrNull(k.Due),
			})
		}
		v.Dues = append(v.Dues, x)
	}
	v.AsOf, err = fetchAsOf(ctx, eng, c.District)
	return v, err
}

// Text returns the proof of each due date, day by day.
func (v CaseDues) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	p.Line("%s — %s (%s)", v.Title, v.Number, v.DistrictTitle)
	if len(v.Dues) == 0 {
		p.Line("%s", p.Say("Không có thời hạn nào đang tính.", "No time limit is running."))
	}
	for i := range v.Dues {
		v.Dues[i].write(&p, v.Offset)
	}
	return p.String()
}

func (d *CaseDue) write(p *Printer, at calendar.Offset) {
	state := ""
	switch {
	case d.Overdue:
		state = p.Say(" — QUÁ HẠN", " — OVERDUE")
	case d.Paused:
		state = p.Say(" — tạm dừng", " — paused")
	case !d.Running:
		state = p.Say(" — đã kết thúc", " — stopped")
	}
	p.Line("\n%s%s%s", d.Title, inParentheses(d.Basis, "; "), state)
	switch {
	case d.Proof != nil:
		p.writeIndented("  ", d.Proof.Text(p.Lang))
	case d.Until != nil && d.Due != nil:
		p.Line("  %s %s, %s «%s»", p.Say("Hạn:", "Due:"), formatDue(*d.Due, at), p.Say("theo ngày ghi ở", "the date in"), *d.Until)
	case d.Until != nil:
		p.Line("  %s «%s»", p.Say("Chưa có hạn: chờ ngày ghi ở", "No due yet: it is the date in"), *d.Until)
	default:
		p.Line("  %s", deref(d.Explanation))
	}
	for _, k := range d.Changes {
		what := map[casefile.TimerChangeKind]string{
			casefile.TimerExtend:    p.Say("gia hạn thêm ", "extended by ") + deref(k.Added),
			casefile.TimerMove:      p.Say("đổi ngày", "another date"),
			casefile.TimerRecompute: p.Say("lịch làm việc được sửa", "the calendar was corrected"),
		}[k.Kind]
		if k.From != nil && k.To != nil {
			what += ": " + formatDue(*k.From, at) + " → " + formatDue(*k.To, at)
		}
		p.Line("  %s %d, %s: %s", p.Say("Mục", "Entry"), k.Entry, formatTime(k.At, at), what)
	}
	if d.District != nil {
		p.Line("  %s", p.Say("Hạn riêng của địa phương, chặt hơn:", "The district's own, tighter limit:"))
		p.writeIndented("    ", d.District.Text(p.Lang))
	}
}
