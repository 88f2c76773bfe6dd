package view

import (
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Finding is a sign to be checked in a case. It accuses nobody. Entries are
// cited by sequence.
type Finding struct {
	ID             string             `json:"id"` // what people call it, as "idle:7"
	Indicator      string             `json:"indicator"`
	Framework      string             `json:"framework"`
	Title          string             `json:"title"`
	Severity       indicator.Severity `json:"severity"`
	Message        string             `json:"says"`
	At             time.Time          `json:"at"`
	Since          time.Time          `json:"since"` // when it was said first, of what goes on
	From           time.Time          `json:"from"`
	To             time.Time          `json:"to"`
	WorkingSeconds float64            `json:"working_seconds"`
	Count          int                `json:"count"`
	Designed       bool               `json:"designed"` // by the procedure
	Clock          *string            `json:"clock"`
	Entries        []int64            `json:"entries"`
	Parties        []finding.Party    `json:"parties"`
	Parameters     map[string]string  `json:"parameters"`
	// Asked names those who are to say what happened, Answers are the entries that do.
	Asked   []string `json:"asked"`
	Answers []Entry  `json:"answers"`
}

// newFinding shows a finding in one language. Its answers are taken from the journal of
// its case.
func newFinding(f *engine.Finding, lang i18n.Lang, journal []Entry) Finding {
	return Finding{
		ID: f.ID, Indicator: f.Indicator, Framework: f.Framework, Title: f.Title.In(lang), Severity: f.Severity, Message: f.Message.In(lang),
		At: f.At, Since: f.Since, From: f.From, To: f.To, WorkingSeconds: f.Lost.Seconds(), Count: f.Count, Designed: f.Designed, Clock: orNull(f.Timer),
		Entries: f.Cites, Parties: f.Parties, Parameters: parameterMap(f.Parameters),
		Asked:   textsIn(f.Respondents, lang),
		Answers: mapSlice(f.Answers, func(e casefile.Entry) Entry { return journal[e.Seq-1] }),
	}
}

// writeAnswers writes what those concerned said to a finding, or who is waited for.
func (p *Printer) writeAnswers(f *Finding, indent string, at calendar.Offset) {
	for i := range f.Answers {
		e := &f.Answers[i]
		p.Line("%s%s, %s", indent, e.By, formatTime(e.At, at))
		p.writeReason(e, indent)
	}
	if len(f.Answers) == 0 && len(f.Asked) > 0 {
		p.Line("%s%s %s (%s)", indent, p.Say("chờ trả lời của", "waits for an answer of"), strings.Join(f.Asked, "; "), f.ID)
	}
}

func parameterMap(list []indicator.Parameter) map[string]string {
	out := map[string]string{}
	for _, p := range list {
		out[p.Name] = p.Value
	}
	return out
}

// citations lists the numbers of entries.
func (p *Printer) citations(seqs []int64) string {
	word := p.Say("mục ", "entries ")
	if len(seqs) == 1 {
		word = p.Say("mục ", "entry ")
	}
	return word + joinMapped(seqs, ", ", formatSeq)
}

func formatSeq(seq int64) string { return strconv.FormatInt(seq, 10) }

// DependencyCycle is a paper that nobody can have, since procedures want each other's
// results first.
type DependencyCycle struct {
	Procedure      string `json:"procedure"`
	ProcedureTitle string `json:"procedure_title"`
	Document       string `json:"document"`
	DocumentTitle  string `json:"document_title"`
	Path           string `json:"circle"`
	Message        string `json:"says"`
}

// newDependencyCycles shows the circles of a procedure in one language.
func newDependencyCycles(name string, title i18n.Text, cycles []procedure.DependencyCycle, lang i18n.Lang) []DependencyCycle {
	return mapSlice(cycles, func(c procedure.DependencyCycle) DependencyCycle {
		return DependencyCycle{name, title.In(lang), c.Document, c.Title.In(lang), c.Path, c.Text().In(lang)}
	})
}
