package view

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// LookBack applies the time limits of a draft to recorded cases. Recorded times do not change. It has only the cases
// that the caller may see, and names none of them.
type LookBack struct {
	Procedure string        `json:"procedure"` // the name of the procedure
	Title     string        `json:"title"`     // its title in the draft
	From      calendar.Date `json:"from"`      // the first day on which a counted case may have been opened
	To        calendar.Date `json:"to"`        // the last such day
	Districts int           `json:"districts"` // how many districts were read
	// LookBackCount counts a case as late if a limit of the whole case ran out. If it has none, those of its steps count.
	LookBackCount
	Clocks       []LookBackLimit `json:"clocks"`            // the draft's limits of the whole case
	Steps        []LookBackLimit `json:"steps"`             // the draft's steps in which an office works, in the order of the file
	RemovedMoves []RemovedMove   `json:"removed_moves"`     // the moves that cases made and the draft lacks, the most used first
	Unknown      []string        `json:"unknown"`           // the limits of this estimate, in sentences
	Missing      Missing         `json:"missing,omitempty"` // the districts that could not be read
}

// LookBackCount counts cases, each of them once.
type LookBackCount struct {
	Cases       int `json:"cases"`         // the cases counted
	WereLate    int `json:"were_late"`     // the cases that the journal records as late
	WouldBeLate int `json:"would_be_late"` // the cases that would have been late under the draft
}

// LookBackLimit counts the cases that have had one step or clock.
type LookBackLimit struct {
	Name  string `json:"name"`  // the name of the state or clock
	Title string `json:"title"` // its title in the draft
	LookBackCount
}

// RemovedMove is a move that recorded cases made, and that the draft does not have in that state.
type RemovedMove struct {
	State      string `json:"state"`       // the name of the state in which it was made
	StateTitle string `json:"state_title"` // the title of that state
	Event      string `json:"event"`       // the name of the move
	Title      string `json:"title"`       // its title
	Cases      int    `json:"cases"`       // how many cases made it
}

// Period says which cases were counted.
func (d *LookBack) Period(lang i18n.Lang) string {
	return i18n.T("If it had applied to the cases opened from %s to %s, under any version", FormatDate(d.From), FormatDate(d.To)).In(lang)
}

// Headline gives the result in one sentence, with the step at which most cases would have been late.
func (d *LookBack) Headline(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	if d.Cases == 0 {
		return p.Say("There is no case to count.")
	}
	number := func(n int) string { return i18n.Number(strconv.Itoa(n)).In(lang) }
	cases := p.Say("%[2]s {case|cases}", d.Cases, number(d.Cases))
	s := p.Say("%s of %s would have been late, against %s in fact", number(d.WouldBeLate), cases, number(d.WereLate))
	if len(d.Steps) > 0 && d.WouldBeLate > 0 {
		if worst := slices.MaxFunc(d.Steps, func(a, b LookBackLimit) int { return cmp.Compare(a.WouldBeLate, b.WouldBeLate) }); worst.WouldBeLate > 0 {
			s += p.Say("; most often at «%s»", worst.Title)
		}
	}
	return s + "."
}
