package httpapi_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/httpapi/internal/wire"
	"github.com/motcua/motcua/engine/view"
)

func TestCaseAPIReplaysRepeatedRequestAndRejectsCommandWithStaleETag(t *testing.T) {
	w := newFixture(t)
	var opened, again, moved view.CommandResult
	var late wire.Problem
	const opening = `{"procedure": "extract", "applicant": "Đỗ Minh 001090012345", "input": {"requester": "Đỗ Minh", "copies": "2"}}`
	a := w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases", opening, "Idempotency-Key: 1").expect(http.StatusCreated, &opened)
	if a.Header().Get("Location") != "/api/v1/cases/"+opened.ID || a.Header().Get("ETag") != `"`+opened.ETag+`"` {
		t.Errorf("header %v", a.Header())
	}
	w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases", opening, "Idempotency-Key: 1").expect(http.StatusCreated, &again)
	if again.ID != opened.ID || !again.Replayed {
		t.Errorf("sent again it made case %s, not %s", again.ID, opened.ID)
	}
	for text, finds := range map[string]int{"do+minh": 0, "0010": 0, "0001": 1} { // as a reader who may not see its values
		var found view.Cases
		if w.send(t, "xa-a/chi", http.MethodGet, "/api/v1/find?text="+text, "").expect(http.StatusOK, &found); len(found.Cases) != finds {
			t.Errorf("%s finds %d cases", text, len(found.Cases))
		}
	}
	var found view.Cases
	w.send(t, "xa-a/an", http.MethodGet, "/api/v1/find?text=do+minh", "").expect(http.StatusOK, &found)
	if len(found.Cases) != 1 || found.Cases[0].Applicant != "Đỗ Minh" {
		t.Errorf("whoever has the case finds %+v", found.Cases)
	}
	for _, query := range []string{"procedure=nope", "state=nope", "unit=nope", "officer=nope", "open=true&ended=true"} {
		w.send(t, "xa-a/an", http.MethodGet, "/api/v1/cases?"+query, "").expect(http.StatusUnprocessableEntity, &late)
		if name, _, _ := strings.Cut(query, "="); name != "open" && late.Place != "query."+name {
			t.Errorf("%s is wrong in %q: %s", query, late.Place, late.Detail)
		}
	}
	w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases", strings.Replace(opening, `"2"`, `"3"`, 1), "Idempotency-Key: 1").expect(http.StatusConflict, &late)
	if late.Detail != "this command id was already used for a different command; use a new id for a new command" {
		t.Errorf("a key that comes again with other content: %+v", late)
	}
	w.send(t, "", http.MethodGet, "/api/v1/procedures/extract?version=9", "", "Authorization: bearer "+w.tokens["xa-a/an"]).
		expect(http.StatusNotFound, &late)
	if !strings.Contains(late.Detail, "no version 9") {
		t.Errorf("an unknown version: %+v", late)
	}
	at := "/api/v1/cases/" + opened.Number
	w.send(t, "xa-a/an", http.MethodPost, at+"/commands", `{"event": "submit"}`, "If-Match: "+a.Header().Get("ETag")).expect(http.StatusOK, &moved)
	if moved.State != "sign" {
		t.Errorf("state %s", moved.State)
	}
	w.send(t, "xa-a/binh", http.MethodPost, at+"/commands", `{"event": "submit"}`, "If-Match: "+a.Header().Get("ETag")).
		expect(http.StatusPreconditionFailed, &late)
	if late.Code != "stale" || len(late.Since) != 1 || late.Since[0].Event != "submit" {
		t.Errorf("whoever comes late learns %+v", late)
	}
	w.send(t, "xa-b/an", http.MethodPost, at+"/commands", `{"event": "sign"}`).expect(http.StatusNotFound) // their id names someone else here
	w.send(t, "xa-a/an", http.MethodPost, at+"/commands", `{"event": "sign"}`).expect(http.StatusForbidden, &late)
	w.send(t, "xa-a/chi", http.MethodPost, at+"/commands", `{"event": "sign"}`).expect(http.StatusOK, &moved)
	if moved.Outcome != "done" {
		t.Errorf("it ended as %s", moved.Outcome)
	}
	text := w.send(t, "xa-a/an", http.MethodGet, at, "", "Accept: text/plain").expect(http.StatusOK)
	if !strings.Contains(text.Body.String(), "Ended: ") || text.Header().Get("Content-Type") != "text/plain; charset=utf-8" {
		t.Errorf("in words it is %s %s", text.Header(), text.Body)
	}
}

// The second request has 50,000 unknown keys, which must not produce a huge response.
func TestMalformedInputIsReportedWithItsLocation(t *testing.T) {
	w := newFixture(t)
	many := strings.Builder{}
	for i := range 50_000 {
		fmt.Fprintf(&many, `"v%d": 1, `, i)
	}
	for _, bad := range []struct{ method, path, body, place string }{
		{http.MethodGet, "/cases?limit=1&limit=2", "", "query.limit"},
		{http.MethodPost, "/cases", `{"input": {` + many.String() + `"v": 1}, "procedure": "extract"}`, "body.input"},
	} {
		var p wire.Problem
		a := w.send(t, "xa-a/chi", bad.method, "/api/v1"+bad.path, bad.body).expect(http.StatusUnprocessableEntity, &p)
		if p.Place != bad.place || a.Body.Len() > 100_000 {
			t.Errorf("%s %.100s: %d bytes: it is in %q, %s", bad.path, bad.body, a.Body.Len(), p.Place, p.Detail)
		}
	}
}

func TestProcedureIsRepealedOnlyByRequestThatSaysSo(t *testing.T) {
	w := newFixture(t)
	adopt := func(fields string) response {
		return w.send(t, "xa-a/chi", http.MethodPost, "/api/v1/adoptions", `{"procedure": "extract", `+fields+`}`)
	}
	for fields, place := range map[string]string{
		`"withdraw": true`:                 "body.version",
		`"repeal": true, "version": 1`:     "body.repeal",
		`"repeal": true, "withdraw": true`: "body.repeal",
	} {
		var problem wire.Problem
		adopt(fields).expect(http.StatusUnprocessableEntity, &problem)
		if problem.Place != place {
			t.Errorf("%s is refused at %q, want %q: %s", fields, problem.Place, place, problem.Detail)
		}
	}
	adopt(`"withdraw": true, "version": 1, "dry_run": true`).expect(http.StatusOK)
	w.open(t) // the procedure is still in force

	adopt(`"repeal": true`).expect(http.StatusOK)
	const application = `{"procedure": "extract", "input": {"requester": "Lê Hà", "copies": 1}}`
	w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases", application).expect(http.StatusNotFound)
}

// An error hides what it quotes from an uploaded file, because that may be personal data. A top-level key is not.
func TestFileErrorNamesTopLevelKeyButHidesOfficer(t *testing.T) {
	w := newFixture(t)
	errorAbout := func(from, to string) string {
		file := strings.Replace(ward("xa-b", "Trần An"), from, to, 1)
		answer := w.send(t, "xa-a/chi", http.MethodPut, "/api/v1/districts/xa-b", file)
		answer.expect(http.StatusUnprocessableEntity)
		return answer.Body.String()
	}

	if got := errorAbout("calendar: vietnam\n", ""); !strings.Contains(got, `"calendar `) {
		t.Errorf("the error about a missing calendar does not begin with that key: %s", got)
	}
	got := errorAbout("binh: {name: Lê Thị Bình, roles: [desk]}", "binh: {email: binh.le, roles: [desk]}")
	if !strings.Contains(got, "C04") || strings.Contains(got, "binh") {
		t.Errorf("want the error C04 about Bình's e-mail address, without the address or her id: %s", got)
	}
}

// A ward that lists another under "continues" takes over all its cases, so the change needs the other ward's
// administrator.
func TestTakingOverAnotherWardsCasesIsForbiddenWithoutBeingItsAdministrator(t *testing.T) {
	w := newFixture(t)
	for _, path := range []string{"/api/v1/districts/xa-b", "/api/v1/districts/xa-b?on=2027-01-01"} {
		file := ward("xa-b", "An")
		w.send(t, "xa-b/chi", http.MethodPut, path, file, "Content-Type", "application/yaml").expect(http.StatusOK)
		w.send(t, "xa-b/chi", http.MethodPut, path, file+"continues: [xa-a]\n", "Content-Type", "application/yaml").expect(http.StatusForbidden)
	}
}

func TestOptionsEndpointReportsFieldErasureAsPossibleExactlyWhenEraseCommandSucceeds(t *testing.T) {
	w := newFixture(t)
	a := w.open(t)
	const erase = `{"event": "erase", "input": {"field": "applicant", "reason": "asked for"}}`
	for _, possible := range []bool{true, false} {
		var said view.Options
		w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases/"+a.Number+"/options", erase).expect(http.StatusOK, &said)
		done := w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases/"+a.Number+"/commands", erase)
		if said.Options[0].Possible != possible || (done.Code == http.StatusOK) != possible {
			t.Errorf("possible: %v, but %+v and then %d", possible, said.Options, done.Code)
		}
	}
}

func TestAdministratorOfTwoWardsCanUpdateSecondWardsConfigAndIsNamedInItsHistory(t *testing.T) {
	w := newFixture(t)
	file := strings.Replace(ward("xa-b", "An"), "head: an", "head: binh", 1)
	w.send(t, "xa-a/chi", http.MethodPut, "/api/v1/districts/xa-b", file, "Content-Type", "application/yaml").expect(http.StatusOK)
	told := w.send(t, "xa-b/an", http.MethodGet, "/api/v1/districts/xa-b/history", "").expect(http.StatusOK)
	if !strings.Contains(told.Body.String(), "xa-a:chi") {
		t.Errorf("the register does not say who it was: %s", told.Body)
	}
}

// The next version renames a step, and makes a field searchable.
func TestMigrateEndpointMovesCaseToRenamedStateAndIndexesNewlySearchableField(t *testing.T) {
	w := newFixture(t)
	opened, administrator := w.open(t), w.sessionHeader(t, "xa-a", "chi")
	next := strings.NewReplacer("version: 1", "version: 2", "examine", "check", "type: integer", "type: integer, search: true")
	w.send(t, "", http.MethodPost, "/api/v1/procedures", next.Replace(extract), administrator).expect(http.StatusOK)
	w.load(t, next.Replace(ward("xa-a", "Nguyễn An")))
	migrate := func(states string) response {
		return w.send(t, "", http.MethodPost, "/api/v1/cases/migrate",
			`{"procedure": "extract", "from": 1, "to": 2, "reason": "renamed", "apply": true, "states": `+states+`}`, administrator)
	}
	migrate(`{"examine": "nowhere"}`).expect(http.StatusUnprocessableEntity)
	var migration view.Migration
	migrate(`{"examine": "check"}, "received_from": "April"`).expect(http.StatusUnprocessableEntity)
	migrate(`{"examine": "check"}, "received_from": "2100-01-01"`).expect(http.StatusOK, &migration)
	if migration.Migrated != 0 {
		t.Errorf("a case that was received before received_from was migrated: %+v", migration)
	}
	if migrate(`{"examine": "check"}`).expect(http.StatusOK, &migration); migration.Migrated != 1 {
		t.Errorf("the migration is %+v", migration)
	}

	for query, isFound := range map[string]bool{"value=copies=2&state=check": true, "value=copies=20": false} {
		var list view.Cases
		w.send(t, "xa-a/an", http.MethodGet, "/api/v1/cases?"+query, "").expect(http.StatusOK, &list)
		if len(list.Cases) > 0 != isFound || isFound && list.Cases[0].ID != opened.Case.ID {
			t.Errorf("%s finds %+v", query, list.Cases)
		}
	}
	for _, query := range []string{"value=copies", "value=copies=1&value=copies=2", "value=copies=2&value=requester=x", "state=check&state=sign"} {
		w.send(t, "xa-a/an", http.MethodGet, "/api/v1/cases?"+query, "").expect(http.StatusUnprocessableEntity)
	}
}
