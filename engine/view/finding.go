package view

import (
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/indicator"
	"github.com/motcua/motcua/engine/procedure"
)

// Finding is something in a case that should be checked. It is not an accusation. Entries
// holds the sequence numbers of its evidence.
type Finding struct {
	ID             string            `json:"id"` // such as "idle:7"
	Indicator      string            `json:"indicator"`
	Framework      string            `json:"framework"`
	Title          string            `json:"title"`
	Severity       finding.Severity  `json:"severity"`
	Message        string            `json:"message"`
	At             time.Time         `json:"at"`
	Since          time.Time         `json:"since"` // when an ongoing finding first applied
	From           time.Time         `json:"from"`
	To             time.Time         `json:"to"`
	WorkingSeconds float64           `json:"working_seconds"`
	Count          int               `json:"count"`
	Designed       bool              `json:"designed"` // the procedure prescribes this path
	Clock          *string           `json:"clock"`
	Entries        []int64           `json:"entries"`
	Parties        []finding.Party   `json:"parties"`
	Parameters     map[string]string `json:"parameters"`
	// Asked names the parties that should explain the finding. Answers holds their
	// explanations.
	Asked   []string `json:"asked"`
	Answers []Entry  `json:"answers"`
}

// newFinding returns the document of f. It takes the answers from the journal of f's case.
func newFinding(f *engine.Finding, lang i18n.Lang, journal []Entry) Finding {
	return Finding{
		ID: f.ID, Indicator: f.Indicator, Framework: f.Framework, Title: f.Title.In(lang), Severity: f.Severity, Message: f.Message.In(lang),
		At: f.At, Since: f.Since, From: f.From, To: f.To, WorkingSeconds: f.Lost.Seconds(),
		Count: f.Count, Designed: f.Designed, Clock: orNull(f.Timer),
		Entries: f.Cites, Parties: f.Parties, Parameters: parameterMap(f.Parameters),
		Asked:   textsIn(f.Respondents, lang),
		Answers: mapSlice(f.Answers, func(e casefile.Entry) Entry { return journal[e.Seq-1] }),
	}
}

// writeAnswers writes the answers to a finding, or whose answer is awaited.
func (p *Printer) writeAnswers(f *Finding, indent string, at calendar.Offset) {
	for i := range f.Answers {
		e := &f.Answers[i]
		p.Line("%s%s, %s", indent, e.By, formatTime(e.At, at))
		p.writeReason(e, indent)
	}
	if len(f.Answers) == 0 && len(f.Asked) > 0 {
		p.Line("%s%s %s (%s)", indent, p.Say("chờ trả lời của", "awaiting an answer from"), strings.Join(f.Asked, "; "), f.ID)
	}
}

func parameterMap(list []indicator.Parameter) map[string]string {
	out := map[string]string{}
	for _, p := range list {
		out[p.Name] = p.Value
	}
	return out
}

// citations formats sequence numbers: "entries 3, 7".
func (p *Printer) citations(seqs []int64) string {
	word := p.Say("mục ", "entries ")
	if len(seqs) == 1 {
		word = p.Say("mục ", "entry ")
	}
	return word + joinMapped(seqs, ", ", formatSeq)
}

func formatSeq(seq int64) string { return strconv.FormatInt(seq, 10) }

// DependencyCycle is a document that nobody can obtain, because procedures require each
// other's results.
type DependencyCycle struct {
	Procedure      string `json:"procedure"`
	ProcedureTitle string `json:"procedure_title"`
	Document       string `json:"document"`
	DocumentTitle  string `json:"document_title"`
	Path           string `json:"path"`
	Message        string `json:"message"`
}

func newDependencyCycles(name string, title i18n.Text, cycles []procedure.DependencyCycle, lang i18n.Lang) []DependencyCycle {
	return mapSlice(cycles, func(c procedure.DependencyCycle) DependencyCycle {
		return DependencyCycle{name, title.In(lang), c.Document, c.Title.In(lang), c.Path, c.Text().In(lang)}
	})
}
