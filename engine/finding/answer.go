package finding

import (
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
)

// People need to refer to a finding when they answer it. Its position in a list is not
// stable, because refuted findings disappear and new ones may sort before it. An id
// therefore consists of the indicator and entries that prove it, as in "idle:7". An
// ongoing finding cites the same entries and more, so it keeps its id. If it grows into
// another indicator of its family, its earlier id still leads to it.

// ID returns the shortest id of found[i], where found are all findings of one case.
func ID(found []Finding, i int) string {
	f := &found[i]
	for n := 1; n < len(f.Cites); n++ {
		if indexOfEpisode(found, f.Indicator, f.Cites[:n]) == i {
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

// IndexByID returns the index of the finding that has or once had an id, or -1.
func IndexByID(found []Finding, id string) int {
	indicator, list, _ := strings.Cut(id, ":")

	var cites []int64
	for digits := range strings.SplitSeq(list, ",") {
		seq, err := strconv.ParseInt(digits, 10, 64)
		if err != nil {
			return -1
		}
		cites = append(cites, seq)
	}

	return indexOfEpisode(found, indicator, cites)
}

// indexOfEpisode returns the index of the finding that continues one of an indicator with these entries, or -1 if
// that finding was refuted.
func indexOfEpisode(found []Finding, indicator string, cites []int64) int {
	i := indexByCites(found, cites, func(f *Finding) bool { return f.Indicator == indicator })
	if i >= 0 {
		return i
	}

	// The finding may have grown into another indicator of its family.
	return indexByCites(found, cites, func(f *Finding) bool { return f.Family == FamilyOf(indicator) })
}

// indexByCites returns the index of the eligible finding that cites these entries and the fewest others, or -1.
func indexByCites(found []Finding, cites []int64, isEligible func(*Finding) bool) int {
	best := -1
	for i := range found {
		f := &found[i]
		if !isEligible(f) || !f.citesAll(cites) {
			continue
		}
		if best < 0 || len(f.Cites) < len(found[best].Cites) {
			best = i
		}
	}
	return best
}

// citesAll reports whether the finding cites each of these entries.
func (f *Finding) citesAll(seqs []int64) bool {
	for _, seq := range seqs {
		if !slices.Contains(f.Cites, seq) {
			return false
		}
	}
	return true
}

// AnswerEntries returns the answers to findings that were given in a case, except those that a
// leader returned.
func AnswerEntries(h *History) (answers []*casefile.Entry) {
	for i := range h.Entries {
		answers = withAnswer(answers, h.Entries[i].Entry)
	}
	return answers
}

// withAnswer returns the answers that stand after one more entry.
func withAnswer(answers []*casefile.Entry, e *casefile.Entry) []*casefile.Entry {
	switch e.Kind {
	case casefile.Answered:
		return append(answers, e)
	case casefile.AnswerReturned:
		return slices.DeleteFunc(answers, func(answer *casefile.Entry) bool { return answer.Seq == e.Answer })
	}
	return answers
}

// Unanswered returns the indexes of the findings that nobody has answered under their present indicator.
func Unanswered(found []Finding, given []*casefile.Entry) (indexes []int) {
	for i := range found {
		if !IsAnswered(found, i, given) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// IsAnswered reports whether found[i] was answered under its present indicator.
func IsAnswered(found []Finding, i int, given []*casefile.Entry) bool {
	for _, e := range given {
		for _, q := range e.Questions {
			if found[i].Indicator == q.Indicator && isQuestionAbout(found, i, q) {
				return true
			}
		}
	}
	return false
}

// isQuestionAbout reports whether found[i] continues the finding that a question names.
func isQuestionAbout(found []Finding, i int, q casefile.Question) bool {
	at := indexOfEpisode(found, q.Indicator, q.Cites)
	return at >= 0 && found[at].Indicator == found[i].Indicator && slices.Equal(found[at].Cites, found[i].Cites)
}

// AnswersTo selects the answers to found[i] from all answers given in the case. They include those that were given
// before the finding grew into its present indicator.
func AnswersTo(found []Finding, i int, given []*casefile.Entry) (answers []*casefile.Entry) {
	isAbout := func(q casefile.Question) bool { return isQuestionAbout(found, i, q) }
	for _, e := range given {
		if slices.ContainsFunc(e.Questions, isAbout) {
			answers = append(answers, e)
		}
	}
	return answers
}

// Answerable returns the parties who should explain the finding: those it speaks against
// or, if there are none, all parties.
func (f *Finding) Answerable() []Party {
	answerable := slices.DeleteFunc(slices.Clone(f.Parties), func(p Party) bool { return p.Part == Routed })
	if len(answerable) == 0 {
		return f.Parties
	}
	return answerable
}
