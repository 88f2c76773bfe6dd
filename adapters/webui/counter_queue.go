package webui

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// counterQueue is the tabs of the counter, and one page of the open tab.
type counterQueue struct {
	URL                  string // of this page of the open tab
	Tabs                 []navTab
	Rows                 []caseRow
	PreviousURL, NextURL string
	Remaining            int // the number of cases after this page
}

// queueTabs lists the tabs in their order. The first is the one in which the office's own time runs.
var queueTabs = []struct {
	queue view.Queue
	title i18n.Text
}{
	{view.QueueApplications, i18n.T("queue::To accept")},
	{view.QueueResults, i18n.T("queue::To hand over")},
	{view.QueueSupplements, i18n.T("queue::Supplements")},
}

// newCounterQueue returns the tabs that have cases. The open one is the one that the URL names, or else the first.
func (req *request) newCounterQueue() (counterQueue, error) {
	work, err := req.counterCases(engine.Query{Mine: req.user.Officer})
	if err != nil {
		return counterQueue{}, err
	}
	byTab := map[string][]*view.ListedCase{}
	for _, c := range work {
		if c.Queue != "" { // the user's other work is not done at the counter
			byTab[string(c.Queue)] = append(byTab[string(c.Queue)], c)
		}
	}

	params := req.listPosition()
	open := ""
	skip := 0
	// The tab of the URL may have been emptied since. Its position must not carry over to the tab that opens instead.
	if name := params.Get("tab"); byTab[name] != nil {
		open = name
		skip, _ = strconv.Atoi(params.Get("from")) // an invalid number means the first page
	}

	var queue counterQueue
	for _, tab := range queueTabs {
		name := string(tab.queue)
		if byTab[name] == nil {
			continue
		}
		if open == "" {
			open = name
		}
		title := tab.title.In(req.lang) + " " + strconv.Itoa(len(byTab[name]))
		queue.Tabs = append(queue.Tabs, navTab{URL: tabURL("/reception", name, 0), Title: title, Current: name == open})
	}

	// The tab may have fewer cases now than when the URL was made.
	cases := byTab[open]
	skip = max(0, min(skip, len(cases)-1))
	until := min(skip+counterRows, len(cases))
	queue.URL = tabURL("/reception", open, skip)
	queue.Remaining = len(cases) - until
	if skip > 0 {
		queue.PreviousURL = tabURL("/reception", open, skip-counterRows)
	}
	if queue.Remaining > 0 {
		queue.NextURL = tabURL("/reception", open, until)
	}

	queue.Rows, err = req.newQueuedRows(cases[skip:until], queue.URL)
	if err != nil {
		return counterQueue{}, err
	}
	return queue, nil
}

// newQueuedRows is newCounterRows for the open tab of the queue.
func (req *request) newQueuedRows(cases []*view.ListedCase, from string) ([]caseRow, error) {
	rows, err := req.newCounterRows(cases, from)
	if err != nil {
		return nil, err
	}

	for i, c := range cases {
		row := &rows[i]
		row.Anchor = "queued-" + row.Anchor // the main card may have the same case

		// The duty of a settled case says since when its result has been ready, unless it still lacks documents.
		if c.Settled != nil && c.ResultDue == nil && row.Tone == "" {
			row.Left = ""
			row.Due = ""
		}
	}
	return rows, nil
}

// counterCases lists cases of the user's district. There are none for a post that does not handle cases.
func (req *request) counterCases(q engine.Query) ([]*view.ListedCase, error) {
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

// newCounterRows adds their details to the cases, and returns their rows. Their moves lead back to the address from.
func (req *request) newCounterRows(cases []*view.ListedCase, from string) ([]caseRow, error) {
	if err := req.complete(cases, true); err != nil {
		return nil, err
	}

	rows := make([]caseRow, len(cases))
	for i, c := range cases {
		rows[i] = req.newCaseRow(c)
		if c.Queue != "" {
			req.describeWait(&rows[i], c)
			req.addCounterMoves(&rows[i], c, from)
		}
	}
	return rows, nil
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
	case c.Queue == view.QueueApplications && c.Latest.Actor == engine.Applicant:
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
