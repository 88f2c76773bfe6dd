package facts

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

func init() { testenv.FixProperties(3) }

var staff = map[string][]string{
	hoanKiem:  {"gam", "diep", "ron", "phong", "nga", "anh", "kim", "hoa", "dat"},
	xuanHuong: {"binh", "an", "hai", "giang", "chi", "huong", "yen"},
}

// walk is one application, on which officers act at random.
type walk struct {
	*province
	r     *rapid.T
	cases []string // the application's cases, of which the last is current
	pays  bool     // whether the applicant pays when a form asks for the fee
}

func newWalk(r *rapid.T) *walk {
	w := &walk{province: newProvince(r, nil), r: r}
	names := []string{"household-business", "civil-status-correction", "first-complaint"}
	w.cases = []string{w.open(rapid.SampledFrom(names).Draw(r, "procedure"))}
	return w
}

func (w *walk) current() string { return w.cases[len(w.cases)-1] }

// wait lets some time pass, and ends within office hours, when messages go out.
func (w *walk) wait() {
	hours := rapid.SampledFrom([]int{0, 0, 0, 0, 0, 24, 24, 7 * 24, 35 * 24}).Draw(w.r, "hours")
	w.must(w.Advance(w.r.Context(), w.show(w.current()).Calendar.NextOpen(w.now().Add(time.Duration(hours)*time.Hour))))
}

// awaitMessages lets time pass until the case has had no entry for over ten minutes, and the office is open. A timer that
// fires meanwhile makes an entry too, and so delays the messages.
func (w *walk) awaitMessages() {
	for seq := int64(0); seq != w.show(w.current()).Seq; {
		c := w.show(w.current())
		seq = c.Seq
		w.must(w.Advance(w.r.Context(), c.Calendar.NextOpen(w.now().Add(11*time.Minute))))
	}
}

// act sends a random command that some officer is offered and that keep accepts. It returns the command's event, or "" if
// there was none or it was refused.
func (w *walk) act(keep func(*view.Option) bool) string {
	officers, options := map[string]string{}, map[string]view.Option{}
	for _, officer := range staff[wardOf(w.current())] {
		offered, err := w.in(wardOf(w.current())).Options(w.r.Context(), w.current(), engine.Command{Actor: officer})
		w.must(err)
		for _, option := range offered.Options {
			if option.Possible && keep(&option) && officers[option.Event] == "" {
				officers[option.Event], options[option.Event] = officer, option
			}
		}
	}
	if len(options) == 0 {
		return ""
	}

	// Prefer the way forward, so that some walks get as far as a result.
	events := slices.Sorted(maps.Keys(options))
	for _, event := range events {
		if options[event].Onward {
			events = append(events, event, event)
		}
	}
	event := rapid.SampledFrom(events).Draw(w.r, "event")
	err := w.try(w.current(), officers[event], event, w.fill(options[event]))
	if errors.Is(err, errs.ErrRefused) {
		return ""
	}
	w.must(err)

	if to := w.show(w.current()).TransferredTo; to != nil {
		w.cases = append(w.cases, to.Number)
	}
	return event
}

// fill gives a value to the fee, and to each required field of an option's form.
func (w *walk) fill(option view.Option) input {
	given := input{}
	for _, field := range option.Form {
		switch {
		case field.Name == procedure.FeePaid && w.pays:
			given[field.Name] = 50000
		case !field.Required:
		case field.Name == engine.KeyDistrict:
			given[field.Name] = map[string]string{hoanKiem: xuanHuong, xuanHuong: hoanKiem}[wardOf(w.current())]
		case field.Name == engine.KeyLacks:
			given[field.Name] = []string{field.Choices[0].Value}
		case field.Name == engine.KeyStated:
			given[field.Name] = w.show(w.current()).Received.Add(-24 * time.Hour)
		case field.Name == "promised":
			earliest, _ := calendar.ParseDate(field.Min)
			given[field.Name] = (earliest + calendar.Date(rapid.IntRange(0, 6).Draw(w.r, "days"))).String()
		case field.Type == string(procedure.String) || field.Name == engine.KeyReason:
			given[field.Name] = "Some words"
		case field.Type == string(procedure.Boolean):
			given[field.Name] = true
		default:
			given[field.Name] = engine.OnPaper
		}
	}
	return given
}

func isTransition(option *view.Option) bool {
	return !slices.Contains(engine.AllBuiltins(), option.Event)
}

// isWork accepts the procedure's own transitions, and the built-in commands that change a fact.
func isWork(option *view.Option) bool {
	return isTransition(option) || slices.Contains([]string{
		engine.Transfer, engine.TakeBack, engine.Reopen, engine.Confirm, engine.Resume, engine.ReceivedEarlier,
	}, option.Event)
}

func isEvent(event string) func(*view.Option) bool {
	return func(option *view.Option) bool { return option.Event == event }
}

// statements holds what each surface says of each fact, as in statements["look-up"]["told"]. A surface need not mention
// a fact. The facts are:
//
//   - legal: the legal due date, while its timer runs and has not been missed
//   - told: the date that the applicant is told, while its timer runs
//   - result: the day of the decision, but none for an application that was declined at the desk
//   - outcome, handed over, fee, and office: the district that decides
type statements map[string]map[string]string

// day writes a date as day/month, which is all that some surfaces give.
func day(date calendar.Date) string {
	_, month, day := date.Civil()
	return fmt.Sprintf("%02d/%02d", day, month)
}

func dayOrNone(date calendar.Date) string {
	if date == 0 {
		return "none"
	}
	return day(date)
}

// dayIn returns the date in the first of texts that has any words, or "none".
func dayIn(texts ...string) string {
	texts = append(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), "")
	if found := regexp.MustCompile(`\d\d/\d\d`).FindString(texts[0]); found != "" {
		return found
	}
	return "none"
}

func digits(text string) string { return regexp.MustCompile(`\D`).ReplaceAllString(text, "") }

func statementOf(c *view.Case, cal *calendar.Calendar) map[string]string {
	said := map[string]string{"outcome": string(c.Outcome), "office": c.District}
	if due := c.Result.RunningDue(); due != nil {
		said["told"] = day(cal.DueDate(calendar.Later(*due, testcity.Deref(c.Result.Promised))))
		if !c.Result.Missed {
			said["legal"] = day(cal.DueDate(*due))
		}
	}
	return said
}

// read asks every surface about an application. The last of cases is its current case.
func (p *province) read(cases []string) statements {
	number := cases[len(cases)-1]
	c, row, lookUp := p.show(number), p.row(number), p.lookUp(number)
	dayOf := func(at *time.Time) string {
		if at == nil {
			return "none"
		}
		return day(c.Calendar.DateOf(*at))
	}

	all := statements{"page": statementOf(&c.Case, c.Calendar), "list": statementOf(&row.Case, c.Calendar)}
	maps.Copy(all["page"], map[string]string{
		"result": dayOf(c.Decided), "handed over": dayOf(c.HandedOver), "fee": c.Values.Text(procedure.FeePaid),
	})
	// A complaint is received first, and declining it afterwards is a decision.
	declines := func(e view.Entry) bool { return e.Event == "decline" && !e.IsUndone }
	if c.Procedure != "first-complaint" && slices.ContainsFunc(c.History, declines) {
		all["page"]["result"] = "none"
	}
	if row.ResultSummary.FeePaid != "" {
		amount, _, _ := strings.Cut(row.ResultSummary.FeePaid, "paid")
		amount, _, _ = strings.Cut(amount, "ngày")
		all["list"]["fee"] = digits(amount)
	}
	all["look-up"] = map[string]string{
		"told": dayOrNone(testcity.Deref(lookUp.LastDay)), "outcome": string(lookUp.Outcome), "office": lookUp.District,
	}
	// No message tells of a date that has passed, or that depends on the applicant. A message that also revokes a request
	// gives the date only in its text.
	if message := p.lastMessage(); slices.Contains(message.Topics, view.TopicNewDate) && !lookUp.Late && c.WaitsFor == "" {
		all["message"] = map[string]string{"told": dayIn(message.Subject + message.Text)}
	}

	for _, issuer := range cases {
		for name, slip := range p.papers(issuer) {
			if slip.Due != "" && slip.Kind != view.SlipSupplement {
				all[name] = map[string]string{"told": dayIn(slip.NewDue, slip.Due)}
			}
		}
	}
	p.readRegisters(all, &c)
	return all
}

// papers reprints every slip of a case that can give a date.
func (p *province) papers(number string) map[string]view.Slip {
	c := p.show(number)
	queries := []engine.SlipQuery{{Kind: view.SlipTransfer}}
	if c.TransferredTo == nil {
		queries[0].Kind = view.SlipControl
	}
	for _, e := range c.History {
		for _, kind := range e.Slips {
			if kind != procedure.Result && kind != procedure.Refusal && e.Outcome == "" && !e.IsUndone {
				queries = append(queries, engine.SlipQuery{Kind: view.SlipKind(kind), Entry: e.Seq})
			}
		}
	}

	slips := map[string]view.Slip{}
	for _, query := range queries {
		query.Case = number
		slip, err := p.in(c.District).Slip(p.t.Context(), query)
		p.must(err)
		slips[fmt.Sprint(number, " ", query.Kind, " ", query.Entry)] = slip
	}
	return slips
}

// readRegisters adds what the logbook and the download of the overview say of c.
func (p *province) readRegisters(all statements, c *view.CaseDetail) {
	today := c.Calendar.DateOf(p.now())
	book, err := p.in(c.District).Slip(p.t.Context(), engine.SlipQuery{
		Kind: view.SlipLogbook, From: calendar.DateOf(2026, time.February, 1), Until: today + 1,
	})
	p.must(err)
	for _, row := range book.Cases {
		if row.Number == c.Number {
			all["logbook"] = map[string]string{
				"legal": dayIn(row.Due), "told": dayIn(row.NewDue, row.Due), "result": dayIn(row.Decided),
				"handed over": dayIn(row.HandedOver),
				"office":      map[string]string{"Phường Hoàn Kiếm": hoanKiem, "Phường Xuân Hương": xuanHuong}[row.Agency],
			}
		}
	}

	city, err := report.For(p.in(c.District)).Overview(p.t.Context(), report.OverviewQuery{Rows: true})
	p.must(err)
	for _, row := range city.Rows {
		if row.Number == c.Number {
			all["download"] = map[string]string{
				"legal": dayOrNone(row.Due), "result": dayOrNone(row.Decided), "handed over": dayOrNone(row.HandedOver),
			}
		}
	}
}

// disagreements lists the statements that contradict the case's page.
func (all statements) disagreements() (found []string) {
	for surface, said := range all {
		for fact, value := range said {
			if want, isKnown := all["page"][fact]; isKnown && value != want {
				found = append(found, fmt.Sprintf("%s: %s is %q, but %q on the page", surface, fact, value, want))
			}
		}
	}
	return found
}

func TestAllSurfacesAgree(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		w := newWalk(r)
		w.pays = true
		for range 12 {
			w.wait()
			w.act(isWork)
			// A message goes out once the command can no longer be taken back. Sometimes leave time for that undo.
			if rapid.IntRange(0, 3).Draw(r, "undo") == 3 {
				w.act(isEvent(engine.TakeBack))
			}
			w.awaitMessages()

			if found := w.read(w.cases).disagreements(); len(found) > 0 {
				r.Fatalf("%s", strings.Join(found, "\n"))
			}
		}
	})
}

func TestComparisonOfSurfacesCatchesAReceiptThatIgnoresAnExtension(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("civil-status-correction")
	p.do(number, "nga", "verify", input{"reason": "The old register must be found"})
	p.at("02/03 10:00")

	all := p.read([]string{number})
	for _, surface := range []string{"look-up", "list", "message", "logbook", number + " receipt 2", number + " notice 3"} {
		if got := all[surface]["told"]; got != "10/03" {
			t.Errorf("%s gives the date %q, want 10/03", surface, got)
		}
	}
	all[number+" receipt 2"]["told"] = dayIn(p.papers(number)[number+" receipt 2"].Due)
	if found := all.disagreements(); len(found) != 1 {
		t.Errorf("the disagreements are %q", found)
	}
}

// everyFact returns what an undo must restore. It leaves out the history, the count for at_most, and who has the case,
// because an undo does not hide that somebody acted.
func (p *province) everyFact(cases []string) map[string]any {
	number := cases[len(cases)-1]
	c, lookUp := p.show(number), p.lookUp(number)
	papers := p.papers(number)
	delete(papers, number+" control_sheet 0") // it displays the history
	for name, slip := range papers {
		slip.Desk.Calendar = nil
		papers[name] = slip
	}

	return map[string]any{
		"statements": p.read(cases), "papers": papers, "state": c.State, "due": c.Result, "resolved": c.Resolved,
		"values": c.Values, "result": c.ResultSummary, "lacks": p.row(number).Lacks, "printable": c.Papers,
		"status": lookUp.Status, "message": lookUp.Message, "reason": lookUp.Reason, "issued": lookUp.Papers,
	}
}

// Nobody pays in these walks, because a reopening deliberately leaves money in the books.
func TestAnUndoUndoes(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		w := newWalk(r)
		for range 10 {
			w.wait()
			before := w.everyFact(w.cases)
			event := w.act(isTransition)
			if event == "" {
				return
			}
			if !w.undo() {
				continue
			}

			if diff := cmp.Diff(before, w.everyFact(w.cases)); diff != "" {
				r.Fatalf("%s and its undo changed (-before +after):\n%s", event, diff)
			}
			w.act(func(option *view.Option) bool { return isTransition(option) && len(option.Ends) == 0 })
		}
	})
}

// undo takes back the last transition or, if that ended the case, reopens the case. It reports whether it could.
func (w *walk) undo() bool {
	if w.show(w.current()).Ended == nil {
		return w.act(isEvent(engine.TakeBack)) != ""
	}
	if w.act(isEvent(engine.Reopen)) == "" {
		return false
	}
	return w.show(w.current()).Pending == nil || w.act(isEvent(engine.Confirm)) != ""
}

func TestUndoneSignatureStillShowsWhatWasSubmittedUnchanged(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("household-business")
	p.do(number, "ron", "submit", input{"tax_reply": "on_paper"})
	p.do(number, "phong", "send_back", input{"reason": "Check the address"})
	p.do(number, "ron", "submit", input{})
	p.do(number, "phong", "sign", input{})
	p.do(number, "phong", engine.TakeBack, input{})

	const want = "unchanged since the return: Result of the comparison with the tax office"
	if got := p.show(number).ResultSummary.Kept; got != want {
		t.Errorf("the signer reads %q, want %q", got, want)
	}
}
