package decider

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// For the notation of times and commands, see world_test.go.

// fixedCalendar implements Calendars for a district whose calendar has never changed.
type fixedCalendar struct{ cal *calendar.Calendar }

func (o fixedCalendar) CalendarAt(time.Time) *calendar.Calendar { return o.cal }

func (o fixedCalendar) Calendar(string) *calendar.Calendar { return o.cal }

// forms returns the options that [Forms] offers, and checks that the call does not change the case.
func (w *world) forms(tb testing.TB, cmd *Command, now time.Time) []Option {
	tb.Helper()
	before := contentOf(w.c)
	list, err := Forms(w.m, fixedCalendar{w.cal}, w.org, w.c, cmd, now)
	if err != nil {
		tb.Fatal(err)
	}
	if contentOf(w.c) != before {
		tb.Fatal("asking changed the case")
	}
	return list
}

// TestRandomlyCompletedFormIsAcceptedExactlyWhenFormSaysEventIsAllowed fills in forms at random, knowing nothing but
// what the forms say: a complete one is accepted exactly if its option is possible.
func TestRandomlyCompletedFormIsAcceptedExactlyWhenFormSaysEventIsAllowed(t *testing.T) {
	onTheCatalogue(t, func(r *rapid.T, h *history) {
		now := at("2026-03-02 09:00")
		for n := rapid.IntRange(1, 12).Draw(r, "steps"); n > 0; n-- {
			if end := h.drawEnd(r, now); end != nil {
				h.step(t, step{now, end})
			}
			cmd, refusal := h.drawForm(r, t, now)
			if cmd == nil {
				break
			}
			err := h.send(t, cmd, now)
			if (err == nil) != (refusal == nil) {
				r.Fatalf("%s by %s: the form says %v, the engine %v", cmd.Event, cmd.Actor, refusal, err)
			}
			now = now.Add(gap(r))
		}
	})
}

func TestFormForUnavailableEventCarriesRefusalCodeSayingWhy(t *testing.T) {
	w := newWorld(t, "permit")
	refused := func(when string, code casefile.Code, events ...string) {
		t.Helper()
		for _, event := range events {
			list := w.forms(t, &Command{Actor: "dao", Event: event}, at(when))
			if len(list) != 1 || list[0].Event != event || list[0].Refusal == nil || list[0].Refusal.Code != code {
				t.Errorf("forms for %s = %+v; want only its own, refused with %v", event, list, code)
			}
		}
	}
	builtin := []string{journal.EventClaim, journal.EventAssign, journal.EventForward, journal.EventHandBack, journal.EventNote, journal.EventResume, journal.EventChildEnded}
	refused("2026-03-02 09:00", casefile.CodeClosed, append(builtin, "checked", "nothing")...)
	w.do(t, "2026-03-02 09:00", "dao open application owner_name=An floors=3 unit=north")
	refused("2026-03-02 10:00", casefile.CodeNoSuchTransition, journal.EventOpen, journal.EventHandBack, journal.EventResume, journal.EventChildEnded, "give", "nothing")
	refused("2026-03-02 10:00", casefile.CodeNotYours, journal.EventClaim, "checked")
	forward := &Command{Actor: "hoa", Event: journal.EventForward, Unit: "leaders"}
	if o := w.forms(t, forward, at("2026-03-02 10:00"))[0]; o.Refusal == nil || o.Refusal.Code != casefile.CodeNameTheUnit {
		t.Errorf("a unit that may not get the case is possible: %+v", o)
	}
	w.do(t, "2026-03-02 10:00", "dao withdraw")
	refused("2026-03-02 11:00", casefile.CodeClosed, append(builtin, "checked", journal.EventOpen)...)
	if list := w.forms(t, &Command{Actor: "dao"}, at("2026-03-02 11:00")); slices.ContainsFunc(list, func(o Option) bool { return !journal.IsCorrection(o.Event) }) {
		t.Errorf("an ended case offers %+v", list)
	}
}

func TestReopenFormAcceptsOnlyValidTimesOfDocumentReceipt(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-04 10:00", "han request reason=x lacks=drawings")
	w.do(t, "2026-03-04 10:00", "dao withdraw")
	cmd := w.cmd("dao " + journal.EventReopen + " reason=slip")

	// No time has passed in which the applicant could have brought the drawings.
	if fields := w.forms(t, cmd, at("2026-03-04 10:00"))[0].Fields; len(fields) != 1 || fields[0].kind != reasonField {
		t.Errorf("the form has more than the reason: %+v", fields)
	}

	now := at("2026-03-04 11:00")
	latest := now.Add(-time.Microsecond)
	if field := w.forms(t, cmd, now)[0].Fields[0]; field.Max != latest.UTC().Format(time.RFC3339Nano) {
		t.Errorf("%s has the maximum %s", field.Name, field.Max)
	}

	cmd = w.cmd("dao " + journal.EventReopen + " reason=slip drawings")
	cmd.Stated = latest
	if err := w.send(t, cmd, now); err != nil {
		t.Error(err)
	}
}

func TestGrantAccessFormIsRefusedWhenEveryOfficerCanAlreadyReadCase(t *testing.T) {
	w := newComplaint(t)
	isPossible := func(when, actor, event string) bool {
		return w.forms(t, &Command{Actor: actor, Event: event}, at(when))[0].Refusal == nil
	}
	if !isPossible("2026-03-02 09:01", "duc", journal.EventAdmit) {
		t.Error("the signer cannot be admitted")
	}
	w.do(t, "2026-03-02 09:02", "duc "+journal.EventAdmit+" officer=le reason=so")
	if isPossible("2026-03-02 09:03", "duc", journal.EventAdmit) {
		t.Error("an admission is possible although everybody is a reader")
	}
}

// drawForm chooses what somebody can do and fills in its form, in as many rounds as it
// takes. A refusal for a field is a failure.
func (h *history) drawForm(r *rapid.T, tb testing.TB, now time.Time) (*Command, *casefile.Refusal) {
	type choice struct{ actor, event string }
	var choices []choice
	actors := []string{journal.Applicant}
	for _, role := range h.m.Roles {
		actors = append(actors, role.Name+"-1-a", role.Name+"-2-b")
	}
	for _, actor := range actors {
		for _, o := range h.forms(tb, &Command{Actor: actor}, now) {
			if o.Refusal == nil && (o.Transition != nil || rapid.IntRange(0, 9).Draw(r, "builtin") == 0) {
				choices = append(choices, choice{actor, o.Event})
			}
		}
	}
	if len(choices) == 0 {
		return nil, nil
	}
	c := rapid.SampledFrom(choices).Draw(r, "choice")
	cmd := &Command{ID: "id", Actor: c.actor, Event: c.event}
	for range 5 {
		o := h.forms(tb, cmd, now)[0]
		// A form asks for a reason once the fee that was typed differs from its formula.
		isAsked := func(f Field) bool { return f.kind == reasonField && f.Need == Conditional && !f.Filled }
		if i := slices.IndexFunc(o.Fields, isAsked); i >= 0 && o.Refusal != nil {
			fillIn(r, cmd, &o.Fields[i], now)
			continue
		}
		if o.Refusal != nil {
			// A form cannot express that a correction must change something, and must not trigger an automatic
			// transition.
			if c.event != journal.EventCorrect && slices.Contains([]casefile.Code{casefile.CodeNeeds, casefile.CodePastDate, casefile.CodeTimer, casefile.CodeNameTheUnit, casefile.CodeAway}, o.Refusal.Code) {
				r.Fatalf("form of %+v is refused: %v; want no refusal that the form could have prevented", cmd, o.Refusal)
			}
			return trimToForm(&o, cmd), o.Refusal
		}
		cmd = trimToForm(&o, cmd)
		if !slices.ContainsFunc(o.Fields, func(f Field) bool { return f.isMissing() }) {
			return cmd, nil
		}
		for i := range o.Fields {
			if f := &o.Fields[i]; f.isMissing() || f.Need == Optional && !f.Filled && f.Name != casefile.DuplicateOfName && rapid.Bool().Draw(r, "optional") {
				fillIn(r, cmd, f, now)
				if journal.ManagesRequest(cmd.Event) { // the choice of the request decides the other fields and their bounds
					break
				}
			}
		}
	}
	r.Fatalf("the form of %s never ends: %+v", c.event, cmd)
	return nil, nil
}

// fillIn gives a command some value within the bounds of a field.
func fillIn(r *rapid.T, cmd *Command, f *Field, now time.Time) {
	text := ""
	if len(f.Choices) > 0 {
		text = rapid.SampledFrom(f.Choices).Draw(r, f.Name).Value
	}
	switch f.kind {
	case documentField:
		document := journal.Document{Name: f.Name, Commitment: committed(f.Name)}
		if f.NeedsFile { // any other document is received on paper
			document.Files = document.Files.With(committed("scan"))
		}
		cmd.Documents = append(cmd.Documents, document)
	case lacksField:
		cmd.Lacks = []string{text}
	case amountField:
		l, err := calendar.ParseLimit(f.Max)
		if err != nil {
			r.Fatalf("ParseLimit of the maximum of %s: %v", f.Name, err)
		}
		l.N = rapid.Int64Range(min(1, l.N), l.N).Draw(r, f.Name)
		cmd.Amounts = append(cmd.Amounts, Amount{Timer: f.Name, Limit: l})
	case unitField:
		cmd.Unit = text
		cmd.Request.Unit = text
	case childUnitField:
		cmd.Units = append(cmd.Units, ChildUnit{f.Name, text})
	case officerField:
		cmd.Officer = text
	default:
		if f.Name == casefile.StatedName { // the engine parses this value, so it is no input of the procedure
			cmd.Stated, _ = time.Parse(time.RFC3339Nano, f.Min)
			return
		}
		if cmd.Event == journal.EventRule && fillInRuling(cmd, f, text, now) {
			return
		}
		if text == "" {
			text = drawText(r, f, now)
		}
		switch isRequest := journal.ManagesRequest(cmd.Event); {
		case isRequest && f.Name == casefile.RequestName:
			cmd.Request.Name = text
		case f.Name == casefile.AmountName && strings.HasPrefix(cmd.Event, "fee."):
			cmd.Sum, _ = strconv.ParseInt(text, 10, 64)
		case f.Name == casefile.ReferenceName && cmd.Event == journal.EventPay:
			cmd.Inputs = append(cmd.Inputs, journal.Input{Name: procedure.NeedReason, Commitment: committed("x")})
		case f.Name == casefile.PaymentName:
			cmd.Payment, _ = strconv.ParseInt(text, 10, 64)
		case f.Name == casefile.PaidThenName:
			cmd.PaidThen = map[string]journal.Reply{"true": journal.Yes, "false": journal.No}[text]
		case isRequest && f.Name == casefile.RequestDue:
			cmd.Request.Due, _ = calendar.ParseDate(text)
		default:
			cmd.Inputs = append(cmd.Inputs, journal.Input{Name: f.Name, Text: text, Commitment: committed("x")})
		}
	}
}

// fillInRuling gives a ruling the hour before now, and reports whether the field is one of its terms. The engine parses
// those too. The form lists no officers, so none is named.
func fillInRuling(cmd *Command, f *Field, choice string, now time.Time) bool {
	if cmd.Ruling == nil {
		cmd.Ruling = &RulingInput{}
	}

	switch f.Name {
	case casefile.RulingFrom:
		cmd.Ruling.From = now.Add(-time.Hour)
	case casefile.RulingTo:
		cmd.Ruling.To = now
	case casefile.RulingCharge:
		cmd.Ruling.Charge = choice
	default:
		return f.Name == casefile.RulingHeldBy
	}
	return true
}

// drawText writes a value of a field's type.
func drawText(r *rapid.T, f *Field, now time.Time) string {
	day := 24 * time.Hour
	from := now.Add(-400 * day)
	switch f.Type {
	case procedure.Integer, procedure.Money:
		least, _ := strconv.ParseInt(cmp.Or(f.Min, "0"), 10, 64)
		most, _ := strconv.ParseInt(cmp.Or(f.Max, "1099511627776"), 10, 64)
		return fmt.Sprint(rapid.Int64Range(least, most).Draw(r, f.Name))
	case procedure.PersonalNumber:
		return fmt.Sprintf("001090%06d", rapid.IntRange(1, 999999).Draw(r, f.Name))
	case procedure.Boolean:
		return fmt.Sprint(rapid.Bool().Draw(r, f.Name))
	case procedure.Date:
		if f.Min != "" {
			from, _ = time.Parse(time.DateOnly, f.Min)
		}
		return from.Add(time.Duration(rapid.IntRange(0, 600).Draw(r, f.Name)) * day).Format(time.DateOnly)
	case procedure.Instant:
		if f.Min != "" {
			from, _ = time.Parse(time.RFC3339Nano, f.Min)
		}
		return from.Add(time.Duration(rapid.Int64Range(0, int64(600*day)).Draw(r, f.Name))).Format(time.RFC3339Nano)
	}
	least, most := 1, 10
	if f.Declared != nil {
		least, most = f.Declared.Length()
		least = max(least, 1)
	}
	return strings.Repeat("ă", rapid.IntRange(least, most).Draw(r, f.Name))
}

func TestApologyFormRequiresPromisedDateFromTodayButSetsNoMinimumOnBirthDate(t *testing.T) {
	const file = `language: 1
procedure: visit
version: 1
title: Thăm | Visit
legal: {basis: [Quy chế]}
roles: {desk: Một cửa | Desk}
data:
  promised: {type: date, title: Ngày hẹn | Promised}
  born: {type: date, personal: true, title: Ngày sinh | Born}
open: {title: Mở | Open, by: desk, to: think}
states:
  think:
    owner: desk
    duty: Xem xét | Think
    within: 5 working days
    transitions: {finish: {title: Xong | Finish, needs: [promised, born], to: done}}
  done: {title: Xong | Done, outcome: done}
`
	d := &env{m: machine(t, file), cal: weekdays(t), c: &casefile.Case{}, cmd: &Command{}}
	apology := &procedure.Transition{Issues: []procedure.IssuedDocument{procedure.Apology}}

	for name, want := range map[string]string{"promised": "2026-03-02", "born": ""} {
		if got := d.needField(apology, procedure.Need{Name: name}, at("2026-03-02 09:00")).Min; got != want {
			t.Errorf("%s has the minimum %q, want %q", name, got, want)
		}
	}
}

// fieldOf returns the named field of a form, or the zero Field if the form has none.
func fieldOf(form Option, name string) Field {
	if i := slices.IndexFunc(form.Fields, func(f Field) bool { return f.Name == name }); i >= 0 {
		return form.Fields[i]
	}
	return Field{}
}

// choicesOf returns the values that a field of a form offers.
func choicesOf(form Option, name string) (values []string) {
	for _, choice := range fieldOf(form, name).Choices {
		values = append(values, choice.Value)
	}
	return values
}

// Only a kiosk of more than 10 square metres needs an opening day.
func TestFormAsksForTheInputOfABranchOnceItsConditionIsKnown(t *testing.T) {
	const notAsked FieldNeed = ""
	for input, want := range map[string]FieldNeed{
		"":          Conditional,
		"area=many": Conditional,
		"area=11":   Required,
		"area=10":   notAsked,
	} {
		w := kioskAfter(t, kiosk)
		form := w.forms(t, w.cmd("han pass "+input), at(kioskMorning))[0]
		if got := fieldOf(form, "opens_on").Need; got != want {
			t.Errorf("with %q, the opening day is %q, want %q", input, got, want)
		}
	}
}

func TestFormsOfAllActionsShareOneInputWithoutRefusingEachOthersValues(t *testing.T) {
	w := kioskAfter(t, kiosk)
	cmd := w.cmd("han any reason=x lacks=plan promised=2026-03-20 add.legal=1_working_day area=4 draft")
	cmd.Event = "" // asks for the forms of all actions
	forms := w.forms(t, cmd, at(kioskMorning))

	for _, event := range []string{"ask", "later", "pass"} {
		i := slices.IndexFunc(forms, func(form Option) bool { return form.Event == event })
		if i < 0 {
			t.Errorf("there is no form for %s", event)
		} else if refusal := forms[i].Refusal; refusal != nil {
			t.Errorf("the form of %s is refused: %v", event, refusal)
		}
	}
}

func TestFormOfARepeatedRequestOffersOnlyTheDocumentsThatWereSentOnline(t *testing.T) {
	w := kioskAfter(t, kioskAskingOnce, askForPlanAndPhoto, "applicant supplied plan photo")
	form := w.forms(t, w.cmd("han ask"), at(kioskMorning))[0]
	if got, want := choicesOf(form, procedure.NeedLacks), []string{"photo", "plan"}; !slices.Equal(got, want) {
		t.Errorf("the form offers %q, want %q", got, want)
	}
}

func TestDateWithTheMaximumTodayIsBoundedByTheDayOfItsEntry(t *testing.T) {
	w := newWorld(t, edited(t, posting, "ends_on: {type: date,", "ends_on: {type: date, min: 2026-01-01, max: today,"))
	field := fieldOf(w.forms(t, w.cmd("duc open"), inMarch("02 09:00"))[0], "ends_on")
	if field.Min != "2026-01-01" || field.Max != "2026-03-02" {
		t.Errorf("the form allows %s to %s, want 1 January to 2 March", field.Min, field.Max)
	}

	w.refused(t, "2026-03-02 09:00", "duc open ends_on=2025-12-31", casefile.CodeNeeds)
	w.refused(t, "2026-03-02 09:00", "duc open ends_on=2026-03-03", casefile.CodeNeeds)
	w.do(t, "2026-03-02 09:00", "duc open ends_on=2026-03-02")
}
