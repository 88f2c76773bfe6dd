package view

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Answer is the result of a command: its entry, and the case right after it.
type Answer struct {
	Case
	Command  string `json:"command"`
	Replayed bool   `json:"replayed"`
	Entry    Entry  `json:"entry"`
	// Notice is a warning for the sender of the command, or null.
	Notice *string `json:"notice"`
}

// ShowAnswer returns the document of the engine's answer to a command.
func ShowAnswer(ctx context.Context, eng *engine.Engine, lang i18n.Lang, a *engine.Answer) (Answer, error) {
	c, err := eng.CaseAfter(ctx, *a)
	if err != nil {
		return Answer{}, err
	}
	n, err := FetchNames(ctx, eng, &c)
	v := Answer{Case: newCase(&c, lang), Command: a.Command, Replayed: a.Replayed, Entry: newEntry(&a.Entry, n, lang)}
	if a.Entry.Kind == casefile.Erased {
		v.Notice = orNull(i18n.Text{VI: "Bản sao lưu có từ trước vẫn còn dữ liệu này; xóa hoặc thay cả các bản ấy",
			EN: "Earlier backups still contain this data; delete or replace them too"}.In(lang))
	}
	if a.Entry.Kind == casefile.Opened && err == nil {
		var m *procedure.Machine
		if m, _, err = eng.Procedure(ctx, c.Procedure, c.Version); err == nil {
			v.Notice = orNull(ExpiryWarning(m, calendar.DateOf(c.Offset.Local(c.Opened).Date())).In(lang))
		}
	}
	return v, err
}

// ExpiryWarning returns the warning for a case that is opened on a date after the last one of
// its procedure version, or the zero Text.
func ExpiryWarning(m *procedure.Machine, on calendar.Date) i18n.Text {
	if m.Legal.To == 0 || on <= m.Legal.To {
		return i18n.Text{}
	}
	return i18n.Textf("Phiên bản %d của thủ tục này chỉ áp dụng cho hồ sơ tiếp nhận đến hết ngày %s; đề nghị quản trị viên nạp phiên bản tiếp theo",
		"Version %d of this procedure applies only to cases received until %s; ask an administrator to load the next version",
		m.Version, formatDate(m.Legal.To))
}

// Text confirms the command and summarises the case.
func (a Answer) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	head := p.Say("Đã ghi", "Recorded")
	if a.Replayed {
		head = p.Say("Đã ghi từ trước", "Already recorded")
	}
	p.Line("%s: %s %s, %s %d", head, p.Say("hồ sơ", "case"), a.Number, p.Say("mục", "entry"), a.Entry.Seq)
	p.Table("", 2, a.summaryRows(&p)...)
	if a.Notice != nil {
		p.Line("%s.", *a.Notice)
	}
	return p.String()
}

// Refusal is the result of a command that was refused.
type Refusal struct {
	Error RefusalDetail `json:"error"`
}

// RefusalDetail explains why a command is not possible, and lists the events that are.
type RefusalDetail struct {
	Code    casefile.Code `json:"code"`
	Reason  string        `json:"reason"`
	Names   []string      `json:"names,omitempty"`
	Allowed []string      `json:"allowed,omitempty"` // events possible now
	Since   []Entry       `json:"since,omitempty"`   // the entries that overtook the command, if any
}

func newRefusalDetail(r *casefile.Refusal, lang i18n.Lang) RefusalDetail {
	return RefusalDetail{Code: r.Code, Reason: r.Reason.In(lang), Names: r.Names, Allowed: r.Allowed}
}

// ShowRefusal returns the document of a refusal. If titles cannot be read, its entries use the
// names from the procedure file.
func ShowRefusal(ctx context.Context, eng *engine.Engine, lang i18n.Lang, r *engine.RefusedError) (v Refusal) {
	v.Error = newRefusalDetail(r.Refusal, lang)
	if len(r.Since) == 0 {
		return v
	}
	n := Names{People: &engine.Names{}}
	if c, err := eng.Case(ctx, r.District, r.Case); err == nil {
		n, _ = FetchNames(ctx, eng, &c) // a failure must not hide the refusal
	}
	for i := range r.Since {
		v.Error.Since = append(v.Error.Since, newEntry(&r.Since[i], n, lang))
	}
	return v
}

// ReceivedPaper is an uploaded file that no command has handed in yet. Document is the id to
// put in a command; anyone who has it can hand the paper in.
type ReceivedPaper struct {
	Document string `json:"document"`
	Type     string `json:"type"`
	Size     int64  `json:"size"`
}

// Text returns only the id.
func (r ReceivedPaper) Text(i18n.Lang) string { return r.Document + "\n" }

// WithAlternatives appends a line to the message of a refusal that lists what the user can type instead:
// the units to choose from, the missing inputs, or the moves that are possible now.
func WithAlternatives(message i18n.Text, r *casefile.Refusal) i18n.Text {
	var heading i18n.Text
	names := r.Names
	switch {
	case r.Code == casefile.CodeNameTheUnit && len(names) > 0:
		heading = i18n.Text{VI: "đơn vị", EN: "units"}
	case r.Code == casefile.CodeNeeds && len(names) > 0:
		heading = i18n.Text{VI: "tên trong lệnh", EN: "names in the command"}
	case len(r.Allowed) > 0:
		heading, names = i18n.Text{VI: "hiện có thể", EN: "possible now"}, r.Allowed
	default:
		return message
	}
	items := mapSlice(names, func(name string) i18n.Text {
		if title := r.Titles[name]; !title.IsZero() {
			return i18n.Textf("%s (%s)", "%s (%s)", name, title)
		}
		return i18n.Verbatim(name)
	})
	return i18n.Textf("%s\n  %s: %s", "%s\n  %s: %s", message, heading, i18n.Join(items, ", "))
}
