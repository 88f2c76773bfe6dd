package sim

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"mime/multipart"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// maxCases is how many cases a run opens. It is small, so that many steps affect the same case.
const maxCases = 3

// The built-in events, grouped by the action that sends them. Every other event belongs to the action "transition".
var (
	routingEvents = []string{engine.Claim, engine.Release, engine.Assign, engine.Forward, engine.Note, engine.Exclude, engine.Admit, engine.LiftExclusion, engine.Refer}
	leadingEvents = []string{engine.Remind, engine.AskExplanation, engine.Explain, engine.AnswerFinding, engine.AcceptAnswer, engine.ReturnAnswer, engine.Rule}
	moneyEvents   = []string{engine.Pay, engine.Refund, engine.PayOut}
)

// replies are events that are offered only after certain others. They are preferred then, or few runs would reach them.
var replies = []string{engine.Confirm, engine.Explain, engine.AcceptAnswer, engine.ReturnAnswer, engine.HandBack, engine.PayOut}

func among(events []string) func(string) bool {
	return func(event string) bool { return slices.Contains(events, event) }
}

func isCorrection(event string) bool { return strings.HasPrefix(event, "correction.") }

func isRuled(e view.Entry) bool { return e.Kind == journal.Ruled }

func isTransition(event string) bool {
	hasOwnAction := slices.Contains(slices.Concat(routingEvents, leadingEvents, requestEvents, moneyEvents), event)
	return !isCorrection(event) && event != engine.Erase && event != engine.Transfer && !hasOwnAction
}

// nextLabel returns the label of the next case, and whether the run may open one more.
func (w *world) nextLabel() (int, bool) {
	opens := func(s step) bool { return slices.Contains([]string{"open", "misentry", "double"}, s.action()) }
	opened := len(filter(w.steps, opens))
	return opened + 1, opened < 2*maxCases && len(w.labelsOf(func(c *view.CaseDetail) bool { return c.Parent == nil })) < maxCases
}

func drawOpening(w *world, d dice, s step) (step, bool) {
	label, ok := w.nextLabel()
	name, by := pick(d, w.swarm.procedures...), pick(d, "an", "binh", "binh", applicant)
	switch {
	case name == "complaint":
		by = pick(d, "hoa", "lan")
	case name == "permit" && d.oneIn(5), name == "certificate" && d.oneIn(4):
		by = "xa-b/cuong"
	}
	s = s.with("case", label).with("procedure", name).with("by", by).with("phone", pick(d, "", "good", "good", "good", "good", "unknown"))
	s = s.with("floors", d.maybe(2, map[string]string{"permit": "3", "certificate": "3"}[name])).with("files", d.maybe(3, "yes"))
	if name == "certificate" {
		s = s.with("place", pick(d, places...))
	}
	if name == "survey" { // from plot 3 on, the deadline counts from the notice, and may have passed
		s = s.with("plot", pick(d, 1, 3, 3)).with("notified", d.IntN(21)-15)
	}
	if name == "permit" && by != applicant && d.oneIn(4) { // the desk receives for the other ward
		other := map[string]string{wardA: wardB, wardB: wardA}[identityOf(by).District]
		return w.maybeHeld(d, 10, s.with("in", other).with("via", d.maybe(3, "page"))), ok
	}
	if by != applicant {
		s = s.with("received", d.maybe(3, pick(d, "1h", "26h", "72h")))
	}
	if by != applicant && d.oneIn(4) {
		return s.with("via", "page"), ok
	}
	follows := pick(d, w.labelsOf(func(c *view.CaseDetail) bool { return c.Procedure == name && c.Outcome != "" })...)
	return w.maybeHeld(d, 10, s.with("key", d.maybe(2, fmt.Sprint("HS-", label))).with("follows", d.maybe(2, follows))), ok
}

// open opens a case through the API or on the page.
func (w *world) open(s step) {
	if wr := w.prepareOpening(s); wr != nil && w.cases[wr.label] == nil {
		w.submit(wr)
	}
}

// prepareOpening asks for the form of an opening and fills it in. It returns nil if the sender gets no form.
func (w *world) prepareOpening(s step) *write {
	if s.get("by") == applicant {
		return w.prepareApplication(s)
	}
	wr := &write{request: request{by: s.get("by"), method: http.MethodPost, path: "/api/v1/cases"}, step: s, label: s.get("case")}
	opening := openingBody{Procedure: s.get("procedure"), District: s.get("in"), Key: s.get("key"), Follows: deref(w.cases[s.get("follows")]).ID}
	if s.has("received") {
		opening.Received = w.now.Add(-s.duration("received")).Format(time.RFC3339)
	}
	got := w.call(wr.by, http.MethodPost, "/cases/options", opening)
	if !got.ok() {
		return nil
	}
	opening.formBody = w.fill(wr, &decode[view.Options](w, got).Options[0])
	if s.has("received") {
		opening.Input[engine.KeyReason] = w.mark(wr, engine.KeyReason)
	}
	wr.body, wr.header = opening, map[string]string{"Idempotency-Key": w.commandID()}
	if s.get("via") == "page" {
		form := pageForm(opening.formBody)
		maps.Copy(form, url.Values{"procedure": {opening.Procedure}, "received": {opening.Received}, "id": {w.commandID()}, "follows": {"none"}})
		form.Set("district", opening.District)
		if s.has("decline") {
			maps.Copy(form, url.Values{"decline": {"1"}, "decline_reason": {w.mark(wr, engine.KeyReason)}})
		}
		wr.path, wr.body, wr.header = "/reception", form, nil
	}
	return wr
}

// applicationPath is where the portal files an application.
const applicationPath = "/api/v1/applicant/cases"

// prepareApplication is prepareOpening for an applicant, who fills in the form of an offer.
func (w *world) prepareApplication(s step) *write {
	got := w.call(applicant, http.MethodGet, "/applicant/districts/"+wardA+"/offers/"+s.get("procedure"), nil)
	if !got.ok() {
		return nil
	}
	offer := decode[struct{ Form view.Form }](w, got)

	wr := &write{request: request{by: applicant, method: http.MethodPost, path: applicationPath}, step: s, label: s.get("case")}
	answers := w.fill(wr, &view.Option{Form: offer.Form})
	wr.body = openingBody{Procedure: s.get("procedure"), District: wardA, Key: s.get("key"), formBody: answers}
	wr.header = map[string]string{"Idempotency-Key": w.commandID()}
	return wr
}

// commandID returns an idempotency key that no other command has.
func (w *world) commandID() string {
	w.draws["command"]++
	return fmt.Sprint("step-", w.index+1, "-", w.draws["command"])
}

// mark returns a new marker for a field of a write, and records it in the write. A marker is a unique personal value
// that the invariants can search for.
func (w *world) mark(wr *write, field string) string {
	if wr.markers == nil {
		wr.markers = map[string]string{}
	}
	w.draws["marker "+field]++
	wr.markers[field] = w.marker(field + strings.Repeat("z", w.draws["marker "+field]-1))
	return wr.markers[field]
}

// fill fills in a form: the fields that the step has as arguments, and all that are required.
func (w *world) fill(wr *write, option *view.Option) formBody {
	form := formBody{For: deref(option.For), Input: map[string]any{}}
	for _, f := range option.Form {
		given := wr.step.get(argumentFor(&f))
		if option.Event == engine.Rule && wr.step.has(casefile.RulingRevoke) && f.Name != engine.KeyReason {
			form.Input[casefile.RulingRevoke] = wr.step.get(casefile.RulingRevoke) // in place of the terms
			continue
		}
		isWrittenObjection := f.Name == "opinion" && isObjection(wr)
		if given == "" && !f.Required && !isWrittenObjection {
			continue
		}
		if given == "" && len(f.Choices) > 0 {
			given = f.Choices[0].Value
		}
		switch {
		case isExtension(f):
			form.Input[f.Name] = strings.ReplaceAll(given, "_", " ")
		case f.IsDocument():
			form.Input[f.Name] = documentID(w.document(wr, f.Name))
		case f.Name == engine.KeyLacks && strings.Contains(given, ","):
			form.Input[f.Name] = strings.Split(given, ",")
		case isSelection(f):
			form.Input[f.Name] = given
		default:
			form.Input[f.Name] = w.value(wr, &f, given)
		}
	}
	return form
}

func isExtension(f view.FormField) bool { return strings.HasPrefix(f.Name, casefile.ExtendPrefix) }

// isSelection reports whether a field names something that the district or the case has, and so takes no value.
func isSelection(f view.FormField) bool {
	keys := []string{engine.KeyUnit, engine.KeyOfficer, engine.KeyAnswer, engine.KeyLacks, engine.KeyField}
	return slices.Contains(keys, f.Name) || strings.HasPrefix(f.Name, casefile.UnitPrefix)
}

// argumentFor returns the key of the argument that fills in a field.
func argumentFor(f *view.FormField) string {
	switch {
	case isExtension(*f):
		return "amount"
	case strings.HasPrefix(f.Name, casefile.UnitPrefix):
		return "child_unit"
	}
	return f.Name
}

// value returns the value to enter in a field. For a stated time, the step gives a duration, which is subtracted from
// the latest time allowed.
func (w *world) value(wr *write, f *view.FormField, given string) string {
	earlier := w.cases[cmp.Or(wr.step.get("follows"), wr.step.get("of"))]
	switch {
	case f.Name == engine.KeyStated:
		latest, err := time.Parse(time.RFC3339Nano, cmp.Or(f.Max, w.now.Format(time.RFC3339Nano)))
		w.check(err)
		return latest.Add(-cmp.Or(wr.step.duration(f.Name), time.Hour)).Format(time.RFC3339)
	case f.Name == casefile.RulingFrom: // both ends of a ruling's period are given as the time before now
		return w.now.Add(-cmp.Or(wr.step.duration(f.Name), 72*time.Hour)).Format(time.RFC3339)
	case f.Name == casefile.RulingTo:
		return w.now.Add(-wr.step.duration(f.Name)).Format(time.RFC3339)
	case f.Name == engine.KeyDue: // it is given as days from today
		if wr.step.get("event") == engine.AskRequest && wr.step.number(f.Name) < 7 {
			return "" // so early a date would be refused, so let the unit have its five working days
		}
		return w.day(wr.step.number(f.Name))
	case f.Name == casefile.RulingHeldBy, f.Name == casefile.RulingCharge, f.Name == engine.KeyRequest: // they are not personal
		return given
	case f.Name == engine.KeyDistrict:
		return cmp.Or(given, wardB)
	case f.Name == "place":
		return cmp.Or(given, wardB)
	case f.Type == view.TypeInteger:
		return cmp.Or(given, "1")
	case f.Name == engine.KeyPaidThen:
		return "true"
	case f.Name == "notified": // it is given as days from today
		return w.day(wr.step.number(f.Name))
	case f.Name == "extract": // it is not personal
		return fmt.Sprint("extract of step ", w.index+1)
	case f.Name == procedure.Phone: // the mail server knows no address that begins with "nobody"
		return map[string]string{"unknown": "nobody."}[given] + w.mark(wr, f.Name) + "@mail.example"
	case f.Name == engine.KeyDuplicateOf:
		return cmp.Or(deref(w.cases[given]).Number, "0000")
	case f.Name == "owner" && earlier != nil: // the same person files again
		owner := cmp.Or(earlier.Values.Text("owner"), "Unknown")
		w.refiled[owner] = true
		return owner
	}
	return w.mark(wr, f.Name)
}

// document hands a document in on paper, or uploads a file with a marker in it.
func (w *world) document(wr *write, name string) string {
	if !wr.step.has("files") && wr.by != applicant && !isObjection(wr) {
		return engine.OnPaper
	}
	path := "/api/v1/attachments"
	if wr.by == applicant {
		path = "/api/v1/applicant/uploads"
	}
	got := w.send(request{
		by: wr.by, method: http.MethodPost, path: path, body: []byte("%PDF-1.7 " + w.mark(wr, name)),
		header: map[string]string{"Content-Type": "application/pdf", "File-Name": wr.markers[name] + ".pdf"},
	})
	if !got.ok() {
		return engine.OnPaper
	}
	return decode[render.UploadedAttachment](w, got).ID
}

// documentID is the input for a document, which a page posts under another name than a value.
type documentID string

// pageForm returns a form as a page posts it.
func pageForm(f formBody) url.Values {
	form := url.Values{"for": {f.For}}
	for key, value := range f.Input {
		name := "value." + key
		if id, isDocument := value.(documentID); isDocument {
			name = map[bool]string{true: "paper.", false: "kept."}[id == engine.OnPaper] + key
		} else if key == engine.KeyLacks {
			name = key
		}
		form.Set(name, fmt.Sprint(value))
	}
	return form
}

// answerQuestions adds to the form of option the answers with which its page goes on, as the API does without asking.
func answerQuestions(form url.Values, option *view.Option, input map[string]any) {
	form.Set("rest", "needless") // a document is still missing
	form.Set("sure.-pending", form.Get("etag"))
	for _, f := range option.Form {
		switch value := input[f.Name]; {
		case f.IsDocument() && value == nil && option.Event == "supplied": // the page goes on only if something was brought
			form.Set("paper."+f.Name, "on")
		case f.IsDocument() && value == nil:
			form.Set("returned."+f.Name, "unchanged")
		case f.Format != "" && value != nil:
			form.Set("sure."+f.Name, fmt.Sprint(value))
		}
	}
}

// options returns what an officer is offered in a case.
func (w *world) options(name string, c *view.CaseDetail) []view.Option {
	doc, _ := w.engine.As(identityOf(name)).Options(w.ctx, c.ID, engine.Command{}) // who may not see the case is offered nothing
	return doc.Options
}

// concerned returns the officers who are most likely to have something to do in a case. One may be named more than once.
func concerned(district *view.District, c *view.CaseDetail) (names []string) {
	ids, last := []string{c.History[0].Actor}, c.History[len(c.History)-1]
	for _, head := range deref(c.Pending).Confirmers {
		ids = append(ids, head.ID, head.ID)
	}
	for _, unit := range district.Units {
		if unit.ID == deref(c.Assignee).Unit {
			ids = append(append(ids, sortedKeys(unit.Officers)...), deref(unit.Head))
		}
	}
	for _, id := range append(ids, last.Actor, last.Officer) {
		if home, officer, isElsewhere := strings.Cut(id, ":"); isElsewhere {
			names = append(names, nameOf(home, officer))
		} else if id != "" && id != engine.ActorApplicant && id != engine.ActorProgram {
			names = append(names, nameOf(district.District, id))
		}
	}
	return names
}

// drawOption chooses an officer, and one of that officer's options in a case. Only options for which keep returns true
// are considered.
func (w *world) drawOption(d dice, s step, label string, keep func(*view.Option) bool) (step, bool) {
	c := w.cases[label]
	if c == nil {
		return s, false
	}
	district := w.answersFor(c.District)
	officers := append(shuffled(d, concerned(district, c)), pick(d, staffOf(district, "")...))
	if d.oneIn(5) {
		slices.Reverse(officers)
	}
	for _, name := range officers[:min(len(officers), 4)] {
		if offered := filter(w.options(name, c), func(o view.Option) bool { return keep(&o) }); len(offered) > 0 {
			option := offered[min(d.IntN(len(offered)), d.IntN(len(offered)))] // those that lead onward are listed first
			if rare := filter(offered, func(o view.Option) bool { return slices.Contains(replies, o.Event) }); len(rare) > 0 && !d.oneIn(3) {
				option = pick(d, rare...)
			}
			s = s.with("case", label).with("by", name).with("event", option.Event)
			if ruled := filter(c.History, isRuled); option.Event == engine.Rule && len(ruled) > 0 && d.oneIn(3) {
				return s.with(casefile.RulingRevoke, pick(d, ruled...).Seq), true
			}
			return drawArguments(d, s, &option), true
		}
	}
	return s, false
}

// drawArguments chooses among the inputs of a form.
func drawArguments(d dice, s step, option *view.Option) step {
	optional := filter(option.Form, func(f view.FormField) bool {
		return !f.Required && !isExtension(f) && f.Name != engine.KeyItems
	})
	surely := pick(d, optional...).Name // a correction must replace something
	for _, f := range option.Form {
		switch key := argumentFor(&f); {
		case f.Name == engine.KeyDue:
			s = s.with(key, drawDue(d, s))
		case f.Name == engine.KeyDuplicateOf, f.Name == engine.KeyItems, isExtension(f), !f.Required && f.Name != surely && !d.oneIn(3):
		case f.Name == "place":
			s = s.with(key, pick(d, places...))
		case len(f.Choices) > 0:
			s = s.with(key, pick(d, f.Choices...).Value)
		case f.Name == engine.KeyStated:
			s = s.with(key, pick(d, "1h", "26h", "72h"))
		case f.Name == casefile.RulingFrom:
			s = s.with(key, pick(d, "26h", "72h", "720h"))
		case f.Name == casefile.RulingTo:
			s = s.with(key, d.maybe(2, "1h"))
		case f.Name == "notified":
			s = s.with(key, d.IntN(21)-15)
		case f.Name == engine.KeyAmount && option.Event == engine.Refund:
			s = s.with(key, pick(d, 1, 1, 500))
		case f.Name == engine.KeyAmount, f.Name == procedure.FeePaid:
			s = s.with(key, pick(d, 1, 500, 2500, 7502))
		case f.Type == view.TypeInteger:
			s = s.with(key, 1+d.IntN(4))
		case !f.Required:
			s = s.with(key, "yes")
		}
	}
	return s
}

// drawCommand returns a function that draws a possible command with one of some events.
func drawCommand(keep func(event string) bool) func(*world, dice, step) (step, bool) {
	return func(w *world, d dice, s step) (step, bool) {
		s, ok := w.drawOption(d, s, pick(d, sortedKeys(w.cases)...), func(o *view.Option) bool {
			return keep(o.Event) && (o.Possible || o.Refusal.Code == casefile.CodeLoopPolicy) // that refusal makes an entry too
		})
		return w.maybeHeld(d, 7, s.with("via", d.maybe(3, "page")).with("files", d.maybe(4, "yes"))), ok
	}
}

// drawMoney draws a payment, or the next step of a refund. It prefers the later steps, or few runs would reach them.
func drawMoney(w *world, d dice, s step) (step, bool) {
	label := pick(d, w.labelsOf(func(c *view.CaseDetail) bool { return c.Procedure == "permit" || c.Procedure == "certificate" })...)
	c := w.cases[label]
	events := moneyEvents
	switch {
	case c == nil:
		return s, false
	case deref(c.Pending).Event == engine.Refund:
		events = []string{engine.Confirm}
	case c.Values.Text(procedure.FeePaid) != "" && !d.oneIn(3):
		events = []string{engine.Refund, engine.PayOut}
	}

	s, ok := w.drawOption(d, s, label, func(o *view.Option) bool { return o.Possible && slices.Contains(events, o.Event) })
	return w.maybeHeld(d, 7, s.with("via", d.maybe(3, "page"))), ok
}

func drawImpossibleCommand(w *world, d dice, s step) (step, bool) {
	s, ok := w.drawOption(d, s, pick(d, sortedKeys(w.cases)...), func(o *view.Option) bool { return !o.Possible })
	return s.with("via", d.maybe(2, "page")), ok
}

// command sends a command to a case, through the API or on the page.
func (w *world) command(s step) {
	if wr := w.prepareCommand(s); wr != nil {
		w.submit(wr)
	}
}

// prepareCommand reads a case as the step's sender, and fills in the form of the step's event. It returns nil if the
// case does not list that event.
func (w *world) prepareCommand(s step) *write {
	wr := &write{request: request{by: s.get("by"), method: http.MethodPost}, step: s, label: s.get("case"), seen: w.cases[s.get("case")]}
	if wr.seen == nil {
		return nil
	}
	address := "/cases/" + wr.seen.ID
	got := w.call(wr.by, http.MethodGet, address, nil)
	if !got.ok() {
		return nil
	}
	c := decode[view.CaseDetail](w, got)
	i := slices.IndexFunc(c.Next, func(o view.Option) bool { return o.Event == s.get("event") })
	if i < 0 {
		return nil
	}
	command := commandBody{Event: s.get("event"), formBody: w.fill(wr, &c.Next[i])}
	if part := s.get("brings"); part != "" { // a note hands in one of the requested documents
		command.Input[part] = w.document(wr, part)
	}
	if got := w.call(wr.by, http.MethodPost, address+"/options", command); got.ok() {
		wr.offered = &decode[view.Options](w, got).Options[0]
		// An optional field that is filled in can make others required. The option is possible only once those are given too.
		wr.offered.Possible = wr.offered.Possible && !slices.ContainsFunc(wr.offered.Form, func(f view.FormField) bool {
			wasRequired := slices.ContainsFunc(c.Next[i].Form, func(first view.FormField) bool { return first.Name == f.Name && first.Required })
			return f.Required && command.Input[f.Name] == nil && !wasRequired
		})
	}
	wr.path, wr.body = "/api/v1"+address+"/commands", command
	wr.header = map[string]string{"Idempotency-Key": w.commandID(), "If-Match": got.Header().Get("ETag")}
	if s.get("via") == "page" {
		form := pageForm(command.formBody)
		form.Set("do", command.Event)
		form.Set("etag", c.ETag)
		answerQuestions(form, &c.Next[i], command.Input)
		wr.path, wr.body, wr.header = address, form, nil
	}
	return wr
}

// saveDraft saves the form of a transition as a draft, through its page.
func (w *world) saveDraft(s step) {
	if wr := w.prepareCommand(step("draft via=page") + s[len("draft"):]); wr != nil {
		wr.body.(url.Values).Set("draft", "yes")
		wr.body.(url.Values).Set("value."+engine.KeyReason, w.mark(wr, engine.KeyReason))
		wr.label, wr.offered = "", nil // it makes no entry
		w.deliver(wr)
	}
}

func drawErasure(w *world, d dice, s step) (step, bool) {
	label := pick(d, sortedKeys(w.cases)...)
	c := w.cases[label]
	if c == nil {
		return s, false
	}
	by, district := "", w.answersFor(c.District)
	for _, e := range c.History { // the head of the unit that held it last may erase
		for _, unit := range district.Units {
			if e.Assignee != nil && e.Assignee.Unit == unit.ID && unit.Head != nil {
				by = nameOf(district.District, *unit.Head)
			}
		}
	}
	return s.with("case", label).with("by", by).with("field", pick(d, "owner", "owner", "neighbour", "form", "plan", engine.KeyReason, engine.ActorApplicant)), by != ""
}

// erase erases a personal value.
func (w *world) erase(s step) {
	if c := w.cases[s.get("case")]; c != nil {
		command := commandBody{Event: engine.Erase, formBody: formBody{Input: map[string]any{engine.KeyField: s.get("field"), engine.KeyReason: "On request"}}}
		w.deliver(&write{step: s, label: s.get("case"), seen: c, request: request{
			by: s.get("by"), method: http.MethodPost, path: "/api/v1/cases/" + c.ID + "/commands", body: command,
			header: map[string]string{"Idempotency-Key": w.commandID()},
		}})
	}
}

func drawSupply(w *world, d dice, s step) (step, bool) {
	label := pick(d, w.labelsOf(func(c *view.CaseDetail) bool { return c.State == "lacking" })...)
	return w.maybeHeld(d, 4, s.with("case", label)), label != ""
}

// supply makes the applicant look a case up with the code on the receipt, and send what it lacks.
func (w *world) supply(s step) {
	c := w.cases[s.get("case")]
	if c == nil {
		return
	}
	receipt, err := w.engine.Operator().ReceiptCode(w.ctx, c.ID)
	if errors.Is(err, errs.ErrDenied) { // the application has moved on to another case
		return
	}
	w.check(err)
	scanned := w.get(anonymous, "/lookup?"+url.Values{"number": {receipt.Number}, "letters": {receipt.Code}}.Encode())
	cookie, _, _ := strings.Cut(scanned.Header().Get("Set-Cookie"), ";")
	page := w.send(request{
		method: http.MethodGet, path: scanned.Header().Get("Location"), header: map[string]string{"Cookie": cookie},
	}).Body.String()
	action := supplyAction.FindStringSubmatch(page)
	if action == nil { // nothing can be sent online now
		return
	}

	wr, body := &write{step: s}, new(bytes.Buffer)
	form := multipart.NewWriter(body)
	w.check(form.WriteField("step", "send"))
	for _, wanted := range supplyInput.FindAllStringSubmatch(page, -1) {
		marker := w.mark(wr, wanted[1])
		file, err := form.CreateFormFile("file."+wanted[1], marker+".pdf")
		w.check(err)
		fmt.Fprint(file, "%PDF-1.7 ", marker)
	}
	w.check(form.Close())
	wr.request = request{
		method: http.MethodPost, path: action[1], body: body.Bytes(),
		header: map[string]string{"Content-Type": form.FormDataContentType(), "Cookie": cookie},
	}
	w.submit(wr)
}

// The address of the form on the public page of a case, and the documents that it requires.
var (
	supplyAction = regexp.MustCompile(` action="(/public/cases/[^"]+)"`)
	supplyInput  = regexp.MustCompile(`name="file\.([^"]+)"[^>]* required`)
)

func drawAnswer(w *world, d dice, s step) (step, bool) {
	label := pick(d, w.labelsOf(func(c *view.CaseDetail) bool { return c.Task != "" })...)
	return w.maybeHeld(d, 2, s.with("case", label).with("bare", d.maybe(2, "yes"))), label != ""
}

// extractOf is the right answer to the task of a survey.
func extractOf(c *view.CaseDetail) string { return "extract of plot " + c.Values.Text("plot") }

// answer has a program complete a task over HTTP. If the step has the argument "bare", the request has no If-Match
// header.
func (w *world) answer(s step) {
	seen := w.cases[s.get("case")]
	if seen == nil {
		return
	}
	got := w.call(program, http.MethodGet, "/cases/"+seen.ID, nil)
	if !got.ok() {
		return
	}
	c := decode[view.CaseDetail](w, got)
	wr := &write{step: s, label: s.get("case"), seen: seen, request: request{
		by: program, method: http.MethodPost, path: "/api/v1/cases/" + c.ID + "/commands", header: map[string]string{"Idempotency-Key": w.commandID()},
		body: commandBody{Event: "found", formBody: formBody{Input: map[string]any{"extract": extractOf(&c)}}},
	}}
	if !s.has("bare") {
		wr.header["If-Match"] = got.Header().Get("ETag")
	}
	w.submit(wr)
}

// drawBatch draws a command to send to two cases. The command is possible in one case, and needs no input that is
// specific to that case. The other case gets the command first, and may refuse it. Neither case is confidential,
// because a paired run leaves those out.
func drawBatch(w *world, d dice, s step) (step, bool) {
	labels := shuffled(d, w.labelsOf(func(c *view.CaseDetail) bool { return !isConfidential(c) }))
	if len(labels) < 2 {
		return s, false
	}
	shared := []string{engine.KeyReason, engine.KeyUnit, engine.KeyOfficer}
	return w.drawOption(d, s.with("after", labels[1]), labels[0], func(o *view.Option) bool {
		needsMore := slices.ContainsFunc(o.Form, func(f view.FormField) bool {
			return f.Required && !slices.Contains(shared, f.Name)
		})
		return o.Possible && !needsMore && (isTransition(o.Event) || slices.Contains(routingEvents, o.Event))
	})
}

// sendBatch sends one command to two cases, as a program that embeds the engine would. Each accepted command is recorded
// as the request of the API that means the same, so the invariants check it, and a later step may repeat it.
func (w *world) sendBatch(s step) {
	labels := []string{s.get("after"), s.get("case")}
	batch := engine.Batch{Command: engine.Command{
		ID: w.commandID(), Event: s.get("event"),
		Input: map[string]any{"unit": s.get("unit"), "officer": s.get("officer")},
	}}
	for _, label := range labels {
		c := w.cases[label]
		if c == nil || isConfidential(c) {
			return
		}
		batch.Cases = append(batch.Cases, engine.BatchCase{Ref: c.ID, IfMatch: c.ETag})
	}
	cmd := &batch.Command
	for _, option := range w.options(s.get("by"), w.cases[s.get("case")]) {
		if option.Event != cmd.Event {
			continue
		}
		cmd.For = deref(option.For)
		if option.Form.Field(engine.KeyReason) != nil {
			cmd.Input[engine.KeyReason] = "For both cases" // no marker, because an erasure concerns one case
		}
	}
	who := identityOf(s.get("by"))
	who.Channel = auth.SignedIn
	w.reseed("batch")
	results, err := w.engine.As(who).DoEach(w.ctx, batch)
	if errors.Is(err, errs.ErrNotFound) { // the officer may not see one of the cases
		return
	}
	if w.check(err); len(results) != len(labels) {
		w.fail("%q gets %d results", s, len(results))
	}
	for i, r := range results {
		if r.Err != nil {
			continue
		}
		seen := w.cases[labels[i]]
		w.sent = append(w.sent, &write{
			step: s, label: labels[i], seen: seen, index: w.index, isAccepted: true, caseID: r.Result.Case, seq: r.Result.Seq,
			request: request{
				by: s.get("by"), method: http.MethodPost, path: "/api/v1/cases/" + seen.ID + "/commands",
				header: map[string]string{"Idempotency-Key": cmd.ID + "/" + seen.ID, "If-Match": strconv.Quote(seen.ETag)},
				body:   commandBody{Event: cmd.Event, formBody: formBody{For: cmd.For, Input: cmd.Input}},
			},
		})
	}
}

func drawReassignment(w *world, d dice, s step) (step, bool) {
	c := w.cases[pick(d, w.labelsOf(func(c *view.CaseDetail) bool { return c.District == wardA && deref(c.Assignee).Officer != nil })...)]
	if c == nil {
		return s, false
	}
	to := pick(d, staffOf(w.districts[wardA], c.Assignee.Role)...)
	return s.with("by", pick(d, "chi", "chi", "hoa", "uyen")).with("from", *c.Assignee.Officer).with("to", to), to != ""
}

// reassign gives all cases of an officer to another.
func (w *world) reassign(s step) {
	w.change(s, http.MethodPost, "/cases/reassign", takeoverBody{From: s.get("from"), To: s.get("to")})
}

// change sends a write of the API that is no command to one case. By default the administrator of the city sends it.
func (w *world) change(s step, method, path string, body any) *write {
	wr := &write{step: s, request: request{by: cmp.Or(s.get("by"), cityAdministrator), method: method, path: "/api/v1" + path, body: body}}
	w.deliver(wr)
	return wr
}
