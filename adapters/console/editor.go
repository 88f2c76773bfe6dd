package console

import (
	"bytes"
	"cmp"
	"compress/flate"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// editorPage is the file of a procedure that somebody writes, what the linter says of it,
// and the road that it describes. The page and its address have all of it: the server keeps
// nothing.
type editorPage struct {
	layout
	editorState
	Lines            []int // their numbers
	Faults           []faultLine
	Errors, Warnings int
	Diagram          *procedureSteps // nil while there are errors
	Notice           *banner
	CanPublish       bool // they may
	Confirming       bool // Notice asks whether they want to
	Templates        []view.Choice
	From             string // which of them was copied
}

// editorState is what a page has of a procedure that somebody writes, and hands on.
type editorState struct {
	Text  string
	Steps []string // of its trial run
}

// newEditorState is that of the page that was sent.
func (req *request) newEditorState(f engine.File) editorState {
	return editorState{string(f.Text), req.r.PostForm["step"]}
}

// faultLine is something that the linter says of a line.
type faultLine struct {
	Line, Col  int
	Code, Path string
	Message    string
	Warning    bool
}

// The largest file that the linter reads has 256 KB; a form has some words beside it.
const maxEditorBytes = 1 << 20

// placeholderName is the name that a new procedure has until somebody gives it another.
const placeholderName = "thu-tuc-moi"

// editedFile is the one that a request is about: what somebody wrote, else a copy of a
// procedure that is published, as its next version, else a skeleton.
func (req *request) editedFile() (engine.File, error) {
	if err := req.authorise(access.ProcedureLint, allDistricts); err != nil {
		return engine.File{}, err
	}
	if req.r.Method == http.MethodPost {
		req.r.Body = http.MaxBytesReader(req.w, req.r.Body, maxEditorBytes)
		err := req.parseForm()
		return newProcedureFile([]byte(req.r.PostFormValue("text"))), err
	}
	q := req.r.URL.Query()
	if q.Has(formParam) {
		var err error
		req.r.PostForm, err = unpackForm(q.Get(formParam))
		return newProcedureFile([]byte(req.r.PostFormValue("text"))), err
	}
	if q.Get("from") == "" {
		return newProcedureFile(procedures.Skeleton(placeholderName, req.lang)), nil
	}
	version, _ := strconv.Atoi(q.Get("version")) // 0 is the last
	text, err := req.ProcedureFile(req.ctx(), q.Get("from"), version)
	if err != nil {
		return engine.File{}, err
	}
	last, _, err := req.Procedure(req.ctx(), q.Get("from"), 0)
	if err != nil {
		return engine.File{}, err
	}
	return newProcedureFile(versionLine.ReplaceAll(text, fmt.Appendf(nil, "version: %d", last.Version+1))), nil
}

var versionLine = regexp.MustCompile(`(?m)^version: *\d+`)

// newProcedureFile names a file as its text does.
func newProcedureFile(text []byte) engine.File {
	text = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")) // as forms send it
	d, _, _ := source.Parse("", text)
	return engine.File{Name: cmp.Or(d.Name, placeholderName) + ".yaml", Text: text}
}

// The address of a page can have the form that led to it, under this name.
const formParam = "form"

// maxURLLength is what every browser and proxy takes.
const maxURLLength = 7000

// redirectToGet sends the browser that sent a form on to an address which has all of it, so that
// the page can be opened again and Back asks nothing. It reports false for a form that is too
// long: then the page is the answer itself.
func (req *request) redirectToGet() bool {
	if req.r.Method != http.MethodPost {
		return false
	}
	to := buildURL(req.r.URL.Path, url.Values{formParam: {packForm(req.r.PostForm)}})
	if len(to) > maxURLLength {
		return false
	}
	http.Redirect(req.w, req.r, to, http.StatusSeeOther)
	return true
}

// packForm makes a form so short that an address can bear it.
func packForm(form url.Values) string {
	var b strings.Builder
	encoder := base64.NewEncoder(base64.RawURLEncoding, &b)
	compressor, _ := flate.NewWriter(encoder, flate.BestCompression)                               // there is this level
	_ = errors.Join(json.NewEncoder(compressor).Encode(form), compressor.Close(), encoder.Close()) // a builder takes everything
	return b.String()
}

func unpackForm(s string) (form url.Values, err error) {
	decompressor := flate.NewReader(base64.NewDecoder(base64.RawURLEncoding, strings.NewReader(s)))
	if err = json.NewDecoder(io.LimitReader(decompressor, maxEditorBytes)).Decode(&form); err != nil {
		err = badRequest(err, "địa chỉ này không trọn vẹn; hãy sao chép lại cả địa chỉ", "this address is not whole; copy all of it again")
	}
	return form, err
}

func (req *request) showEditor() error {
	f, err := req.editedFile()
	if err != nil || req.redirectToGet() {
		return err
	}
	return req.renderEditor(f, nil)
}

// checkFile answers a page whose file is being written.
func (req *request) checkFile() error {
	f, err := req.editedFile()
	if err != nil {
		return err
	}
	return req.renderEditor(f, nil)
}

// renderEditor shows a file with what the linter says of it or, if there are any, other faults that
// were found.
func (req *request) renderEditor(f engine.File, notice *banner, found ...source.Fault) error {
	m, d, faults, err := req.Lint(req.ctx(), f)
	if err != nil {
		return err
	}
	if len(found) > 0 {
		faults = found
	}
	p := editorPage{layout: req.newLayout(req.say("Soạn thủ tục", "Write a procedure"), "/editor"), editorState: req.newEditorState(f), From: req.r.URL.Query().Get("from")}
	req.dropSelfLinks(&p.layout)
	for i := range strings.Count(p.Text, "\n") + 1 {
		p.Lines = append(p.Lines, i+1)
	}
	for _, fault := range faults {
		p.Faults = append(p.Faults, faultLine{fault.Line, fault.Col, fault.Code, fault.Path, sentence(fault.Text().In(req.lang)), fault.Warning})
	}
	p.Confirming = notice != nil && !notice.IsError
	p.Notice, p.CanPublish = notice, req.authorise(access.ProcedurePublish, allDistricts) == nil
	p.Errors = faults.ErrorCount()
	p.Warnings = len(faults) - p.Errors
	if m != nil {
		r := req.describeSteps(m, d)
		p.Diagram = &r
	}
	if p.Templates, err = req.publishedProcedures(); err != nil {
		return err
	}
	return req.render(http.StatusOK, "editor.html", p)
}

// dropSelfLinks takes from the frame of a page that was sent what would lose what is on it.
func (req *request) dropSelfLinks(f *layout) {
	if req.r.Method == http.MethodPost {
		f.OtherLanguageURL, f.HelpURL = "", ""
	}
}

// publishedProcedures are the procedures that can be copied.
func (req *request) publishedProcedures() (list []view.Choice, err error) {
	all, err := req.Catalogue(req.ctx())
	for i := range all {
		if i+1 == len(all) || all[i+1].Name != all[i].Name { // its last version
			list = append(list, view.Choice{Value: all[i].Name, Title: all[i].Title.In(req.lang)})
		}
	}
	slices.SortFunc(list, func(a, b view.Choice) int { return compareTitles(a.Title, b.Title) })
	return list, err
}

// placeholderFaults are the places where a file still says what a new one does. The linter lets them
// be, as a file is tried long before it is whole; no district should find them.
func placeholderFaults(f engine.File) (faults []source.Fault) {
	d, positions, _ := source.Parse(f.Name, f.Text)
	skeleton, _, _ := source.Parse("", procedures.Skeleton(placeholderName, i18n.VI))
	add := func(path string, same bool) {
		if same {
			faults = append(faults, source.Fault{File: f.Name, Line: positions.At(path).Line, Col: positions.At(path).Col, Fault: procedure.Fault{Path: path},
				Message: text("chỗ này còn như trong mẫu; hãy điền trước khi công bố", "this is still as in the template; fill it in before you publish")})
		}
	}
	add("procedure", d.Name == skeleton.Name)
	add("title", d.Title == skeleton.Title)
	add("legal.basis", slices.Equal(d.Legal.Basis, skeleton.Legal.Basis))
	for _, k := range d.Clocks {
		add("clocks."+k.Name+".basis", slices.Equal(k.Basis, skeleton.Legal.Basis))
	}
	return faults
}

// publishFile puts the file into the catalogue of all districts, once whoever wants it has
// confirmed it. None of them runs it before its own file names the version.
func (req *request) publishFile() error {
	f, err := req.editedFile()
	if err == nil {
		err = req.authorise(access.ProcedurePublish, allDistricts)
	}
	if err != nil {
		return err
	}
	m, _, _, err := req.Lint(req.ctx(), f)
	if err != nil {
		return err
	}
	if m == nil {
		return req.renderEditor(f, nil) // the linter says why
	}
	if faults := placeholderFaults(f); len(faults) > 0 {
		return req.renderEditor(f, nil, faults...)
	}
	if !req.r.PostForm.Has("sure") {
		return req.renderEditor(f, &banner{Text: req.say("Công bố “%s”, bản %d, cho mọi địa phương? Bản đã công bố không sửa, không gỡ được nữa. Mỗi nơi chỉ áp dụng khi tệp của nơi ấy nêu bản này.",
			"Publish “%s”, version %d, to every district? What is published can be neither changed nor withdrawn. A district runs it only once its own file names this version.", m.Title.In(req.lang), m.Version)})
	}
	all, err := req.PublishCatalogue(req.ctx(), f)
	var sourceErr *source.Error
	var e *engine.Error
	switch {
	case errors.As(err, &sourceErr):
		return req.renderEditor(f, nil, sourceErr.Faults...)
	case errors.Is(err, engine.ErrInvalid) && errors.As(err, &e):
		return req.renderEditor(f, &banner{IsError: true, Text: sentence(e.Message.In(req.lang))})
	case err != nil:
		return err
	}
	return req.redirect("/procedures/" + all[0].Name + "?version=" + strconv.Itoa(all[0].Version))
}

// downloadFile sends the file back, to be kept.
func (req *request) downloadFile() error {
	f, err := req.editedFile()
	if err != nil {
		return err
	}
	req.w.Header().Set("Content-Type", "application/yaml; charset=utf-8")
	req.w.Header().Set("Content-Disposition", "attachment; filename*=UTF-8''"+url.PathEscape(f.Name))
	_, _ = req.w.Write(f.Text) // who does not listen gets nothing
	return nil
}
