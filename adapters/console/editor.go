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

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// editorPage shows a procedure file being edited, with the linter's faults and the
// diagram. The server keeps no state: everything travels in the form or the URL.
type editorPage struct {
	layout
	editorState
	Lines            []int // line numbers
	Faults           []faultLine
	Errors, Warnings int
	Diagram          *procedureSteps // nil while there are errors
	Notice           *banner
	CanPublish       bool
	Confirming       bool          // Notice asks for confirmation before publishing
	Templates        []view.Choice // the published procedures that can be copied
	From             string        // the one that was copied
}

// editorState is the state that the editor and the trial run pass to each other.
type editorState struct {
	Text  string
	Steps []string // the steps of the trial run so far
}

// newEditorState returns the state for f, with the steps of the submitted form.
func (req *request) newEditorState(f engine.File) editorState {
	return editorState{string(f.Text), req.r.PostForm["step"]}
}

// faultLine is a linter fault at a position in the file.
type faultLine struct {
	Line, Col  int
	Code, Path string
	Message    string
	Warning    bool
}

// placeholderName is the initial name of a new procedure.
const placeholderName = "thu-tuc-moi"

// editedFile returns the file being edited: the submitted
// text, or a copy of a published procedure (?from) as its next version, or a skeleton.
// It unpacks a form in the URL into req.r.PostForm.
func (req *request) editedFile() (engine.File, error) {
	if req.r.Method == http.MethodPost {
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
	version, _ := strconv.Atoi(q.Get("version")) // 0 means the latest
	copied, err := req.client.Procedure(req.ctx(), q.Get("from"), version)
	if err != nil {
		return engine.File{}, err
	}
	last, err := req.client.Procedure(req.ctx(), q.Get("from"), 0)
	if err != nil {
		return engine.File{}, err
	}
	return newProcedureFile(versionLine.ReplaceAll(copied.File, fmt.Appendf(nil, "version: %d", last.Version+1))), nil
}

var versionLine = regexp.MustCompile(`(?m)^version: *\d+`)

// newProcedureFile returns a file named after the procedure that its text declares.
func newProcedureFile(text []byte) engine.File {
	text = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")) // browsers submit CRLF
	d, _, _ := source.Parse("", text)
	return engine.File{Name: cmp.Or(d.Name, placeholderName) + ".yaml", Text: text}
}

// formParam is the query parameter that carries a packed form.
const formParam = "form"

// maxURLLength is a length that all browsers and proxies accept.
const maxURLLength = 7000

// redirectToGet redirects a POST to a URL that contains the whole form, so that the page
// can be bookmarked and Back does not ask to resubmit. It reports false, without
// responding, for other methods and for a form too long for a URL.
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

// packForm compresses a form for use in a URL.
func packForm(form url.Values) string {
	var b strings.Builder
	encoder := base64.NewEncoder(base64.RawURLEncoding, &b)
	compressor, _ := flate.NewWriter(encoder, flate.BestCompression)                               // fails only for an invalid level
	_ = errors.Join(json.NewEncoder(compressor).Encode(form), compressor.Close(), encoder.Close()) // writes to a Builder cannot fail
	return b.String()
}

func unpackForm(s string) (form url.Values, err error) {
	decompressor := flate.NewReader(base64.NewDecoder(base64.RawURLEncoding, strings.NewReader(s)))
	if err = json.NewDecoder(io.LimitReader(decompressor, maxTextBytes)).Decode(&form); err != nil {
		err = badRequest(err, "địa chỉ này không trọn vẹn; hãy sao chép lại cả địa chỉ", "this address is incomplete; copy the whole address again")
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

// checkFile renders the editor without redirecting. The script calls it while the user
// types, and a form that was withheld comes back through it.
func (req *request) checkFile() error {
	f, err := req.editedFile()
	if err != nil {
		return err
	}
	return req.renderEditor(f, nil)
}

// renderEditor renders the editor with the linter's faults or, if there are any, with
// found instead.
func (req *request) renderEditor(f engine.File, notice *banner, found ...source.Fault) error {
	doc, err := req.client.Lint(req.ctx(), f)
	if err != nil {
		return err
	}
	compiled := doc.Files[0].Compiled
	if len(found) > 0 {
		doc = view.NewLint(&source.Error{Faults: found})
	}
	p := editorPage{
		layout:      req.newLayout(req.say("Soạn thủ tục", "Write a procedure"), "/editor"),
		editorState: req.newEditorState(f), From: req.r.URL.Query().Get("from"),
	}
	req.dropSelfLinks(&p.layout)
	for i := range strings.Count(p.Text, "\n") + 1 {
		p.Lines = append(p.Lines, i+1)
	}
	for _, file := range doc.Files {
		for _, fault := range file.Faults {
			p.Faults = append(p.Faults, faultLine{fault.Line, fault.Col, fault.Code, fault.Path, sentence(fault.Text.In(req.lang)), fault.Warning})
		}
	}
	p.Confirming = notice != nil && !notice.IsError
	p.Notice, p.CanPublish = notice, req.can(engine.OpProcedurePublish, "")
	p.Errors, p.Warnings = doc.Errors, doc.Warnings
	if compiled != nil {
		p.Diagram = new(req.describeSteps(compiled))
	}
	if p.Templates, err = req.publishedProcedures(); err != nil {
		return err
	}
	status := http.StatusOK
	if req.withheld != nil {
		_, status = web.Classify(req.withheld)
		p.Notice = &banner{IsError: true, Text: req.explain(req.withheld)}
	}
	return req.render(status, "editor.html", p)
}

// dropSelfLinks removes the language and help links from a page rendered for a POST,
// because following them would lose the edits.
func (req *request) dropSelfLinks(l *layout) {
	if req.r.Method == http.MethodPost {
		l.OtherLanguageURL, l.HelpURL = "", ""
	}
}

// publishedProcedures returns the procedures that can be copied, sorted by title.
func (req *request) publishedProcedures() (list []view.Choice, err error) {
	doc, err := req.client.Procedures(req.ctx())
	for i, v := range doc.Procedures {
		if !isSuperseded(doc.Procedures, i) {
			list = append(list, view.Choice{Value: v.Procedure, Title: v.Title})
		}
	}
	slices.SortFunc(list, func(a, b view.Choice) int { return compareTitles(a.Title, b.Title) })
	return list, err
}

// placeholderFaults reports the parts of a file that still match the skeleton. The
// linter allows them, so that an unfinished file can be tried, but they must not be
// published.
func placeholderFaults(f engine.File) (faults []source.Fault) {
	d, positions, _ := source.Parse(f.Name, f.Text)
	skeleton, _, _ := source.Parse("", procedures.Skeleton(placeholderName, i18n.VI))
	add := func(path string, same bool) {
		if same {
			faults = append(faults, source.Fault{File: f.Name, Line: positions.At(path).Line, Col: positions.At(path).Col, Fault: procedure.Fault{Path: path},
				Message: text(
					"chỗ này còn như trong mẫu; hãy điền trước khi công bố", "this is still the template's placeholder; fill it in before you publish")})
		}
	}
	add("procedure", d.Name == skeleton.Name)
	add("title", d.Title == skeleton.Title)
	add("legal.basis", slices.Equal(d.Legal.Basis, skeleton.Legal.Basis))
	for _, k := range d.Clocks {
		_, isWritten := positions["clocks."+k.Name] // and not added by a template
		add("clocks."+k.Name+".basis", isWritten && slices.Equal(k.Basis, skeleton.Legal.Basis))
	}
	return faults
}

// publishFile publishes the file to the shared catalogue after asking for confirmation.
// A district runs it only once its own file names that version.
func (req *request) publishFile() error {
	f, err := req.editedFile()
	if err != nil {
		return err
	}
	doc, err := req.client.Lint(req.ctx(), f)
	if err != nil {
		return err
	}
	m := doc.Files[0].Compiled
	if m == nil {
		return req.renderEditor(f, nil) // the editor shows the errors
	}
	if faults := placeholderFaults(f); len(faults) > 0 {
		return req.renderEditor(f, nil, faults...)
	}
	if !req.r.PostForm.Has("sure") {
		return req.renderEditor(f, &banner{Text: req.say("Công bố “%s”, bản %d, cho mọi địa phương? Bản đã công bố không sửa, không gỡ được nữa. Mỗi nơi chỉ áp dụng khi tệp của nơi ấy nêu bản này.",
			"Publish “%s”, version %d, to every district? A published version cannot be changed or withdrawn. A district uses it only once its own file names this version.", m.Title.In(req.lang), m.Version)})
	}
	_, err = req.client.Publish(req.ctx(), f)
	var sourceErr *source.Error
	switch {
	case errors.As(err, &sourceErr):
		return req.renderEditor(f, nil, sourceErr.Faults...)
	case isRefusal(err) || errors.Is(err, engine.ErrDenied):
		req.withheld = err
		return req.renderEditor(f, nil)
	case err != nil:
		return err
	}
	return req.redirect("/procedures/" + m.Procedure + "?version=" + strconv.Itoa(m.Version))
}

// downloadFile returns the edited file as an attachment.
func (req *request) downloadFile() error {
	f, err := req.editedFile()
	if err != nil {
		return err
	}
	req.w.Header().Set("Content-Type", "application/yaml; charset=utf-8")
	req.w.Header().Set("Content-Disposition", "attachment; filename*=UTF-8''"+url.PathEscape(f.Name))
	_, _ = req.w.Write(f.Text) // a failed write means that the client has gone
	return nil
}
