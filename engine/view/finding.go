package view

import (
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
)

// Finding is something in a case that should be checked. It is not an accusation.
type Finding struct {
	ID             string            `json:"id"`              // identifies it within its case, such as "idle:7"
	Indicator      string            `json:"indicator"`       // the id of the indicator that found it, such as "ping-pong"
	Framework      string            `json:"framework"`       // the version of the set of indicators that defines it
	Title          string            `json:"title"`           // the name of the indicator, in the reader's language
	Severity       finding.Severity  `json:"severity"`        // how serious it is, or that it is praise
	Message        string            `json:"message"`         // what was found, in a sentence
	At             time.Time         `json:"at"`              // when it came true
	Since          time.Time         `json:"since"`           // when an ongoing finding first applied; for others, the same as At
	From           time.Time         `json:"from"`            // the start of the period concerned
	To             time.Time         `json:"to"`              // the end of the period concerned
	WorkingSeconds float64           `json:"working_seconds"` // the working time lost in that period, in seconds
	Count          int               `json:"count"`           // how often it happened; 0 if the indicator does not count
	Designed       bool              `json:"designed"`        // whether the procedure prescribes this path
	Clock          *string           `json:"clock"`           // the clock concerned, "visit" for the limit of a step, or null
	Entries        []int64           `json:"entries"`         // the sequence numbers of the entries (or a dossier's lists) that prove it
	Parties        []finding.Party   `json:"parties"`         // who is involved; if anybody is answerable, it is the first
	Parameters     map[string]string `json:"parameters"`      // the thresholds of the indicator, by name
	Asked          []string          `json:"asked"`           // the names of the parties that should explain it; empty for praise
	Answers        []Entry           `json:"answers"`         // the entries that hold their explanations
}

// IsPraise reports whether the finding is of something done well, which asks for no answer.
func (f *Finding) IsPraise() bool { return f.Severity == finding.Praise }

// writeAnswers writes the answers to a finding, or whose answer is awaited.
func (p *Printer) writeAnswers(f *Finding, indent string, at calendar.Offset) {
	for i := range f.Answers {
		e := &f.Answers[i]
		p.Line("%s%s, %s", indent, e.By, FormatTime(e.At, at))
		p.writeReason(e, indent)
	}
	if len(f.Answers) == 0 && len(f.Asked) > 0 {
		p.Line("%s%s %s (%s)", indent, p.Say("chờ trả lời của", "awaiting an answer from"), strings.Join(f.Asked, "; "), f.ID)
	}
}

// Citations names entries by their sequence numbers: "entries 3, 7".
func Citations(seqs []int64) i18n.Text {
	list := joinMapped(seqs, ", ", formatSeq)
	if len(seqs) == 1 {
		return i18n.Text{VI: "mục " + list, EN: "entry " + list}
	}
	return i18n.Text{VI: "mục " + list, EN: "entries " + list}
}

func formatSeq(seq int64) string { return strconv.FormatInt(seq, 10) }

func (p *Printer) citations(seqs []int64) string { return Citations(seqs).In(p.Lang) }

// DependencyCycle is a document that nobody can obtain, because procedures require each
// other's results.
type DependencyCycle struct {
	// Procedure is the name of the procedure that needs the document.
	Procedure string `json:"procedure"`
	// ProcedureTitle is the title of that procedure.
	ProcedureTitle string `json:"procedure_title"`
	// Document is the name of the document in that procedure.
	Document string `json:"document"`
	// DocumentTitle is what the document is called, in the reader's language.
	DocumentTitle string `json:"document_title"`
	// Path is the shortest cycle, with the document that each procedure needs: "alley (land_plan) →
	// land-use (alley_plan) → alley".
	Path string `json:"path"`
	// Message describes the cycle in a sentence.
	Message string `json:"message"`
}
