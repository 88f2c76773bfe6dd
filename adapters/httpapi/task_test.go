package httpapi_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/httpapi/internal/wire"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/view"
)

// lookup begins with a task, which a person takes over after two attempts.
const lookup = `language: 1
procedure: lookup
version: 1
title: Tra cứu | Look-up
legal: {basis: [Local rule]}
roles: {desk: Một cửa | Desk}
open: {title: Tiếp nhận | Receive, by: desk, to: search}
states:
  search:
    owner: desk
    duty: Tra cứu | Search the registry
    task: registry
    attempts: 2
    within: 24 hours
    transitions:
      found: {title: Có | Found, by: program, to: done}
      failed: {title: Lỗi | No answer, after: failure, to: by_hand}
      late: {title: Hết giờ | Timed out, after: expiry, to: by_hand}
  by_hand: {owner: desk, duty: Tự tra cứu | Search by hand, within: 1 day, transitions: {searched: {title: Xong | Done, to: done}}}
  done: {title: Xong | Done, outcome: done}
`

// lookupWard is a district that runs lookup.
const lookupWard = `language: 1
district: xa-w
calendar: vietnam
units: {mot-cua: {title: Một cửa | Desk, officers: {an: [desk]}}}
roles: {desk: mot-cua}
procedures: {lookup: {version: 1}}
`

// robot is the service that performs the task of lookup.
var robot = view.Service{Name: "robot", Procedures: []string{"lookup"}, Tasks: []string{"registry"}}

// newWorkerFixture returns a fixture in which n cases wait for robot.
func newWorkerFixture(t *testing.T, n int) *fixture {
	w := newFixture(t)
	_, err := admin.For(w.Operator()).Publish(t.Context(), source.File{Name: "lookup.yaml", Text: []byte(lookup)})
	check(t, err)
	w.load(t, lookupWard)
	w.newService(t, "xa-w", robot)
	for range n {
		_, err := w.As(view.Identity{District: "xa-w", Officer: "an"}).OpenCase(t.Context(), engine.Opening{Procedure: "lookup"})
		check(t, err)
	}
	return w
}

// lease leases up to ten tasks for a minute, as the service who.
func (w *fixture) lease(t *testing.T, who string) []view.TaskLease {
	t.Helper()
	var doc view.TaskLeases
	w.send(t, who, http.MethodPost, "/api/v1/tasks/registry/lease", `{"limit": 10, "seconds": 60}`).expect(http.StatusOK, &doc)
	return doc.Leases
}

// tourAsWorker records an example of each operation that workers use.
func tourAsWorker(t *testing.T, record func(operation, method, path, body string, a response)) {
	w := newWorkerFixture(t, 1)
	post := func(operation, path, body string) response {
		a := w.send(t, "robot", http.MethodPost, "/api/v1"+path, body)
		record(operation, http.MethodPost, path, body, a)
		return a
	}

	var doc view.TaskLeases
	check(t, json.Unmarshal(post("task-lease", "/tasks/registry/lease", `{"limit": 10, "seconds": 60}`).Body.Bytes(), &doc))
	lease := "/tasks/registry/leases/" + doc.Leases[0].ID
	post("task-extend", lease+"/extend", `{"seconds": 60}`)
	post("task-fail", lease+"/fail", `{"error": "the registry answered 500"}`)
}

func TestWorkerCompletesFailsAndRejectsLeasedTasks(t *testing.T) {
	w := newWorkerFixture(t, 3)
	leases := w.lease(t, "robot")
	if len(leases) != 3 || len(w.lease(t, "robot")) != 0 {
		t.Fatalf("leased %d of 3 tasks, or one of them twice", len(leases))
	}
	done, unreachable, rejected := leases[0], leases[1], leases[2]
	post := func(lease view.TaskLease, action, body string) response {
		return w.send(t, "robot", http.MethodPost, "/api/v1/tasks/registry/leases/"+lease.ID+"/"+action, body)
	}

	w.send(t, "robot", http.MethodPost, "/api/v1/cases/"+done.Case.ID+"/commands", `{"event": "found"}`,
		"If-Match: "+done.Case.ETag).expect(http.StatusOK)
	post(done, "extend", `{"seconds": 60}`).expect(http.StatusConflict)

	var failure view.TaskFailure
	post(unreachable, "fail", `{"error": "down", "retry_after": 90}`).expect(http.StatusUnprocessableEntity)
	post(unreachable, "fail", `{"error": "down", "kind": "unreachable", "retry_after": 90}`).expect(http.StatusOK, &failure)
	if failure.Attempts != 0 || failure.NextTry.Sub(unreachable.Expires) != 30*time.Second {
		t.Errorf("after an outage: %+v, for a lease of 60 seconds until %s", failure, unreachable.Expires)
	}
	post(unreachable, "fail", `{"error": "down"}`).expect(http.StatusConflict)

	post(rejected, "fail", `{"error": "no such plot", "kind": "rejected"}`).expect(http.StatusOK, &failure)
	var after view.CaseDetail
	a := w.send(t, "robot", http.MethodGet, "/api/v1/cases/"+rejected.Case.ID, "").expect(http.StatusOK, &after)
	if failure.NextTry != nil || after.State != "by_hand" || strings.Contains(a.Body.String(), "no such plot") {
		t.Errorf("after a rejection: %+v, and the case is %s", failure, a.Body)
	}
}

func TestLeasesAreLimitedToTokensDistrictAndProcedures(t *testing.T) {
	w := newWorkerFixture(t, 1)
	w.load(t, strings.Replace(lookupWard, "xa-w", "xa-x", 1))
	w.newService(t, "xa-x", view.Service{Name: "stranger", Procedures: robot.Procedures, Tasks: robot.Tasks})
	if leases := w.lease(t, "stranger"); len(leases) > 0 {
		t.Fatalf("another district's worker leased %s", leases[0].Case.Number)
	}

	lease := w.lease(t, "robot")[0]
	var problem wire.Problem
	w.send(t, "stranger", http.MethodPost, "/api/v1/tasks/registry/leases/"+lease.ID+"/fail", `{"error": "x"}`).
		expect(http.StatusNotFound, &problem)
	w.send(t, "robot", http.MethodPost, "/api/v1/tasks/payment/lease", `{"seconds": 60}`).expect(http.StatusForbidden)
}

func TestListReturnsTotalOnRequest(t *testing.T) {
	w := newWorkerFixture(t, 3)
	var plain, counted view.Cases
	w.send(t, "robot", http.MethodGet, "/api/v1/cases?task=registry&limit=1", "").expect(http.StatusOK, &plain)
	w.send(t, "robot", http.MethodGet, "/api/v1/cases?task=registry&limit=1&total=true", "").expect(http.StatusOK, &counted)
	if plain.Total != nil || counted.Total == nil || *counted.Total != 3 || len(counted.Cases) != 1 {
		t.Errorf("the totals are %v and %v, want none and 3", plain.Total, counted.Total)
	}
}
