package console

import (
	"cmp"
	"net/http"

	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/replay"
	"github.com/motcua/motcua/engine/view"
)

// auditPage offers the audit of a district and its exports.
type auditPage struct {
	layout
	Districts []view.Choice // those that the user may audit; nil if there is only one
	Audited   string        // the selected district
	Result    *auditResult
	Exports   []exportLink
}

// auditResult is the outcome of an audit. Discrepancy describes the first mismatch, if
// any.
type auditResult struct {
	Entries, Cases int64
	Fingerprint    string
	Discrepancy    string
	CaseURL        string // the case with the discrepancy
}

// exportLink is a download for auditors.
type exportLink struct{ Format, Title, Description string }

// exportExtensions maps the formats that Config.Export writes to file name extensions.
var exportExtensions = map[string]string{"xes": ".xes.gz", "db": ".db"}

// showAudit renders the audit page. It runs the audit only if the URL has ?now.
func (req *request) showAudit() error {
	if err := req.authorise(access.Audit, req.auditedDistrict()); err != nil {
		return err
	}
	p := auditPage{layout: req.newLayout(req.say("Kiểm tra", "Audit"), "/audit"), Audited: req.auditedDistrict()}
	all, err := req.Access.AllowedDistricts(req.ctx(), req.user, access.Audit)
	if err != nil {
		return err
	}
	for _, name := range all {
		names, err := req.Names(req.ctx(), name)
		if err != nil {
			return err
		}
		if len(all) > 1 {
			p.Districts = append(p.Districts, view.Choice{Value: name, Title: names.District.In(req.lang)})
		}
	}
	if req.r.URL.Query().Has("now") {
		verdict, err := req.AuditDistrict(req.ctx(), p.Audited)
		if err != nil {
			return err
		}
		p.Result = req.newAuditResult(&verdict)
	}
	if req.Export != nil {
		p.Exports = append(p.Exports, exportLink{
			"xes", req.say("Nhật ký của địa phương", "The district's journal"),
			req.say("cho công cụ khai phá quy trình (XES), không có dữ liệu cá nhân", "for process mining tools (XES), without personal data"),
		})
		if req.authorise(access.Audit, allDistricts) == nil {
			p.Exports = append(p.Exports, exportLink{
				"db", req.say("Bản sao để kiểm tra", "Audit copy"),
				req.say(
					"kiểm tra lại được ở máy khác, không cần máy chủ này; không có dữ liệu cá nhân, giấy tờ",
					"can be audited on another machine without this server; contains no personal data or papers"),
			})
		}
	}
	return req.render(http.StatusOK, "audit.html", p)
}

// auditedDistrict returns the district in the URL, or else the user's ward.
func (req *request) auditedDistrict() string {
	return cmp.Or(req.r.URL.Query().Get("district"), req.ward.Name)
}

func (req *request) newAuditResult(verdict *replay.Verdict) *auditResult {
	result := &auditResult{Entries: verdict.Entries, Cases: verdict.Cases, Fingerprint: view.ShortFingerprint(verdict.Fingerprint)}
	if b := verdict.FirstDiscrepancy; b != nil {
		result.Discrepancy = b.Message.In(req.lang)
		if b.Case != "" {
			result.Discrepancy = req.say("hồ sơ %s, mục %d: ", "case %s, entry %d: ", cmp.Or(b.Number, b.Case), b.Seq) + result.Discrepancy
			result.CaseURL = "/cases/" + cmp.Or(b.Number, b.Case)
		}
	}
	return result
}

// export streams a download for auditors.
func (req *request) export() error {
	format := req.r.PathValue("as")
	scope := req.auditedDistrict()
	if format == "db" {
		scope = allDistricts // the database holds every district's journals
	}
	if err := req.authorise(access.Audit, scope); err != nil {
		return err
	}
	extension, ok := exportExtensions[format]
	if !ok || req.Export == nil {
		return errNoPage
	}
	req.w.Header().Set("Content-Type", "application/octet-stream")
	req.w.Header().Set("Content-Disposition", `attachment; filename="`+req.auditedDistrict()+extension+`"`)
	if err := req.Export(req.ctx(), req.w, format, req.auditedDistrict(), req.lang); err != nil {
		req.Log.ErrorContext(req.ctx(), "an export was interrupted", "as", format, "error", err)
		panic(http.ErrAbortHandler) // a partial download must not look complete
	}
	return nil
}
