package console

import (
	"cmp"
	"html/template"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/watch"
)

// casePage shows a case: its status in one sentence, the possible moves, the thread and
// the journal.
type casePage struct {
	layout
	Notice                   *banner
	Name, Number             string
	Applicant                string
	Received                 string
	Holder, Officer, Duty    string
	WaitsFor                 string // applicant, office, date or suspended; "" if the holder has to act
	Due, Left, Wait          string
	Late                     bool
	Result, Ended            string // the final state, and when it was reached
	Ready, Margin            string // since when the result can be collected, and how early or late that was
	Vacant                   bool
	Trial                    bool // the case belongs to a trial run
	Moves                    []moveButton
	Form                     *moveForm
	Unavailable              []remark // refused moves; for a watched dossier, its findings
	WideThread, NarrowThread template.HTML
	Rows                     []journalRow
	HasNotes                 bool
	Dues                     []dueDetail
	Holders                  []holderTime
	Relatives                []relatedCase
	ControlSheetURL          string
	Values                   []view.PersonalValue // nil unless the user may see personal values
	System, SystemURL        string               // set for a watched dossier
	Snapshots                []snapshotRow
	findings                 []view.Finding
}

// remark is a titled sentence, such as a move and the reason why it is not possible.
type remark struct{ Title, Text string }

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
	c, err := req.findCase(req.r.PathValue("case"))
	if err != nil {
		return err
	}
	if q := req.r.URL.Query(); (q.Has("entry") || q.Has("at")) && c.Watched == nil {
		return req.showReplay(&c, q)
	}
	return req.renderCase(http.StatusOK, &c, nil, nil)
}

// renderCase renders the page of a case. If open is not nil, that form is shown instead
// of the one that the URL names.
func (req *request) renderCase(status int, c *engine.Case, notice *banner, open *moveForm) error {
	p, err := req.buildCasePage(c)
	if err != nil {
		return err
	}
	if p.Notice = notice; c.Watched != nil {
		return req.render(status, "case.html", p)
	}
	if p.Notice == nil {
		if p.Notice, err = req.successBanner(); err != nil {
			return err
		}
		if p.Notice != nil {
			p.Notice.Undo = nil // this page already lists it among the moves
		}
	}
	if err := req.addMoves(&p, c, open); err != nil {
		return err
	}
	return req.render(status, "case.html", p)
}

// buildCasePage returns the page of a case without its moves, which addMoves adds.
func (req *request) buildCasePage(c *engine.Case) (p casePage, err error) {
	doc, err := view.ShowCase(req.ctx(), req.Engine, req.lang, c.District, c.ID, req.user.Officer)
	if err != nil {
		return p, err
	}
	district, err := req.District(req.ctx(), c.District)
	if err != nil {
		return p, err
	}
	cal := district.Calendar
	p = casePage{
		Name: doc.Title, Number: watch.Number(c.Number), Applicant: doc.Applicant,
		Vacant: c.Vacant, Trial: req.isTrial, findings: doc.Findings,
		Received: formatReceived(c, cal), ControlSheetURL: caseURL(c) + "/" + string(view.SlipControl),
		Holder: c.UnitTitle.In(req.lang), Officer: c.OfficerName,
		Duty: uncapitalise(c.Duty.In(req.lang)), Wait: uncapitalise(c.Wait.In(req.lang)),
	}
	p.layout = req.newLayout(p.Name+" "+p.Number, "")
	if due := workingDue(c, req.now); !due.IsZero() && c.Outcome == "" {
		p.Due, p.Left, p.Late = view.LongDue(cal, due).In(req.lang), view.TimeLeft(cal, due, req.now).In(req.lang), due.Before(req.now)
	}
	switch {
	case c.Suspended:
		p.WaitsFor = "suspended"
	case c.WaitsFor == procedure.WaitsForApplicant, c.WaitsFor == procedure.WaitsForDate:
		p.WaitsFor = string(c.WaitsFor)
	case c.WaitsFor != "":
		p.WaitsFor = "office"
	}
	if c.Watched != nil {
		req.addWatched(&p, c, &doc, cal)
		p.Applicant, err = req.watchedApplicant(c)
		return p, err
	}
	readsPersonal := false
	if !req.isTrial {
		if readsPersonal, err = req.canReadPersonal(c); err != nil {
			return p, err
		}
	}
	if readsPersonal {
		personal, err := view.ShowPersonalValues(req.ctx(), req.Engine, req.lang, c.District, c.ID)
		if err != nil {
			return p, err
		}
		p.Values = personal.Values
	}
	h, err := req.History(req.ctx(), c.District, c.ID)
	if err != nil {
		return p, err
	}
	if err := req.addHistory(&p, c, &doc, h, cal); err != nil {
		return p, err
	}
	if p.Dues, err = req.dueDetails(c, h, cal); err != nil {
		return p, err
	}
	p.Holders = req.holderTimes(doc.Holders)
	req.addRelatives(&p, c, &doc)
	return p, nil
}

// holderTimes sums the holding times by unit, in the order in which the units first held
// the case.
func (req *request) holderTimes(all []view.HolderTime) (list []holderTime) {
	for i := range all {
		h := &all[i]
		at := slices.IndexFunc(list, func(unit holderTime) bool { return unit.Unit == h.UnitTitle })
		if at < 0 {
			at, list = len(list), append(list, holderTime{Unit: h.UnitTitle})
		}
		unit, who := &list[at], req.say("chưa phân công", "not claimed")
		if h.Officer != nil {
			who = h.OfficerName
		}
		if micros(h.Worked) >= time.Minute {
			unit.Officers = append(unit.Officers, who+"\u00a0"+view.FormatHours(micros(h.Worked)))
		}
		unit.worked, unit.waited = unit.worked+micros(h.Worked), unit.waited+micros(h.Waited)
		unit.Worked = view.FormatHours(unit.worked)
	}
	for i := range list {
		if unit := &list[i]; unit.waited >= time.Minute {
			unit.Officers = append(unit.Officers, req.say("chờ %s", "waited %s", view.FormatHours(unit.waited)))
		}
	}
	return list
}

// addMoves adds the possible moves, the reasons why the others are refused, and the open
// form.
func (req *request) addMoves(p *casePage, c *engine.Case, open *moveForm) error {
	cmd := engine.Command{District: c.District, Case: c.ID, Actor: req.user.Officer}
	doc, err := view.ShowOptions(req.ctx(), req.Engine, req.lang, engine.Opening{Command: cmd})
	if err != nil {
		return err
	}
	p.Form = open
	for i := range doc.Options {
		option := &doc.Options[i]
		if !option.Possible {
			p.Unavailable = append(p.Unavailable, remark{option.Title, sentence(option.Refusal.Reason)})
			continue
		}
		m := moveButton{
			Event: option.Event, Title: shortTitle(option.Title), Case: c.Number, Seq: c.Seq,
			Primary: len(p.Moves) == 0 && nextMove(c, option.Event).Onward,
		}
		if option.For != nil {
			m.For = *option.For
		}
		if len(option.Fields) > 0 || len(nextMove(c, option.Event).Ends) > 0 {
			m.FormURL = caseURL(c) + "?do=" + option.Event + "#do"
		}
		if p.Form == nil && req.r.Method == http.MethodGet && req.r.URL.Query().Get("do") == option.Event {
			p.Form = &moveForm{moveButton: m}
			given, err := req.loadDraft(c, option.Event)
			if err != nil {
				return err
			}
			if given == nil {
				given = req.r.URL.Query()
			}
			req.addFields(p.Form, option, given)
			if err := req.addWarning(p.Form, c); err != nil {
				return err
			}
		}
		if option.Event == engine.AnswerFinding && p.linkAnswerForm(option.Fields[0].Choices, m.FormURL) {
			continue
		}
		p.Moves = append(p.Moves, m)
	}
	return nil
}

// addHistory adds the thread with its findings, the result and the journal.
func (req *request) addHistory(p *casePage, c *engine.Case, doc *view.CaseDetail, h *history.History, cal *calendar.Calendar) error {
	names, err := view.FetchNames(req.ctx(), req.Engine, c)
	if err != nil {
		return err
	}
	t := view.NewTimeline(h, &names, req.lang)
	view.AnnotateTimeline(&t, c, h, doc.Findings, req.lang)
	req.drawThread(p, &t, cal)
	p.Margin = t.ResultText
	if c.Outcome != "" {
		p.Result, p.Ended = c.StateTitle.In(req.lang), view.LongDue(cal, c.Ended).In(req.lang)
	}
	if !h.Settled.IsZero() && !h.Settled.Equal(c.Ended) {
		p.Ready = view.LongDue(cal, h.Settled).In(req.lang)
	}
	p.addJournal(doc, h, &names, cal, req.lang)
	return nil
}

// drawThread draws the thread of a case twice, for wide screens and for phones.
func (req *request) drawThread(p *casePage, t *view.Timeline, cal *calendar.Calendar) {
	t.Label = cmp.Or(t.Label, req.say(
		"Đường đi hồ sơ %s: %d mục, %d đơn vị", "Timeline of case %s: %d entries, %d units", p.Number, len(t.Entries), len(t.Lanes)))
	p.WideThread = template.HTML(view.DrawTimeline(t, cal, view.WideTimeline, req.lang)) // package view escapes its text
	p.NarrowThread = template.HTML(view.DrawTimeline(t, cal, view.PhoneTimeline, req.lang))
}

func (req *request) addRelatives(p *casePage, c *engine.Case, doc *view.CaseDetail) {
	add := func(vi, en, district, number, state string) {
		r := relatedCase{req.say(vi, en), number, watch.Number(number), state}
		if !req.isTrial && req.authorise(access.CaseShow, district) != nil {
			r.Case = "" // the user sees its number but gets no link
		}
		p.Relatives = append(p.Relatives, r)
	}
	if at := strings.LastIndexByte(c.Number, '.'); c.Parent.Case != "" && at > 0 {
		add("Hồ sơ phối hợp của", "Parent case", c.Parent.District, c.Number[:at], "")
	}
	for i := range doc.Children {
		ch := &doc.Children[i]
		state := req.say("đang giải quyết", "open")
		if ch.Vacant {
			state = req.say("chưa có người nhận được", "nobody there can take it")
		}
		if ch.Outcome != nil {
			state = req.say("đã trả lời", "answered")
		}
		add("Hồ sơ thành phần", "Child case", ch.District, ch.Number, state)
	}
	if doc.Follows != nil {
		add("Tiếp nối", "Follows", c.District, doc.Numbers[*doc.Follows], "")
	}
	for _, id := range doc.Followers {
		add("Có tiếp", "Followed by", c.District, doc.Numbers[id], "")
	}
}

// formatReceived returns when a case was received, or "" if that is unknown. It omits
// the time for a watched dossier whose list gives only a date.
func formatReceived(c *engine.Case, cal *calendar.Calendar) string {
	switch at := cal.Local(c.Received); {
	case c.Received.IsZero():
		return ""
	case c.Watched != nil && at.Hour() == 0 && at.Minute() == 0:
		return at.Format("02/01/2006")
	default:
		return at.Format("15:04 02/01/2006")
	}
}

func caseURL(c *engine.Case) string { return "/cases/" + url.PathEscape(c.Number) }

// workingDue returns the due instant to display. A limit that the district set for
// itself is shown only until it passes, because missing it does not make a case late.
func workingDue(c *engine.Case, now time.Time) time.Time {
	if c.EarliestOwn && c.Earliest.Before(now) {
		return c.Limit
	}
	return c.Earliest
}

// snapshotRow is what one day's list said about a watched dossier.
type snapshotRow struct{ Day, Unit, Officer, Status string }

// addWatched fills the case page for a dossier of an official system from its lists.
func (req *request) addWatched(p *casePage, c *engine.Case, doc *view.CaseDetail, cal *calendar.Calendar) {
	p.System, p.SystemURL = c.Watched.System, req.Systems[c.Watched.System]
	p.Duty, p.Officer = uncapitalise(c.StateTitle.In(req.lang)), c.Holder.Officer
	t, _ := watchedThread(cal, c.Watched.Seen, c.Due, req.now)
	t.Now = req.now
	t.Label = req.say("Đường đi hồ sơ %s, suy ra từ danh sách hằng ngày", "Timeline of case %s, inferred from daily lists", p.Number)
	if len(t.Segments) > 0 {
		req.drawThread(p, &t, cal)
	}
	for _, s := range slices.Backward(c.Watched.Seen) {
		p.Snapshots = append(p.Snapshots, snapshotRow{dayLabel(s.Day, req.lang), s.Unit, s.Officer, s.Status})
	}
	for i := range doc.Findings {
		p.Unavailable = append(p.Unavailable, remark{doc.Findings[i].Title, sentence(doc.Findings[i].Message)})
	}
}

// watchedApplicant returns the applicant of a watched dossier, or "" if the user may not
// see the name.
func (req *request) watchedApplicant(c *engine.Case) (string, error) {
	name := c.Watched.Seen[len(c.Watched.Seen)-1].Applicant
	if name == "" || c.Why == engine.WhyListed { // the list names the user as its holder
		return name, nil
	}
	may, err := req.canReadPersonal(c)
	if err != nil || !may {
		return "", err
	}
	return name, nil
}

// watchedThread builds the thread of a dossier from daily lists, which show who held it
// on each day but not what happened in between. hasGaps reports whether the dossier was
// overdue on days without a list.
func watchedThread(cal *calendar.Calendar, snapshots []watch.Snapshot, due, now time.Time) (t view.Timeline, hasGaps bool) {
	lanes := map[string]int{}
	add := func(next view.TimelineSegment) {
		if gap, ok := gapBefore(cal, t.Segments, next); ok {
			t.Segments = append(t.Segments, gap)
			hasGaps = true
		}
		t.Segments = append(t.Segments, next)
	}
	for _, s := range snapshots {
		if !s.Condition.IsOpen() {
			continue
		}
		lane, known := lanes[s.Unit]
		if !known {
			lane = len(t.Lanes)
			lanes[s.Unit] = lane
			t.Lanes = append(t.Lanes, view.TimelineLane{Title: s.Unit})
		}
		add(view.TimelineSegment{Lane: lane, From: cal.Midnight(s.Day), To: cal.Midnight(s.Day + 1), Kind: segmentKind(s.Dossier), Due: due})
	}
	if n := len(t.Segments); n > 0 && t.Segments[n-1].To.Before(now) { // the latest list is older than today
		last := t.Segments[n-1]
		last.From, last.To, last.Kind = now, now, max(last.Kind, view.SegmentUnknown)
		add(last)
	}
	return t, hasGaps
}

// gapBefore returns a segment for the overdue time before next that no list covers. The
// delay is known for that time, but the holder is not.
func gapBefore(cal *calendar.Calendar, segments []view.TimelineSegment, next view.TimelineSegment) (view.TimelineSegment, bool) {
	if next.Kind > view.SegmentUnknown || next.Due.IsZero() || !next.Due.Before(next.From) {
		return view.TimelineSegment{}, false
	}
	from := next.Due
	if n := len(segments); n > 0 && segments[n-1].To.After(from) {
		from = segments[n-1].To
	}
	gap := view.TimelineSegment{Lane: next.Lane, From: from, To: next.From, Kind: view.SegmentUnknown, Due: next.Due}
	return gap, cal.Between(from, next.From) > 0
}

func segmentKind(d *watch.Dossier) view.SegmentKind {
	switch {
	case d.Condition.IsWaiting():
		return view.SegmentWaitsForApplicant
	case d.Condition == watch.Suspended:
		return view.SegmentSuspended
	case d.Officer == "":
		return view.SegmentUnclaimed
	}
	return view.SegmentClaimed
}
