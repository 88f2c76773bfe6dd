package view

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// Audit is the result of an audit. An audit stops at the first discrepancy.
type Audit struct {
	// OK reports whether the audit found no discrepancy.
	OK bool `json:"ok"`
	// Cases is the number of cases that were verified.
	Cases int64 `json:"cases"`
	// Entries is the number of journal entries that were verified.
	Entries int64 `json:"entries"`
	// Erased counts the missing personal values whose erasure an entry records.
	Erased int64 `json:"erased"`
	// Withheld counts the personal values that were left out of a copy made for an audit.
	Withheld int64 `json:"withheld"`
	// Papers counts the documents whose file is the one that was handed in.
	Papers int64 `json:"documents"`
	// MissingPapers counts the documents whose file is not available, and so was not checked.
	MissingPapers int64 `json:"documents_elsewhere"`
	// FirstMissingPaper locates the first document whose file is not available. It is omitted if
	// there is none.
	FirstMissingPaper *Discrepancy `json:"first_elsewhere,omitempty"`
	// Fingerprint is the hexadecimal SHA-256 of everything audited except the private values.
	// Two audits with the same fingerprint have read the same history.
	Fingerprint string `json:"fingerprint"`
	// FirstDiscrepancy is where the audit stopped. It is null if the audit found nothing wrong.
	FirstDiscrepancy *Discrepancy `json:"first_bad"`
}

// Discrepancy is a difference between what a store holds and what an audit recomputes.
type Discrepancy struct {
	// District is the id of the district. It is empty for a definition, the clock, or a row without
	// a district.
	District string `json:"district"`
	// Case is the id of the case. It is empty for a record of the register, and for a position in
	// the log that belongs to no case.
	Case string `json:"case"`
	// Number is the public case number. It is omitted unless the case's row was read.
	Number string `json:"number,omitempty"`
	// Seq is the entry's seq, the last seq for a case row, or the position for a register record.
	Seq int64 `json:"seq"`
	// Message describes the difference, in both languages.
	Message i18n.Text `json:"message"`
	// English repeats the "en" text of Message.
	English string `json:"why"`
}

// Error describes the discrepancy in one line of English.
func (d *Discrepancy) Error() string {
	where := "case " + d.Case
	switch {
	case d.Case == "" && d.District == "":
		return d.English
	case d.Case == "":
		where = "district " + d.District
	}
	return fmt.Sprintf("%s, entry %d: %s", where, d.Seq, d.English)
}

// Text returns the totals and the fingerprint, or the first discrepancy.
func (v Audit) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	b, message := v.FirstDiscrepancy, ""
	if b != nil {
		message = b.Message.In(lang)
	}
	switch {
	case v.OK:
		p.Line("%s: %s.", p.Say("Khớp", "Sound"), strings.Join(v.totals(&p), ", "))
		p.Line("%s: %s", p.Say("Dấu đối chiếu", "Fingerprint"), ShortFingerprint(v.Fingerprint))
		if m := v.FirstMissingPaper; m != nil {
			p.Line(p.Say("Giấy tờ đầu tiên không có tệp: hồ sơ %s, mục %d: %s", "First document without a file: case %s, entry %d: %s"),
				m.Number, m.Seq, m.Message.In(lang))
		}
	case b.Case == "" && b.District == "":
		p.Line(p.Say("SAI: %s", "MISMATCH: %s"), message)
	case b.Case == "" && b.Seq == 0:
		p.Line(p.Say("SAI: địa phương %s: %s", "MISMATCH: district %s: %s"), b.District, message)
	case b.Case == "":
		p.Line(p.Say("SAI: sổ đăng ký của địa phương %s, mục %d: %s", "MISMATCH: register of district %s, record %d: %s"),
			b.District, b.Seq, message)
	default:
		p.Line(p.Say("SAI: hồ sơ %s, mục %d: %s", "MISMATCH: case %s, entry %d: %s"), cmp.Or(b.Number, b.Case), b.Seq, message)
		if b.Number != "" {
			p.Line("  "+p.Say("mã nội bộ: %s", "internal id: %s"), b.Case)
		}
	}
	return p.String()
}

// totals counts what was audited, and what was not available to check.
func (v Audit) totals(p *Printer) []string {
	totals := []string{p.Cases(int(v.Cases)), p.Count(int(v.Entries), "mục nhật ký", "entry", "entries")}
	add := func(n int64, vi, one, many string) {
		if n > 0 {
			totals = append(totals, p.Count(int(n), vi, one, many))
		}
	}
	add(v.MissingPapers, "giấy tờ không có tệp ở đây", "document with no file here", "documents with no file here")
	add(v.Erased, "dữ liệu cá nhân đã xóa", "personal value erased", "personal values erased")
	add(v.Withheld, "dữ liệu cá nhân không có trong bản sao này",
		"personal value left out of this copy", "personal values left out of this copy")
	return totals
}

// CaseAudit is the result of auditing one case.
type CaseAudit struct {
	Audit
	// Hashes are the hexadecimal hashes of the entries, in order. Each covers all earlier entries.
	Hashes []string `json:"hashes"`

	// Case is the id of the case, or "" if a whole ward was audited.
	Case string `json:"-"`
}

// ShortFingerprint returns the first 80 bits of a hex fingerprint, in groups that can be read
// out over the telephone. That is too many to match by chance or by search.
func ShortFingerprint(fingerprint string) string {
	var groups []string
	for i := 0; i+4 <= min(20, len(fingerprint)); i += 4 {
		groups = append(groups, fingerprint[i:i+4])
	}
	return strings.Join(groups, " ")
}

// Database describes a database that is ready for use.
type Database struct {
	Created      bool            `json:"created"`
	DB           string          `json:"db"`
	Now          *time.Time      `json:"now,omitempty"` // of a virtual clock
	VirtualClock bool            `json:"virtual_clock"`
	Warnings     []ServerSetting `json:"warnings,omitzero"` // nil if there is no server
}

// ServerSetting is a setting of a database server that could be better.
type ServerSetting struct {
	Setting string    `json:"setting"`
	Value   string    `json:"value"`
	Wanted  string    `json:"wanted"`
	Reason  string    `json:"reason"`
	Message i18n.Text `json:"-"` // all of the above in one line
}

// Text returns one line, and one more for each warning.
func (d Database) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	clock := p.Say("giờ thật", "real time")
	if d.VirtualClock {
		clock = p.Say("đồng hồ ảo", "a virtual clock")
	}
	p.Line(p.Say("%s sẵn sàng, %s", "%s is ready, %s"), d.DB, clock)
	if len(d.Warnings) > 0 {
		p.Line("%s", p.Say("Nên chỉnh ở máy chủ:", "Recommended server settings:"))
	}
	for _, s := range d.Warnings {
		p.Line("  %s", s.Message.In(lang))
	}
	return p.String()
}

// Backup describes a copy of the database that was written and read back.
type Backup struct {
	To        string    `json:"to"`
	At        time.Time `json:"at"`
	ForAudit  bool      `json:"for_audit"`
	Districts int64     `json:"districts"`
	Cases     int64     `json:"cases"`
	Entries   int64     `json:"entries"`
	Missing   int64     `json:"documents_missing"` // papers that cases refer to but that were not found
	Documents int64     `json:"documents"`         // papers copied, not counting those already there
}

// Text returns one line, and a second one if papers are missing.
func (c Backup) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	p.Line(p.Say("%s: %s, %s, như lúc %s%s; đã đọc lại.", "%s: %s, %s, as of %s%s; verified by reading back."), c.To, p.Cases(int(c.Cases)),
		p.Count(int(c.Entries), "mục nhật ký", "entry", "entries"), formatAsOf(c.At),
		textIf(c.ForAudit, p.Say("; không kèm dữ liệu cá nhân, giấy tờ, khóa bí mật", "; without personal values, papers or secrets")))
	if c.Missing > 0 {
		p.Line(p.Say("Bản sao thiếu %s: không có tệp trong thư mục giấy tờ.",
			"The copy is missing %s: no file in the papers folder."), p.Count(int(c.Missing), "giấy tờ", "document", "documents"))
	}
	return p.String()
}

// Export describes a file to which journals were written as an event log.
type Export struct {
	Cases  int    `json:"cases"`
	Events int    `json:"events"`
	File   string `json:"file"`
	Format string `json:"format"`
}

// Text returns one line.
func (e Export) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	p.Line("%s: %s, %s", e.File, p.Cases(e.Cases), p.Count(e.Events, "sự kiện", "event", "events"))
	return p.String()
}
