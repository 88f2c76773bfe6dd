package console

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/view"
)

// findingNote is a finding, or all findings of a case as one item with one answer. Number is
// that of the finding's ring on the timeline.
type findingNote struct {
	Number      int
	Title       string
	Message     string
	Also        []findingNote // the item's other findings
	Further     []string      // what they ask beyond the first
	Answers     []view.Entry
	AwaitedFrom string
	Answer      *moveButton // nil unless the user can answer
}

// newFindingNote returns the note for the finding with index i, without answers.
func newFindingNote(i int, f *view.Finding) findingNote {
	return findingNote{Number: i + 1, Title: f.Title, Message: view.Capitalise(f.Message)}
}

// itemNote returns the item of a case, or nil if it has no findings.
func itemNote(c *view.CaseDetail) *findingNote {
	item := view.ItemOf(c.Findings)
	if item == nil {
		return nil
	}
	var all []findingNote
	for _, id := range item.Findings {
		i := slices.IndexFunc(c.Findings, func(f view.Finding) bool { return f.ID == id })
		all = append(all, newFindingNote(i, &c.Findings[i]))
	}
	note := &all[0]
	note.Also = all[1:]
	note.Answers = item.Answers
	note.AwaitedFrom = strings.Join(item.Respondents, "; ")
	for _, message := range item.Further {
		note.Further = append(note.Further, sentence(message))
	}
	return note
}
