package presenter

import (
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
)

// ActionTitle says in a few words what entry e records, without naming its authors or quoting any value.
func (c *Case) ActionTitle(e *journal.Entry) string {
	if e.Correction != nil {
		return journal.BuiltinTitle(e.Correction.Event).In(c.Lang)
	}
	what, _ := c.briefAction(e, new(c.Entry(e)))
	return i18n.Capitalise(what)
}

// Authors returns the names of the person who caused entry e, and of the head who confirmed it. Each is "" if there is
// no such person. Due dates that were recalculated are attributed to whoever changed the calendar.
func (c *Case) Authors(e *journal.Entry) (by, confirmedBy string) {
	switch correction := e.Correction; {
	case e.Kind == journal.Recomputed:
		author := c.ConfigLog.CalendarAuthor(e.Calendar)
		if author == configlog.CommandLine {
			return c.tr("operator"), ""
		}
		return c.OfficerAt(author, e.At), ""
	case e.Actor == journal.Engine && e.Migration == nil:
		return "", ""
	case correction != nil && correction.Request > 0 && correction.Request < e.Seq:
		return c.actor(c.History.Entries[correction.Request-1].Recorded), c.actor(e)
	}
	return c.actor(e), ""
}
