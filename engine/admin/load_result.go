package admin

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/view"
)

// LoadResult reports the changes made by loading district files.
type LoadResult struct {
	Districts []LoadedDistrict `json:"districts"` // one element for each file
}

// LoadedDistrict reports the changes made by one file.
type LoadedDistrict struct {
	District string `json:"district"` // the id of the district that the file describes
	Title    string `json:"title"`    // its name, in the reader's language
	Records  int    `json:"records"`  // the number of records added to its register; 0 if nothing changed
	Position int64  `json:"position"` // the position of the register's latest record
	Calendar string `json:"calendar"` // the version of the calendar that results from the file
	// DryRun reports that nothing was recorded: the rest says what would happen to the cases as they
	// are now, and Position is that of the register as it is.
	DryRun bool `json:"dry_run,omitempty"`
	// Changes describes each difference in a sentence. It is omitted if the file was recorded at once.
	Changes []string `json:"changes,omitempty"`
	// Continued lists the districts that this one continues and whose registers the file changed
	// too.
	Continued []ContinuedDistrict `json:"continued,omitempty"`
	// On is the date on which the file takes effect, or null if it was recorded at once.
	On *calendar.Date `json:"on"`
	// Planned lists the dates on which the district's stored files will take effect.
	Planned []calendar.Date `json:"planned"`
	// Reorganised lists the open cases whose holder changed as a result.
	Reorganised []ReorganisedCase `json:"reorganised"`
	// MovedDues lists the due dates of open cases that moved as a result.
	MovedDues []RecomputedDue `json:"moved_dues"`
	// NoLongerLate lists the time limits that open or ended cases had missed, and meet under the corrected
	// calendar. It leaves out confidential cases.
	NoLongerLate []RecomputedDue `json:"no_longer_late,omitempty"`
	// ConfidentialNoLongerLate is the number of confidential cases that NoLongerLate leaves out. For a dry run or a
	// scheduled file, it counts only those that the caller may read.
	ConfidentialNoLongerLate int `json:"confidential_no_longer_late,omitempty"`
	// Unattended lists the open cases whose officer will be away, or whose unit will have nobody for
	// them. Only a dry run has it.
	Unattended []UnattendedCase `json:"unattended,omitempty"`
	// Warnings are the warnings about the file, which did not prevent loading it, in words.
	Warnings []string `json:"warnings"`
	// Cautions are the Warnings without their places in the file. A form can put titles in place of their ids
	// with [i18n.Text.Reword].
	Cautions []i18n.Text `json:"-"`
	// IsEarly reports that the file names a procedure which takes effect only later.
	IsEarly bool `json:"-"`
	// Zone is the local time, in whose order the text shows On.
	Zone calendar.Zone `json:"-"`
}

// ContinuedDistrict is a continued district whose register the same file changed.
type ContinuedDistrict struct {
	District string `json:"district"` // the id of the continued district
	Title    string `json:"title"`    // its name, in the reader's language
	Records  int    `json:"records"`  // the number of records added to its register
	Position int64  `json:"position"` // the position of the register's latest record
}

// ReorganisedCase is a case that moved to another unit, or back to its unit's queue.
type ReorganisedCase struct {
	Case   string      `json:"case"`   // the id of the case
	Number string      `json:"number"` // its public case number
	From   view.Holder `json:"from"`   // who held it before the file took effect
	To     view.Holder `json:"to"`     // who holds it now
}

// UnattendedCase is an open case that keeps its holder, although nobody there is available to work on it.
type UnattendedCase struct {
	Case    string      `json:"case"`    // the id of the case
	Number  string      `json:"number"`  // its public case number
	Holder  view.Holder `json:"holder"`  // who holds it
	Due     *time.Time  `json:"due"`     // its next due date, or null
	Message string      `json:"message"` // who is missing and who stands in, in the reader's language
}

// describeUnattended describes an open case whose officer will be on leave or, if adj has no leave, whose unit will
// have nobody for it.
func describeUnattended(d *presenter.District, adj *scheduler.Adjustment) UnattendedCase {
	nameOf := d.Names.Officer
	var why i18n.Text
	switch leave := adj.Leave; {
	case leave == nil:
		why = i18n.T("nobody in %s can do this step any more", d.UnitTitle(adj.To.Unit))
	case leave.Substitute == "":
		why = i18n.T("%s is away, and nobody stands in", nameOf(leave.Officer))
	case adj.Blocked != nil: // the absent officer could make this move, and nobody who is present can
		why = i18n.T("%s is away, and %s cannot do «%s» in this case: choose another substitute",
			nameOf(leave.Officer), nameOf(leave.Substitute), adj.Blocked.Title)
	default: // no move is blocked, but the dry run still shows who will work on the case meanwhile
		why = i18n.T("%s stands in for %s", nameOf(leave.Substitute), nameOf(leave.Officer))
	}

	doc := UnattendedCase{Case: adj.Case, Number: adj.Number, Holder: d.Holder(adj.To)}
	if due := adj.Due; !due.IsZero() { // zero if no running timer gives the case a due date
		doc.Due = &due
		why = i18n.T("%v; still due %s", why, d.FormatDue(due))
	}
	doc.Message = why.In(d.Lang)
	return doc
}

// RecomputedDue is a due date of a case that a change of the calendar moved.
type RecomputedDue struct {
	Case    string     `json:"case"`    // the id of the case
	Number  string     `json:"number"`  // its public case number
	Timer   string     `json:"clock"`   // the name of the clock, or "visit" for the limit of the step
	From    *time.Time `json:"from"`    // the due date before the file took effect; null if none could be counted
	To      *time.Time `json:"to"`      // the due date now; null if none can be counted
	Message string     `json:"message"` // the limit and both dates, in the reader's language
}

// describeRecomputedDue describes one of the due dates that an adjustment moved.
func describeRecomputedDue(d *presenter.District, adj *scheduler.Adjustment, due scheduler.MovedDue) RecomputedDue {
	doc := RecomputedDue{
		Case:    adj.Case,
		Number:  adj.Number,
		Timer:   due.Timer,
		Message: d.DueChangeText(due.Title, due.From, due.To),
	}
	if !due.From.IsZero() {
		doc.From = &due.From
	}
	if !due.To.IsZero() {
		doc.To = &due.To
	}
	return doc
}
