package eventlog

import (
	"os"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
)

const checkedPermit = `
language: 1
procedure: permit
version: 1
title: Giấy phép | Permit
legal: {basis: [Thử]}
roles: {desk: Quầy | Desk, expert: Chuyên viên | Expert, head: Lãnh đạo | Head}
documents: {form: Đơn | Form, plan: Bản vẽ | Plan}
data:
  floors: {type: integer, title: Số tầng | Floors}
  due: {type: date, title: Hạn | Due}
clocks:
  legal: {title: Hạn | Limit, basis: [Thử], within: 10 working days, stops: [collect], paused_in: [supplement]}
open: {title: Mở | Open, by: [applicant, desk], needs: [form, floors, "due?"], to: check}
everywhere:
  suspend: {title: Tạm dừng | Suspend, by: head, except: [check, collect], needs: [reason], suspends: 20 working days}
loop_policy: {at_most: 1, refuse: Đã trả một lần | Returned once}
states:
  check:
    owner: expert
    duty: Kiểm tra | Check
    within: 2 working days
    moves:
      ask: {title: Yêu cầu bổ sung | Ask, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      pass: {title: Chuyển | Pass, needs: ["plan?"], to: sign}
      tall: {title: Nhà cao | Tall, when: data.floors > 6, to: sign}
      nudge: {title: Nhắc | Nudge, after: expiry, issues: notice}
  supplement:
    owner: desk
    duty: Chờ | Wait
    waits_for: applicant
    within: 5 working days
    moves:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, desk], to: check}
      lapse: {title: Hết hạn | Lapse, after: expiry, to: lapsed}
  sign:
    owner: head
    duty: Ký | Sign
    within: 2 working days
    moves:
      sign:
        title: Ký | Sign
        not_by: [pass, tall]
        choose:
          - {when: data.floors > 20, to: refused}
          - {to: collect}
      back: {title: Trả lại | Back, sends_back: true, to: check}
      stale: {title: Quá lâu | Stale, after: 4 working days, when: data.floors > 6, to: refused}
  collect:
    owner: desk
    duty: Trả | Hand over
    waits_for: applicant
    within: Lúc nào cũng được | Any time
    moves:
      give: {title: Trả | Give, needs: [plan], issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
  refused: {title: Từ chối | Refused, outcome: refused}
  lapsed: {title: Hết hạn | Lapsed, outcome: lapsed}
`

// compileMachine compiles a definition, ignoring warnings.
func compileMachine(t testing.TB, text string) *procedure.Machine {
	t.Helper()
	m, _, faults := source.Procedure("test.yaml", []byte(text), nil)
	if m == nil {
		t.Fatal(faults)
	}
	return m
}

// weekdays is Monday to Friday, 08:00-12:00 and 13:00-17:00, UTC+7.
func weekdays(t testing.TB) *calendar.Calendar {
	t.Helper()
	b, err := os.ReadFile("../../../procedures/calendars/weekdays.yaml")
	if err != nil {
		t.Fatal(err)
	}
	c, err := source.Calendar("weekdays.yaml", b)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// on is an instant in March 2026, of which the 2nd is a Monday, local time.
func on(day, hour int) time.Time {
	return time.Date(2026, 3, day, hour, 0, 0, 0, time.FixedZone("", 7*3600))
}

// did returns an observed event without actor or inputs.
func did(event string, at time.Time) observedEvent {
	return observedEvent{Activity: event, At: at, Events: []string{event}}
}

func (s observedEvent) as(roles ...string) observedEvent {
	s.HasRoles, s.Roles = true, roles
	return s
}

func (s observedEvent) person(name string) observedEvent {
	s.Person = name
	return s
}

func (s observedEvent) floors(n string) observedEvent {
	s.Given = append(s.Given, casefile.Input{Name: "floors", Text: n})
	return s
}

func (s observedEvent) with(document string) observedEvent {
	s.Documents = append(s.Documents, casefile.Document{Name: document, Commitment: casefile.Commitment{1}})
	return s
}

func mustChecker(t testing.TB, m *procedure.Machine, needs []string) *checker {
	t.Helper()
	k, err := newChecker(m, weekdays(t), needs)
	if err != nil {
		t.Fatal(err)
	}
	return k
}

func TestKindsOfDeviation(t *testing.T) {
	m := compileMachine(t, checkedPermit)
	state := func(name string, at time.Time) observedEvent {
		return observedEvent{Activity: name, At: at, State: name}
	}
	open := did("open", on(2, 9)).floors("3")
	tall := did("open", on(2, 9)).floors("9")
	for _, c := range []struct {
		name   string
		events []observedEvent
		needs  []string
		want   []DeviationKind // one for each event that departs, in the order of the events
		ends   string
	}{
		{"a case that fits", []observedEvent{open, did("pass", on(3, 9)), did("sign", on(4, 9)), did("give", on(5, 9))}, nil, nil, "done"},
		{"a move the state has not", []observedEvent{open, did("sign", on(3, 9)), did("give", on(4, 9))}, nil, []DeviationKind{DeviationNoSuchMove}, "done"},
		{"not opened", []observedEvent{did("pass", on(2, 9)).floors("3"), did("sign", on(3, 9))}, nil, []DeviationKind{DeviationNoSuchMove}, "collect"},
		{"opened twice", []observedEvent{open, did("pass", on(2, 10)), did("open", on(2, 11))}, nil, []DeviationKind{DeviationNoSuchMove}, "check"},
		{"after the end", []observedEvent{open, did("pass", on(2, 10)), did("sign", on(2, 11)), did("give", on(2, 12)), did("pass", on(2, 13))}, nil, []DeviationKind{DeviationClosed}, "sign"},
		{"a false condition", []observedEvent{open, did("tall", on(2, 10))}, nil, []DeviationKind{DeviationGuard}, "sign"},
		{"a true condition", []observedEvent{tall, did("tall", on(2, 10))}, nil, nil, "sign"},
		{"a fact that is not known", []observedEvent{did("open", on(2, 9)), did("tall", on(2, 10))}, nil, []DeviationKind{DeviationGuard}, "sign"},
		{"too often", []observedEvent{open, did("ask", on(2, 10)), did("supplied", on(2, 11)), did("ask", on(2, 12))}, nil, []DeviationKind{DeviationAtMost}, "supplement"},
		{"returned too often", []observedEvent{open, did("pass", on(2, 10)), did("back", on(2, 11)), did("pass", on(2, 12)), did("back", on(2, 13))}, nil, []DeviationKind{DeviationLoopPolicy}, "check"},
		{"one person, two duties", []observedEvent{open, did("pass", on(2, 10)).person("An"), did("sign", on(2, 11)).person("An")}, nil, []DeviationKind{DeviationSeparation}, "collect"},
		{"two persons", []observedEvent{open, did("pass", on(2, 10)).person("An"), did("sign", on(2, 11)).person("Bình")}, nil, nil, "collect"},
		{"persons not named", []observedEvent{open, did("pass", on(2, 10)), did("sign", on(2, 11))}, nil, nil, "collect"},
		{"another role", []observedEvent{open.as("desk"), did("pass", on(2, 10)).as("head")}, nil, []DeviationKind{DeviationNotYours}, "sign"},
		{"one of two roles", []observedEvent{open.as("head", "desk"), did("pass", on(2, 10)).as("desk", "expert")}, nil, nil, "sign"},
		{"no role of the procedure", []observedEvent{open.as()}, nil, []DeviationKind{DeviationNotYours}, "check"},
		{"the applicant", []observedEvent{open.as(procedure.ByApplicant), did("pass", on(2, 10)).as(procedure.ByApplicant)}, nil, []DeviationKind{DeviationNotYours}, "sign"},
		{"needs not asked for", []observedEvent{open, did("pass", on(2, 10)), did("sign", on(2, 11)), did("give", on(2, 12))}, []string{"form"}, []DeviationKind{DeviationNeeds}, "done"},
		{"needs shown", []observedEvent{open.with("form"), did("pass", on(2, 10)), did("sign", on(2, 11)), did("give", on(2, 12)).with("plan")}, []string{"form", "plan"}, nil, "done"},
		{"needs missing", []observedEvent{open.with("form"), did("pass", on(2, 10)), did("sign", on(2, 11)), did("give", on(2, 12))}, []string{"form", "plan"}, []DeviationKind{DeviationNeeds}, "done"},
		{"a role before a need before a guard", []observedEvent{open.with("form"), did("give", on(2, 10)).as("head")}, []string{"plan"}, []DeviationKind{DeviationNoSuchMove}, "done"},
		{"ill-typed", []observedEvent{did("open", on(2, 9)).floors("three")}, []string{"floors"}, []DeviationKind{DeviationNeeds}, "check"},
		{"a timed move missed", []observedEvent{open, did("ask", on(2, 10)), did("supplied", on(10, 9))}, nil, []DeviationKind{DeviationTimedMoveMissed}, "check"},
		{"a timed move in time", []observedEvent{open, did("ask", on(2, 10)), did("supplied", on(9, 17))}, nil, nil, "check"},
		{"the log made the timed move", []observedEvent{open, did("ask", on(2, 10)), did("lapse", on(10, 9))}, nil, nil, "lapsed"},
		{"the log made it too early", []observedEvent{open, did("ask", on(2, 10)), did("lapse", on(9, 9))}, nil, []DeviationKind{DeviationNoSuchMove}, "lapsed"},
		{"missed, and wrong too: one deviation", []observedEvent{open, did("ask", on(2, 10)), did("sign", on(10, 9))}, nil, []DeviationKind{DeviationTimedMoveMissed}, "collect"},
		{"a timed stay missed, once", []observedEvent{open, did("ask", on(5, 9)), did("supplied", on(5, 10))}, nil, []DeviationKind{DeviationTimedMoveMissed}, "check"},
		{"a timed move whose condition is false", []observedEvent{open, did("pass", on(2, 10)), did("sign", on(11, 9))}, nil, nil, "collect"},
		{"a timed move whose condition is true", []observedEvent{tall, did("tall", on(2, 10)), did("sign", on(11, 9))}, nil, []DeviationKind{DeviationTimedMoveMissed}, "collect"},
		{"suspended and resumed", []observedEvent{open, did("pass", on(2, 10)), did("suspend", on(2, 11)), did("resume", on(9, 9)), did("sign", on(10, 9))}, nil, nil, "collect"},
		{"resumed by another role", []observedEvent{open, did("pass", on(2, 10)), did("suspend", on(2, 11)), did("resume", on(9, 9)).as("desk")}, nil, []DeviationKind{DeviationNotYours}, "sign"},
		{"moved while suspended", []observedEvent{open, did("pass", on(2, 10)), did("suspend", on(2, 11)), did("sign", on(9, 9)), did("give", on(9, 10))}, nil, []DeviationKind{DeviationNoSuchMove}, "done"},
		{"not suspended", []observedEvent{open, did("pass", on(2, 10)), did("resume", on(2, 11)), did("sign", on(2, 12))}, nil, []DeviationKind{DeviationNoSuchMove}, "collect"},
		{"states", []observedEvent{state("check", on(2, 9)), state("check", on(2, 10)), state("sign", on(2, 11)), state("collect", on(2, 12)), state("done", on(2, 13))}, nil, []DeviationKind{DeviationGuard}, "done"},
		{"a state no move leads to", []observedEvent{state("check", on(2, 9)), state("collect", on(2, 10))}, nil, []DeviationKind{DeviationNoSuchMove}, "collect"},
		{"a state after the end", []observedEvent{open, did("pass", on(2, 10)), did("sign", on(2, 11)), did("give", on(2, 12)), state("check", on(2, 13))}, nil, []DeviationKind{DeviationClosed}, "check"},
		{"a state by the timed move", []observedEvent{open, did("ask", on(2, 10)), state("lapsed", on(10, 9))}, nil, nil, "lapsed"},
		{"not opened, in a later state", []observedEvent{state("sign", on(2, 9)), did("sign", on(2, 10)).floors("1")}, nil, []DeviationKind{DeviationNoSuchMove}, "collect"},
		{"either of two events", []observedEvent{open, {Activity: "move on", At: on(2, 10), Events: []string{"sign", "pass"}}, {Activity: "move on", At: on(2, 11), Events: []string{"sign", "pass"}}}, nil, nil, "collect"},
		{"another branch than the log says", []observedEvent{open, did("pass", on(2, 10)), {Activity: "no", At: on(2, 11), Events: []string{"sign"}, State: "refused"}}, nil, []DeviationKind{DeviationGuard}, "refused"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var k *checker
			// Add one event at a time, to see which of them deviates.
			var got []DeviationKind
			for n := 1; n <= len(c.events); n++ {
				k = mustChecker(t, m, c.needs)
				if err := k.CheckCase("A", c.events[:n]); err != nil {
					t.Fatal(err)
				}
				total := 0
				var last DeviationKind
				for _, d := range k.Report().Deviations {
					total += d.Count
					if d.First.Event == n {
						last = d.Kind
					}
				}
				if total > len(got)+1 {
					t.Fatalf("event %d has two deviations", n)
				}
				if total > len(got) {
					got = append(got, last)
				}
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("want, got:\n%s", diff)
			}
			if k.c.State != c.ends {
				t.Errorf("the case stands in %q, want %q", k.c.State, c.ends)
			}
			fits := 0
			if len(c.want) == 0 {
				fits = 1
			}
			if r := k.Report(); r.Fitting != fits || r.Cases != 1 || r.Events != len(c.events) {
				t.Errorf("%d cases, %d events, %d fit", r.Cases, r.Events, r.Fitting)
			}
		})
	}
}
