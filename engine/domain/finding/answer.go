package finding

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/domain/journal"
)

// Officers can answer a finding with an explanation, so a finding needs a stable id. Findings are recomputed from the
// journal, and a position in the list would not be stable: refuted findings disappear, and new ones may sort first. An
// id therefore consists of the indicator and some of the entries that the finding cites, as in "idle:7". An ongoing
// finding only gains entries, so it keeps its id. If it turns into another indicator of the same family, as "idle" can
// turn into "overdue", the old id still resolves to it.
//
// Findings about the delays of two units often cite the same entries. The unit that was assigned the case after the
// first cited entry gets the plain id. Any other unit's id names that unit, as in "overdue:1@board".
//
// Buck-passing findings often cite the same entries too, so their ids always name the party: "ping-pong:2@land/binh"
// for an officer, and "ping-pong:2@land" for a unit.

// reference identifies a finding by the rule that detected it and some of the journal entries that it cites. It is
// built from a finding's id, or from a journal entry's question about the finding.
type reference struct {
	indicator string
	evidence  []int64
	unit      string // the unit that the finding names, or "" if unspecified
	officer   string // the officer of that unit who passed the case on, or ""
}

// ID returns an id by which people can refer to found[i]. The slice must hold all the findings of one case.
//
// For example, "idle:7" is the finding of the rule "idle" whose evidence starts with journal entry 7. More entries are
// listed only if needed to tell findings apart. An id may also name a unit and an officer, as in
// "ping-pong:2@land/binh". [IndexByID] resolves the id even after the finding has gained more evidence.
func ID(found []Finding, i int) string {
	f := &found[i]
	ref := reference{indicator: f.Indicator}
	switch {
	case f.NamesPasser():
		ref.unit = f.Parties[0].Unit
		ref.officer = f.Parties[0].Officer
	case f.Indirect:
		ref.unit = f.Parties[0].Unit
	}

	for n := range f.Evidence {
		ref.evidence = f.Evidence[:n+1]
		if ref.indexIn(found) == i {
			break
		}
	}
	return ref.id()
}

func (r reference) id() string {
	seqs := make([]string, len(r.evidence))
	for i, seq := range r.evidence {
		seqs[i] = strconv.FormatInt(seq, 10)
	}

	id := r.indicator + ":" + strings.Join(seqs, ",")
	if r.unit != "" {
		id += "@" + r.unit
	}
	if r.officer != "" {
		id += "/" + r.officer
	}
	return id
}

// IndexByID returns the index of the finding with the given id, or -1 if there is none. An id from [ID] stays valid
// when the finding gains evidence or turns into a related kind, as when "idle" becomes "overdue".
func IndexByID(found []Finding, id string) int {
	indicator, rest, _ := strings.Cut(id, ":")
	list, party, _ := strings.Cut(rest, "@")
	unit, officer, _ := strings.Cut(party, "/")

	ref := reference{indicator: indicator, unit: unit, officer: officer}
	for digits := range strings.SplitSeq(list, ",") {
		seq, err := strconv.ParseInt(digits, 10, 64)
		if err != nil {
			return -1
		}
		ref.evidence = append(ref.evidence, seq)
	}
	return ref.indexIn(found)
}

// indexIn returns the index of the finding that r refers to, among the current findings of a case. The finding may have
// gained evidence since r was recorded. The result is -1 if no finding matches, as when a later entry has refuted the
// finding.
func (r reference) indexIn(found []Finding) int {
	i := r.closestIn(found, func(f *Finding) bool { return f.Indicator == r.indicator })
	if i >= 0 {
		return i
	}

	// A related rule may now report the same problem. For example, an "idle" finding can become an "overdue" one.
	return r.closestIn(found, func(f *Finding) bool { return f.Family == FamilyOf(r.indicator) })
}

// closestIn returns the index of the finding that r most likely refers to, or -1 if none matches. A finding matches if
// it cites all of r's entries, is not about a different party, and passes the isEligible test. If several match,
// [reference.isCloser] chooses between them.
func (r reference) closestIn(found []Finding, isEligible func(*Finding) bool) int {
	best := -1
	for i := range found {
		f := &found[i]
		if !isEligible(f) || r.namesOtherParty(f) || !f.citesAll(r.evidence) {
			continue
		}
		if best < 0 || r.isCloser(f, &found[best]) {
			best = i
		}
	}
	return best
}

// namesOtherParty reports whether r cannot refer to finding f, because they name different units or officers. It
// compares them only if f is about buck-passing or delay, and otherwise returns false.
func (r reference) namesOtherParty(f *Finding) bool {
	switch {
	case r.unit == "":
		return false
	case len(f.Passes) > 0:
		return !f.hasPasser(journal.Assignee{Unit: r.unit, Officer: r.officer})
	}
	return f.Family == Delay && f.Parties[0].Unit != r.unit
}

// isCloser reports whether f matches the reference r better than the other finding does. A reference identifies a
// finding by the journal entries that it cites, and two findings may both cite them all. In order of priority, isCloser
// prefers:
//
//   - a finding about the unit that had the case, rather than a unit that is blamed indirectly;
//   - a finding that blames nobody;
//   - for a delay, a finding that starts with the same entry as r;
//   - the finding that cites fewer entries. This comes last because findings gain entries over time.
func (r reference) isCloser(f, other *Finding) bool {
	switch {
	case f.Indirect != other.Indirect:
		return other.Indirect
	case f.IsRoute() != other.IsRoute(): // r names no party here, so prefer the finding that names nobody
		return f.IsRoute()
	case f.Family == Delay && r.beginsLike(f) != r.beginsLike(other):
		return r.beginsLike(f)
	}
	return len(f.Evidence) < len(other.Evidence)
}

// beginsLike reports whether the evidence of r and the evidence of f begin with the same journal entry.
func (r reference) beginsLike(f *Finding) bool {
	return len(r.evidence) > 0 && r.evidence[0] == f.Evidence[0]
}

func (f *Finding) citesAll(seqs []int64) bool {
	for _, seq := range seqs {
		if !slices.Contains(f.Evidence, seq) {
			return false
		}
	}
	return true
}

// AnswerEntries returns the entries of h in which somebody answered a finding with an explanation. It omits the answers
// that a head has returned as inadequate.
func AnswerEntries(h *History) (answers []*journal.Entry) {
	for i := range h.Entries {
		answers = withAnswer(answers, h.Entries[i].Entry)
	}
	return answers
}

// AnsweringUnits returns the units to which the authors of [AnswerEntries] belonged when they answered, possibly with
// duplicates. It returns nil if any author belonged to none.
func AnsweringUnits(h *History) (units []string) {
	for _, e := range AnswerEntries(h) {
		before := len(units)
		for _, unit := range h.ConfigLog.Organisation().At(e.At).Units() {
			if unit.HasMember(cmp.Or(e.For, e.Actor)) {
				units = append(units, unit.ID)
			}
		}
		if len(units) == before {
			return nil
		}
	}
	return units
}

// withAnswer applies journal entry e to a list of officers' answers to findings. If e is an answer, it is appended. If
// e records that a head rejected an earlier answer as inadequate, that answer is removed. The list may be modified in
// place.
func withAnswer(answers []*journal.Entry, e *journal.Entry) []*journal.Entry {
	switch e.Kind {
	case journal.Answered, journal.Explained:
		return append(answers, e)
	case journal.AnswerReturned:
		return slices.DeleteFunc(answers, func(answer *journal.Entry) bool { return answer.Seq == e.Answer })
	}
	return answers
}

// ToFollowUp returns the indexes of the findings that a supervisor needs to follow up. It takes all the findings of a
// case, and the case's answers from [AnswerEntries]. A finding is included if:
//
//   - it blames somebody, and has not yet been answered with an explanation; or
//   - units have passed the case back and forth, and nobody has yet decided which of them should handle it.
func ToFollowUp(found []Finding, given []*journal.Entry) (indexes []int) {
	for i := range found {
		awaitsAnswer := !found[i].IsRoute() && !IsAnswered(found, i, given)
		if awaitsAnswer || len(found[i].DisputingUnits) > 0 {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// IsAnswered reports whether somebody has answered found[i] with an explanation. It takes all the findings of a case,
// and the case's answers from [AnswerEntries].
//
// An answer no longer counts once the finding has become more serious. For example, an "idle" finding may turn into an
// "overdue" one, or the blamed party may pass the case on again.
func IsAnswered(found []Finding, i int, given []*journal.Entry) bool {
	for _, answer := range given {
		isResolvedBy := func(q journal.Question) bool {
			return isQuestionAbout(found, i, q) && found[i].isCoveredBy(answer, q)
		}
		if slices.ContainsFunc(answer.Questions, isResolvedBy) {
			return true
		}
	}
	return false
}

// isCoveredBy reports whether an earlier explanation still suffices for f, a problem detected in a case. The given
// journal entry holds the explanation, and q is the question about f that it answered.
//
// The explanation no longer suffices if f has turned into another kind of finding, such as from "idle" into "overdue",
// or if the blamed party has passed the case on again.
func (f *Finding) isCoveredBy(answer *journal.Entry, q journal.Question) bool {
	if !f.NamesPasser() {
		return f.Indicator == q.Indicator
	}

	// A loop is more serious than a "passed-on" finding, so an answer about a loop covers both.
	isSameOrLesser := f.Indicator == q.Indicator || IsLoop(q.Indicator)
	return isSameOrLesser && f.coversPasser(answer)
}

// isQuestionAbout reports whether the journal's question q asks for an explanation of the i'th finding in the list. A
// finding is a suspicious pattern in a case's history.
//
// The match cannot be exact, because findings are recomputed as the case goes on. Since q was recorded, the finding may
// have gained evidence or changed its kind, for example from "idle" to "overdue".
func isQuestionAbout(found []Finding, i int, q journal.Question) bool {
	if len(found[i].Passes) > 0 { // buck-passing cites other entries as it continues, so match by the blamed party
		return found[i].isPasserAskedBy(q)
	}

	ref := reference{indicator: q.Indicator, evidence: q.Evidence}
	if len(q.Parties) > 0 {
		ref.unit = q.Parties[0].Unit
	}

	at := ref.indexIn(found)
	if at < 0 {
		// A finding of delay can also lose evidence. For example, it no longer cites the idle time of an officer who
		// was within their own turn, which release 0.8.0 did.
		f := &found[i]
		isSameDelay := f.Family == Delay && f.Indicator == q.Indicator && f.Parties[0].Unit == ref.unit
		isCited := func(seq int64) bool { return slices.Contains(f.Evidence, seq) }
		return isSameDelay && slices.ContainsFunc(q.Evidence, isCited)
	}

	// Two findings with the same indicator and entries cannot be told apart, so the question applies to both. Delays
	// are the exception, because they differ by unit.
	isSameEvidence := found[at].Indicator == found[i].Indicator && slices.Equal(found[at].Evidence, found[i].Evidence)
	return at == i || (isSameEvidence && found[at].Family != Delay)
}

// AnswersTo returns the journal entries in which somebody explained one finding. It takes all the findings of a case,
// the index of that finding, and the case's answers from [AnswerEntries]. An answer's Questions field says which
// findings it explains.
//
// Unlike [IsAnswered], AnswersTo includes answers that no longer suffice because the finding has since become more
// serious.
func AnswersTo(found []Finding, i int, given []*journal.Entry) (answers []*journal.Entry) {
	isAbout := func(q journal.Question) bool { return isQuestionAbout(found, i, q) }
	for _, e := range given {
		if slices.ContainsFunc(e.Questions, isAbout) {
			answers = append(answers, e)
		}
	}
	return answers
}
