package view

import (
	"cmp"
	"context"
	"encoding/hex"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/replay"
)

// Audit is the result of an audit: success, or the first discrepancy.
type Audit struct{ replay.Verdict }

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
	// Hashes holds the hex hashes of the entries, in order. Each covers all earlier entries.
	Hashes []string `json:"hashes"`
}

// ShowCaseAudit audits one case.
func ShowCaseAudit(ctx context.Context, eng *engine.Engine, district, id string) (v CaseAudit, err error) {
	if v.Audit.Verdict, err = eng.AuditCase(ctx, district, id); err != nil {
		return v, err
	}
	hashes, err := eng.EntryHashes(ctx, district, id)
	for _, h := range hashes {
		v.Hashes = append(v.Hashes, hex.EncodeToString(h[:]))
	}
	return v, err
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

// NewBackup returns the document of a backup that was written to the path to.
func NewBackup(to string, c engine.BackupResult) Backup {
	return Backup{
		To: to, At: c.At, ForAudit: c.ForAudit, Districts: c.Districts, Cases: c.Cases,
		Entries: c.Entries, Missing: c.Missing, Documents: c.Papers,
	}
}

// Text returns one line, and a second one if papers are missing.
func (c Backup) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	p.Line(p.Say("%s: %s, %s, như lúc %s%s; đã đọc lại.", "%s: %s, %s, as of %s%s; verified by reading back."), c.To, p.Cases(int(c.Cases)),
		p.Count(int(c.Entries), "mục nhật ký", "entry", "entries"), formatAsOf(c.At),
		textIf(c.ForAudit, p.Say("; không kèm dữ liệu cá nhân, giấy tờ, khóa bí mật", "; without personal values, papers or secrets")))
	if c.Missing > 0 {
		p.Line(p.Say("Bản sao thiếu %s: không có tệp trong thư mục giấy tờ (--papers).",
			"The copy is missing %s: no file in the papers folder (--papers)."), p.Count(int(c.Missing), "giấy tờ", "document", "documents"))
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
