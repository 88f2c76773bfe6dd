package presenter

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

func (c *Case) person(officer string) view.Person {
	return view.Person{ID: officer, Name: c.officer(officer)}
}

// correction describes the correction of an entry. It has the old values only if Entries are read.
func (c *Case) correction(e *casefile.Entry) *view.Correction {
	x := e.Correction
	doc := &view.Correction{
		Event: x.Event, Title: casefile.BuiltinTitle(x.Event).In(c.Lang), Request: x.Request, AskedBy: view.Person{ID: x.By, Name: c.OfficerAt(x.By, e.At)},
		Alone: x.Alone, Stated: timeOrNull(x.Stated), DuplicateOf: x.DuplicateOf,
	}
	if e.Child.ID != "" {
		doc.AskedBy.Name = c.say("the parent case")
		if number, _ := c.childOf(e); e.Actor != casefile.Parent {
			doc.AskedBy.Name = c.say("the child case ") + number
			if x.Event == casefile.EventReopen {
				doc.Title = c.say("Return to the wait, because the child case %s was reopened", number)
			}
		}
	}
	if x.Event != casefile.EventCorrect {
		return doc
	}
	var before casefile.Case
	for i := 0; i < len(c.Entries) && c.Entries[i].Seq < e.Seq; i++ {
		if casefile.Apply(&before, &c.Entries[i]) != nil {
			break
		}
	}
	for i := range e.Data {
		is := &e.Data[i]
		change := view.ValueChange{Name: is.Name, Title: c.title(c.Labels.Data, is.Name), New: c.readable(is)}
		if at := slices.IndexFunc(before.Data, func(was casefile.Datum) bool { return was.Name == is.Name }); at >= 0 {
			change.Old = c.readable(&before.Data[at])
		}
		doc.Changes = append(doc.Changes, change)
	}
	for _, attachment := range e.Documents {
		doc.Changes = append(doc.Changes, view.ValueChange{Name: attachment.Name, Title: c.DocumentTitle(attachment.Name), IsDocument: true})
	}
	return doc
}

// readable formats a value for people. It returns "" for a personal one that is not in Private.
func (c *Case) readable(d *casefile.Datum) string {
	if d.Commitment.IsZero() {
		return c.value(d)
	}
	return c.title(c.Labels.Choices[d.Name], string(c.PrivateValue(d.Name, d.Commitment)))
}

// correctionAction says what an entry of a correction did.
func (c *Case) correctionAction(e *casefile.Entry) string {
	x := c.correction(e)
	what := x.Title
	var details []string
	for _, change := range x.Changes {
		details = append(details, change.String())
	}
	if x.DuplicateOf != "" {
		details = append(details, c.say("duplicate of ")+x.DuplicateOf)
	}
	if x.Stated != nil {
		details = append(details, view.FormatTime(*x.Stated, c.Calendar().Zone()))
	}
	what += inParentheses(details, "; ")
	switch {
	case e.Kind == casefile.CorrectionRequested:
		return c.say("Request to ") + view.Uncapitalise(what)
	case e.Child.ID != "" && x.Request > 0 && e.Kind == casefile.CorrectionDeclined:
		return c.say("Declined: ") + view.Uncapitalise(what)
	case e.Child.ID != "" && x.Request > 0:
		return c.say("Confirmed: ") + view.Uncapitalise(what)
	case e.Kind == casefile.CorrectionDeclined && e.Actor == x.AskedBy.ID:
		return c.say("Request withdrawn: ") + view.Uncapitalise(what)
	case e.Kind == casefile.CorrectionDeclined:
		return c.say("Declined the request of ") + x.AskedBy.Name + ": " + view.Uncapitalise(what)
	case e.Child.ID != "" && e.Actor != casefile.Parent:
		return what + c.say(", as in ") + x.AskedBy.Name
	case x.Alone:
		return what + c.say(", alone, with no head above to confirm")
	case x.Request > 0:
		return c.say("Confirmed the request of ") + x.AskedBy.Name + ": " + view.Uncapitalise(what)
	}
	return what
}

// pending describes the correction that waits for a head, or returns nil.
func (c *Case) pending(journal []view.Entry) *view.PendingCorrection {
	p := c.File.Pending
	if p == nil {
		return nil
	}
	request := &journal[p.Request-1]
	return &view.PendingCorrection{
		Correction: *request.Correction, At: p.At, Reason: request.ReasonText, Message: request.Message,
		Confirmers: mapSlice(casefile.Confirmers(c.Machine, c.Register.Timeline, c.File, c.Now), c.person),
	}
}

// confirmers names the heads of whom one must answer the pending request at an instant, or returns "".
func (c *Case) confirmers(at time.Time) string {
	return joinMapped(casefile.Confirmers(c.Machine, c.Register.Timeline, c.File, at), c.say(" or "), c.officer)
}

// Doubt says what the case rests on that is in doubt, without a final full stop. It returns "" if nothing is.
func (c *Case) Doubt() string {
	f := c.File
	if !f.IsInDoubt(c.Register.Timeline) {
		return ""
	}
	var sentences, children []string
	add := func(msg i18n.Msg, args ...any) {
		sentences = append(sentences, i18n.T(msg, args...).In(c.Lang))
	}
	pending := deref(f.Pending)
	heads := c.confirmers(c.Now)
	anyHead := c.say("a head")
	switch {
	case !f.HasVersionOfStatedReceipt(c.Register.Timeline):
	case pending.Event == casefile.EventReceivedEarlier:
		add("The case follows version %d of the procedure only because of an earlier receipt, which %s has yet to confirm", f.Version, cmp.Or(heads, anyHead))
	case f.Ended():
		add("The case ended under version %d of the procedure only because of an earlier receipt that was not confirmed", f.Version)
	default:
		add("The case follows version %d of the procedure only because of an earlier receipt that was not confirmed; void it, and enter it again if the procedure is still in force", f.Version)
	}
	for i := range f.Children {
		if f.Children[i].IsInDoubt() {
			children = append(children, c.Child(i).Number)
		}
	}
	if len(children) > 0 {
		add("The case moved on after an answer that has since been withdrawn (child case %s); %s has yet to decide whether it returns to its wait", strings.Join(children, ", "), cmp.Or(textIf(pending.Child != "", heads), anyHead))
	}
	if slices.ContainsFunc(f.Children, func(ch casefile.Child) bool { return ch.IsInDoubt() && f.Objects(&ch) }) {
		add("The new answer is an objection")
	}
	return strings.Join(sentences, ". ")
}

// WithVoidedNotice adds to the notice of a replay, which may be nil, that the case has been voided since.
func (c *Case) WithVoidedNotice(notice *string, isFollowed bool) *string {
	text := i18n.T("This case has since been voided; to enter it again, name «%s» as the case that the new one follows", cmp.Or(c.File.Key, c.Number)).In(c.Lang)
	if isFollowed {
		text = c.say("This case has since been voided, and another case follows it")
	}
	if notice != nil {
		text = *notice + ". " + text
	}
	return &text
}

// preview describes what the correction of an option would do.
func (c *Case) preview(o *casefile.Option) *view.Preview {
	p := o.Preview
	doc := &view.Preview{Dues: []view.MovedDue{}, Ends: p.After.Ended() && !c.File.Ended(), Confirmers: mapSlice(p.Confirmers, c.person), Alone: p.Alone}
	say := func(title, outcome, aside string) {
		doc.Effects = append(doc.Effects, newEffect(title, outcome, aside))
	}
	due := func(at time.Time) string {
		if at.IsZero() {
			return c.say("no due date")
		}
		return c.FormatDue(at)
	}
	for _, is := range append(slices.Clip(p.After.Clocks), p.After.Visit) {
		was := c.File.Timer(is.Name)
		if was == nil || !is.Active && was.Due.Equal(is.Due) {
			continue
		}
		before := due(was.Due)
		after := due(is.Due)
		if was.Due.Equal(is.Due) {
			if !is.Due.IsZero() || was.Limit == is.Limit {
				continue
			}
			// A pause holds both dues off.
			before = was.Limit.Text().In(c.Lang)
			after = is.Limit.Text().In(c.Lang)
		}
		doc.Dues = append(doc.Dues, view.MovedDue{Clock: is.Name, Old: timeOrNull(was.Due), New: timeOrNull(is.Due)})
		doc.Reprint = doc.Reprint || is.Name != procedure.VisitClock
		isLate := is.Expired || !is.Active && !is.Due.IsZero() && is.Stopped.After(is.Due)
		after += textIf(isLate, c.missedNote(!p.After.IsStepTimer(is.Name)))
		doc.Effects = append(doc.Effects, newReplacement(c.limitTitle(is.Name), before, after))
	}
	version, versionAside := c.versionEffect(o)
	if !version.IsZero() {
		say(c.say("Procedure"), version.In(c.Lang), versionAside.In(c.Lang))
	}
	isOverdue := slices.ContainsFunc(p.After.Clocks, func(t casefile.Timer) bool { return t.Expired })
	switch {
	case p.Event == casefile.EventReopen:
		outcome, aside := c.reopening(p)
		say(c.say("label::Case"), outcome, aside)
		c.previewRelatives(p.After, say)
	case p.DuplicateOf != "":
		uncounted := c.say("counted in no rate") + textIf(isOverdue, c.say(", although it is overdue"))
		outcome, aside := c.twoClauses(c.say("Voided as a duplicate of %s", p.DuplicateOf), uncounted)
		say(c.say("label::Case"), outcome, aside)
	case doc.Ends && isOverdue:
		say(c.say("label::Case"), c.say("Voided"), c.say("it is overdue and stays late, unless it is a duplicate or another case follows it"))
	case doc.Ends:
		say(c.say("label::Case"), c.say("Voided and counted in no rate"), c.say("a case that follows it keeps the time of receipt"))
	case len(doc.Dues) == 0:
		say(c.say("Time limits"), c.say("Unchanged"),
			textIf(isOverdue, c.say("a due date that has passed is never moved later")))
	}
	onReceipt := func(d casefile.Datum) bool {
		return d.Name == c.ApplicantField() || slices.Contains(c.Machine.Open.Contact, procedure.Need{Name: d.Name, Optional: true})
	}
	doc.Reprint = !p.After.Ended() && (doc.Reprint || slices.ContainsFunc(p.After.Data, func(d casefile.Datum) bool {
		return onReceipt(d) && !slices.Contains(c.File.Data, d)
	}))
	if doc.Reprint {
		say(c.say("Receipt"), c.say("Print it again")+textIf(len(p.Confirmers) > 0 && o.Event != casefile.EventConfirm,
			c.say(" once this is confirmed")), "")
	}
	if p.Event == casefile.EventCorrect {
		c.previewReach(p.After, say)
	}
	switch who := c.say("Confirmed by"); {
	case o.Event == casefile.EventConfirm, o.Event == casefile.EventDecline:
	case p.Alone:
		say(who, c.say("Nobody is above you"), c.say("the journal will say that you acted alone"))
	case len(p.Confirmers) == 0:
		say(who, c.say("Not needed"), "")
	default:
		until := c.say("nothing changes until then")
		if !version.IsZero() && p.After.Version == c.File.Version {
			until = c.say("until then the time limits count from when the case was entered")
		}
		say(who, joinMapped(p.Confirmers, c.say(" or "), c.officer), until)
	}
	return doc
}

// newEffect returns a line of a preview. aside is a remark on the outcome, or "".
func newEffect(title, outcome, aside string) view.Effect {
	text := outcome + textIf(aside != "", "; "+aside)
	return view.Effect{Title: title, Text: text, Outcome: outcome, Aside: aside}
}

// twoClauses words two clauses about one subject. Vietnamese sets the second apart; other languages join them.
func (c *Case) twoClauses(first, second string) (outcome, aside string) {
	if c.Lang.Known() == i18n.VI {
		return first, second
	}
	return c.say("clauses::%s, and %s", first, second), ""
}

// newReplacement returns the line of a preview in which one value takes the place of another.
func newReplacement(title, before, after string) view.Effect {
	return view.Effect{Title: title, Text: before + " → " + after, Old: before, Outcome: after}
}

// versionEffect says what stating, confirming or declining an earlier receipt means for the version of the
// case. It returns zero texts if it means nothing.
func (c *Case) versionEffect(o *casefile.Option) (outcome, aside i18n.Text) {
	v := o.Preview.After.Version
	declines := o.Event == casefile.EventDecline
	switch {
	case v != c.File.Version && declines:
		return i18n.T("Migrates to version %d, which applies without the stated time", v), i18n.Text{}
	case v != c.File.Version:
		return i18n.T("Migrates to version %d, which was in force then", v), i18n.Text{}
	case o.Preview.Event != casefile.EventReceivedEarlier || !c.File.HasVersionOfStatedReceipt(c.Register.Timeline):
		return i18n.Text{}, i18n.Text{}
	case declines:
		return i18n.T("Stays on version %d, because it cannot migrate", v),
			i18n.T("the case will say that its version is in doubt")
	}
	return i18n.T("Follows version %d, which was in force then, from the start", v),
		i18n.T("it may keep that version's steps and time limits only if this time is confirmed")
}

// previewReach says how far new values reach: to which relatives, and not into the past.
func (c *Case) previewReach(after *casefile.Case, say func(title, outcome, aside string)) {
	changed := casefile.Entry{Seq: after.Seq, Rules: casefile.RulesEdition}
	changed.Data = slices.DeleteFunc(slices.Clone(after.Data), func(d casefile.Datum) bool { return slices.Contains(c.File.Data, d) })
	changed.Documents = slices.DeleteFunc(slices.Clone(after.Documents), func(d casefile.Document) bool { return slices.Contains(c.File.Documents, d) })
	if c.File.Visits > 1 && slices.ContainsFunc(changed.Data, func(d casefile.Datum) bool { return c.Machine.Reads(d.Name) }) {
		say(c.say("Past steps"), c.say("They remain valid"), c.say("no step is repeated, and no child case is opened or closed"))
	}
	if c.File.Parent.Case != "" && slices.ContainsFunc(c.Machine.Open.Needs, func(n procedure.Need) bool {
		return slices.ContainsFunc(changed.Data, func(d casefile.Datum) bool { return d.Name == n.Name })
	}) {
		say(c.say("Parent case"), c.say("It keeps the old value"), c.say("ask its desk to correct the value there, which also corrects all its child cases"))
	}
	for _, p := range casefile.PassOn(c.Machine, after, &changed) {
		i := slices.IndexFunc(c.File.Children, func(ch casefile.Child) bool { return ch.ID == p.To.Case })
		if i < 0 {
			continue
		}
		title := c.say("Child case ") + c.Child(i).Number
		if c.File.Children[i].Open() {
			say(title, c.say("Corrected too"), c.say("its time limits stay"))
		} else {
			say(title, c.say("Ended with the old value"), c.say("ask its office to correct it"))
		}
	}
}

// reopening says where a reopened case would stand, and what becomes of the time or the moves since.
func (c *Case) reopening(preview *casefile.Preview) (outcome, aside string) {
	after, text := preview.After, c.say("Back in step «")
	if preview.MovesOn {
		text = c.say("Restored, and moves on at once to «")
	}
	status := casefile.StatusOf(c.Machine, after)
	text += status.Title.In(c.Lang) + "»" + textIf(!after.Ended(), ", "+c.UnitTitle(after.Holder.Unit))
	if !status.Limit.IsZero() {
		text += c.say(", due ") + c.FormatDue(status.Limit) + textIf(status.Limit.Before(after.At), c.missedNote(!after.IsStepTimer(status.LimitTimer)))
	}
	if p := c.File.Pending; p != nil && p.Child != "" {
		return text, c.say("the moves and slips since it left the wait are cancelled") +
			textIf(c.File.Ended(), c.say(", and so is its ending «")+casefile.StatusOf(c.Machine, c.File).Title.In(c.Lang)+"»")
	}
	return text, c.say("the time since its ending counts")
}

// previewRelatives says what a reopening does to the parent and the children of the case.
func (c *Case) previewRelatives(after *casefile.Case, say func(title, outcome, aside string)) {
	if c.File.Parent.Case != "" && c.File.Ended() {
		say(c.say("Parent case"), c.say("It waits for this case again"), c.say("if it has moved on, the head of the unit that holds the parent case, or held it last, decides whether it returns to that wait"))
	}
	for i := range c.File.Children {
		switch was, is := &c.File.Children[i], &after.Children[i]; {
		case is.IsDropped && !was.IsDropped:
			outcome, aside := c.twoClauses(c.say("It no longer counts"), c.say("is recalled if it is still open"))
			say(c.say("Child case ")+c.Child(i).Number, outcome, aside)
		case is.Open() && !was.Open():
			say(c.say("Child case ")+c.Child(i).Number, c.say("Reopened too"), c.say("its time limits stay"))
		}
	}
}

// missedNote returns the suffix for a due date that has passed, which is either that of a clock or that of a step.
func (c *Case) missedNote(isClock bool) string {
	if isClock {
		return c.say(", already overdue")
	}
	return c.say(", step already late")
}
