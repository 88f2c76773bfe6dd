package httpapi_test

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/httpapi/internal/wire"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/notification/webhook"
	"github.com/motcua/motcua/engine/view"
)

// posts is a ward where each officer has a single role: Mai works at the desk that Lan
// heads, Nga at another; Oanh audits, Phuc administers.
const posts = `language: 1
district: xa-c
calendar: vietnam
units:
  mot-cua: {title: Một cửa | Desk, head: lan, officers: {lan: {name: Lan, roles: [desk]}, mai: {name: Mai, roles: [desk]}}}
  tiep-dan: {title: Tiếp dân | Reception, officers: {nga: {name: Nga, roles: [desk]}}}
  van-phong: {title: Văn phòng | Office, officers: {oanh: [auditor], phuc: {name: Phúc, roles: [administrator]}, quy: [signer]}}
roles: {desk: [mot-cua, tiep-dan], signer: [van-phong]}
procedures: {extract: {version: 1}}
`

// sampleRequests has a request for each operation. Those that would change something are
// invalid in a way that is detected only after the right has been checked.
var sampleRequests = map[string]struct{ method, path, body string }{
	"district-list":       {http.MethodGet, "/districts", ""},
	"district-show":       {http.MethodGet, "/districts/{district}", ""},
	"district-history":    {http.MethodGet, "/districts/{district}/history", ""},
	"district-load":       {http.MethodPut, "/districts/{district}", "language: 2"},
	"district-export":     {http.MethodGet, "/districts/{district}/file", ""},
	"district-cancel":     {http.MethodDelete, "/districts/{district}/plans/{plan}", ""},
	"district-erase":      {http.MethodDelete, "/districts/{district}/names/{officer}", ""},
	"district-calendar":   {http.MethodGet, "/districts/{district}/calendar", ""},
	"procedure-list":      {http.MethodGet, "/procedures", ""},
	"procedure-show":      {http.MethodGet, "/procedures/extract", ""},
	"procedure-lint":      {http.MethodPost, "/procedures/lint", extract},
	"procedure-adopt":     {http.MethodPost, "/adoptions", `{"procedure": "extract", "districts": ["{district}"], "dry_run": true}`},
	"case-list":           {http.MethodGet, "/cases?district={district}", ""},
	"case-open":           {http.MethodPost, "/cases", `{"procedure": "extract", "district": "{district}", "input": {"copies": "two"}}`},
	"case-form":           {http.MethodPost, "/cases/options", `{"procedure": "extract", "district": "{district}"}`},
	"case-show":           {http.MethodGet, "/cases/{case}", ""},
	"case-options":        {http.MethodPost, "/cases/{case}/options", `{}`},
	"case-do":             {http.MethodPost, "/cases/{case}/commands", `{"event": "sign"}`},
	"case-reassign":       {http.MethodPost, "/cases/reassign", `{"district": "{district}", "from": "{officer}", "to": "{officer}"}`},
	"case-migrate":        {http.MethodPost, "/cases/migrate", `{"district": "{district}", "procedure": "extract", "from": 1, "to": 1, "reason": "so"}`},
	"case-due":            {http.MethodGet, "/cases/{case}/due", ""},
	"case-values":         {http.MethodGet, "/cases/{case}/values", ""},
	"case-receipt":        {http.MethodGet, "/cases/{case}/receipt", ""},
	"task-lease":          {http.MethodPost, "/tasks/search/lease", `{"seconds": 60}`},
	"task-extend":         {http.MethodPost, "/tasks/search/leases/{case}_1/extend", `{"seconds": 60}`},
	"task-fail":           {http.MethodPost, "/tasks/search/leases/{case}_1/fail", `{"error": "down"}`},
	"attachment-upload":   {http.MethodPost, "/attachments", "%PDF-1.7 a scan"},
	"document-get":        {http.MethodGet, "/cases/{case}/documents/declaration", ""},
	"mine":                {http.MethodGet, "/mine?district={district}&as={officer}", ""},
	"find":                {http.MethodGet, "/find?district={district}&text=minh", ""},
	"work-log":            {http.MethodGet, "/work-log?district={district}&as={officer}", ""},
	"procedure-publish":   {http.MethodPost, "/procedures", "language: 2"},
	"feed":                {http.MethodGet, "/feed?district={district}", ""},
	"overview":            {http.MethodGet, "/overview?district={district}", ""},
	"report":              {http.MethodGet, "/reports/{district}", ""},
	"report-procedure":    {http.MethodGet, "/reports/{district}/procedures/extract", ""},
	"audit-request":       {http.MethodPost, "/districts/{district}/audits", ""},
	"audit-latest":        {http.MethodGet, "/districts/{district}/audits/latest", ""},
	"case-audit":          {http.MethodGet, "/cases/{case}/audit", ""},
	"checkpoint-list":     {http.MethodGet, "/checkpoints", ""},
	"district-checkpoint": {http.MethodGet, "/districts/xa-c/checkpoint", ""},
	"coverage":            {http.MethodGet, "/coverage", ""},
	"notifications-show":  {http.MethodGet, "/notifications", ""},
	"notifications-set":   {http.MethodPut, "/notifications", `{"topics": [], "phone": "none"}`},
	"webhook-list":        {http.MethodGet, "/webhooks?district={district}", ""},
	"webhook-add":         {http.MethodPost, "/webhooks", `{"url": "none", "district": "{district}"}`},
	"webhook-change":      {http.MethodPost, "/webhooks/{webhook}/change", `{"url": "none", "district": "{district}"}`},
	"webhook-remove":      {http.MethodDelete, "/webhooks/{webhook}?district={district}", ""},
	"webhook-retry":       {http.MethodPost, "/webhooks/{webhook}/retry?district={district}", ""},
	"token-list":          {http.MethodGet, "/tokens?district={district}", ""},
	"token-new":           {http.MethodPost, "/tokens", `{"days": 1}`},
	"approval-show":       {http.MethodGet, "/approval?district={district}", ""},
	"approval-give":       {http.MethodPost, "/approval?district={district}", `{"base": "none"}`},
	"token-revoke":        {http.MethodDelete, "/tokens/{token}?district={district}", ""},
	"password-change":     {http.MethodPut, "/password", `{"current_password": "wrong", "new_password": "wrong"}`},
	"invitation-new":      {http.MethodPost, "/invitations", `{"officer": "{officer}", "district": "{district}"}`},

	"applicant-districts": {http.MethodGet, "/applicant/districts", ""},
	"applicant-offers":    {http.MethodGet, "/applicant/districts/{district}/offers", ""},
	"applicant-offer":     {http.MethodGet, "/applicant/districts/{district}/offers/stall", ""},
	"applicant-upload":    {http.MethodPost, "/applicant/uploads", "%PDF-1.7 a scan"},
	"applicant-apply":     {http.MethodPost, "/applicant/cases", `{"district": "xa-p", "procedure": "stall"}`},
	"applicant-cases":     {http.MethodGet, "/applicant/cases", ""},
	"applicant-case":      {http.MethodGet, "/applicant/cases/{case}", ""},
	"applicant-do":        {http.MethodPost, "/applicant/cases/{case}/actions/1", `{}`},
	"applicant-paper":     {http.MethodGet, "/applicant/cases/{case}/papers/1", ""},
}

// subject is the target of a request.
type subject struct{ district, officer, id, token string }

// Every officer calls every route for their own data, a colleague's and another
// district's. It is also called anonymously and with expired and revoked tokens. The
// table of rights predicts each status.
func TestEveryRouteEnforcesPermissionTable(t *testing.T) {
	stopped := make(chan struct{})
	close(stopped) // so that feeds end at once
	w := newFixture(t, stopped)
	w.load(t, posts)
	token := func(officer string, lifetime time.Duration) (secret, id string) {
		made := w.newToken(t, "xa-c", officer, lifetime)
		return made.Secret, made.ID
	}
	open := func(district, officer, unit string) string {
		client := w.As(view.Identity{District: district, Officer: officer})
		attachment, err := client.Upload(t.Context(), strings.NewReader("%PDF-1.7 a scan"))
		check(t, err)
		a, err := client.OpenCase(t.Context(), engine.Opening{Procedure: "extract", Command: engine.Command{
			Input: map[string]any{"unit": unit, "requester": "Đỗ Minh", "copies": "2", "declaration": attachment.ID},
		}})
		check(t, err)
		return a.Case
	}
	w.tokens["expired"], _ = token("mai", time.Minute)
	check(t, w.Advance(t.Context(), monday.Add(time.Hour)))
	secret, id := token("mai", time.Hour)
	w.tokens["revoked"] = secret
	check(t, w.people.Operator(i18n.EN).RevokeToken(t.Context(), "xa-c", id))

	ours, theirs, elsewhere := open("xa-c", "mai", "mot-cua"), open("xa-c", "nga", "tiep-dan"), open("xa-b", "an", "")
	for _, who := range []string{"lan", "oanh"} { // so that each has a latest audit
		w.send(t, "", http.MethodPost, "/api/v1/districts/xa-c/audits", "", w.sessionHeader(t, "xa-c", who))
	}
	roles := map[string]func(*auth.Right) auth.Reach{
		"mai":  func(r *auth.Right) auth.Reach { return r.Officer },
		"lan":  func(r *auth.Right) auth.Reach { return r.Head },
		"oanh": func(r *auth.Right) auth.Reach { return r.Auditor },
		"phuc": func(r *auth.Right) auth.Reach { return r.Administrator },
	}
	for id, right := range httpapi.RightsOf() {
		q, there := sampleRequests[id]
		if !there {
			t.Errorf("nobody tries %s: add a request to it", id)
			continue
		}
		if isForApplicants(right) { // TestApplicantsAndStaffCannotUseEachOthersRoutes tries these
			continue
		}
		if right == "anybody" {
			if a := w.send(t, "", q.method, "/api/v1"+q.path, q.body); a.Code != http.StatusOK {
				t.Errorf("%s needs a sign-in: %d", id, a.Code)
			}
			continue
		}
		rows := auth.Rights()
		row := &rows[slices.IndexFunc(rows, func(r auth.Right) bool { return r.Operation == right })]
		try := func(who string, about subject, headers ...string) (code string) {
			fill := strings.NewReplacer(
				"{plan}", w.planIn(t, q.path, "xa-c"),
				"{webhook}", w.webhookIn(t, q.path, "xa-c"),
				"{district}", about.district,
				"{officer}", about.officer,
				"{case}", about.id,
				"{token}", about.token,
			)
			a := w.send(t, who, q.method, "/api/v1"+fill.Replace(q.path), fill.Replace(q.body), headers...)
			var p wire.Problem
			if a.Code >= 400 {
				check(t, json.Unmarshal(a.Body.Bytes(), &p))
			}
			return p.Code
		}
		for _, stranger := range []string{"", "expired", "revoked"} {
			if code := try(stranger, subject{"xa-c", "mai", ours, "1"}); code != "signed_out" {
				t.Errorf("%s by %q: %q", id, stranger, code)
			}
		}
		for who, reachOf := range roles {
			reach := func(r *auth.Right) auth.Reach {
				if reachOf(r) == auth.ReachAllDistricts { // these officers have their role in one district only
					return auth.ReachNothing
				}
				if strings.HasPrefix(id, "task-") { // only a program leases tasks
					return auth.ReachNothing
				}
				if id == "case-receipt" && who == "oanh" { // an auditor reads the case, but hands out no receipt
					return auth.ReachNothing
				}
				return reachOf(r)
			}
			expect := func(what string, allowed bool, about subject) {
				t.Helper()
				if code := try("", about, w.sessionHeader(t, "xa-c", who)); allowed == slices.Contains([]string{"denied", "not_found", "signed_out"}, code) {
					t.Errorf("%s by %s, %s: %q, allowed %v", id, who, what, code, allowed)
				}
			}
			_, id := token(who, time.Hour)
			expect("their own", reach(row) >= auth.ReachOwn, subject{"xa-c", who, ours, id})
			if strings.Contains(q.path+q.body, "{district}") || strings.Contains(q.path, "{case}") {
				expect("another district's", row.Officer == auth.ReachEverywhere, subject{"xa-b", "an", elsewhere, "1"})
			}
			if strings.Contains(q.path+q.body, "{officer}") || strings.Contains(q.path, "{case}") || strings.Contains(q.path, "{token}") {
				_, id := token("nga", time.Hour)
				expect("another's", reach(row) >= auth.ReachDistrict, subject{"xa-c", "nga", theirs, id})
			}
		}
	}
}

// planIn schedules a future change of a district's file and returns the ID of that plan. It returns "" if path has no
// {plan} placeholder.
func (w *fixture) planIn(t *testing.T, path, district string) string {
	if !strings.Contains(path, "{plan}") {
		return ""
	}
	operator := w.Operator().InDistrict(district)
	current, err := admin.For(operator).DistrictFile(t.Context())
	check(t, err)
	files := []source.File{{Text: []byte(current.File)}}
	_, err = admin.For(operator).LoadDistricts(t.Context(), files, admin.LoadOptions{On: calendar.DateOf(2027, 1, 1)})
	check(t, err)
	history, err := admin.For(operator).DistrictHistory(t.Context())
	check(t, err)
	return history.Plans[0].ID
}

// webhookIn returns the ID of a district's webhook, which it adds if necessary. It returns "" if path has no {webhook}
// placeholder.
func (w *fixture) webhookIn(t *testing.T, path, district string) string {
	if !strings.Contains(path, "{webhook}") {
		return ""
	}
	client := w.Operator().InDistrict(district)
	all, err := webhook.For(client).List(t.Context())
	if check(t, err); len(all.Webhooks) > 0 {
		return all.Webhooks[0].ID
	}
	added, err := webhook.For(client).Add(t.Context(), webhook.Endpoint{URL: "https://portal.example/motcua"})
	check(t, err)
	return added.ID
}
