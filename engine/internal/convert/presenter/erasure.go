package presenter

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Remains lists what an erasure has left in its own case and in others.
type Remains struct {
	// Reasons holds the case's reasons that could not be erased, if the erasure was of notes and reasons.
	Reasons []decider.ProtectedReason
	// Offices holds the titles of the units and districts whose own texts in child cases were left.
	Offices []string
	// Copies holds the titles of the districts that have a copy, because the case was transferred or replaced.
	Copies []string
}

// ErasureNotice returns the warning to show after a case's personal data has been erased. It says which other copies of
// the data are erased too, which remain, and who can erase those.
func (c *Case) ErasureNotice(erasure *journal.Entry, remains Remains) string {
	var text string
	if len(remains.Reasons) > 0 {
		text += i18n.Capitalise(c.ProtectedReasonsText(remains.Reasons).In(c.Lang)) + ". "
	}
	if c.File.Parent.Case != "" {
		text += c.tr("The parent case is not changed. ")
	}
	if len(c.File.Children) > 0 {
		text += c.tr("The data is also erased in this case's requests and child cases, unless they are in another database. ")
	}
	if len(remains.Offices) > 0 {
		text += c.tr("Anything that was written or attached there by %s is kept; ask the head of the unit that holds the request, or held it last, to erase it. ", strings.Join(remains.Offices, ", "))
	}
	if c.File.Follows != "" && !record.ErasesEntryTexts(erasure) {
		text += c.tr("The earlier case that is linked to this one has its own copy of the data; erase that copy too. ")
	}
	if len(remains.Copies) > 0 {
		text += c.tr("The case was transferred or replaced, so a copy of its data remains at %s; ask that office to erase the copy too. ", strings.Join(remains.Copies, ", "))
	}
	return text + c.tr("Earlier backups still contain this data; delete or replace them too")
}

// ProtectedReasons returns those of [decider.ProtectedReasons] that are still stored. entries is the case's journal,
// and private holds its personal values.
func (c *Case) ProtectedReasons(entries []journal.Entry, private []store.PrivateValue) []decider.ProtectedReason {
	stored := record.IndexPrivate(private)
	isErased := func(reason decider.ProtectedReason) bool { return stored[reason.Text] == nil }
	return slices.DeleteFunc(decider.ProtectedReasons(c.ConfigLog.Timeline, c.File, entries), isErased)
}

// ProtectedReasonsText says that the given reasons are kept, and who can erase them. It is zero if there are none.
func (c *Case) ProtectedReasonsText(reasons []decider.ProtectedReason) i18n.Text {
	if len(reasons) == 0 {
		return i18n.Text{}
	}

	var list []i18n.Text
	for _, reason := range reasons {
		if reason.Unit == "" {
			list = append(list, i18n.T("entry %d (another office)", reason.Seq))
		} else {
			list = append(list, i18n.T("entry %d (%s)", reason.Seq, c.UnitTitle(reason.Unit)))
		}
	}

	// A case that its parent closed has no date, because it can be reopened for as long as the parent.
	if c.File.Ended() && !c.File.WasEndedByParent() {
		latest := c.Calendar()
		until := decider.ReasonsKeptUntil(c.File, cmp.Or(c.ConfigLog.Calendar(c.File.Calendar), latest), latest)
		return i18n.T("until %s, the reasons that other units gave are kept: %v; after that, the head of the unit that held the case last can erase them",
			view.FormatTime(until, latest.Zone()), i18n.Join(list, ", "))
	}
	return i18n.T("while the case is open or can be reopened, the reasons that other units gave are kept: %v; a unit's head can erase its reasons while that unit holds the case, and once the case can no longer be reopened, the head of the unit that held it last can erase them all",
		i18n.Join(list, ", "))
}
