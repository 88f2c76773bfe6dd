package render

import (
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/view"
)

// awaitedFor returns the parties that have yet to explain f. Several may be asked, but one answer is enough.
func awaitedFor(f *view.Finding) []string {
	if f.IsAnswered {
		return nil
	}
	return f.Respondents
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
