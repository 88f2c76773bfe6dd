package render

import (
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/view"
)

// writeFindingGroup prints the rest of a case's findings, after the caller has printed the most serious one. It also
// prints the explanations given so far, and the parties that have yet to explain.
func (p *Printer) writeFindingGroup(item *view.FindingGroup, indent string, at calendar.Zone) {
	if len(item.Also) > 0 {
		p.Line("%s%s %s", indent, p.Tr("related findings:"), strings.Join(item.Also, "; "))
	}
	for _, message := range item.Further {
		p.Line("%s%s %s", indent, p.Tr("in addition:"), message)
	}
	p.writeAnswers(item.Answers, item.Respondents, indent, at)
}

// writeAnswers prints the explanations that people have given for a finding, and who accepted each explanation. It then
// prints awaited, the parties that have yet to explain.
func (p *Printer) writeAnswers(answers []view.Entry, awaited []string, indent string, at calendar.Zone) {
	for i := range answers {
		e := &answers[i]
		p.Line("%s%s, %s", indent, e.By, view.FormatTime(e.At, at))
		p.writeReason(e, indent)
		if r := e.Review; r != nil {
			p.Line("%s", p.Tr("%saccepted by %s", indent, r.By))
		}
	}
	if len(awaited) > 0 {
		p.Line("%s%s %s", indent, p.Tr("not yet explained by:"), strings.Join(awaited, "; "))
	}
}

func formatSeq(seq int64) string { return strconv.FormatInt(seq, 10) }

func (p *Printer) citations(seqs []int64) string { return finding.Citations(seqs).In(p.Lang) }
