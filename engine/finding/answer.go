package finding

import (
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/engine/history"
)

// A finding is a question, and people have to say which. Its place in a list will not do:
// what is refuted goes, and what is new may stand before it. So it is called by its
// indicator and an entry that proves it, as in "idle:7". What goes on cites the same
// entries and more, and keeps the name.

// ID is how people call the i-th of the findings of a case.
func ID(found []Finding, i int) string {
	f := &found[i]
	for n := 1; n < len(f.Cites); n++ {
		if indexByCites(found, f.Indicator, f.Cites[:n]) == i {
			return formatID(f.Indicator, f.Cites[:n])
		}
	}
	return formatID(f.Indicator, f.Cites)
}

func formatID(indicator string, cites []int64) string {
	seqs := make([]string, len(cites))
	for i, seq := range cites {
		seqs[i] = strconv.FormatInt(seq, 10)
	}
	return indicator + ":" + strings.Join(seqs, ",")
}

// IndexByID is the place of the finding that has, or once had, an id; -1 if there is none.
func IndexByID(found []Finding, id string) int {
	indicator, list, _ := strings.Cut(id, ":")
	var cites []int64
	for s := range strings.SplitSeq(list, ",") {
		seq, err := strconv.ParseInt(s, 10, 64)
		if err != nil {
			return -1
		}
		cites = append(cites, seq)
	}
	return indexByCites(found, indicator, cites)
}

// indexByCites is the place of the finding that an indicator has proven by these entries, or of
// the one that goes on from it and cites more; -1 if it was refuted.
func indexByCites(found []Finding, indicator string, cites []int64) int {
	best := -1
	for i := range found {
		f := &found[i]
		goesOn := f.Indicator == indicator && !slices.ContainsFunc(cites, func(seq int64) bool { return !slices.Contains(f.Cites, seq) })
		if goesOn && (best < 0 || len(f.Cites) < len(found[best].Cites)) {
			best = i
		}
	}
	return best
}

// AnswerEntries are all answers that were given in a case.
func AnswerEntries(h *history.History) (answers []*casefile.Entry) {
	for i := range h.Entries {
		if h.Entries[i].Kind == casefile.Answered {
			answers = append(answers, h.Entries[i].Entry)
		}
	}
	return answers
}

// Unanswered are the places of the findings that nobody has answered. Praise needs none.
func Unanswered(r interface{ FrameworkVersion(string) *Framework }, found []Finding, said []*casefile.Entry) (places []int) {
	for i := range found {
		x := r.FrameworkVersion(found[i].Framework).Indicator(found[i].Indicator)
		if x.Severity != indicator.Praise && len(AnswersTo(found, i, said)) == 0 {
			places = append(places, i)
		}
	}
	return places
}

// AnswersTo are those, among all that were given in a case, to its i-th finding.
func AnswersTo(found []Finding, i int, said []*casefile.Entry) (answers []*casefile.Entry) {
	for _, e := range said {
		at := indexByCites(found, e.Question.Indicator, e.Question.Cites)
		if at == i || at >= 0 && found[at].Indicator == found[i].Indicator && slices.Equal(found[at].Cites, found[i].Cites) {
			answers = append(answers, e)
		}
	}
	return answers
}

// Answerable are those who are to say what happened: who had a part in it against whom
// something speaks, else everybody concerned. Nobody has to explain praise.
func (f *Finding) Answerable() []Party {
	answerable := slices.DeleteFunc(slices.Clone(f.Parties), func(p Party) bool { return p.Part == Received || p.Part == Routed })
	if len(answerable) == 0 {
		return f.Parties
	}
	return answerable
}
