package console

import (
	"cmp"
	"net/http"

	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/replay"
	"github.com/motcua/motcua/engine/view"
)

// auditView is the journal of a district under the eyes of an auditor.
type auditView struct {
	frameView
	Places  []view.Choice // of which they may audit any, nil for one alone
	Of      string        // the district that is audited
	Checked *checkedView
	Exports []exportView
}

// checkedView is what an audit found: all as it was decided, or the first thing that is not.
type checkedView struct {
	Entries, Cases int64
	Fingerprint    string
	Wrong          string
	Address        string // of the case that is wrong
}

// exportView is something that an auditor can take along.
type exportView struct{ As, Title, Says string }

// exportExtensions maps the formats that Config.Export writes to file name extensions.
var exportExtensions = map[string]string{"xes": ".xes.gz", "db": ".db"}

// audit checks the journals of the district again when it is asked to.
func (v *visit) audit() error {
	if err := v.authorise(access.Audit, v.audited()); err != nil {
		return err
	}
	p := auditView{frameView: v.frame(v.say("Kiểm tra", "Audit"), "/audit"), Of: v.audited()}
	all, err := v.Access.AllowedDistricts(v.ctx(), v.who, access.Audit)
	if err != nil {
		return err
	}
	for _, name := range all {
		names, err := v.Names(v.ctx(), name)
		if err != nil {
			return err
		}
		if len(all) > 1 {
			p.Places = append(p.Places, view.Choice{Value: name, Title: names.District.In(v.lang)})
		}
	}
	if v.r.URL.Query().Has("now") {
		found, err := v.AuditDistrict(v.ctx(), p.Of)
		if err != nil {
			return err
		}
		p.Checked = v.checked(&found)
	}
	if v.Export != nil {
		p.Exports = append(p.Exports, exportView{"xes", v.say("Nhật ký của địa phương", "The journal of the district"), v.say("cho công cụ khai phá quy trình (XES), không có dữ liệu cá nhân", "for tools of process mining (XES), without personal data")})
		if v.authorise(access.Audit, allDistricts) == nil {
			p.Exports = append(p.Exports, exportView{"db", v.say("Bản sao để kiểm tra", "A copy for an audit"), v.say("kiểm tra lại được ở máy khác, không cần máy chủ này; không có dữ liệu cá nhân, giấy tờ", "can be audited on another machine, without this server; without personal data and papers")})
		}
	}
	return v.show(http.StatusOK, "audit.html", p)
}

// audited is the district that the address names, else that of the reader.
func (v *visit) audited() string {
	return cmp.Or(v.r.URL.Query().Get("district"), v.who.District)
}

func (v *visit) checked(found *replay.Verdict) *checkedView {
	c := &checkedView{Entries: found.Entries, Cases: found.Cases, Fingerprint: view.ShortFingerprint(found.Fingerprint)}
	if b := found.FirstDiscrepancy; b != nil {
		c.Wrong = b.Message.In(v.lang)
		if b.Case != "" {
			c.Wrong = v.say("hồ sơ %s, mục %d: ", "case %s, entry %d: ", cmp.Or(b.Number, b.Case), b.Seq) + c.Wrong
			c.Address = "/cases/" + cmp.Or(b.Number, b.Case)
		}
	}
	return c
}

// export writes what an auditor takes along.
func (v *visit) export() error {
	as := v.r.PathValue("as")
	scope := v.audited()
	if as == "db" {
		scope = allDistricts // the database holds every district's journals
	}
	if err := v.authorise(access.Audit, scope); err != nil {
		return err
	}
	extension, ok := exportExtensions[as]
	if !ok || v.Export == nil {
		return errNoPage
	}
	v.w.Header().Set("Content-Type", "application/octet-stream")
	v.w.Header().Set("Content-Disposition", `attachment; filename="`+v.audited()+extension+`"`)
	if err := v.Export(v.ctx(), v.w, as, v.audited(), v.lang); err != nil {
		v.Log.ErrorContext(v.ctx(), "an export broke off", "as", as, "error", err)
		panic(http.ErrAbortHandler) // so that nobody takes what came for the whole
	}
	return nil
}
