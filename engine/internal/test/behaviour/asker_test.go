package behaviour

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/domain/casefile"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// askingLicence asks for an opinion on safety, either when an officer makes a transition, or automatically a day after
// the case was queued.
const askingLicence = `language: 1
procedure: licence
version: 1
title: Giấy phép | Licence
legal: {basis: [Luật]}
roles: {desk: Một cửa | Desk, safety: An toàn | Safety}
data: {about: {type: string, personal: true, title: Về ai | About whom}}
documents: {plan: Bản vẽ | Plan}
open: {title: Nộp | Submit, by: [desk], needs: [about, plan], to: check}
states:
  check:
    owner: desk
    duty: Kiểm tra | Check
    within: 20 working days
    transitions:
      consult: {title: Hỏi | Consult, to: wait}
      queue: {title: Xếp hàng | Queue, to: queued}
      grant: {title: Cấp | Grant, to: granted}
  queued:
    owner: desk
    duty: Chờ | Wait
    within: 1 working day
    transitions:
      send: {title: Gửi | Send, after: expiry, to: wait}
  wait:
    owner: desk
    duty: Chờ ý kiến | Await the opinion
    waits_for: child
    within: 20 working days
    opens:
      safety: {at: safety, within: 2 working days, silence: agrees, with: {about: about, question: plan}}
    transitions:
      answered: {title: Đã có ý kiến | Answered, after: all children, to: check}
  granted: {title: Đã cấp | Granted, outcome: done}
`

// askingWard has officers who both ask and answer. On Monday, Em stands in for Binh and An for Dung.
const askingWard = `language: 1
district: ward
calendar: vietnam
units:
  desk: {title: Một cửa | Desk, head: an, officers: {an: [desk], binh: [desk], chi: [desk]}}
  safety: {title: An toàn | Safety, head: an, officers: {an: [safety], binh: [safety], chi: [safety], dung: [safety], em: [clerk]}}
leave:
  - {officer: binh, from: "2026-03-02", to: "2026-03-02", substitute: em}
  - {officer: dung, from: "2026-03-02", to: "2026-03-02", substitute: an}
roles: {desk: [desk], safety: [safety]}
procedures: {licence: {version: 1}}
`

// askedBrigade is a district that runs no procedure and binds none of the ward's roles. Its officer An is a different
// person from the ward's An.
const askedBrigade = `language: 1
district: brigade
calendar: vietnam
units:
  prevention: {title: Phòng cháy | Prevention, head: hoa, officers: {an: [officer], hoa: [head], gam: [administrator]}}
  rescue: {title: Cứu hộ | Rescue, officers: {khoa: [officer]}}
roles: {}
procedures: {}
`

// wardAskingBrigade is askingWard with the role "safety" bound to a unit of the brigade.
var wardAskingBrigade = strings.Replace(askingWard, "safety: [safety]}\n", "safety: [\"brigade:prevention\"]}\n", 1)

// asking is a city with one case of askingLicence, which Chi has opened on Monday.
type asking struct {
	*City
	parent string
}

func newAsking(t *testing.T, districts ...string) *asking {
	c := OpenCity(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar,
		Procedures: func(string) ([]byte, error) { return []byte(askingLicence), nil },
	})
	Must(t, c.Advance(t.Context(), Monday.Add(-time.Hour)))
	for _, text := range districts {
		c.Load(text)
	}
	Must(t, c.Advance(t.Context(), Monday))
	opened, err := c.InDistrict("ward").OpenCase(t.Context(), engine.Opening{Procedure: "licence", Command: engine.Command{
		Actor: "chi",
		Input: map[string]any{"about": "Lê Văn C", "plan": ScanID},
	}})
	Must(t, err)
	return &asking{c, opened.Case}
}

// do sends a command a minute after the previous one, and delivers the messages that it causes between cases.
func (a *asking) do(district, id string, cmd engine.Command) error {
	a.T.Helper()
	now, err := a.Now(a.T.Context())
	Must(a.T, err)
	a.advance(now.Add(time.Minute))
	if slices.Contains([]string{"object", "note", engine.Reopen, "forward"}, cmd.Event) {
		cmd = WithInput(cmd, engine.KeyReason, "Thiếu lối thoát")
	}
	_, err = a.InDistrict(district).Do(a.T.Context(), id, cmd)
	Must(a.T, a.RunOnce(a.T.Context()))
	return err
}

func (a *asking) advance(to time.Time) {
	a.T.Helper()
	Must(a.T, a.Advance(a.T.Context(), to))
	Must(a.T, a.RunOnce(a.T.Context()))
}

// ask makes an officer ask for the opinion, and returns the ID of the request (the child case).
func (a *asking) ask(officer string) string {
	a.T.Helper()
	Must(a.T, a.do("ward", a.parent, engine.Command{Event: "consult", Actor: officer}))
	return a.request().ID
}

// request returns the latest request as the parent shows it.
func (a *asking) request() view.Child {
	children := a.CaseOf("ward", a.parent).Children
	return children[len(children)-1]
}

func (a *asking) isWorkOf(district, officer, id string) bool {
	return slices.ContainsFunc(a.FindCases(district, view.Query{Mine: officer}), func(c view.ListedCase) bool { return c.ID == id })
}

// mustRefuse checks that a command is refused with a code.
func (a *asking) mustRefuse(code casefile.Code, district, id string, cmd engine.Command) {
	a.T.Helper()
	err := a.do(district, id, cmd)
	if refusal, ok := errors.AsType[*casefile.Refusal](err); !ok || refusal.Code != code {
		a.T.Errorf("%s by %s for %q: %v, want the refusal %s", cmd.Event, cmd.Actor, cmd.For, err, code)
	}
}

func TestOfficerWhoRequestedOpinionCannotAnswerClaimOrForwardThatRequest(t *testing.T) {
	a := newAsking(t, askingWard)
	request := a.ask("an")
	for _, cmd := range []engine.Command{
		{Event: "agree", Actor: "an"},
		{Event: "object", Actor: "an"},
		{Event: "agree", Actor: "an", For: "dung"},
		{Event: "claim", Actor: "an"},
		{Event: "forward", Actor: "an", Input: map[string]any{"unit": "desk"}},
		{Event: "assign", Actor: "an", Input: map[string]any{"officer": "an"}},
	} {
		a.mustRefuse(casefile.CodeSeparation, "ward", request, cmd)
	}
	if a.isWorkOf("ward", "an", request) || !a.isWorkOf("ward", "chi", request) {
		t.Error("the request must be the work of Chi, and not of An")
	}
	Must(t, a.do("ward", request, engine.Command{
		Event: "assign", Actor: "an",
		Input: map[string]any{"officer": "chi"},
	}))
	Must(t, a.do("ward", request, engine.Command{Event: "agree", Actor: "chi"})) // opening the parent is not asking
	a.CheckAudit()
}

func TestServiceForOfficersCanAnswerOpinionExceptAsItsAsker(t *testing.T) {
	a := newAsking(t, askingWard)
	Must(t, a.do("ward", a.parent, engine.Command{Event: "consult", Actor: "em"}))
	request := a.request().ID
	inbox := view.Service{Name: "inbox", Procedures: []string{"licence"}, ForOfficers: true}
	agree := func(officer string) error {
		return ErrOf(through(a.City, inbox, officer).Do(t.Context(), request, engine.Command{Event: "agree"}))
	}
	if err := agree("em"); RefusalCode(err) != "separation_of_duties" {
		t.Errorf("the asker answers: %v", err)
	}
	Must(t, agree("chi"))
	a.CheckAudit()
}

func TestOfficerOnWhoseBehalfOpinionWasRequestedCannotAnswerRequest(t *testing.T) {
	a := newAsking(t, askingWard)
	Must(t, a.do("ward", a.parent, engine.Command{Event: "consult", Actor: "em", For: "binh"}))
	request := a.request().ID
	if got := a.Row("ward", request).Askers; !slices.Equal(got, []string{"binh", "em"}) {
		t.Errorf("askers: %q", got)
	}
	a.mustRefuse(casefile.CodeSeparation, "ward", request, engine.Command{Event: "agree", Actor: "binh"})
	a.CheckAudit()
}

func TestDeputyOfParentCaseAssigneeCannotAnswerOpinionRequest(t *testing.T) {
	a := newAsking(t, strings.Replace(askingWard, "officer: dung", "officer: chi", 1))
	Must(t, a.do("ward", a.parent, engine.Command{Event: "claim", Actor: "binh"}))
	Must(t, a.do("ward", a.parent, engine.Command{Event: "consult", Actor: "binh"}))
	request := a.request().ID
	a.mustRefuse(casefile.CodeSeparation, "ward", request, engine.Command{Event: "agree", Actor: "em"})
	if a.isWorkOf("ward", "em", request) {
		t.Error("the request is the work of the asker's deputy")
	}
}

func TestAutomaticOpinionRequestRecordsLastActingOfficerAsRequester(t *testing.T) {
	a := newAsking(t, askingWard)
	Must(t, a.do("ward", a.parent, engine.Command{Event: "queue", Actor: "an"}))
	a.advance(Monday.AddDate(0, 0, 2))
	if got := a.Row("ward", a.request().ID).Askers; !slices.Equal(got, []string{"an"}) {
		t.Errorf("askers: %q", got)
	}
	a.CheckAudit()
}

func TestOfficerWhoRequestedOpinionCannotUndoObjectionByReopeningOrAnsweringNewRequest(t *testing.T) {
	a := newAsking(t, askingWard)
	first := a.ask("an")
	Must(t, a.do("ward", first, engine.Command{Event: "object", Actor: "dung"}))
	a.mustRefuse(casefile.CodeSeparation, "ward", first, engine.Command{Event: engine.Reopen, Actor: "an"})
	// An heads the unit but is also the asker, so nobody could confirm a colleague's request to reopen.
	a.mustRefuse(casefile.CodeNotYours, "ward", first, engine.Command{Event: engine.Reopen, Actor: "chi"})
	second := a.ask("chi")
	a.mustRefuse(casefile.CodeSeparation, "ward", second, engine.Command{Event: "agree", Actor: "an"})
	a.CheckAudit()
}

func TestOpinionRequestDoesNotLapseIfOnlyRequesterHasRoleToAnswer(t *testing.T) {
	a := newAsking(t, strings.Replace(askingWard, "binh: [safety], chi: [safety], dung: [safety]", "dung: [clerk]", 1))
	request := a.ask("an")
	a.advance(Monday.AddDate(0, 0, 7))
	if c := a.CaseOf("ward", request); c.Outcome != "" || !c.Assignee.Vacant || !a.request().Vacant {
		t.Errorf("the request must be open and vacant: %+v, %+v", c.Assignee, a.request())
	}
	a.CheckAudit()
}

func TestConsultedDistrictAnswersRequestWithoutAccessToParentCase(t *testing.T) {
	a := newAsking(t, askedBrigade, wardAskingBrigade)
	a.Load(askedBrigade + "answers: [ward]\n")
	request := a.ask("an")
	if c := a.CaseOf("brigade", request); c.Outcome != "" || c.Assignee.Unit != "prevention" || c.Assignee.Vacant || a.request().Vacant {
		t.Fatalf("with consent: %+v", c.Assignee)
	}
	for officer, want := range map[string]bool{"an": true, "hoa": true, "gam": false, "khoa": false} {
		if a.isWorkOf("brigade", officer, request) != want {
			t.Errorf("work of %s: want %t", officer, want)
		}
	}
	an := a.AsOfficer("brigade", "an")
	shown, err := an.Case(t.Context(), request)
	if err != nil || shown.Values.Text("about") != "Lê Văn C" || shown.IsParentVisible {
		t.Errorf("the request: %v, %v", shown.Values, err)
	}
	if _, err := an.InDistrict("ward").Case(t.Context(), a.parent); err == nil {
		t.Error("the brigade sees the parent")
	}
	a.mustRefuse(casefile.CodeNotYours, "brigade", request, engine.Command{Event: "agree", Actor: "khoa"})
	a.mustRefuse(casefile.CodeNotYours, "brigade", request, engine.Command{Event: "agree", Actor: "gam"})
	a.mustRefuse(casefile.CodeNeeds, "brigade", request, engine.Command{
		Event: "assign", Actor: "hoa",
		Input: map[string]any{"officer": "khoa"},
	})
	Must(t, a.do("brigade", request, engine.Command{
		Event: "assign", Actor: "hoa",
		Input: map[string]any{"officer": "an"},
	}))
	Must(t, a.do("brigade", request, engine.Command{Event: "note", Actor: "an"}))
	Must(t, ErrOf(an.Do(t.Context(), request, engine.Command{Event: "agree"})))
	Must(t, a.RunOnce(t.Context()))
	if got := a.Row("ward", a.parent).State; got != "check" {
		t.Errorf("the parent is in %s", got)
	}
	a.CheckAudit()
	a.MustBackUp(backup.Options{District: "brigade"}) // which must take the ward's procedure along
}

func TestDistrictAcceptsRequestOnlyFromAllowedSenderAndForExistingUnit(t *testing.T) {
	const inProvince = "province: delta\n"
	for name, x := range map[string]struct {
		districts []string
		isTaken   bool
	}{
		"by name":          {[]string{askedBrigade + "answers: [ward]\n", wardAskingBrigade}, true},
		"one province":     {[]string{askedBrigade + inProvince, wardAskingBrigade + inProvince}, true},
		"no consent":       {[]string{askedBrigade, wardAskingBrigade}, false},
		"another's name":   {[]string{askedBrigade + "answers: [town]\n", wardAskingBrigade}, false},
		"another province": {[]string{askedBrigade + "province: coast\n", wardAskingBrigade + inProvince}, false},
		"no such unit":     {[]string{askedBrigade + "answers: [ward]\n", Replaced(wardAskingBrigade, ":prevention", ":typo")}, false},
		"no such district": {[]string{askedBrigade, Replaced(wardAskingBrigade, "brigade:", "nowhere:")}, false},
	} {
		t.Run(name, func(t *testing.T) {
			a := newAsking(t, x.districts...)
			a.ask("an")

			// A request that was declined stays declined, even if the brigade consents later.
			a.Load(askedBrigade + "answers: [ward]\n")
			a.advance(Monday.Add(time.Hour))

			isTaken := len(a.Rows("brigade")) == 1
			request := a.Row("ward", a.parent).Children[0]
			if isTaken != x.isTaken || request.IsDeclined() == x.isTaken {
				t.Errorf("taken: %t, and the parent has %+v", isTaken, request)
			}
			a.CheckAudit()
		})
	}
}

func TestBackupSucceedsForDistrictHoldingRequestFromSameProvince(t *testing.T) {
	a := newAsking(t, askedBrigade+"province: delta\n", wardAskingBrigade+"province: delta\n")
	a.ask("an")
	a.MustBackUp(backup.Options{District: "brigade"})
}

func TestDistrictAcceptsRequestsOfWardMergedIntoAllowedSender(t *testing.T) {
	a := newAsking(t, askedBrigade+"answers: [city]\n", wardAskingBrigade)
	a.Load(strings.Replace(wardAskingBrigade, "district: ward", "district: city\ncontinues: ward", 1))
	Must(t, a.do("city", a.parent, engine.Command{Event: "consult", Actor: "an"}))
	request := a.Row("ward", a.parent).Children[0].ID

	a.advance(Monday.AddDate(0, 0, 3))
	if got := a.Row("brigade", request).State; got != "silent" {
		t.Errorf("after two working days: %s", got)
	}
	a.CheckAudit()
}

func TestUnknownDistrictInAllowedRequestSendersGivesWarning(t *testing.T) {
	a := newAsking(t, askingWard)
	loaded := a.Load(askedBrigade + "answers: [ward, wrad]\n")
	if len(loaded.Warnings) != 1 || !strings.Contains(loaded.Warnings[0], "“wrad”") {
		t.Errorf("warnings of Load = %+v, want one about “wrad”", loaded.Warnings)
	}
}
