package webui

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// casePage shows who holds a case, what they must do and by when. The next action, the picture, the findings, the
// details and the latest actions follow.
type casePage struct {
	layout
	Notice *banner
	Replay *replayNote // nil unless the case is shown as it was

	Name, Number string
	Applicant    string
	Received     string
	AskingOffice string // set for a request from another office
	Parent       *relatedCase
	Facts        []caseFact
	Warnings     []string

	Moves, MoreMoves []moveButton // those that have a button, and those under "Other actions"
	Extras           *moveForm    // the optional inputs of the first move
	Form             *moveForm
	LastReason       string        // why the case has come to this step
	NotYet           []view.Option // the moves towards the result that a time limit does not allow yet
	Pending          *pendingNote
	Reviews          []reviewNote
	Question         *promptNote // what a leader has asked the user to explain

	Picture  *picture
	Findings []findingLine
	Prompts  []promptNote

	Values, ResultValues       []valueRow
	Documents, ResultDocuments []documentRow
	Relatives                  []relatedCase
	Readers                    []view.Person // of a confidential case
	Remarks                    []string
	CorrectURL                 string

	Latest              []journalRow
	Journal             *caseJournal // nil unless the full journal is shown
	CaseURL, JournalURL string

	// These are set for an external case.
	System, SystemURL string
	ApologyURL        string
	Snapshots         []snapshotRow
}

// documentRow is a document of the case, with links to its files or a note on why it has none.
type documentRow struct {
	name        string
	Title, Note string
	Files       []documentLink
}

// relatedCase is a parent, child, predecessor or follower of the case.
type relatedCase struct{ Relation, Case, Number, State string }

func (req *request) showCase() error {
	c, err := req.client.Case(req.ctx(), req.r.PathValue("case"))
	if err != nil {
		return err
	}
	q := req.r.URL.Query()
	if (q.Has("entry") || q.Has("at")) && c.External == nil {
		return req.showReplay(&c, q)
	}
	if q.Has("journal") && c.External == nil {
		return req.renderJournal(req.newCasePage(&c), &c)
	}
	var form *moveForm
	if option := findOption(c.Next, q.Get("do")); option != nil && option.Possible {
		given, err := req.savedDraft(c.ID, option.Event)
		if err != nil {
			return err
		}
		if given == nil {
			given = q
		}
		form = &moveForm{moveButton: newMoveButton(&c.Case, option)}
		if option.Event == engine.AnswerFinding {
			form.Reason = req.lastExplanation(&c)
		}
		req.addFields(form, option, given)
	}
	return req.renderCase(http.StatusOK, &c, req.doneBanner(&c), form)
}

// renderCase renders the page of a case. The notice and the open form may be nil.
func (req *request) renderCase(status int, c *view.CaseDetail, notice *banner, open *moveForm) error {
	p := req.newCasePage(c)
	p.layout = req.newLayout(p.Name+" "+p.Number, "")
	p.Notice = cmp.Or(notice, p.Notice)
	p.Form = open
	p.Picture = req.newPicture(c)
	p.Pending = req.newPendingNote(c)
	req.addSupervision(&p, c)
	req.addMoves(&p, c)
	if slices.ContainsFunc(mistakeKinds, func(k mistakeKind) bool { return isPossible(c.Next, k.event) }) {
		p.CorrectURL = correctURL(c.Number, "")
	}
	return req.render(status, "case.html", p)
}

// newCasePage returns the text of a case's page. The caller adds the layout, the picture and the moves.
func (req *request) newCasePage(c *view.CaseDetail) casePage {
	p := casePage{
		Name:         c.Heading(),
		Number:       externallist.Number(c.Number),
		Applicant:    c.Applicant,
		Received:     formatReceived(&c.Case, c.Calendar),
		AskingOffice: c.AskingOffice,
		Facts:        req.caseFacts(c),
		Warnings:     req.caseWarnings(c),
		Findings:     req.findingLines(c),
		Values:       req.valueRows(c),
		Readers:      c.Readers,
		CaseURL:      caseURL(c.Number),
	}
	if c.External != nil {
		req.addExternal(&p, c)
		return p
	}
	p.JournalURL = p.CaseURL + "?journal"
	p.Latest = req.latestActions(c)
	p.Documents = req.documentRows(c)
	p.LastReason = lastReason(c)
	p.Remarks = req.caseRemarks(c)
	p.Parent = parentOf(c)
	p.Relatives = req.relatives(c)
	req.addResult(&p, c)
	return p
}

// caseWarnings returns what keeps a case from going on, or puts it in doubt.
func (req *request) caseWarnings(c *view.CaseDetail) (warnings []string) {
	switch holder := deref(c.Holder); {
	case holder.LacksReader:
		warnings = append(warnings, req.say("No reader there can claim it; admit another reader."))
	case holder.Vacant:
		warnings = append(warnings, req.say("Nobody there has this role; an administrator must add an officer or give the role to a substitute."))
	}
	if c.EarlierObjection != "" {
		warnings = append(warnings, c.EarlierObjection)
	}
	if c.Doubt != "" {
		warnings = append(warnings, sentence(c.Doubt))
	}
	if slices.ContainsFunc(c.Children, func(child view.Child) bool { return child.AwaitsApplicant }) {
		warnings = append(warnings, req.say("A part of this case is waiting for the applicant's documents or answer; see the related cases."))
	}
	return warnings
}

// caseRemarks returns the sentences that follow the details of a case.
func (req *request) caseRemarks(c *view.CaseDetail) (remarks []string) {
	if c.Phone != "" && c.Values[procedure.Phone] == "" { // a child case has it from its parent
		remarks = append(remarks, req.say("Telephone: %s.", c.Phone))
	}
	if c.Key != "" {
		remarks = append(remarks, req.say("Key: %s.", c.Key))
	}
	if c.TakenInBy != "" {
		remarks = append(remarks, req.say("The desk of %s received it for %s.", c.TakenInByTitle, c.DistrictTitle))
	}
	if told := c.DeliveryText(); !told.IsZero() {
		remarks = append(remarks, sentence(told.In(req.lang)))
	}
	if !c.IsReadable {
		remarks = append(remarks, req.say("Personal values, reasons and files are hidden, because you are not involved in this case."))
	}
	return remarks
}

// documentRows returns the documents that the case has now, each with its files by name.
func (req *request) documentRows(c *view.CaseDetail) (rows []documentRow) {
	for _, d := range c.Documents {
		row := documentRow{name: d.Name, Title: d.Title}
		switch {
		case d.Erased:
			row.Note = req.say("Erased")
		case d.OnPaper:
			row.Note = req.say("Received on paper")
		}
		for i, file := range d.Files {
			if file.Type != nil {
				name := cmp.Or(deref(file.Name), req.say("file %d", i+1))
				row.Files = append(row.Files, documentLink{name, attachmentURL(c.Number, 0, view.EntryDocument{Document: file.Ref})})
			}
		}
		rows = append(rows, row)
	}
	return rows
}

// noteEvents have their buttons in the notes that they answer.
var noteEvents = []string{engine.Explain, engine.AcceptAnswer, engine.ReturnAnswer}

// nextEvent returns the event of the user's next action, or "". That is the holder's usual move or else, for a leader,
// a reminder.
func nextEvent(c *view.CaseDetail) string {
	for i := range c.Next {
		if option := &c.Next[i]; option.Possible && option.Onward {
			return option.Event
		}
	}
	if deref(c.Holder).LacksReader && isPossible(c.Next, engine.Admit) {
		return engine.Admit
	}
	for _, event := range []string{engine.Resume, engine.Remind, engine.Claim} {
		if isPossible(c.Next, event) {
			return event
		}
	}
	return ""
}

// addMoves adds the possible moves. Only the next action and an undo get buttons. The others are folded away,
// and those that end the case or erase something come last.
func (req *request) addMoves(p *casePage, c *view.CaseDetail) {
	holder := deref(c.Holder)
	next := nextEvent(c)
	var grave []moveButton
	for i := range c.Next {
		option := &c.Next[i]
		if option.Onward && deref(option.Refusal).Code == casefile.CodeClock {
			p.NotYet = append(p.NotYet, *option)
		}
		if !option.Possible || casefile.IsCorrection(option.Event) || slices.Contains(noteEvents, option.Event) {
			continue
		}
		m := newMoveButton(&c.Case, option)
		if option.Event == engine.Assign && holder.Officer != nil {
			m.Title = req.say("Give it to somebody else")
		}
		if len(option.Fields) > 0 || len(option.Ends) > 0 {
			m.FormURL = formURL(c.Number, option.Event)
		}
		switch {
		case option.Event == next:
			m.Primary = !p.hasDecision()
			p.Moves = slices.Insert(p.Moves, 0, m)
			if m.Primary && len(option.Ends) == 0 {
				p.Extras = req.extrasOf(&m, option)
			}
		case option.Event == engine.TakeBack:
			p.Moves = append(p.Moves, m)
		case len(option.Ends) > 0 || option.Event == engine.Erase:
			grave = append(grave, m)
		default:
			p.MoreMoves = append(p.MoreMoves, m)
		}
	}
	if undo := req.undoHandOver(c); undo != nil {
		p.Moves = append(p.Moves, *undo)
	}
	if holder.Officer != nil && isPossible(c.Next, engine.Assign) {
		title := req.say("Reassign all cases of %s", holder.OfficerLabel())
		p.MoreMoves = append(p.MoreMoves, moveButton{Title: title, FormURL: reassignURL(*holder.Officer)})
	}
	p.MoreMoves = append(p.MoreMoves, grave...)
}

// extrasOf returns the form of an onward move that can be made without any input although it takes some, or else nil.
func (req *request) extrasOf(m *moveButton, option *view.Option) *moveForm {
	if !option.Onward || len(option.Fields) == 0 || needsInput(option) {
		return nil
	}
	form := &moveForm{moveButton: *m}
	req.addFields(form, option, nil)
	return form
}

// parentOf returns the case that opened c, or nil.
func parentOf(c *view.CaseDetail) *relatedCase {
	at := strings.LastIndexByte(c.Number, '.')
	if c.Parent == nil || at < 0 {
		return nil
	}
	parent := &relatedCase{Number: externallist.Number(c.Number[:at])}
	if c.IsParentVisible {
		parent.Case = c.Number[:at]
	}
	return parent
}

// relatives returns the children, the predecessor and the followers of a case.
func (req *request) relatives(c *view.CaseDetail) (list []relatedCase) {
	add := func(relation, number, state string, isVisible bool) {
		r := relatedCase{Relation: relation, Number: externallist.Number(number), State: state}
		if isVisible { // else the user sees its number but gets no link
			r.Case = number
		}
		list = append(list, r)
	}
	for i := range c.Children {
		child := &c.Children[i]
		state := req.say("open")
		if child.AwaitsApplicant {
			state = req.say("waiting for the applicant")
		}
		if child.Vacant {
			state = req.say("nobody there can claim it")
		}
		if child.IsDeferred {
			state = req.say("not arrived, because that district does not accept it yet")
		}
		if child.Outcome != nil {
			state = req.say("answered: %s", child.StateTitle)
		}
		if child.ObjectionStands {
			state = child.Objection
		} else if child.Replaced {
			state = req.say("%s; no longer counts", state)
		}
		add(cmp.Or(child.Title, req.say("Child case")), child.Number, state, child.IsVisible)
	}
	if c.Follows != nil { // predecessors and followers are in the same ward
		add(req.say("Follows"), c.Numbers[*c.Follows], "", true)
	}
	for _, id := range c.Followers {
		add(req.say("Followed by"), c.Numbers[id], "", true)
	}
	return list
}

// formatReceived returns when a case was received, or "" if that is unknown. It omits
// the time for a watched dossier whose list gives only a date.
func formatReceived(c *view.Case, cal *calendar.Calendar) string {
	switch at := cal.Local(deref(c.Received)); {
	case c.Received == nil:
		return ""
	case c.External != nil && at.Hour() == 0 && at.Minute() == 0:
		return cal.Zone().Format(at, "{date}")
	default:
		return cal.Zone().Format(at, "15:04 {date}")
	}
}

// snapshotRow is what one day's list said about a watched dossier.
type snapshotRow struct{ Day, Unit, Officer, Status string }

// addExternal fills the case page for an external case from its lists.
func (req *request) addExternal(p *casePage, c *view.CaseDetail) {
	p.System, p.SystemURL = c.External.System, req.Systems[c.External.System]
	p.Applicant = c.External.Applicant
	if c.External.Phone != "" {
		p.Remarks = []string{req.say("Telephone: %s.", c.External.Phone)}
	}
	if c.Due != nil {
		p.ApologyURL = buildURL("/lists/apologies", url.Values{"case": {c.Number}})
	}
	if len(c.External.Doubts) > 0 {
		p.Notice = &banner{Text: req.say("The list is in doubt:"), Lines: c.External.Doubts, IsError: true}
	} else if c.External.Origin != "" {
		p.Notice = &banner{Text: sentence(c.External.Origin)}
	}
	for _, s := range slices.Backward(c.Lists) {
		p.Snapshots = append(p.Snapshots, snapshotRow{dayLabel(s.Day, req.lang), s.Unit, s.Officer, s.Status})
	}
}
