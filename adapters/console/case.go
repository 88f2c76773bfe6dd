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
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/thread"
	"github.com/motcua/motcua/engine/watch"
)

// caseView is a case: the sentence that answers, what can be done, the thread, the book.
type caseView struct {
	frameView
	Notice                *noticeView
	Name, Number          string
	Applicant             string
	Received              string
	Holder, Officer, Duty string
	Waits                 string // applicant, office or date: it waits for them
	Until, Left, Wait     string
	Late                  bool
	Result, Ended         string // the state that it came to, and when
	Ready, Gain           string // since when its result can be collected, and how early or late that was
	Vacant                bool
	Trial                 bool // it is only tried
	Moves                 []moveView
	Form                  *formView
	Cannot                []cannotView
	Wide, Narrow          template.HTML
	Rows                  []entryView
	Notes                 bool
	Dues                  []dueView
	Holders               []holderView
	Relatives             []relativeView
	Control               string // the address of the control sheet
	Values                []view.PersonalValue
	System, Away          string // of a dossier that is only watched
	Listed                []listedView
	findings              []view.Finding
}

// cannotView is something that somebody may look for, and why it is impossible.
type cannotView struct{ Title, Why string }

// entryView is a row of the book. Note is what was found, beside the entries that prove it.
type entryView struct {
	Seq           int64
	Day, Clock    string
	Who           string
	Title, To     string
	Papers        []paperView // that came with it, that it issued, and that lack
	Said          string
	Erased        bool
	Cited         bool
	Refused, Auto bool
	Note          *noteView
	Beside        bool // a note that began above stands here
	Last          bool // beside a note
}

// paperView is a paper of a case. Address is "" for whoever may not see it, and of one that
// is not kept here.
type paperView struct{ Title, Address string }

// noteView are findings over the entries from the first to the last that they cite.
type noteView struct {
	Rows     int
	Findings []findingView
}

type findingView struct {
	ID      string
	Number  int
	Title   string
	Says    string
	Praise  bool
	Answers []view.Entry
	Asked   string
	Answer  string // where the reader can answer, "" for whom it does not concern
}

// holderView is for how long a unit had the case, and who of it: what it waited for others
// is no work of theirs.
type holderView struct {
	Unit, Worked   string
	Officers       []string
	worked, waited time.Duration
}

// relativeView is a case that belongs to this one.
type relativeView struct{ What, Case, Number, State string }

// listedView is what a list said of a watched dossier on a day.
type listedView struct{ Day, Unit, Officer, Status string }

func (v *visit) showCase() error {
	c, err := v.found(v.r.PathValue("case"))
	if err != nil {
		return err
	}
	if q := v.r.URL.Query(); (q.Has("entry") || q.Has("at")) && c.Watched == nil {
		return v.replay(&c, q)
	}
	return v.writeCase(http.StatusOK, &c, nil, nil)
}

// writeCase writes the page of a case. open is the form that stands open on it, if not the
// one that the address names.
func (v *visit) writeCase(status int, c *engine.Case, notice *noticeView, open *formView) error {
	p, err := v.tell(c)
	if err != nil {
		return err
	}
	if p.Notice = notice; c.Watched != nil {
		return v.show(status, "case.html", p)
	}
	if p.Notice == nil {
		if p.Notice, err = v.done(); err != nil {
			return err
		}
		if p.Notice != nil {
			p.Notice.Undo = nil // it stands among the moves
		}
	}
	if err := v.options(&p, c, open); err != nil {
		return err
	}
	return v.show(status, "case.html", p)
}

// tell answers for a case and tells its story, but not what can be done to it.
func (v *visit) tell(c *engine.Case) (p caseView, err error) {
	doc, err := view.ShowCase(v.ctx(), v.Engine, v.lang, c.District, c.ID, v.who.Officer)
	if err != nil {
		return p, err
	}
	district, err := v.District(v.ctx(), c.District)
	if err != nil {
		return p, err
	}
	cal := district.Calendar
	p = caseView{
		Name: doc.Title, Number: watch.Number(c.Number), Vacant: c.Vacant, Applicant: doc.Applicant, Trial: v.trial, findings: doc.Findings,
		Received: received(c, cal), Control: caseAddress(c) + "/" + string(view.SlipControl),
		Holder: c.UnitTitle.In(v.lang), Officer: c.OfficerName, Duty: lower(c.Duty.In(v.lang)), Wait: lower(c.Wait.In(v.lang)),
	}
	p.frameView = v.frame(p.Name+" "+p.Number, "")
	if due := dueOf(c, v.now); !due.IsZero() && c.Outcome == "" {
		p.Until, p.Left, p.Late = view.LongDue(cal, due).In(v.lang), view.TimeLeft(cal, due, v.now).In(v.lang), due.Before(v.now)
	}
	switch {
	case c.Suspended:
		p.Waits = "suspended"
	case c.WaitsFor == procedure.WaitsForApplicant, c.WaitsFor == procedure.WaitsForDate:
		p.Waits = string(c.WaitsFor)
	case c.WaitsFor != "":
		p.Waits = "office"
	}
	if c.Watched != nil {
		v.watched(&p, c, &doc, cal)
		p.Applicant, err = v.listedApplicant(c)
		return p, err
	}
	may := false
	if !v.trial {
		if may, err = v.canReadPersonal(c); err != nil {
			return p, err
		}
	}
	if may {
		personal, err := view.ShowPersonalValues(v.ctx(), v.Engine, v.lang, c.District, c.ID)
		if err != nil {
			return p, err
		}
		p.Values = personal.Values
	}
	h, err := v.History(v.ctx(), c.District, c.ID)
	if err != nil {
		return p, err
	}
	if err := v.story(&p, c, &doc, h, cal); err != nil {
		return p, err
	}
	if p.Dues, err = v.dues(c, h, cal); err != nil {
		return p, err
	}
	p.Holders = v.holders(doc.Holders)
	v.relatives(&p, c, &doc)
	return p, nil
}

// holders adds up for how long each unit had a case, in the order in which they first did.
func (v *visit) holders(all []view.HolderTime) (list []holderView) {
	for i := range all {
		h := &all[i]
		at := slices.IndexFunc(list, func(x holderView) bool { return x.Unit == h.UnitTitle })
		if at < 0 {
			at, list = len(list), append(list, holderView{Unit: h.UnitTitle})
		}
		x, who := &list[at], v.say("chưa phân công", "not claimed")
		if h.Officer != nil {
			who = h.OfficerName
		}
		if duration(h.Worked) >= time.Minute {
			x.Officers = append(x.Officers, who+"\u00a0"+view.FormatHours(duration(h.Worked)))
		}
		x.worked, x.waited = x.worked+duration(h.Worked), x.waited+duration(h.Waited)
		x.Worked = view.FormatHours(x.worked)
	}
	for i := range list {
		if x := &list[i]; x.waited >= time.Minute {
			x.Officers = append(x.Officers, v.say("chờ %s", "waited %s", view.FormatHours(x.waited)))
		}
	}
	return list
}

// options are what can be done to a case, and why the rest cannot.
func (v *visit) options(p *caseView, c *engine.Case, open *formView) error {
	doc, err := view.ShowOptions(v.ctx(), v.Engine, v.lang, engine.Opening{Command: engine.Command{District: c.District, Case: c.ID, Actor: v.who.Officer}})
	if err != nil {
		return err
	}
	p.Form = open
	for i := range doc.Options {
		n := &doc.Options[i]
		if !n.Possible {
			p.Cannot = append(p.Cannot, cannotView{n.Title, sentence(n.Refusal.Reason)})
			continue
		}
		m := moveView{Event: n.Event, Title: brief(n.Title), Case: c.Number, Seq: c.Seq, Usual: len(p.Moves) == 0 && offer(c, n.Event).Onward}
		if n.For != nil {
			m.For = *n.For
		}
		if len(n.Fields) > 0 || len(offer(c, n.Event).Ends) > 0 {
			m.Form = caseAddress(c) + "?do=" + n.Event + "#do"
		}
		if p.Form == nil && v.r.Method == http.MethodGet && v.r.URL.Query().Get("do") == n.Event {
			p.Form = &formView{moveView: m}
			given, err := v.kept(c, n.Event)
			if err != nil {
				return err
			}
			if given == nil {
				given = v.r.URL.Query()
			}
			v.form(p.Form, n, given)
			if err := v.warn(p.Form, c); err != nil {
				return err
			}
		}
		if n.Event == engine.AnswerFinding && p.asks(n.Fields[0].Choices, m.Form) {
			continue
		}
		p.Moves = append(p.Moves, m)
	}
	return nil
}

// asks puts a way to answer beside each finding that the reader can answer, and reports
// whether all of them stand on the page.
func (p *caseView) asks(findings []view.Choice, form string) bool {
	placed := 0
	for i := range p.Rows {
		if p.Rows[i].Note == nil {
			continue
		}
		for j := range p.Rows[i].Note.Findings {
			f := &p.Rows[i].Note.Findings[j]
			if slices.ContainsFunc(findings, func(c view.Choice) bool { return c.Value == f.ID }) {
				f.Answer = strings.Replace(form, "#", "&finding="+url.QueryEscape(f.ID)+"#", 1)
				placed++
			}
		}
	}
	return placed == len(findings)
}

// story is the thread with its findings, and the book.
func (v *visit) story(p *caseView, c *engine.Case, doc *view.CaseDetail, h *history.History, cal *calendar.Calendar) error {
	names, err := view.FetchNames(v.ctx(), v.Engine, c)
	if err != nil {
		return err
	}
	way := view.NewThread(h, &names, v.lang)
	view.AnnotateThread(&way, c, h, doc.Findings, v.lang)
	v.draw(p, &way, cal)
	p.Gain = way.ResultText
	if c.Outcome != "" {
		p.Result, p.Ended = c.StateTitle.In(v.lang), view.LongDue(cal, c.Ended).In(v.lang)
	}
	if !h.Settled.IsZero() && !h.Settled.Equal(c.Ended) {
		p.Ready = view.LongDue(cal, h.Settled).In(v.lang)
	}
	p.book(doc, h, &names, cal, v.lang)
	return nil
}

// draw draws the way of a case for the width of a page, and for a phone.
func (v *visit) draw(p *caseView, way *thread.Thread, cal *calendar.Calendar) {
	way.Label = cmp.Or(way.Label, v.say("Đường đi hồ sơ %s: %d mục, %d đơn vị", "The way of case %s: %d entries, %d units", p.Number, len(way.Entries), len(way.Lanes)))
	p.Wide = template.HTML(thread.Draw(way, cal, thread.Wide, v.lang)) // the drawings escape their words
	p.Narrow = template.HTML(thread.Draw(way, cal, thread.Phone, v.lang))
}

// book rules the journal into rows, with findings in the margin.
func (p *caseView) book(doc *view.CaseDetail, h *history.History, names *view.Names, cal *calendar.Calendar, lang i18n.Lang) {
	last := calendar.Date(0)
	for i := range doc.Journal {
		e := &doc.Journal[i]
		x := entryView{
			Seq: e.Seq, Clock: cal.Local(e.At).Format("15:04"), Who: e.By, Said: e.ReasonText, Erased: e.Erased,
			Refused: e.Kind == casefile.RefusedByPolicy, Auto: e.Actor == casefile.Engine,
		}
		if d := cal.DateOf(e.At); d != last {
			x.Day, last = dayLabel(d, lang), d
		}
		x.Title, x.To = names.Summarise(e, lang)
		x.Title = upper(x.Title)
		for j := range doc.Children {
			x.Title = strings.Replace(x.Title, doc.Children[j].Number, watch.Number(doc.Children[j].Number), 1)
		}
		if x.Auto {
			x.Who = say(lang, "tự động", "by itself")
		}
		for _, name := range e.Documents {
			paper := paperView{Title: cmp.Or(names.Labels.Documents[name].In(lang), name)}
			if p.Values != nil {
				paper.Address = "/api/v1/cases/" + url.PathEscape(doc.Number) + "/documents/" + url.PathEscape(name)
			}
			x.Papers = append(x.Papers, paper)
		}
		var slips []view.SlipKind
		if p.Values != nil {
			slips = view.IssuedSlips(h.Entries[i].Entry)
		}
		for j, title := range names.Papers(e, lang) {
			paper := paperView{Title: title}
			if j < len(e.Slips) && slices.Contains(slips, view.SlipKind(e.Slips[j])) {
				paper.Address = slipAddress(doc.Number, view.SlipKind(e.Slips[j]), e.Seq)
			}
			if paper.Address == "" && strings.Contains(lower(x.Title), title) {
				continue // "hand over the result" has named it
			}
			x.Papers = append(x.Papers, paper)
		}
		if slices.Contains(slips, view.SlipStop) {
			x.Papers = append(x.Papers, paperView{lower(slipTitles[view.SlipStop].In(lang)), slipAddress(doc.Number, view.SlipStop, e.Seq)})
		}
		p.Rows = append(p.Rows, x)
	}
	p.notes(doc)
}

// notes puts each finding beside the entries that prove it. Findings whose entries overlap
// share a note.
func (p *caseView) notes(doc *view.CaseDetail) {
	type span struct {
		from, to int   // rows; to is exclusive
		findings []int // indexes into doc.Findings
	}
	var spans []span
	for i := range doc.Findings {
		cited := doc.Findings[i].Entries
		if len(cited) == 0 || int(slices.Max(cited)) > len(p.Rows) {
			continue
		}
		for _, seq := range cited {
			p.Rows[seq-1].Cited = true
		}
		spans = append(spans, span{int(slices.Min(cited)) - 1, int(slices.Max(cited)), []int{i}})
	}
	slices.SortFunc(spans, func(a, b span) int { return a.from - b.from })
	var joined []span
	for _, s := range spans {
		if n := len(joined) - 1; n >= 0 && s.from < joined[n].to {
			joined[n].to, joined[n].findings = max(joined[n].to, s.to), append(joined[n].findings, s.findings...)
			continue
		}
		joined = append(joined, s)
	}
	for _, s := range joined {
		note := &noteView{Rows: s.to - s.from}
		slices.Sort(s.findings)
		for _, i := range s.findings {
			note.Findings = append(note.Findings, newFinding(i, &doc.Findings[i]))
		}
		p.Rows[s.from].Note, p.Rows[s.to-1].Last = note, true
		for i := s.from + 1; i < s.to; i++ {
			p.Rows[i].Beside = true
		}
	}
	p.Notes = len(joined) > 0
}

// newFinding shows the i-th finding of a case.
func newFinding(i int, f *view.Finding) findingView {
	x := findingView{ID: f.ID, Number: i + 1, Title: f.Title, Says: upper(f.Message), Praise: f.Severity == indicator.Praise, Answers: f.Answers}
	if len(f.Answers) == 0 {
		x.Asked = strings.Join(f.Asked, "; ")
	}
	return x
}

// relatives are the cases that belong to this one.
func (v *visit) relatives(p *caseView, c *engine.Case, doc *view.CaseDetail) {
	add := func(vi, en, district, number, state string) {
		r := relativeView{v.say(vi, en), number, watch.Number(number), state}
		if !v.trial && v.authorise(access.CaseShow, district) != nil {
			r.Case = "" // named, but not theirs to open
		}
		p.Relatives = append(p.Relatives, r)
	}
	if at := strings.LastIndexByte(c.Number, '.'); c.Parent.Case != "" && at > 0 {
		add("Hồ sơ phối hợp của", "Part of", c.Parent.District, c.Number[:at], "")
	}
	for i := range doc.Children {
		ch := &doc.Children[i]
		state := v.say("đang giải quyết", "open")
		if ch.Vacant {
			state = v.say("chưa có người nhận được", "nobody there can take it")
		}
		if ch.Outcome != nil {
			state = v.say("đã trả lời", "answered")
		}
		add("Hồ sơ thành phần", "Part", ch.District, ch.Number, state)
	}
	if doc.Follows != nil {
		add("Tiếp nối", "Follows", c.District, doc.Numbers[*doc.Follows], "")
	}
	for _, id := range doc.Followers {
		add("Có tiếp", "Followed by", c.District, doc.Numbers[id], "")
	}
}

// received is when a case was received, "" where nobody knows. Many lists name only the date.
func received(c *engine.Case, cal *calendar.Calendar) string {
	switch at := cal.Local(c.Received); {
	case c.Received.IsZero():
		return ""
	case c.Watched != nil && at.Hour() == 0 && at.Minute() == 0:
		return at.Format("02/01/2006")
	default:
		return at.Format("15:04 02/01/2006")
	}
}

// listedApplicant is who applied for a watched dossier, as far as the reader may know it.
func (v *visit) listedApplicant(c *engine.Case) (string, error) {
	name := c.Watched.Seen[len(c.Watched.Seen)-1].Applicant
	if name == "" || c.Why == engine.WhyListed { // they have it
		return name, nil
	}
	may, err := v.canReadPersonal(c)
	if err != nil || !may {
		return "", err
	}
	return name, nil
}

// watched shows a dossier of an official system as its lists do.
func (v *visit) watched(p *caseView, c *engine.Case, doc *view.CaseDetail, cal *calendar.Calendar) {
	p.System, p.Away = c.Watched.System, v.Systems[c.Watched.System]
	p.Duty, p.Officer = lower(c.StateTitle.In(v.lang)), c.Holder.Officer
	line, _ := listed(cal, c.Watched.Seen, c.Due, v.now)
	line.Now = v.now
	line.Label = v.say("Đường đi hồ sơ %s, suy ra từ danh sách hằng ngày", "The way of case %s, inferred from daily lists", p.Number)
	if len(line.Segments) > 0 {
		v.draw(p, &line, cal)
	}
	for _, s := range slices.Backward(c.Watched.Seen) {
		p.Listed = append(p.Listed, listedView{dayLabel(s.Day, v.lang), s.Unit, s.Officer, s.Status})
	}
	for i := range doc.Findings {
		p.Cannot = append(p.Cannot, cannotView{doc.Findings[i].Title, sentence(doc.Findings[i].Message)})
	}
}
