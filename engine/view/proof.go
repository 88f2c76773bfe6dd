package view

import (
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
)

// ProofFormat is the Format of every CaseProof.
const ProofFormat = "motcua-proof-1"

// CaseProof shows that a seal covers one case. Its JSON is checked with no database; the guide for an
// auditor says how.
type CaseProof struct {
	Format     string        `json:"format"`
	Number     string        `json:"number"`
	Seal       string        `json:"seal"`
	Entries    []ProvedLeaf  `json:"entries"`              // the case's journal
	Definition string        `json:"definition"`           // the canonical form of the version that it was opened under
	Migrations []string      `json:"migrations,omitempty"` // those of the versions that it migrated to, in order
	Calendars  []ProvedLeaf  `json:"calendars"`            // the register's records of the calendars that the entries name
	Values     []ProvedValue `json:"values"`
}

// ProvedLeaf is an entry or a register record as it was hashed, with its inclusion proof.
type ProvedLeaf struct {
	Position int64    `json:"position"` // in the log or the register, from 1
	Bytes    []byte   `json:"bytes"`
	Proof    []string `json:"proof"`
}

// ProvedValue is a personal value, with the salt of the commitment that entry Seq has for it.
type ProvedValue struct {
	Seq   int64  `json:"seq"`
	Name  string `json:"name"`
	Salt  []byte `json:"salt"`
	Value string `json:"value"`
}

// ProofFile describes the file to which a proof was written.
type ProofFile struct {
	File    string `json:"file"`
	Number  string `json:"number"`
	Entries int    `json:"entries"`
	Values  int    `json:"values"` // personal values that it discloses
}

// Text returns one line.
func (f ProofFile) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	p.Line(p.Say("%s: hồ sơ %s, %s, %s", "%s: case %s, %s, %s"), f.File, f.Number,
		p.Count(f.Entries, "mục nhật ký", "entry", "entries"), p.Count(f.Values, "dữ liệu cá nhân", "personal value", "personal values"))
	return p.String()
}

// ProofCheck is the result of checking a CaseProof. If it fails, only Message is set.
type ProofCheck struct {
	OK        bool            `json:"ok"`
	Message   i18n.Text       `json:"message,omitzero"` // why the proof fails
	District  string          `json:"district"`
	Number    string          `json:"number"`
	Procedure string          `json:"procedure"`
	Version   int             `json:"version"`
	Size      int64           `json:"size"`     // of the log under the seal
	Root      string          `json:"root"`     // likewise
	Key       string          `json:"key"`      // that signed the seal
	Received  *time.Time      `json:"received"` // when a witness first received that seal; null if none was asked
	Entries   []VerifiedEntry `json:"entries"`
	// AfterRestore reports that the witness has an earlier seal over the same positions, from before
	// a restore. The entries may then differ from those that it covered.
	AfterRestore bool `json:"after_restore"`

	// Zone is the local time in which the text shows instants.
	Zone calendar.Zone `json:"-"`
}

// VerifiedEntry is what an entry of a proof says. Officers and units are ids.
type VerifiedEntry struct {
	Seq     int64             `json:"seq"`
	At      time.Time         `json:"at"`
	Kind    casefile.Kind     `json:"kind"`
	Event   string            `json:"event,omitempty"`
	Actor   string            `json:"actor,omitempty"`
	Channel casefile.Channel  `json:"channel,omitempty"`
	Service string            `json:"service,omitempty"`
	State   string            `json:"state"`          // after the entry, like Unit and Due
	Unit    string            `json:"unit,omitempty"` // that holds the case
	Due     *time.Time        `json:"due"`            // of the step
	Values  map[string]string `json:"values,omitempty"`
}

// Text returns what the proof shows and what it does not, or why it fails.
func (v ProofCheck) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	if !v.OK {
		p.Line(p.Say("SAI: %s", "MISMATCH: %s"), v.Message.In(lang))
		return p.String()
	}
	p.Line(p.Say("Đã chứng minh: niêm phong của %s có %s sau đây của hồ sơ %s (%s, phiên bản %d).",
		"Proved: a seal of %s covers the following %s of case %s (%s, version %d)."),
		v.District, p.Count(len(v.Entries), "mục", "entry", "entries"), v.Number, v.Procedure, v.Version)
	for _, e := range v.Entries {
		p.Line("%3d  %s  %s", e.Seq, FormatTime(e.At, v.Zone), e.describe(&p, v.Zone))
		for name, value := range sortedByKey(e.Values) {
			p.Line("       %s: %q", name, value)
		}
	}
	if v.Received != nil {
		p.Line(p.Say("Người giữ niêm phong đã nhận niêm phong này lúc %s.", "The witness received this seal at %s."), FormatTime(*v.Received, v.Zone))
	} else {
		p.Line(p.Say("Ai cũng tạo được một niêm phong. Niêm phong này chỉ có giá trị nếu người giữ niêm phong cũng có nó, hoặc biết khóa của nó:",
			"Anybody can make a seal. This one counts only if a witness has it too, or knows its key:"))
		p.Line("  %d %s\n  %s", v.Size, v.Root, v.Key)
	}
	if v.AfterRestore {
		p.Line("%s", p.Say("Chú ý: niêm phong này có sau một lần khôi phục dữ liệu. Các mục trên có thể khác với các mục đã được niêm phong trước đó.",
			"Note: this seal is from after a restore. These entries may differ from those that were sealed before it."))
	}
	p.Line("%s", p.Say("Chứng minh này không cho biết hồ sơ có còn mục nào sau đó hay không.", "A proof does not show that the case has no later entries."))
	return p.String()
}

func (e *VerifiedEntry) describe(p *Printer, at calendar.Zone) string {
	parts := []string{strings.TrimSpace(string(e.Kind)+" "+e.Event) + textIf(e.Actor != "", p.Say(" bởi ", " by ")+e.Actor)}
	if e.Channel == casefile.ChannelCommandLine {
		parts = append(parts, p.Say("từ dòng lệnh", "from the command line"))
	}
	if e.Service != "" {
		parts = append(parts, p.Say("qua dịch vụ ", "via the service ")+e.Service)
	}
	parts = append(parts, p.Say("bước ", "state ")+e.State+textIf(e.Unit != "", p.Say(" tại ", " at ")+e.Unit))
	if e.Due != nil {
		parts = append(parts, p.Say("hạn ", "due ")+FormatDue(*e.Due, at))
	}
	return strings.Join(parts, "; ")
}
