package presenter

import (
	"cmp"
	"regexp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Progress describes the case to whoever holds its receipt. It leaves out the officers, and blanks the names that it
// knows in their words.
func (c *Case) Progress() view.Progress { return c.ProgressWith(c.FirstWaiting()) }

// ProgressWith is Progress, but shows what is needed from the applicant for waiting, which is c or one of its Parts.
func (c *Case) ProgressWith(waiting *Case) view.Progress {
	doc := view.Progress{
		Case:           WithoutOfficers(c.Summary()),
		Stages:         c.stages(),
		Lacks:          []string{},
		Calendar:       c.Calendar(),
		Desk:           c.desk(),
		Now:            c.Now,
		CountsFrom:     c.File.CountsFrom(),
		IsConfidential: c.Machine.Confidential,
	}

	// Anybody who holds the receipt sees this, so a confidential case shows neither its subject nor why it was refused.
	if doc.IsConfidential {
		doc.Subject = ""
	} else if refusal := c.refusal(); refusal != nil {
		doc.Why = c.withoutNames(c.reasonForApplicant(refusal))
	}

	// An ended case promises no date and waits for nothing, so the rest does not apply to it.
	if c.File.Ended() {
		doc.IsVoided = slices.ContainsFunc(c.Entries, func(e casefile.Entry) bool { return e.Kind == casefile.Voided })
		return doc
	}

	// An open case is settled if no office owes work any more, and only the collection of its result remains.
	doc.IsReady = !c.History.Settled.IsZero()
	if doc.IsReady {
		doc.CollectFrom = c.collectFrom()
	}
	c.addPromise(&doc)

	doc.IsIncomplete = c.HasUnreadParts
	waiting.addWait(&doc)
	if waiting == c {
		return doc
	}

	// The officers of a descendant may have named people whom only this case knows.
	doc.Why = c.withoutNames(doc.Why)
	for i := range doc.Lacks {
		doc.Lacks[i] = c.withoutNames(doc.Lacks[i])
	}
	// Uploads, if there are any, are the documents of Lacks in the same order, and need the same blanking.
	for i := range doc.Uploads {
		doc.Uploads[i].Title = doc.Lacks[i]
	}
	// What the applicant sends goes to the descendant, so the base must be that of the descendant.
	doc.Base = waiting.Base()
	return doc
}

// addPromise adds the date by which the result of an open case is promised, and whether the case is late.
func (c *Case) addPromise(doc *view.Progress) {
	if slices.ContainsFunc(c.File.Clocks, func(t casefile.Timer) bool { return t.Active }) {
		due, _ := PromisedDue(c.File.Clocks)
		doc.Promised = timeOrNull(due)
		doc.PromisedIsProvisional = view.IsProvisional(c.Calendar(), due)
		if printed := c.printedDue(); !printed.Equal(due) && !due.IsZero() {
			doc.PromisedBefore = timeOrNull(printed)
		}
	}

	// If a date is promised, only that date counts: a late step alone does not make the case late for the applicant.
	doc.IsLate = doc.Overdue
	if doc.Promised != nil {
		doc.IsLate = doc.Promised.Before(c.Now)
	}
}

// collectFrom returns the title of the unit that hands a result over. If that is the work of a desk, the result
// returns to the desk of the district that received the application.
func (c *Case) collectFrom() string {
	if c.unitOfReceiver() != "" && slices.Contains(c.Machine.Open.By, c.File.Holder.Role) {
		return c.desk().Title
	}
	return c.Summary().Holder.UnitTitle
}

// addWait adds what an open case waits for from the applicant.
func (c *Case) addWait(doc *view.Progress) {
	if c.File.Wait == procedure.WaitsForApplicant {
		doc.Awaits = view.Uncapitalise(c.Summary().StateTitle)
		doc.AwaitedBy = timeOrNull(c.File.Visit.Due)
		// If the applicant must supply documents or pay, the step's national status says so in standard words. The
		// step's own title is written for officers.
		if status := c.Machine.State(c.File.State).NationalStatus; status.NeedsApplicant() {
			doc.Awaits = status.Text().In(c.Lang)
		}
	}

	// The title of an extra document is in the words of the officer who asked for it, and so may name somebody.
	for _, name := range c.File.Lacks {
		doc.Lacks = append(doc.Lacks, c.withoutNames(c.DocumentTitle(name)))
	}
	// Uploads are offered only if the procedure has a move by which the applicant can send just the missing documents.
	if casefile.SupplyMove(c.Machine, c.File) != nil {
		for i, name := range c.File.Lacks {
			doc.Uploads = append(doc.Uploads, view.Choice{Value: name, Title: doc.Lacks[i]})
		}
	}
	if len(doc.Lacks) == 0 { // the reason of an earlier request for documents no longer applies
		return
	}

	// The applicant is given the reason of the latest request for documents.
	for _, e := range slices.Backward(c.History.Entries) {
		if len(e.Lacks) > 0 {
			doc.Why = c.withoutNames(c.reasons()[e.Seq])
			break
		}
	}
}

// refusal returns the entry whose reason says why the application is refused, or nil. That is the one that
// issued the refusal, which may be handed over later, or else the one that ended the case.
func (c *Case) refusal() (ending *casefile.Entry) {
	for _, e := range slices.Backward(casefile.WithoutTakenBack(c.Entries)) {
		switch {
		case slices.Contains(e.Issued, procedure.Refusal):
			return &e
		case e.Outcome == procedure.Refused:
			ending = &e
		case e.Outcome != "", len(e.Issued) > 0: // an earlier refusal no longer stands
			return ending
		}
	}
	return ending
}

// HasWordsForApplicant reports whether Progress may quote an officer of this case, for which it needs Private. It does
// not look at Parts.
func (c *Case) HasWordsForApplicant() bool {
	return !c.Machine.Confidential && (len(c.File.Lacks) > 0 || c.refusal() != nil)
}

// withoutNames blanks, in an officer's words, the applicant's name, the readable personal strings of the case and the
// names of those who made its entries. It cannot know a name that is written differently, or that of a third person.
func (c *Case) withoutNames(words string) string {
	names := []string{c.Applicant()}
	// Other personal strings, such as an address, may identify somebody as well as a name does.
	for name, value := range c.Values() {
		if field := c.Machine.Field(name); field != nil && field.Personal && field.Type == procedure.String {
			names = append(names, value)
		}
	}
	// The words may use an officer's name of that time or their present one.
	for i := range c.Entries {
		e := &c.Entries[i]
		names = append(names, c.NameAt(e.Actor, e.At), c.Names.Officers[e.Actor].Name)
	}

	// Blank the longest names first, because one name may contain another.
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(cmp.Compare(len(b), len(a)), cmp.Compare(a, b)) })
	for _, name := range slices.Compact(names) {
		if name == "" { // an erased or unknown name, whose pattern would match between any two separators
			continue
		}
		wholeWord, err := regexp.Compile(`(?i)(^|[^\pL\pN])` + regexp.QuoteMeta(name) + `($|[^\pL\pN])`)
		if err != nil {
			continue // as for a name that is not valid UTF-8
		}

		// A match consumes the separator after it, so one pass skips every other name of "Lan,Lan,Lan".
		for range 2 {
			words = wholeWord.ReplaceAllString(words, "${1}…${2}")
		}
	}
	return words
}

// printedDue returns the date that the latest receipt promised, or zero.
func (c *Case) printedDue() time.Time {
	for _, e := range slices.Backward(c.History.Entries) {
		if slices.Contains(e.Issued, procedure.Receipt) {
			return c.PromisedAfter(e.Seq)
		}
	}
	return time.Time{}
}

// PromisedAfter returns the date that was promised for the result just after an entry, or zero. The entry must exist.
func (c *Case) PromisedAfter(seq int64) time.Time {
	after := c.History.Case
	if seq < int64(len(c.History.Entries)) {
		after = c.History.Entries[seq].Before
	}
	due, _ := PromisedDue(after.Clocks)
	return due
}

// receivingUnit returns the unit that took the case in, or else its first holder.
func (c *Case) receivingUnit() string {
	return cmp.Or(casefile.ReceivingUnit(c.Machine, c.Register.Timeline, c.File), c.Entries[0].Holder.Unit)
}

// desk describes where the applicant turns to: the receiving unit or its successor. What that
// unit does not state is taken from the units above it.
func (c *Case) desk() view.Desk {
	if unit := c.unitOfReceiver(); unit != "" {
		desk := c.Receiver.deskOf(unit)
		desk.Title += " (" + c.Receiver.Title() + ")"
		return desk
	}
	return c.deskOf(c.receivingUnit())
}

// unitOfReceiver returns the unit of another district that took the case in: the one in which the officer who opened
// it has a role for that, or else the first that is bound to such a role. It returns "" if there is none, or if that
// district no longer receives for this one.
func (c *Case) unitOfReceiver() string {
	if c.Receiver == nil { // no other district took the case in, or that district cannot be read
		return ""
	}
	org := c.Receiver.Organisation()
	// Desks receive for each other only within one province. A district that names none receives for no other.
	if org.Province() == "" || org.Province() != c.Organisation().Province() {
		return ""
	}

	// The officer may since have left or changed posts. The applicant still needs a desk, so the first unit stands in.
	_, officer := c.File.TakenInBy()
	var first string
	for _, role := range c.Machine.Open.By {
		for _, unit := range org.BoundUnits(c.Machine.Name, role) {
			if org.HasRole(officer, unit, role) {
				return unit
			}
			first = cmp.Or(first, unit)
		}
	}
	return first
}

// deskOf describes a unit, or its successor, as the place to which an applicant turns.
func (d *District) deskOf(unit string) view.Desk {
	org := d.Organisation()
	id := cmp.Or(org.CurrentUnit(unit), unit)

	desk := view.Desk{Title: d.UnitTitle(id)}
	for u := org.Unit(id); u != nil; u = org.Unit(u.Parent) {
		desk.Phone = cmp.Or(desk.Phone, u.Phone)
		desk.Address = cmp.Or(desk.Address, u.Address)
		desk.Email = cmp.Or(desk.Email, u.Email)
	}
	return desk
}
