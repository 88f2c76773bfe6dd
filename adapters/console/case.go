package console

import (
	"cmp"
	"html/template"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// casePage shows a case: its status in one sentence, the possible moves, what it contains,
// and then its history.
type casePage struct {
	layout
	Notice                     *banner
	Name, Number               string
	Applicant, Phone           string
	Key, Received              string
	DecidedIn, TakenInBy       string // their titles, if another district's desk received the case
	Told                       string // whether the applicant was sent the latest news
	PartAwaitsApplicant        bool   // a descendant cannot go on without the applicant
	Holder, Officer, Duty      string
	WaitsFor                   string // applicant, office, date or suspended; "" if the holder has to act
	Due, Left, Wait            string
	DueEndsWait                bool // Due is the date that the case waits for, and not a time limit
	Late                       bool
	Inherited                  string // where the case became late, if not with its holder
	Doubt                      string
	Result, Ended              string // the final state, and when it was reached
	Ready, Margin              string // since when the result can be collected, and how early or late that was
	IsRefused                  bool   // that result is a refusal
	WasCollected               bool   // the case ended with the hand-over of a result that was ready earlier
	LastReason                 string // why the case has come to this step
	Vacant, LacksReader        bool
	Readers                    []view.Person // of a confidential case
	Trial                      bool          // the case belongs to a trial run
	Moves, MoreMoves           []moveButton  // those in the row of buttons, and those folded away
	NotYet                     []view.Option // the moves towards the result that a time limit does not allow yet
	Form                       *moveForm
	Extras                     *moveForm // the optional inputs of the first move, which stand beside its button
	ItemNote                   *findingNote
	Documents, ResultDocuments []documentRow
	WideThread, NarrowThread   template.HTML
	Rows                       []journalRow
	Dues                       []dueDetail
	Holders                    []holderTime
	Relatives                  []relatedCase
	CanAudit                   bool // the user is offered the replay
	ControlSheetURL            string
	Values, ResultValues       []valueRow
	IsPartial                  bool // personal values, reasons and files are hidden from the user
	Pending                    *pendingNote
	Prompts                    []promptNote
	Reviews                    []reviewNote
	Reminders                  []reminderRow
	AwaitsAnswer               bool   // a note has a form for the user's explanation
	explained                  string // what the user last told a leader, unless it was returned
	ApologyURL                 string // set for a watched dossier whose due runs
	System, SystemURL          string // set for a watched dossier
	Snapshots                  []snapshotRow
}

// documentRow is a paper of the case, with links to its files or a note on why it has none.
type documentRow struct {
	name        string
	Title, Note string
	Files       []documentLink
	CorrectURL  string // "" unless the user can replace it
}

// holderTime is the working time for which a unit held the case, broken down by officer.
// Time spent waiting for others is listed separately.
type holderTime struct {
	Unit, Worked   string
	Officers       []string
	worked, waited time.Duration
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
		req.addFields(form, option, given)
	}
	return req.renderCase(http.StatusOK, &c, req.doneBanner(&c), form)
}

// renderCase renders the page of a case. The notice and the open form may be nil.
func (req *request) renderCase(status int, c *view.CaseDetail, notice *banner, open *moveForm) error {
	p := req.newCasePage(c)
	notice = cmp.Or(notice, p.Notice)
	p.layout = req.newLayout(p.Name+" "+p.Number, "")
	p.Notice = notice
	p.Form = open
	req.drawThread(&p, &c.Timeline, c.Calendar)
	p.Pending = req.newPendingNote(c)
	p.Doubt = c.Doubt
	p.IsPartial = !c.IsReadable
	p.CanAudit = req.can(engine.OpAudit, c.District)
	req.addSupervision(&p, c)
	req.addMoves(&p, &c.Case, c.Next)
	if len(p.Moves) > 0 && p.Moves[0].Primary && open == nil {
		p.Extras = req.extrasOf(&p.Moves[0], findOption(c.Next, p.Moves[0].Event))
	}
	if undo := req.undoHandOver(c); undo != nil {
		p.Moves = append(p.Moves, *undo)
	}
	return req.render(status, "case.html", p)
}

// newCasePage returns the text of a case's page. The caller adds the layout, the thread and
// the moves.
func (req *request) newCasePage(c *view.CaseDetail) casePage {
	cal := c.Calendar
	now := c.AsOf.At
	holder := deref(c.Holder)
	p := casePage{
		Name: c.Heading(), Number: externallist.Number(c.Number), Key: c.Key, Applicant: c.Applicant, Phone: c.Phone, Received: formatReceived(&c.Case, cal),
		Holder: holder.UnitTitle, Officer: cmp.Or(holder.OfficerName, deref(holder.Officer)), Vacant: holder.Vacant,
		LacksReader: holder.LacksReader, Readers: c.Readers,
		Duty: view.Uncapitalise(deref(c.Duty)), Wait: view.Uncapitalise(deref(c.Wait)), Inherited: view.Capitalise(deref(c.Inherited).Message),
		Values: req.valueRows(c), Margin: c.Timeline.ResultText, ControlSheetURL: caseURL(c.Number) + "/" + string(view.SlipControl),
	}
	if due := c.DueAt(now); !due.IsZero() {
		p.Due = c.LongDue(cal, due, now).In(req.lang)
		p.Left = view.TimeLeft(cal, due, now).In(req.lang)
		p.Late = c.IsLateAt(now)
	}
	switch waitsFor := procedure.WaitsFor(deref(c.WaitsFor)); {
	case c.Suspended:
		p.WaitsFor = "suspended"
	case c.HasReachedDate(now): // the holder can go on
	case waitsFor == procedure.WaitsForApplicant, waitsFor == procedure.WaitsForDate, waitsFor == procedure.WaitsForProgram:
		p.WaitsFor = string(waitsFor)
	case waitsFor != "":
		p.WaitsFor = "office"
	}
	p.DueEndsWait = p.WaitsFor == string(procedure.WaitsForDate) && deref(c.DueOf) == procedure.VisitClock
	if c.TakenInBy != "" {
		p.DecidedIn = c.DistrictTitle
		p.TakenInBy = c.TakenInByTitle
	}
	p.Told = c.DeliveryText().In(req.lang)
	p.ItemNote = itemNote(c)
	if c.External != nil {
		req.addExternal(&p, c)
		return p
	}
	if c.Ended != nil {
		p.Result = c.StateTitle
		p.Ended = view.LongTime(cal, *c.Ended).In(req.lang)
	}
	if c.Settled != nil && !c.Settled.Equal(deref(c.Ended)) {
		p.Ready = view.LongTime(cal, *c.Settled).In(req.lang)
		p.WasCollected = c.HandedOver != nil
	}
	p.addJournal(c, req.lang)
	p.Documents = req.documentRows(c)
	p.LastReason = lastReason(c)
	req.addResult(&p, c)
	p.Dues = req.dueDetails(c)
	p.Holders = req.holderTimes(c.Holders)
	p.Relatives = req.relatives(c)
	p.PartAwaitsApplicant = slices.ContainsFunc(c.Children, func(child view.Child) bool { return child.AwaitsApplicant })
	return p
}

// holderTimes sums the holding times by unit, in the order in which the units first held
// the case.
func (req *request) holderTimes(all []view.HolderTime) (list []holderTime) {
	for i := range all {
		h := &all[i]
		at := slices.IndexFunc(list, func(unit holderTime) bool { return unit.Unit == h.UnitTitle })
		if at < 0 {
			at = len(list)
			list = append(list, holderTime{Unit: h.UnitTitle})
		}
		unit, who := &list[at], req.say("not claimed")
		if h.Officer != nil {
			who = cmp.Or(h.OfficerName, *h.Officer)
		}
		if micros(h.Worked) >= time.Minute {
			unit.Officers = append(unit.Officers, who+"\u00a0"+render.FormatHours(micros(h.Worked)))
		}
		unit.worked += micros(h.Worked)
		unit.waited += micros(h.Waited)
		unit.Worked = render.FormatHours(unit.worked)
	}
	for i := range list {
		if unit := &list[i]; unit.waited >= time.Minute {
			unit.Officers = append(unit.Officers, req.say("waited %s", render.FormatHours(unit.waited)))
		}
	}
	return list
}

// documentRows returns the papers that the case has now, each with its files by name.
func (req *request) documentRows(c *view.CaseDetail) (rows []documentRow) {
	for _, d := range c.Documents {
		row := documentRow{name: d.Name, Title: d.Title, CorrectURL: correctURLIfAllowed(c, d.Name)}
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

// maxButtons is the most moves that stand in the row of buttons.
const maxButtons = 4

// everydayEvents are the built-in events that may stand in that row.
var everydayEvents = []string{engine.Claim, engine.Assign, engine.Resume, engine.TakeBack, engine.Remind, engine.AskExplanation}

// noteEvents have their buttons in the notes that they answer.
var noteEvents = []string{engine.Explain, engine.AcceptAnswer, engine.ReturnAnswer}

// addMoves adds the possible moves. The usual ones get buttons. The others are folded away,
// and those that end the case or erase something come last.
func (req *request) addMoves(p *casePage, c *view.Case, options []view.Option) {
	var grave []moveButton
	for i := range options {
		option := &options[i]
		if option.Onward && deref(option.Refusal).Code == casefile.CodeClock {
			p.NotYet = append(p.NotYet, *option)
		}
		if !option.Possible || casefile.IsCorrection(option.Event) || slices.Contains(noteEvents, option.Event) {
			continue
		}
		m := newMoveButton(c, option)
		// A leader's question comes first. Until it is answered, the answer to a finding is folded away.
		if option.Event == engine.AnswerFinding && p.ItemNote != nil && !p.AwaitsAnswer {
			m.Reason = p.explained
			p.ItemNote.Answer = &m
			p.AwaitsAnswer = true
			continue
		}
		if option.Event == engine.Assign && p.Officer != "" {
			m.Title = req.say("Give it to somebody else")
		}
		if len(option.Fields) > 0 || len(option.Ends) > 0 {
			m.FormURL = formURL(c.Number, option.Event)
		}
		isUsual := casefile.BuiltinTitle(option.Event).IsZero() || slices.Contains(everydayEvents, option.Event) || option.Event == engine.Admit && p.LacksReader
		switch {
		case len(option.Ends) > 0 || option.Event == engine.Erase:
			grave = append(grave, m)
		case isUsual && len(p.Moves) < maxButtons:
			m.Primary = len(p.Moves) == 0 && option.Onward && !p.hasDecision()
			p.Moves = append(p.Moves, m)
		default:
			p.MoreMoves = append(p.MoreMoves, m)
		}
	}
	if i := slices.IndexFunc(p.Moves, func(m moveButton) bool { return m.Event == engine.Remind }); i >= 0 && !p.Moves[0].Primary && !p.hasDecision() {
		p.Moves[0], p.Moves[i] = p.Moves[i], p.Moves[0]
		p.Moves[0].Primary = true // a leader who has no move of their own
	}
	if holder := deref(c.Holder); holder.Officer != nil && !p.Trial && deref(findOption(options, engine.Assign)).Possible {
		p.MoreMoves = append(p.MoreMoves, moveButton{Title: req.say("Reassign all cases of %s", p.Officer), FormURL: reassignURL(*holder.Officer)})
	}
	if slices.ContainsFunc(mistakeKinds, func(k mistakeKind) bool { return deref(findOption(options, k.event)).Possible }) {
		p.MoreMoves = append(p.MoreMoves, moveButton{Title: req.say("Correct a mistake"), FormURL: correctURL(c.Number, "")})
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

// drawThread draws the thread of a case twice, for wide screens and for phones.
func (req *request) drawThread(p *casePage, t *view.Timeline, cal *calendar.Calendar) {
	switch {
	case p.System == "":
		t.Label = req.say("Timeline of case %s: %d entries, %d units", p.Number, len(t.Entries), len(t.Lanes))
	case len(t.Segments) == 0:
		return
	default:
		t.Label = req.say("Timeline of case %s, inferred from daily lists", p.Number)
	}
	p.WideThread = template.HTML(render.Timeline(t, cal, render.WideTimeline, req.lang)) // package render escapes its text
	p.NarrowThread = template.HTML(render.Timeline(t, cal, render.PhoneTimeline, req.lang))
}

func (req *request) relatives(c *view.CaseDetail) (list []relatedCase) {
	add := func(relation, number, state string, isVisible bool) {
		r := relatedCase{Relation: relation, Number: externallist.Number(number), State: state}
		if isVisible { // else the user sees its number but gets no link
			r.Case = number
		}
		list = append(list, r)
	}
	if at := strings.LastIndexByte(c.Number, '.'); c.Parent != nil && at > 0 {
		add(req.say("case::Parent case"), c.Number[:at], "", c.IsParentVisible)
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

// addExternal fills the case page for a dossier of an official system from its lists.
func (req *request) addExternal(p *casePage, c *view.CaseDetail) {
	p.System, p.SystemURL = c.External.System, req.Systems[c.External.System]
	p.Duty = view.Uncapitalise(c.StateTitle)
	p.Applicant = c.External.Applicant
	p.Phone = c.External.Phone
	if p.Holder+p.Officer == "" { // the status is the whole headline
		p.Duty = cmp.Or(view.Capitalise(c.StateTitle), req.say("The list gives no status"))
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
