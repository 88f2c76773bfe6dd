package webui

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// counterQueue is the clerk's inbox.
type counterQueue struct {
	URL      string // of the counter with these pages of the sections
	Since    string // what happened after this instant is new
	Sections []workList
	IsEmpty  bool
}

// sectionOf returns the section of the counter that lists a case of the user's work, or "" if they need not act on it.
func (req *request) sectionOf(c *view.OutlinedCase) string {
	tab := req.tabOf(c)
	if tab == toDoTab || tab == explainTab || c.Queue == view.QueueApplications {
		return toDoTab
	}
	return string(c.Queue)
}

// newCounterQueue returns the inbox, with one page of each section.
func (req *request) newCounterQueue(work view.Outline) (counterQueue, error) {
	const results, supplements = string(view.QueueResults), string(view.QueueSupplements)
	bySection := groupWork(work, req.sectionOf)
	// Whoever stands at the counter has most likely come for the result that has just arrived.
	slices.SortStableFunc(bySection[results], func(a, b *view.OutlinedCase) int { return b.Since.Compare(a.Since) })

	desk := &myWorkBuilder{request: req, lastVisit: req.noteVisit(), from: buildURL("/reception", req.listPosition())}
	queue := counterQueue{
		URL:     desk.from,
		Since:   desk.lastVisit.UTC().Format(time.RFC3339Nano),
		IsEmpty: len(bySection[""]) == len(work.Cases),
		Sections: []workList{
			{Name: toDoTab, Title: req.say("tab::To do"), Cases: bySection[toDoTab]},
			{Name: results, Title: req.say("queue::To hand over"), Cases: bySection[results]},
			{Name: supplements, Title: req.say("queue::Supplements"), Cases: bySection[supplements]},
		},
	}

	for i, pageSize := range []int{deskRows, counterRows, counterRows} {
		section := &queue.Sections[i]
		shown, err := req.readWork(section.turnTo("/reception", req.requestedRow(section), pageSize))
		if err != nil {
			return counterQueue{}, err
		}
		for _, c := range shown {
			section.Rows = append(section.Rows, desk.queuedRow(c))
		}
	}
	return queue, nil
}

// queuedRow returns the row of a case in the inbox of the counter.
func (b *myWorkBuilder) queuedRow(c *view.ListedCase) (row caseRow) {
	if c.Queue == "" || c.Confirms || c.Asked {
		row = b.workRow(c)
		row.Checkbox = nil
	} else {
		row = b.newCounterRow(c, b.from)
	}
	row.Anchor = "queued-" + row.Anchor // the main card may have the same case

	// The duty of a settled case says since when its result has been ready, unless it still lacks documents.
	if c.Settled != nil && c.ResultDue == nil && row.Tone == "" {
		row.Left = ""
		row.Due = ""
	}
	return row
}

// counterCases lists cases of the user's district. There are none for a post that does not handle cases.
func (req *request) counterCases(q view.Query) ([]*view.ListedCase, error) {
	found, err := req.findCases(req.client, q)
	if errors.Is(err, engine.ErrDenied) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	cases := make([]*view.ListedCase, len(found.Cases))
	for i := range cases {
		cases[i] = &found.Cases[i]
	}
	return cases, nil
}

// newCounterRow returns the row of a case that has its details. Its moves lead back to the address from.
func (req *request) newCounterRow(c *view.ListedCase, from string) caseRow {
	row := req.newCaseRow(c)
	if c.Queue != "" {
		req.describeWait(&row, c)
		req.addCounterMoves(&row, c, from)
	}
	return row
}

// phoneNumber matches a telephone number in a text that may also have an e-mail address.
var phoneNumber = regexp.MustCompile(`\+?\d[\d .-]{6,}\d`)

// describeWait says in a row what the case waits for at the counter, and how to reach its applicant.
func (req *request) describeWait(row *caseRow, c *view.ListedCase) {
	row.Phone = c.Phone
	row.Dial = strings.NewReplacer(" ", "", ".", "", "-", "").Replace(phoneNumber.FindString(c.Phone))

	day := func(t time.Time) string { return view.ShortDate(req.cal.DateOf(t)).In(req.lang) }
	switch {
	// Not every queued application was filed online: a clerk may have left it for a later check. So the row says so
	// only if the applicant is the last person who acted.
	case c.Queue == view.QueueApplications && c.Latest.Actor == engine.ActorApplicant:
		row.Duty = req.say("Filed online on %s", day(c.Opened))
	case len(c.Lacks) > 0:
		row.Duty = req.say("Still to bring: %s", strings.Join(c.Lacks, "; "))
	case c.Settled != nil && c.Ending.IsRefusal:
		row.Duty = req.say("The refusal has been ready since %s", day(*c.Settled))
	case c.Settled != nil:
		row.Duty = req.say("The result has been ready since %s", day(*c.Settled))
	}

	// The latest note, such as that of the button "Called", tells a clerk whether a colleague has rung already.
	if c.Latest.Event == engine.Note && c.Latest.ReasonText != "" {
		row.Remark = day(c.Latest.At) + ", " + c.Latest.By + ": " + c.Latest.ReasonText
	}
}

// addCounterMoves gives a row its usual move, if the user has one. If the applicant is awaited and the user may write a
// note, it adds the button that records a call to them.
func (req *request) addCounterMoves(row *caseRow, c *view.ListedCase, from string) {
	newButton := func(option *view.Option) *moveButton {
		button := newMoveButton(&c.Case, option)
		button.From = from
		return &button
	}

	if option := onwardMove(&c.Case, c.Next); option != nil {
		row.Move = newButton(option)
		row.Move.TakesFee = takesFee(&c.Ending, option)
		// A move that needs input opens its form. One whose inputs are optional is made with one click, and has a
		// separate link to them.
		if needsInput(option) {
			row.Move.FormURL = rowFormURL(from, c.Number, option.Event)
		} else if len(option.Form) > 0 {
			row.ExtrasURL = rowFormURL(from, c.Number, option.Event)
		}
	}

	note := findOption(c.Next, engine.Note)
	awaitsApplicant := c.Queue != view.QueueApplications
	if awaitsApplicant && deref(note).Possible {
		row.Second = newButton(note)
		row.Second.Title = req.say("Called")
		row.Second.Reason = req.say("Called the applicant")
	}
}

// checkSupplement returns an error if a move leaves out a document that the applicant was asked for, so that the clerk
// can confirm that. If the move's base is outdated, the move is not possible or it lacks a required field, confirming
// would not help, so it leaves the answer to the engine.
func (req *request) checkSupplement(ref string, move engine.Command) error {
	doc, err := req.client.Options(req.ctx(), ref, move)
	if err != nil {
		return nil // the move is tried all the same, and reports its own error
	}
	option := deref(findOption(doc.Options, move.Event))
	if doc.Base != move.Base || !option.Possible || lacksInput(&option) {
		return nil
	}

	var missing []string
	for _, field := range option.Form {
		if field.IsAwaited && !field.IsGiven {
			missing = append(missing, field.Title)
		}
	}
	if missing == nil {
		return nil
	}
	titles := strings.Join(missing, "; ")
	return badRequest(errIncomplete, "nothing was recorded yet. Neither ticked nor attached: %s", titles)
}

// errIncomplete is the cause of the error of checkSupplement.
var errIncomplete = errors.New("the supplement is incomplete")
