package behaviour

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

func TestAChildsEventsNameItsParent(t *testing.T) {
	ctx, c := t.Context(), VirtualCity(t)
	var delivered []view.Event
	Must(t, c.On(ctx, "all", func(_ context.Context, e view.Event) error { delivered = append(delivered, e); return nil }))
	opening := PermitOpening("")
	opening.Key = "P-1"
	parent, err := c.OpenCase(ctx, opening)
	Must(t, err)
	c.MustDo(parent.Case, "consult", "an", Monday.Add(time.Hour))
	Must(t, c.RunOnce(ctx))
	fed, err := c.InDistrict("police").Feed(ctx, view.FeedID{}, 100)
	Must(t, err)
	for _, events := range [][]view.Event{delivered, fed} {
		if !slices.ContainsFunc(events, func(e view.Event) bool { return e.Case != parent.Case }) {
			t.Error("the child has no event")
		}
		for _, e := range events {
			if isChild := e.Case != parent.Case; (e.Parent == parent.Case) != isChild || (e.ParentKey == "P-1") != isChild {
				t.Errorf("an event of %s has the parent %q with the key %q", e.Number, e.Parent, e.ParentKey)
			}
		}
	}
}

func TestRequestShowsApplicationsKeyOnlyToThoseWhoMaySeeTheApplication(t *testing.T) {
	ctx, c := t.Context(), VirtualCity(t)
	opening := PermitOpening("")
	opening.Key = "PP-4410"
	parent, err := c.OpenCase(ctx, opening)
	Must(t, err)
	c.MustDo(parent.Case, "consult", "an", Monday.Add(time.Hour))
	Must(t, c.RunOnce(ctx))

	for reader, test := range map[string]struct {
		client *engine.Client
		want   string
	}{
		"the operator":                   {c.Operator().InDistrict("police"), "PP-4410"},
		"an officer of another district": {c.AsOfficer("police", "dung"), ""},
	} {
		list, err := test.client.Cases(ctx, view.Query{Unit: "hq"})
		Must(t, err)
		if len(list.Cases) != 1 {
			t.Fatalf("%s lists %d requests, want 1", reader, len(list.Cases))
		}
		request, err := test.client.Case(ctx, list.Cases[0].ID)
		Must(t, err)
		if row := list.Cases[0]; row.ParentKey != test.want || request.ParentKey != test.want {
			t.Errorf("%s sees the key %q in the list and %q on the request, want %q",
				reader, row.ParentKey, request.ParentKey, test.want)
		}
	}
}

// A request shows the key of its parent's application. That reveals nothing of a confidential case only because such a
// case can neither have a key nor inherit one.
func TestConfidentialCaseCannotTakeOverKeyOfVoidedCase(t *testing.T) {
	ctx, c := t.Context(), CityRunning(t, Replaced(ConfidentialPermit, "\nconfidential: true", ""))
	opening := PermitOpening("")
	opening.Key = "PP-4410"
	voided, err := c.OpenCase(ctx, opening)
	Must(t, err)
	Must(t, ErrOf(c.Do(ctx, voided.Case, engine.Command{Event: engine.Void, Actor: "binh", Input: anyReason})))
	Must(t, ErrOf(c.Do(ctx, voided.Case, engine.Command{Event: engine.Confirm, Actor: "an"})))
	adoptText(t, c, 2, ConfidentialPermit)

	for _, link := range []struct{ key, follows string }{{"", voided.Case}, {"", "PP-4410"}, {"PP-4410", voided.Case}} {
		opening.Key, opening.Follows, opening.At = link.key, link.follows, time.Time{}
		_, err := c.OpenCase(ctx, opening)
		if !errors.Is(err, errs.ErrInvalid) || !strings.Contains(err.Error(), "confidential") {
			t.Errorf("a replacement with %+v: got %v, want a refusal because it is confidential", link, err)
		}
	}
}

func TestReadsGoToAccessLogNotErrorLog(t *testing.T) {
	var failures, reads strings.Builder
	c := CityWith(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}),
		Log:   slog.New(slog.NewTextHandler(&failures, nil)), AccessLog: slog.New(slog.NewTextHandler(&reads, nil)),
	}, ProcedureTexts["permit"])
	Must(t, ErrOf(c.AsOfficer("ward", "an").Case(t.Context(), c.Open("").Case)))
	if failures.Len() > 0 || !strings.Contains(reads.String(), "who=ward/an") {
		t.Errorf("failures: %q; reads: %q", failures.String(), reads.String())
	}
}

func TestCancelledCallReturnsContextCanceled(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	for _, err := range []error{ErrOf(c.Case(ctx, id)), ErrOf(c.Do(ctx, id, engine.Command{Event: "pass", Actor: "an"}))} {
		if !errors.Is(err, context.Canceled) || !errors.Is(err, errs.ErrUnavailable) || !strings.HasPrefix(err.Error(), "the call was cancelled") {
			t.Errorf("the error is %v", err)
		}
	}
}

func TestRefusedCommandErrorCarriesMachineReadableCodeAndArguments(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	c.MustDo(id, "pass", "an", Monday)
	late := Monday.Add(time.Hour)
	for _, try := range []struct {
		cmd  engine.Command
		want string
	}{
		{engine.Command{Event: "sign", Actor: "an"}, "not_yours map[by:holder officer:]"},
		{engine.Command{Event: "pass", Actor: "an"}, "no_such_transition map[state:sign]"},
		{engine.Command{Event: "back", Actor: "chi"}, "needs map[problem:missing]"},
		{engine.Command{Event: "sign", Actor: "chi", Input: map[string]any{"size": "1"}}, "needs map[problem:not_accepted]"},
		{engine.Command{Event: engine.TakeBack, Actor: "an", At: late}, "final map[until:" + Monday.Add(10*time.Minute).UTC().Format(time.RFC3339) + "]"},
	} {
		refused, ok := errors.AsType[*errs.RefusedError](ErrOf(c.Do(t.Context(), id, try.cmd)))
		if !ok || fmt.Sprint(refused.Detail.Code, " ", refused.Detail.Args) != try.want {
			t.Errorf("%s: %+v, want %s", try.cmd.Event, refused.Detail, try.want)
		}
	}
	c.MustDo(id, engine.Claim, "chi", late)
	for _, try := range [][4]string{
		{"sign", "an", "holder", "chi"}, {engine.Claim, "an", "holder", "chi"}, {engine.Assign, "an", "head", ""},
		{engine.ReceivedEarlier, "chi", "receiver", ""},
	} {
		refused, ok := errors.AsType[*errs.RefusedError](ErrOf(c.Do(t.Context(), id, engine.Command{Event: try[0], Actor: try[1], At: late})))
		if !ok || refused.Detail.Args["by"] != try[2] || refused.Detail.Args["officer"] != try[3] {
			t.Errorf("%s on a claimed case: %+v", try[0], refused)
		}
	}
}

func TestRefusalOfApplicantOnlyTransitionNamesNoOfficer(t *testing.T) {
	c := CityRunning(t, strings.Replace(ProcedureTexts["permit"], "everywhere:\n", "everywhere:\n  ask: {title: Hỏi | Ask, by: applicant}\n", 1))
	id := c.Open("").Case
	c.MustDo(id, engine.Claim, "an", Monday)
	refused, ok := errors.AsType[*errs.RefusedError](ErrOf(c.Do(t.Context(), id, engine.Command{Event: "ask", Actor: "an"})))
	if !ok || fmt.Sprint(refused.Detail.Args) != "map[by:applicant officer:]" {
		t.Errorf("refusal of the applicant's move = %+v, want one that names the applicant and no officer", refused)
	}
}
