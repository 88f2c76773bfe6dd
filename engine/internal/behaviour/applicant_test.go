package behaviour

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/audit"
	. "github.com/motcua/motcua/engine/internal/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

const permitWithNumber = `language: 1
procedure: permit
version: 1
title: Giấy phép | Permit
legal: {basis: [Luật]}
roles: {desk: Một cửa | Desk, boss: Lãnh đạo | Boss, police: Công an | Police}
data:
  name: {type: string, personal: true, title: Tên | Name}
  number: {type: personal_number, personal: true, title: Số | Number}
clocks: {legal: {title: Thời hạn | Limit, basis: [Luật], within: 4 working days}}
open: {title: Nộp | Submit, by: [desk], needs: [name, "number?"], issues: receipt, to: check}
states:
  check:
    owner: desk
    duty: Kiểm tra | Check
    within: 4 working days
    moves:
      sign: {title: Ký | Sign, by: [desk, boss], issues: result, to: done}
      withdraw: {title: Rút | Withdraw, to: withdrawn}
  done: {title: Đã cấp | Issued, outcome: done}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
`

// filer is what an opening of permitWithNumber says about its applicant.
type filer struct{ id, number, name string }

func (f filer) opening() engine.Opening {
	o := engine.Opening{Procedure: "permit", Applicant: f.id, Command: engine.Command{Actor: "an", Input: map[string]any{"name": f.name}}}
	if f.number != "" {
		o.Input["number"] = f.number
	}
	return o
}

func (f filer) file(c *City, at time.Time) view.CaseDetail {
	c.T.Helper()
	o := f.opening()
	o.At = at
	opened, err := c.OpenCase(c.T.Context(), o)
	Must(c.T, err)
	return c.CaseOf("ward", opened.Case)
}

func TestDuplicatesAndRefilingRecogniseTheSameApplicant(t *testing.T) {
	const tu, mo, one, other = "Hà Văn Tư", "Lý Thị Mơ", "001090012345", "001090054321"
	for _, x := range []struct {
		what            string
		first, second   filer
		isSame, follows bool
	}{
		{"the id", filer{"a", one, tu}, filer{"a", other, mo}, true, true},
		{"another id", filer{"a", one, tu}, filer{"b", one, tu}, false, false},
		{"the number", filer{"a", one, tu}, filer{"", one, mo}, true, true},
		{"another number", filer{"", one, tu}, filer{"", other, tu}, false, false},
		{"the name", filer{name: tu}, filer{name: "ha van  tu"}, true, false},
		{"the name, with the rest left out", filer{"a", one, tu}, filer{name: tu}, true, false},
		{"the beginning of the name", filer{name: tu}, filer{name: "Hà Văn"}, false, false},
		{"another name", filer{name: tu}, filer{name: mo}, false, false},
	} {
		t.Run(x.what, func(t *testing.T) {
			c := CityRunning(t, permitWithNumber)
			first := x.first.file(c, Monday) // due on Friday the 6th
			duplicates, err := c.Duplicates(t.Context(), x.second.opening())
			Must(t, err)
			c.MustDo(first.ID, "withdraw", "an", march(6, 16))
			second := x.second.file(c, march(9, 9))
			if (len(duplicates) > 0) != x.isSame {
				t.Errorf("duplicates %q", duplicates)
			}
			if p := c.Row("ward", second.ID).Predecessor; (p.Seq > 0) != x.follows {
				t.Errorf("the predecessor is %+v", p)
			}
			isFollowed := len(c.CaseOf("ward", first.ID).Followers) > 0
			if isFollowed != x.follows || second.Recognised != x.follows || second.Received.Equal(Monday) != x.follows {
				t.Errorf("followed %v, recognised %v, received %v", isFollowed, second.Recognised, second.Received)
			}
			if x.second.file(c, march(9, 10)).Recognised {
				t.Error("one withdrawal is continued twice")
			}
			c.CheckAudit()
		})
	}
}

// A case from before a merger stays in the former district's log, where a search for a common name misses it.
func TestAVoidedCaseOfACommonNameIsReplacedUnderAnotherProcedureAfterAMerger(t *testing.T) {
	c := OpenCity(t, engine.Config{
		Store:     memory.New(memory.Config{Virtual: true}),
		Calendars: procedures.Calendar,
		Procedures: func(name string) ([]byte, error) {
			name, _, _ = strings.Cut(name, "@")
			return []byte(strings.Replace(permitWithNumber, "procedure: permit", "procedure: "+name, 1)), nil
		},
	})
	ward := Replaced(Ward, "procedures:", "procedures:\n  licence: {version: 1}")
	c.Load(ward)
	Must(t, c.Advance(t.Context(), Monday))

	o := filer{name: "Hà Văn Tư"}.opening()
	for range 20 { // a search finds these first
		mustOpen(c, o)
	}
	o.ID = "ffffffff-ffff-4fff-bfff-ffffffffffff"
	mistake := mustOpen(c, o)

	c.Load(Replaced(ward, "district: ward", "district: merged\ncontinues: [ward]"))
	Must(t, c.Advance(t.Context(), march(3, 9)))
	merged := c.InDistrict("merged")
	Must(t, ErrOf(merged.Do(t.Context(), mistake, engine.Command{Event: engine.Void, Actor: "an", Input: anyReason})))

	o.ID, o.Procedure = "", "licence"
	replacement, err := merged.OpenCase(t.Context(), o)
	Must(t, err)
	if got := entryOf(replacement).Opening.Follows; got != mistake {
		t.Errorf("the replacement follows %q, want %s", got, mistake)
	}
	c.CheckAudit()
}

// The clerk tells the applicant the date that the form shows, so it must be the date on the receipt.
func TestTheFormOfAReplacementShowsTheDateThatItTakesOver(t *testing.T) {
	c := CityRunning(t, permitWithNumber)
	tu, mai := filer{name: "Hà Văn Tư"}, filer{name: "Lê Thị Mai"}
	voided := tu.file(c, march(2, 9)).ID
	Must(t, ErrOf(c.Do(t.Context(), voided, engine.Command{Event: engine.Void, Actor: "an", Input: anyReason})))
	Must(t, c.Advance(t.Context(), march(4, 9)))
	blank := engine.Opening{Procedure: "permit", Follows: voided, Command: engine.Command{Actor: "an"}}
	for name, x := range map[string]struct {
		opening engine.Opening
		due     time.Time
	}{
		"the same name":     {tu.opening(), march(6, 17)},
		"a named case":      {blank, march(6, 17)},
		"another applicant": {mai.opening(), march(10, 17)},
	} {
		form, err := c.OpeningOptions(t.Context(), x.opening)
		Must(t, err)
		if !Deref(form.ResultDue).Equal(x.due) {
			t.Errorf("%s: the form shows %v, want %v", name, form.ResultDue, x.due)
		}
	}
}

func TestAPortalShowsTheDateOfAVoidedCaseOnlyToItsApplicant(t *testing.T) {
	c := CityRunning(t, Replaced(permitWithNumber, "by: [desk], needs", "by: [desk, applicant], needs"))
	application := applicant.Application{District: "ward", Procedure: "permit", Input: map[string]any{"name": "Hà Văn Tư"}}
	Must(t, c.Advance(t.Context(), march(2, 10)))
	first, err := login(c, portal, "tu").Apply(t.Context(), application)
	Must(t, err)
	Must(t, ErrOf(c.Do(t.Context(), first.Number, engine.Command{Event: engine.Void, Actor: "an", Input: anyReason})))
	Must(t, c.Advance(t.Context(), march(4, 9)))

	// The others come first, so that they would find the voided case unreplaced.
	rival := portal
	rival.Name = "rival"
	for _, x := range []struct {
		name   string
		client *applicant.Client
		due    time.Time
	}{
		{"a namesake", login(c, portal, "namesake"), march(10, 17)},
		{"the same id at another service", login(c, rival, "tu"), march(10, 17)},
		{"its applicant", login(c, portal, "tu"), march(6, 17)},
	} {
		filed, err := x.client.Apply(t.Context(), application)
		Must(t, err)
		if !Deref(filed.Promised).Equal(x.due) {
			t.Errorf("%s is promised %v, want %v", x.name, filed.Promised, x.due)
		}
	}
}

func TestAConfidentialCaseIsNotLinkedByName(t *testing.T) {
	c := CityRunning(t, permitWithNumber+"confidential: true")
	tu := filer{name: "Hà Văn Tư"}
	c.MustDo(tu.file(c, Monday).ID, "withdraw", "an", march(6, 16))
	if p := c.Row("ward", tu.file(c, march(9, 9)).ID).Predecessor; p.Seq != 0 {
		t.Errorf("the predecessor is %+v", p)
	}
}

func TestAnApplicantDoesNotFollowTheVoidedCaseOfANamesake(t *testing.T) {
	c := CityRunning(t, Replaced(permitWithNumber, "by: [desk], needs", "by: [desk, applicant], needs"))
	tu := filer{name: "Hà Văn Tư"}
	voided := tu.file(c, Monday).ID
	Must(t, ErrOf(c.Do(t.Context(), voided, engine.Command{Event: engine.Void, Actor: "an", Input: anyReason})))
	online := filer{id: "b", name: tu.name}.opening()
	online.Actor = engine.ActorApplicant
	opened, err := c.OpenCase(t.Context(), online)
	Must(t, err)
	if follows := c.Row("ward", opened.Case).Follows; follows != "" {
		t.Errorf("the namesake's case follows %s", follows)
	}
	if follows := c.Row("ward", tu.file(c, march(3, 9)).ID).Follows; follows != voided {
		t.Errorf("the case that the desk entered again follows %q, want %s", follows, voided)
	}
}

// privateReads counts how often an engine reads the personal values of cases.
type privateReads struct {
	store.Store
	count atomic.Int64
}

func (s *privateReads) Private(ctx context.Context, district string, cases []uuid.UUID) ([][]store.PrivateValue, error) {
	s.count.Add(1)
	return s.Store.Private(ctx, district, cases)
}

// Law 9: somebody who has withdrawn many applications files the next at the same cost.
func TestAnOpeningDoesNotReadEachEarlierCaseOfItsApplicant(t *testing.T) {
	for _, who := range []filer{{id: "firm", name: "Công ty A"}, {number: "001090012345", name: "Hà Văn Tư"}} {
		reads := &privateReads{Store: CityRunning(t, permitWithNumber).Store}
		c := OpenCity(t, engine.Config{Store: reads, Calendars: procedures.Calendar})

		var costs []int64
		for range 12 {
			reads.count.Store(0)
			opened, err := c.OpenCase(t.Context(), who.opening())
			Must(t, err)
			costs = append(costs, reads.count.Load())
			c.MustDo(opened.Case, "withdraw", "an", Monday)
		}
		if costs[11] > costs[1] {
			t.Errorf("the openings of %s read personal values %v times", who.name, costs)
		}
	}
}

// numberReads records the districts in which an engine looks up a case number.
type numberReads struct {
	store.Store
	districts sync.Map
}

func (s *numberReads) CaseByNumber(ctx context.Context, district string, n store.Number) (uuid.UUID, error) {
	s.districts.Store(district, true)
	return s.Store.CaseByNumber(ctx, district, n)
}

// On Citus, each other district would cost a query on another shard.
func TestASearchForAnOwnNumberReadsNoOtherDistrict(t *testing.T) {
	reads := &numberReads{Store: CityRunning(t, permitWithNumber).Store}
	c := OpenCity(t, engine.Config{Store: reads, Calendars: procedures.Calendar})
	number := filer{name: "Hà Văn Tư"}.file(c, Monday).Number

	if found := c.FindCases("ward", view.Query{Text: number}); len(found) != 1 {
		t.Errorf("the search finds %d cases", len(found))
	}
	if _, isRead := reads.districts.Load("police"); isRead {
		t.Error("the number was looked up in the district of the police")
	}
}

// voidFiled voids a case of permitWithNumber, as the duplicate of another unless that is "".
func voidFiled(c *City, id, original string) error {
	input := map[string]any{engine.KeyReason: "A mistake", engine.KeyDuplicateOf: original}
	return ErrOf(c.Do(c.T.Context(), id, engine.Command{Event: engine.Void, Actor: "an", Input: input}))
}

func TestANameWithOtherDiacriticsReplacesNoVoidedCase(t *testing.T) {
	for name, replaces := range map[string]bool{"Lê Thị Hoà": true, "le thi hoa": true, "Lê Thị Hoa": false} {
		c := CityRunning(t, permitWithNumber)
		voided := filer{name: "Lê Thị Hòa"}.file(c, Monday).ID
		Must(t, voidFiled(c, voided, ""))

		next := filer{name: name}.file(c, march(3, 9))
		if got := c.Row("ward", next.ID).Follows == voided; got != replaces {
			t.Errorf("%s replaces the voided case: %t, want %t", name, got, replaces)
		}
	}
}

func isOverdueFinding(f view.Finding) bool { return f.Indicator == "overdue" }

// By its own receipt on Tuesday 3 March, the second case is due on Monday the 9th.
func TestANamesakesWayOutHidesNoDelayOfTheCaseItself(t *testing.T) {
	c := CityRunning(t, permitWithNumber)
	tu := filer{name: "Hà Văn Tư"}
	Must(t, voidFiled(c, tu.file(c, Monday).ID, ""))
	neglected, fresh := tu.file(c, march(3, 9)), tu.file(c, march(3, 10))
	Must(t, c.Advance(t.Context(), march(12, 9)))
	Must(t, voidFiled(c, neglected.ID, fresh.Number))

	if found := c.CaseOf("ward", neglected.ID).Findings; !slices.ContainsFunc(found, isOverdueFinding) {
		t.Errorf("the duplicate has only the findings %+v", found)
	}
}

// The first case is due on Friday 6 March.
func TestALateCaseCountsAgainIfItsReplacementIsVoidedAsADuplicate(t *testing.T) {
	c := CityRunning(t, permitWithNumber)
	tu := filer{name: "Hà Văn Tư"}
	late := tu.file(c, Monday).ID
	fresh := tu.file(c, march(9, 9))
	Must(t, voidFiled(c, late, ""))

	opening := tu.opening()
	opening.Follows = late
	replacement, err := c.OpenCase(t.Context(), opening)
	Must(t, err)
	Must(t, voidFiled(c, replacement.Case, fresh.Number))
	Must(t, c.RunOnce(t.Context()))

	missed := c.CaseIDs(view.Query{Report: view.ReportFilter{MissedIn: "2026"}})
	if !slices.Equal(missed, []string{late}) {
		t.Errorf("%v count as late, want only %s", missed, late)
	}
	c.CheckAudit()
}

// The second case is late by its own receipt too, so its finding includes the time of the voided one.
func TestALateDuplicateAndTheCaseThatItReplacedHaveOneFinding(t *testing.T) {
	c := CityRunning(t, permitWithNumber)
	tu := filer{name: "Hà Văn Tư"}
	late := tu.file(c, Monday).ID
	Must(t, c.Advance(t.Context(), march(9, 8)))
	Must(t, voidFiled(c, late, ""))

	neglected, fresh := tu.file(c, march(9, 9)), tu.file(c, march(9, 10))
	Must(t, c.Advance(t.Context(), march(18, 9)))
	Must(t, voidFiled(c, neglected.ID, fresh.Number))
	Must(t, c.RunOnce(t.Context()))

	for id, want := range map[string]bool{late: false, neglected.ID: true} {
		if found := c.CaseOf("ward", id).Findings; slices.ContainsFunc(found, isOverdueFinding) != want {
			t.Errorf("the case %s has the findings %+v", id, found)
		}
	}
	c.CheckAudit()
}

func TestANamesakeCanBeFreedOfAVoidedCasesDueDate(t *testing.T) {
	byName, byNumber := filer{name: "Hà Văn Tư"}, filer{name: "Hà Văn Tư", number: "001090012345"}
	for what, x := range map[string]struct {
		who        filer
		again      time.Time
		isReplaced bool
		isAllowed  bool
	}{
		"a namesake":          {byName, march(9, 10), true, true},
		"no true replacement": {byName, march(9, 10), false, true},
		"a day later":         {byName, march(10, 10), true, false},
		"the same person":     {byNumber, march(9, 10), true, false},
	} {
		t.Run(what, func(t *testing.T) {
			c := CityRunning(t, permitWithNumber)
			late := x.who.file(c, Monday).ID // due on Friday 6 March
			Must(t, c.Advance(t.Context(), march(9, 8)))
			Must(t, voidFiled(c, late, ""))

			mistaken, fresh := x.who.file(c, march(9, 9)), x.who.file(c, x.again)
			if x.isReplaced {
				replacement := x.who.opening()
				replacement.Follows = late
				Must(t, ErrOf(c.OpenCase(t.Context(), replacement)))
			}
			Must(t, c.RunOnce(t.Context()))
			if len(c.CaseOf("ward", mistaken.ID).Findings) == 0 {
				t.Error("the case that has taken over the delay has no finding")
			}

			if err := voidFiled(c, mistaken.ID, fresh.Number); (err == nil) != x.isAllowed {
				t.Fatalf("the void gives %v", err)
			}
			if !x.isAllowed {
				return
			}

			c.CheckAudit() // also before the summaries have caught up
			Must(t, c.RunOnce(t.Context()))
			if found := c.CaseOf("ward", mistaken.ID).Findings; len(found) > 0 {
				t.Errorf("the namesake's first case still has the findings %+v", found)
			}
			if found := c.CaseOf("ward", late).Findings; slices.ContainsFunc(found, isOverdueFinding) == x.isReplaced {
				t.Errorf("the voided case has the findings %+v", found)
			}

			if due := Deref(fresh.ResultDue); !due.Equal(march(13, 17)) {
				t.Errorf("the namesake's new case is due at %v", due)
			}
			weeks := view.WeeksUntil(fresh.Zone.DateOf(x.again), 4)
			missed, err := c.Cases(t.Context(), view.Query{Report: view.ReportFilter{MissedIn: weeks}})
			Must(t, err)
			if len(missed.Cases) != 1 || missed.Cases[0].ID == mistaken.ID {
				t.Errorf("%d cases count as late, want only the voided one or its true replacement", len(missed.Cases))
			}

			verdict, err := audit.Replay(t.Context(), c.Store, audit.Options{})
			Must(t, err)
			var lateByAudit int64
			for _, figures := range verdict.Figures {
				lateByAudit += figures.FirstPromises["late"]
			}
			if lateByAudit != 1 {
				t.Errorf("the audit counts %d late first promises, want 1", lateByAudit)
			}
			c.CheckAudit()
		})
	}
}
