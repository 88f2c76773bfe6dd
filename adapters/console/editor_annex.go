package console

import (
	"cmp"
	"errors"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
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
	// CanPublish offers to publish many drafts at once. Published is how many were.
	CanPublish bool
	Published  int
	LacksBasis bool // some draft names no legal basis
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
	p := annexPage{layout: req.newLayout(req.say("Nhập phụ lục", "Import an annex"), "/procedures"), CanPublish: req.can(engine.OpProcedurePublish, "")}
	p.Help, p.HelpURL = "", ""
	req.dropSelfLinks(&p.layout)
	status := http.StatusOK
	if req.r.Method == http.MethodPost {
		submit := req.readAnnex
		if req.r.URL.Query().Has("publish") {
			submit = req.publishDrafts
		}
		if err := submit(&p); errors.Is(err, engine.ErrInvalid) {
			_, status = web.Classify(err)
			p.Notice = cmp.Or(p.Notice, &banner{IsError: true, Text: req.explain(err)})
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
	usual := catalogue.Usual()
	for _, d := range report.Drafts(catalogue.Procedures) {
		row := annexDraft{Draft: d}
		if d.Replaces != "" {
			last, err := req.client.Procedure(req.ctx(), d.Replaces, usual[d.Replaces].Version)
			if err == nil {
				d.Text, err = req.renumbered(d.Replaces, source.NextVersion(d.Text, last.File))
			}
			if err != nil {
				return err
			}
			row.Previous = last.Version
		}
		// The name of a file is no legal basis. The placeholder cannot be published.
		row.File = string(req.replaceBasis(d.Text, []string{name}, placeholders().Legal.Basis))
		p.LacksBasis = p.LacksBasis || row.File != string(d.Text)
		p.Drafts = append(p.Drafts, row)
	}
	p.Tables, p.LeftOut = len(report.Procedures)+len(report.LeftOut), report.LeftOut
	if len(p.LeftOut) == 0 {
		p.Pasted = "" // there is nothing to mend in it
	}
	return nil
}

// publishDrafts publishes the ticked drafts, all or none. Those that name no legal basis get the one that was typed.
func (req *request) publishDrafts(p *annexPage) error {
	if err := req.client.Can(req.ctx(), engine.OpProcedurePublish, ""); err != nil {
		return err
	}
	if err := req.parseUpload(); err != nil {
		return err
	}
	var files []engine.File
	var faults source.Faults
	for _, text := range req.r.PostForm["draft"] {
		f := newProcedureFile([]byte(text))
		if basis := strings.TrimSpace(req.r.PostFormValue("basis")); basis != "" {
			f.Text = req.replaceBasis(f.Text, placeholders().Legal.Basis, []string{basis})
		}
		files, faults = append(files, f), append(faults, placeholderFaults(f)...)
	}
	if len(files) == 0 {
		return badRequest(nil, "chưa đánh dấu thủ tục nào; hãy quay lại trang trước", "no procedure is ticked; go back to the list")
	}
	if len(faults) == 0 {
		_, err := admin.For(req.client).Publish(req.ctx(), files...)
		faulty, ok := errors.AsType[*source.Error](err)
		if !ok {
			if err == nil {
				p.Published = len(files)
			}
			return err
		}
		faults = faulty.Faults
	}
	p.Notice = &banner{IsError: true, Text: req.say("Chưa công bố gì. Hãy quay lại trang trước, rồi sửa hoặc bỏ đánh dấu:", "Nothing is published. Go back to the list, and mend or untick these:")}
	for _, x := range faults {
		if i := slices.IndexFunc(files, func(f engine.File) bool { return f.Name == x.File }); i >= 0 && !x.Warning {
			p.Notice.Lines = append(p.Notice.Lines, source.ReadHeading(files[i].Text).Title.In(req.lang)+": "+x.Text().In(req.lang))
		}
	}
	return engine.ErrInvalid
}

// replaceBasis returns a draft with another legal basis, if it has the old one.
func (req *request) replaceBasis(draft []byte, old, basis []string) []byte {
	t := source.ReadTable(draft, req.lang)
	if t == nil || !slices.Equal(t.Basis, old) {
		return draft
	}
	t.Basis = basis
	return t.File(annex.RoleOf)
}

// submittedAnnex returns the uploaded file or the pasted text, which it also puts on the page. It stores nothing.
func (req *request) submittedAnnex(p *annexPage) (name string, content []byte, err error) {
	if err := req.parseUpload(); err != nil {
		return "", nil, err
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
