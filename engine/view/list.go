package view

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
)

// Cases is a page of cases.
type Cases struct {
	Cases []ListedCase `json:"cases"` // the cases of this page, in the order asked for
	Next  *string      `json:"next"`  // the cursor of the next page; null on the last
	AsOf  AsOf         `json:"as_of"` // the instant and the log positions that the document reflects
	// Sample says how the cases were drawn. It is omitted unless they are a sample.
	Sample *Sample `json:"sample,omitempty"`

	IsWorklist bool `json:"-"` // the page lists one officer's work
}

// ListedCase is a case in a list.
type ListedCase struct {
	Case
	Asked   bool    `json:"asked"`              // whether a finding or a leader awaits the answer of the officer whose work is listed
	Why     *Why    `json:"why"`                // why it is among that officer's work; null in other lists
	For     *string `json:"for"`                // the id of the officer whose case it is, if they stand in for one; otherwise null
	ForName string  `json:"for_name,omitempty"` // the name of that officer
	// Confirms reports whether a correction waits for that officer's confirmation. It is omitted if not.
	Confirms bool `json:"confirms,omitempty"`
	// Applicant is the applicant's name. It is omitted unless the list is a search or asks for
	// applicants, and the caller may read it.
	Applicant string `json:"applicant,omitempty"`

	// Next and Settled are those of [CaseDetail], if the query asks for details. A query for
	// settled cases sets Settled too.
	Next    []Option   `json:"-"`
	Settled *time.Time `json:"-"`
	// Delay says which limit an overdue case has missed, and since when, if the query asks for details.
	// It is nil for a watched dossier.
	Delay *OverdueCase `json:"-"`
	// Latest and Lacks are details too: the last entry that a person made, and the titles of the
	// papers that the applicant must bring.
	Latest Entry    `json:"-"`
	Lacks  []string `json:"-"`
	// Phone is how to reach the applicant. It is set like Applicant.
	Phone string `json:"-"`
	// Calendar is the district's.
	Calendar *calendar.Calendar `json:"-"`
}

// Why is the reason that a case is among an officer's work.
type Why string

// The values of ListedCase.Why.
const (
	WhyHeld       Why = "held"       // they have claimed it
	WhyUnclaimed  Why = "unclaimed"  // it is in the pool of a unit in which they have the role, or which they head
	WhySubstitute Why = "substitute" // it belongs to an officer they stand in for
	WhyWaiting    Why = "waiting"    // it is theirs, but waits for someone else
	WhyListed     Why = "listed"     // a list of an official system names them
	WhyAsked      Why = "asked"      // it is not theirs now, but they must answer a finding or a leader
	WhyVacant     Why = "vacant"     // they lead its unit, where nobody has the role
	WhyAbsent     Why = "absent"     // they lead its unit, and its officer is away without a substitute
)

// Text returns the page as a table.
func (l Cases) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	p.WriteString(l.AsOf.Missing.Text(lang))
	var rows [][]string
	switch {
	case len(l.Cases) == 0 && l.IsWorklist:
		return p.Say("Không có việc nào.\n", "There is nothing to do.\n")
	case len(l.Cases) == 0:
		return p.String() + p.Say("Không có hồ sơ nào.\n", "There are no cases.\n")
	case l.IsWorklist:
		rows = p.taskRows(l.Cases)
	default:
		rows = p.caseRows(l.Cases)
	}
	p.Table("", len(rows[0]), rows...)
	if l.Sample != nil {
		p.Line("%s", l.Sample.Message().In(lang))
	}
	if l.Next != nil {
		p.Line(p.Say("Còn nữa, sau %q", "More results after %q"), *l.Next)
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
		rows = append(rows, []string{c.Number, c.DistrictTitle, truncate(c.Title, 40) + textIf(c.Subject != "", ": "+truncate(c.Subject, 40)), state, c.holderCell() + c.absenceNote(p), p.dueCell(c)})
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
		rows = append(rows, []string{p.dueCell(&c.Case), c.Number, truncate(c.Title, 40) + textIf(c.Subject != "", ": "+truncate(c.Subject, 40)), duty, p.whyCell(c)})
	}
	return rows
}

func (p *Printer) whyCell(c *ListedCase) string {
	var parts []string
	if deref(c.Why) != WhyAsked {
		parts = append(parts, p.whyListed(c))
	}
	if c.Confirms {
		parts = append(parts, p.Say("có đề nghị sửa sai sót chờ xác nhận", "a correction needs confirmation"))
	}
	if c.Asked && !slices.ContainsFunc(c.Prompts, func(x Prompt) bool { return x.Kind == casefile.Asked }) {
		parts = append(parts, p.Say("có dấu hiệu chờ trả lời", "a finding needs an answer"))
	}
	for _, x := range c.Prompts {
		parts = append(parts, x.Message)
	}
	return strings.Join(parts, "; ")
}

func (p *Printer) whyListed(c *ListedCase) string {
	switch deref(c.Why) {
	case WhyHeld:
		return p.Say("đang xử lý", "yours")
	case WhyUnclaimed:
		return p.Say("chưa phân công", "not claimed")
	case WhyWaiting:
		return p.Say("chờ nơi khác", "waiting on others")
	case WhyVacant:
		return p.Say("khuyết: chưa có người xử lý, cần phân công", "vacant: nobody can take it; assign someone")
	case WhyAbsent:
		return c.Holder.officerLabel() + c.absenceNote(p)
	case WhyListed:
		return p.Say("theo danh sách của hệ thống chính thức", "listed by an official system")
	}
	return p.Say("thay ", "for ") + c.ForName
}
