package access

import (
	"errors"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// See [ward] for who is who.

func TestWorkerReadsCaseDuringItsTaskAndThenSeesOnlyProgress(t *testing.T) {
	w := newTown(t)
	key := w.open("ward", "licence")
	otherTask, otherProcedure := worker, worker
	otherTask.Tasks, otherProcedure.Procedures = []string{"bank"}, []string{"permit"}
	wantLearnt := func(when, want string) {
		t.Helper()
		if got := w.learns(w.checker(w.service(worker, "")), key); got != want {
			t.Errorf("%s, the worker learns %q, want %q", when, got, want)
		}
		for _, other := range []view.Service{otherTask, otherProcedure} {
			if got := w.learns(w.checker(w.service(other, "")), key); got != nothing {
				t.Errorf("%s, a worker for %v of %v learns %q", when, other.Tasks, other.Procedures, got)
			}
		}
	}

	w.Act(key.Case.String(), "pass", "an")
	wantLearnt("during its task", personal)
	Must(t, w.Advance(t.Context(), Monday.AddDate(0, 0, 2)))
	wantLearnt("after its time has run out", progress)

	// Version 2 renames the task's state, and no longer has the state in which the case began.
	check := licence[strings.Index(licence, "  check:"):strings.Index(licence, "  lookup:")]
	next := strings.NewReplacer("version: 1", "version: 2", check, "", "to: check", "to: search", "lookup", "search")
	w.texts["licence"] = next.Replace(licence)
	w.Load(Replaced(ward, "licence: {version: 1}", "licence: {version: 2}"))
	migrated, err := w.Migrate(t.Context(), engine.Migration{
		Procedure: "licence", From: 1, To: 2, States: map[string]string{"lookup": "search"}, Reason: "new names",
	})
	Must(t, err)
	if migrated.Migrated != 1 {
		t.Fatalf("the case was not migrated: %+v", migrated.Reasons)
	}
	wantLearnt("after a migration", progress)
}

func TestServiceWorksInItsDistrictAndThoseMergedIntoIt(t *testing.T) {
	w := newTown(t)
	w.Load(Replaced(ward, "district: ward", "district: city\ncontinues: [ward]"))
	for _, c := range []struct {
		home, district string
		want           error
	}{
		{"city", "city", nil},
		{"city", "ward", nil},
		{"city", "province", errs.ErrDenied},
		{"ward", "ward", errs.ErrDenied}, // the service's own district no longer exists
	} {
		client := w.As(view.Identity{District: c.home, Service: &worker}).InDistrict(c.district)
		if _, err := client.Cases(t.Context(), view.Query{Task: "registry"}); !errors.Is(err, c.want) {
			t.Errorf("a service of %s lists the cases of %s: %v, want %v", c.home, c.district, err, c.want)
		}
	}
}

// Both services were granted the licence and the confidential report, but not the permit.
func TestServiceOpensOnlyCasesOfItsProceduresThatAreNotConfidential(t *testing.T) {
	w := newTown(t)
	online := w.operator()
	online.Applicant.Service = &view.Service{Name: "online", Procedures: portal.Procedures, ForApplicants: true}
	for caller, scope := range map[string]snapshot.Scope{"a clerk": w.service(portal, "lan"), "an applicant": online} {
		for name, want := range map[string]error{"licence": nil, "permit": errs.ErrDenied, "report": errs.ErrDenied} {
			if err := w.checker(scope).CheckOpening(name, name == "report"); !errors.Is(err, want) {
				t.Errorf("a portal opens a %s for %s: %v, want %v", name, caller, err, want)
			}
		}
	}
}
