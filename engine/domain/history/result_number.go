package history

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// ResultNumber is a reference number that the case gave to a result or a refusal, and the time of that entry.
type ResultNumber struct {
	journal.FieldValue
	At time.Time
}

// ResultNumbers returns the reference numbers that the case has used, oldest first. A number may occur twice.
//
// The numbers of withdrawn results are included, because a paper may still bear them after a reissue, a reopening or a
// void. A number that was only entered by mistake is not: one that was corrected, or whose transition was taken back.
func (h *History) ResultNumbers() (numbers []ResultNumber) {
	var replay Replay
	for _, entry := range h.Written() {
		e := entry.Recorded
		given := journal.FindFieldValue(e.Data, procedure.ResultNumber)
		// An ending that was undone is a placeholder of the kind TakenBack too, but no ending can be taken back.
		isTakenBack := entry.Kind == journal.TakenBack && e.Outcome == ""
		if given == nil || isTakenBack || e.Kind.IsAnnotation() || e.Kind == journal.RefusedByPolicy {
			continue
		}

		// A correction that follows a reissue numbers the new result, and so leaves the withdrawn number alone.
		if e.Kind == journal.Corrected {
			before := replay.CaseBefore(h, e.Seq)
			wrong := journal.FindFieldValue(before.Data, procedure.ResultNumber)
			if wrong != nil && !before.IsWithdrawn(entry.Machine, procedure.ResultNumber) {
				numbers = withoutLast(numbers, *wrong)
			}
		}
		if !given.IsRemoval() {
			numbers = append(numbers, ResultNumber{FieldValue: *given, At: e.At})
		}
	}
	return numbers
}

// withoutLast deletes the last occurrence of wrong from numbers.
func withoutLast(numbers []ResultNumber, wrong journal.FieldValue) []ResultNumber {
	for i, number := range slices.Backward(numbers) {
		if number.FieldValue == wrong {
			return slices.Delete(numbers, i, i+1)
		}
	}
	return numbers
}
