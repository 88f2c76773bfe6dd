package console

import (
	"errors"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure/source"
)

// annexPage takes the annex of a decision, and then says what became of each of its tables.
type annexPage struct {
	layout
	Notice  *banner
	Pasted  string
	Tables  int
	Drafts  []annexDraft
	LeftOut []annex.LeftOut
}

// annexDraft is a table that can be opened in the editor.
type annexDraft struct {
	annex.Draft
	File     string
	Previous int // the published version that it follows, or 0
}

func (req *request) showAnnex() error {
	if err := req.client.Can(req.ctx(), engine.OpProcedureLint, ""); err != nil {
		return err
	}
	p := annexPage{layout: req.newLayout(req.say("Nhập phụ lục", "Import an annex"), "/procedures")}
	p.Help, p.HelpURL = "", ""
	req.dropSelfLinks(&p.layout)
	status := http.StatusOK
	if req.r.Method == http.MethodPost {
		if err := req.readAnnex(&p); errors.Is(err, engine.ErrInvalid) {
			_, status = web.Classify(err)
			p.Notice = &banner{IsError: true, Text: req.explain(err)}
		} else if err != nil {
			return err
		}
	}
	if p.Tables == 1 && len(p.Drafts) == 1 {
		if to := packedURL("/editor", url.Values{"text": {p.Drafts[0].File}}); len(to) <= maxURLLength {
			return req.redirect(to)
		}
	}
	return req.render(status, "editor_annex.html", p)
}

// readAnnex adds the tables of the submitted annex to the page.
func (req *request) readAnnex(p *annexPage) error {
	name, content, err := req.submittedAnnex(p)
	if err != nil {
		return err
	}
	report, err := annex.Read(name, content, req.lang)
	if err != nil {
		return &engine.Error{Kind: engine.ErrInvalid, Message: i18n.ErrorText(err)}
	}
	catalogue, err := req.client.In(i18n.VI).Procedures(req.ctx())
	if err != nil {
		return err
	}
	for _, d := range report.Drafts(catalogue.Procedures) {
		row := annexDraft{Draft: d}
		if d.Replaces != "" {
			last, err := req.client.Procedure(req.ctx(), d.Replaces, 0)
			if err != nil {
				return err
			}
			row.Previous, d.Text = last.Version, source.NextVersion(d.Text, last.File)
		}
		// The name of a file is no legal basis. The placeholder cannot be published.
		if t := source.ReadTable(d.Text, req.lang); t != nil && slices.Equal(t.Basis, []string{name}) {
			t.Basis = placeholders().Legal.Basis
			d.Text = t.File(annex.RoleOf)
		}
		row.File = string(d.Text)
		p.Drafts = append(p.Drafts, row)
	}
	p.Tables, p.LeftOut = len(report.Procedures)+len(report.LeftOut), report.LeftOut
	if len(p.LeftOut) == 0 {
		p.Pasted = "" // there is nothing to mend in it
	}
	return nil
}

// submittedAnnex returns the uploaded file or the pasted text, which it also puts on the page. It stores nothing.
func (req *request) submittedAnnex(p *annexPage) (name string, content []byte, err error) {
	const limit = annex.MaxFile + maxTextBytes
	req.r.Body = http.MaxBytesReader(req.w, req.r.Body, limit)
	if err := req.r.ParseMultipartForm(limit); err != nil && !errors.Is(err, http.ErrNotMultipart) {
		return "", nil, badRequest(err, "phụ lục lớn hơn 32 MB, hoặc gửi lên không trọn vẹn; hãy chia thành nhiều tệp",
			"the annex is larger than 32 MB, or did not arrive whole; split it into several files")
	}
	p.Pasted = req.r.PostFormValue("pasted")
	file, header, err := req.r.FormFile("annex")
	switch isPasted := strings.TrimSpace(p.Pasted) != ""; {
	case err != nil && isPasted:
		return req.say("bảng dán vào", "pasted text"), []byte(p.Pasted), nil
	case err != nil:
		return "", nil, badRequest(nil, "hãy dán bảng hoặc chọn một tệp", "paste a table or choose a file")
	case isPasted:
		return "", nil, badRequest(nil, "có cả bảng dán vào lẫn tệp; hãy gửi từng thứ một", "there is both pasted text and a file; send one at a time")
	}
	content, err = io.ReadAll(file)
	return header.Filename, content, errors.Join(err, file.Close())
}
