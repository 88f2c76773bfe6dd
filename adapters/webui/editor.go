package webui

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
	"sync"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// editorPage shows a procedure being edited, as a table or as its file, with the linter's faults and
// the diagram. The server keeps no state: the file travels in the form or the URL.
type editorPage struct {
	layout
	editorState
	Table            *editorTable // nil if the file is shown
	CanShowTable     bool
	Lines            []int // line numbers
	Faults           []faultLine
	Errors, Warnings int
	Diagram          *procedureSteps // nil while there are errors
	Since            *sinceLast      // nil while there are errors, and for a first version
	Notice           *banner
	CanPublish       bool
	Confirming       bool          // Notice asks for confirmation before publishing
	Templates        []view.Choice // the published procedures that can be copied
	From             string        // the one that was copied
}

// sinceLast compares a draft with the version that most districts run.
type sinceLast struct {
	Version int
	Changes []render.Difference
	// The look back, if it was asked for. Headline may also say why there is none.
	Headline, Period string
	IsWorse          bool
	Notes            []string
}

// editorState is the state that the editor and the trial run pass to each other.
type editorState struct {
	Text  string
	View  string   // fileView, or else the table if the file fits one
	Steps []string // the steps of the trial run so far
}

const fileView = "file"

// newEditorState returns the state for f, with the view and the steps of the submitted form.
func (req *request) newEditorState(f engine.File) editorState {
	form := req.r.PostForm
	return editorState{string(f.Text), cmp.Or(form.Get("show"), form.Get("view")), form["step"]}
}

// faultLine is a linter fault at a position in the file.
type faultLine struct {
	Line, Col   int
	Code, Path  string
	Cause       string
	Message     string
	Warning     bool
	Cell, Place string // the id and the name of its cell in the table, if it has one
}

// The initial name of a new procedure, in Viet Nam and abroad.
const placeholderName, plainPlaceholderName = "thu-tuc-moi", "new-procedure"

// editedFile returns the file being edited: the submitted text with the changes of its table, or
// a copy of a published procedure (?from) as its next version, or a skeleton.
// It unpacks a form in the URL into req.r.PostForm.
func (req *request) editedFile() (_ engine.File, err error) {
	switch q := req.r.URL.Query(); {
	case req.r.Method == http.MethodPost:
		err = req.parseForm()
	case q.Has(formParam):
		req.r.PostForm, err = unpackForm(q.Get(formParam))
	case q.Get("from") != "":
		version, _ := strconv.Atoi(q.Get("version")) // 0 means the usual one
		return req.nextVersion(q.Get("from"), version)
	case req.lang.Known() != i18n.VI && !req.cal.Zone().IsVietnam():
		return newProcedureFile(procedures.PlainSkeleton(plainPlaceholderName)), nil
	default:
		return newProcedureFile(procedures.Skeleton(placeholderName, req.lang)), nil
	}
	if err != nil {
		return newProcedureFile([]byte(req.r.PostForm.Get("text"))), err
	}
	err = req.applyCells(req.r.PostForm)
	return newProcedureFile([]byte(req.r.PostForm.Get("text"))), err
}

// nextVersion returns a copy of a published version, with the first number that is free.
func (req *request) nextVersion(name string, version int) (engine.File, error) {
	copied, err := req.versionOrUsual(name, version)
	if err != nil {
		return engine.File{}, err
	}
	text, err := req.renumbered(name, copied.File)
	return newProcedureFile(text), err
}

// renumbered returns the file of a published procedure with the first version number that is free.
func (req *request) renumbered(name string, text []byte) ([]byte, error) {
	last, err := req.client.Procedure(req.ctx(), name, 0)
	return versionLine.ReplaceAll(text, fmt.Appendf(nil, "version: %d", last.Version+1)), err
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
	to := packedURL(req.r.URL.Path, req.r.PostForm)
	if len(to) > maxURLLength {
		return false
	}
	http.Redirect(req.w, req.r, to, http.StatusSeeOther)
	return true
}

func packedURL(path string, form url.Values) string {
	return buildURL(path, url.Values{formParam: {packForm(form)}})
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
		err = badRequest(err, "this address is incomplete; copy the whole address again")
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
	doc, err := admin.For(req.client).Lint(req.ctx(), f)
	if err != nil {
		return err
	}
	p := editorPage{
		layout:      req.newLayout(req.say("Write a procedure"), "/editor"),
		editorState: req.newEditorState(f), From: req.r.URL.Query().Get("from"),
		Notice: notice, Confirming: notice != nil && !notice.IsError, CanPublish: req.can(auth.OpProcedurePublish, ""),
	}
	if draft := doc.Files[0].Compiled; draft != nil {
		p.Diagram = new(req.describeSteps(draft))
		if p.Since, err = req.compareWithLast(f, draft); err != nil {
			return err
		}
	}
	if len(found) > 0 {
		doc = admin.NewLint(&source.Error{Faults: found})
	}
	p.Errors, p.Warnings = doc.Errors, doc.Warnings
	for _, file := range doc.Files {
		for _, x := range file.Faults {
			p.Faults = append(p.Faults, faultLine{
				Line: x.Line, Col: x.Col, Code: x.Code, Cause: x.Cause, Path: x.Path,
				Message: sentence(x.Text.In(req.lang)), Warning: x.Warning,
			})
		}
	}
	table := source.ReadTable(f.Text, req.lang)
	if p.CanShowTable = table != nil; p.CanShowTable && p.View != fileView {
		req.addTable(&p, table)
	} else {
		p.View = fileView // so that a mended file does not turn into a table while somebody types
		for i := range strings.Count(p.Text, "\n") + 1 {
			p.Lines = append(p.Lines, i+1)
		}
	}
	if p.Templates, err = req.publishedProcedures(); err != nil {
		return err
	}
	status := http.StatusOK
	if req.withheld != nil {
		status, p.Notice = req.rejection(req.withheld)
	}
	return req.render(status, "editor.html", p)
}

// compareWithLast returns nil if no version of the draft's procedure is published. The look back reads
// many journals, so it is made only for a form that asks for it.
func (req *request) compareWithLast(f engine.File, draft *view.Procedure) (*sinceLast, error) {
	last, err := req.versionOrUsual(draft.Procedure, 0)
	if errors.Is(err, engine.ErrNotFound) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	since := &sinceLast{Version: last.Version, Changes: render.NewProcedureDiff(last, *draft, req.lang).Differences}
	if !req.r.PostForm.Has("look") {
		return since, nil
	}
	doc, err := admin.For(req.client.Within("")).LookBack(req.ctx(), f, admin.LookBackOptions{})
	switch {
	case errors.Is(err, engine.ErrDenied):
		since.Headline = req.say("This preview shows how late cases were, so it requires the right to see reports.")
		since.Notes = []string{req.say("Send the address of this page to a leader or an auditor: it holds the draft.")}
	case isRefusal(err):
		since.Headline = req.explain(err)
	case err != nil:
		return nil, err
	default:
		since.Headline = doc.Headline(req.lang)
		since.Period = doc.Period(req.lang)
		for _, m := range doc.RemovedMoves {
			since.Notes = append(since.Notes, req.say("%d {case|cases} used “%s” at “%s”, which is removed.", m.Cases, m.Title, m.StateTitle))
		}
		if len(doc.Unknown) > 0 {
			since.Notes = append(since.Notes, req.say("Limits of this estimate: ")+strings.Join(doc.Unknown, " "))
		}
		since.Notes = append(since.Notes, render.Text(doc.Missing, req.lang))
		since.IsWorse = doc.WouldBeLate > doc.WereLate
	}
	return since, nil
}

// publishedProcedures returns the procedures that can be copied, sorted by title.
func (req *request) publishedProcedures() (list []view.Choice, err error) {
	doc, err := req.client.Procedures(req.ctx())
	for name, v := range doc.Usual() {
		list = append(list, view.Choice{Value: name, Title: v.Title})
	}
	return sortedChoices(list), err
}

// placeholders returns the skeleton, whose texts must be replaced.
var placeholders = sync.OnceValue(func() *procedure.Definition {
	return source.Read(procedures.Skeleton(placeholderName, i18n.VI)).Definition
})

func isPlaceholderTitle(title string) bool {
	return title == placeholders().Title.VI || title == placeholders().Title.EN
}

// placeholderFaults reports the parts of a file that still match the skeleton. The
// linter allows them, so that an unfinished file can be tried, but they must not be
// published.
func placeholderFaults(f engine.File) (faults []source.Fault) {
	d, positions, _ := source.Parse(f.Name, f.Text)
	skeleton := placeholders()
	plain := source.Read(procedures.PlainSkeleton(plainPlaceholderName)).Definition
	isBasis := func(basis []string) bool {
		return slices.Contains(basis, source.UnnamedDecision) || slices.Equal(basis, skeleton.Legal.Basis) || slices.Equal(basis, plain.Legal.Basis)
	}
	add := func(path string, same bool) {
		if same {
			faults = append(faults, source.Fault{File: f.Name, Line: positions.At(path).Line, Col: positions.At(path).Col, Fault: procedure.Fault{Path: path},
				Message: i18n.T("this is still the template's placeholder; fill it in before you publish")})
		}
	}
	add("procedure", d.Name == skeleton.Name || d.Name == plain.Name)
	add("title", isPlaceholderTitle(d.Title.VI))
	add("legal.basis", isBasis(d.Legal.Basis))
	for _, k := range d.Clocks {
		_, isWritten := positions["clocks."+k.Name] // and not added by a template
		add("clocks."+k.Name+".basis", isWritten && isBasis(k.Basis))
	}
	return faults
}

// publishFile publishes the file to the shared catalogue after asking for confirmation, and leads
// to the page that puts it in force.
func (req *request) publishFile() error {
	f, err := req.editedFile()
	if err != nil {
		return err
	}
	doc, err := admin.For(req.client).Lint(req.ctx(), f)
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
		return req.renderEditor(f, &banner{Text: req.say("Publish “%s”, version %d, to every district? A published version cannot be changed. The next page asks from when and where it is in force.", m.Title.In(req.lang), m.Version)})
	}
	_, err = admin.For(req.client).Publish(req.ctx(), f)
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
	return req.redirect("/procedures/" + m.Procedure + "/adopt?version=" + strconv.Itoa(m.Version))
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
