package webui

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"time"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/view"
)

// auditPage offers the audit of a district and its exports.
type auditPage struct {
	layout
	Epochs          []string       // the breaks in the history of the audited district
	Districts       []view.Choice  // those that the user may audit
	Audited         string         // the selected district
	Job             audit.AuditJob // the latest audit; zero if there is none
	Requested       string         // the time of Job
	IsPending       bool           // Job is queued or running
	Reloads         bool           // the page reloads itself, so it has no fields to type in
	Result          *auditResult
	Findings, Units []view.Choice // of the selected district, to look for cases by
	// From and To are the period that the forms offer.
	From, To calendar.Date
	// IsAuditor adds the tools of auditors: seals, the replay of a case, samples and Exports.
	IsAuditor bool
	Exports   []exportLink
}

// auditResult is the outcome of an audit. Discrepancy describes the first mismatch, if
// any. Otherwise Verdict is what was proved, and Limit what was not.
type auditResult struct {
	Entries, Cases int64
	Verdict, Limit string
	Findings       []string
	Fingerprint    string
	Discrepancy    string
	CaseURL        string // the case with the discrepancy
}

// exportLink is a download for auditors.
type exportLink struct{ URL, Title, Description string }

// exportExtensions maps the formats that Config.Export writes to file name extensions.
var exportExtensions = map[string]string{"xes": ".xes.gz", "db": ".db"}

// requestAudit asks for an audit, and leads to its progress.
func (req *request) requestAudit() error {
	district, err := req.auditedDistrict()
	if err != nil {
		return err
	}
	if _, err := audit.For(req.client.Within(district)).Request(req.ctx()); err != nil {
		return err
	}
	return req.redirect(buildURL("/audit", url.Values{"district": {district}, "progress": {""}}))
}

// showAudit renders the audit page. With ?progress, the page reloads itself until the latest audit has ended.
func (req *request) showAudit() error {
	district, err := req.auditedDistrict()
	if err != nil {
		return err
	}
	job, err := audit.For(req.client.Within(district)).Latest(req.ctx())
	if errors.Is(err, engine.ErrNotFound) { // either the audit or the district
		err = req.client.Within(district).Can(req.ctx(), auth.OpAudit, "")
	}
	if err != nil {
		return err
	}
	p := auditPage{Audited: district, Job: job, IsPending: job.State == audit.AuditQueued || job.State == audit.AuditRunning}
	if job.Audit != nil {
		p.Result = req.newAuditResult(job.Audit)
	}
	if p.IsPending && req.r.URL.Query().Has("progress") {
		p.Reloads = true
		req.w.Header().Set("Refresh", "3")
	}
	p.layout = req.newLayout(req.say("Audit"), "/audit")
	p.From, p.To, err = req.auditedPeriod()
	if err != nil {
		return err
	}
	all, err := req.client.Within("").Districts(req.ctx())
	if err != nil {
		return err
	}
	for _, d := range all.Districts {
		if req.can(auth.OpAudit, d.District) {
			p.Districts = append(p.Districts, view.Choice{Value: d.District, Title: d.Title})
		}
		if d.District == district {
			p.Requested = view.FormatTime(job.RequestedAt, d.Zone)
			p.Findings = d.Findings
			for _, u := range d.Units {
				p.Units = append(p.Units, view.Choice{Value: u.ID, Title: u.Title})
			}
			for _, e := range d.Epochs {
				p.Epochs = append(p.Epochs, e.Message().In(req.lang))
			}
		}
	}
	if p.IsAuditor = req.can(auth.OpAuditExport, district); p.IsAuditor && req.Export != nil {
		p.Exports = req.exportLinks(district, len(p.Districts) > 1 && req.can(auth.OpAuditExport, ""))
	}
	return req.render(http.StatusOK, "audit.html", p)
}

// exportLinks returns the downloads of a district and, with isAll, the audit copy of all districts.
func (req *request) exportLinks(district string, isAll bool) []exportLink {
	query := "?" + url.Values{"district": {district}}.Encode()
	links := []exportLink{{
		"/audit/export/xes" + query, req.say("The district's journal"),
		req.say("for process mining tools (XES), without applicants' data"),
	}, {
		"/audit/export/db" + query, req.say("The district's audit copy"),
		req.say(
			"can be audited on another machine; omits applicants' data, reasons and attachments; includes officers' ids, and their names in official lists"),
	}}
	if isAll {
		links = append(links, exportLink{
			"/audit/export/db", req.say("An audit copy of all districts"), req.say("the same, in one file"),
		})
	}
	return links
}

// auditedDistrict returns the district in the URL, or else the user's ward.
func (req *request) auditedDistrict() (string, error) {
	if named := req.r.URL.Query().Get("district"); named != "" {
		return named, nil
	}
	ward, err := req.ward()
	return ward.District, err
}

func (req *request) newAuditResult(verdict *view.Audit) *auditResult {
	result := &auditResult{Entries: verdict.Entries, Cases: verdict.Cases, Fingerprint: render.ShortFingerprint(verdict.Fingerprint)}
	if verdict.FirstDiscrepancy == nil {
		proved, caveats := verdict.Assurance()
		result.Verdict = proved.In(req.lang)
		result.Limit = caveats.In(req.lang)
	}
	for _, f := range verdict.Findings {
		if f.Check != view.CheckRestore { // the page lists epochs by themselves
			result.Findings = append(result.Findings, view.Capitalise(f.Message.In(req.lang)))
		}
	}
	if b := verdict.FirstDiscrepancy; b != nil {
		result.Discrepancy = b.Text().In(req.lang)
		if b.Case != "" {
			result.CaseURL = "/cases/" + cmp.Or(b.Number, b.Case)
		}
	}
	return result
}

// export streams a download for auditors. An audit copy has all districts if the URL names none, and
// the user may have them.
func (req *request) export() error {
	format := req.r.PathValue("as")
	district, err := req.auditedDistrict()
	if err != nil {
		return err
	}
	if format == "db" && !req.r.URL.Query().Has("district") && req.can(auth.OpAuditExport, "") {
		district = ""
	}
	if err := req.client.Within(district).Can(req.ctx(), auth.OpAuditExport, ""); err != nil { // Export knows no caller
		return err
	}
	extension, ok := exportExtensions[format]
	if !ok || req.Export == nil {
		return errNoPage
	}
	web.LiftTimeLimit(req.ctx())
	_ = http.NewResponseController(req.w).SetWriteDeadline(time.Now().Add(exportTimeout)) // not every connection supports deadlines
	req.w.Header().Set("Content-Type", "application/octet-stream")
	req.w.Header().Set("Content-Disposition", `attachment; filename="`+cmp.Or(district, "motcua")+extension+`"`)
	if err := req.Export(req.ctx(), req.w, format, district, req.lang); err != nil {
		req.Log.ErrorContext(req.ctx(), "an export was interrupted", "as", format, "error", err)
		panic(http.ErrAbortHandler) // a partial download must not look complete
	}
	return nil
}

// exportTimeout limits a download for auditors, which may cover many years.
const exportTimeout = time.Hour
