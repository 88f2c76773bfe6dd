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

// editorView is the file of a procedure that somebody writes, what the linter says of it,
// and the road that it describes. The page and its address have all of it: the server keeps
// nothing.
type editorView struct {
	frameView
	sheetView
	Lines            []int // their numbers
	Faults           []faultLine
	Errors, Warnings int
	Road             *roadView // nil while there are errors
	Notice           *noticeView
	Publish          bool // they may
	Sure             bool // Notice asks whether they want to
	Begin            []view.Choice
	From             string // which of them was copied
}

// sheetView is what a page has of a procedure that somebody writes, and hands on.
type sheetView struct {
	Text  string
	Steps []string // of its trial run
}

// sheet is that of the page that was sent.
func (v *visit) sheet(f engine.File) sheetView {
	return sheetView{string(f.Text), v.r.PostForm["step"]}
}

// faultLine is something that the linter says of a line.
type faultLine struct {
	Line, Col  int
	Code, Path string
	Says       string
	Warning    bool
}

// The largest file that the linter reads has 256 KB; a form has some words beside it.
const mostDraft = 1 << 20

// blank is the name that a new procedure has until somebody gives it another.
const blank = "thu-tuc-moi"

// file is the one that a request is about: what somebody wrote, else a copy of a
// procedure that is published, as its next version, else a skeleton.
func (v *visit) file() (engine.File, error) {
	if err := v.authorise(access.ProcedureLint, allDistricts); err != nil {
		return engine.File{}, err
	}
	if v.r.Method == http.MethodPost {
		v.r.Body = http.MaxBytesReader(v.w, v.r.Body, mostDraft)
		err := v.readForm()
		return draftFile([]byte(v.r.PostFormValue("text"))), err
	}
	q := v.r.URL.Query()
	if q.Has(inAddress) {
		var err error
		v.r.PostForm, err = unpacked(q.Get(inAddress))
		return draftFile([]byte(v.r.PostFormValue("text"))), err
	}
	if q.Get("from") == "" {
		return draftFile(procedures.Skeleton(blank, v.lang)), nil
	}
	version, _ := strconv.Atoi(q.Get("version")) // 0 is the last
	text, err := v.ProcedureFile(v.ctx(), q.Get("from"), version)
	if err != nil {
		return engine.File{}, err
	}
	last, _, err := v.Procedure(v.ctx(), q.Get("from"), 0)
	if err != nil {
		return engine.File{}, err
	}
	return draftFile(versionLine.ReplaceAll(text, fmt.Appendf(nil, "version: %d", last.Version+1))), nil
}

var versionLine = regexp.MustCompile(`(?m)^version: *\d+`)

// draftFile names a file as its text does.
func draftFile(text []byte) engine.File {
	text = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")) // as forms send it
	d, _, _ := source.Parse("", text)
	return engine.File{Name: cmp.Or(d.Name, blank) + ".yaml", Text: text}
}

// The address of a page can have the form that led to it, under this name.
const inAddress = "form"

// longestAddress is what every browser and proxy takes.
const longestAddress = 7000

// addressed sends the browser that sent a form on to an address which has all of it, so that
// the page can be opened again and Back asks nothing. It reports false for a form that is too
// long: then the page is the answer itself.
func (v *visit) addressed() bool {
	if v.r.Method != http.MethodPost {
		return false
	}
	to := address(v.r.URL.Path, url.Values{inAddress: {packed(v.r.PostForm)}})
	if len(to) > longestAddress {
		return false
	}
	http.Redirect(v.w, v.r, to, http.StatusSeeOther)
	return true
}

// packed makes a form so short that an address can bear it.
func packed(form url.Values) string {
	var b strings.Builder
	letters := base64.NewEncoder(base64.RawURLEncoding, &b)
	short, _ := flate.NewWriter(letters, flate.BestCompression)                          // there is this level
	_ = errors.Join(json.NewEncoder(short).Encode(form), short.Close(), letters.Close()) // a builder takes everything
	return b.String()
}

func unpacked(s string) (form url.Values, err error) {
	long := flate.NewReader(base64.NewDecoder(base64.RawURLEncoding, strings.NewReader(s)))
	if err = json.NewDecoder(io.LimitReader(long, mostDraft)).Decode(&form); err != nil {
		err = badRequest(err, "địa chỉ này không trọn vẹn; hãy sao chép lại cả địa chỉ", "this address is not whole; copy all of it again")
	}
	return form, err
}

func (v *visit) editor() error {
	f, err := v.file()
	if err != nil || v.addressed() {
		return err
	}
	return v.edit(f, nil)
}

// check answers a page whose file is being written.
func (v *visit) check() error {
	f, err := v.file()
	if err != nil {
		return err
	}
	return v.edit(f, nil)
}

// edit shows a file with what the linter says of it or, if there are any, other faults that
// were found.
func (v *visit) edit(f engine.File, notice *noticeView, found ...source.Fault) error {
	m, d, faults, err := v.Lint(v.ctx(), f)
	if err != nil {
		return err
	}
	if len(found) > 0 {
		faults = found
	}
	p := editorView{frameView: v.frame(v.say("Soạn thủ tục", "Write a procedure"), "/editor"), sheetView: v.sheet(f), From: v.r.URL.Query().Get("from")}
	v.alone(&p.frameView)
	for i := range strings.Count(p.Text, "\n") + 1 {
		p.Lines = append(p.Lines, i+1)
	}
	for _, x := range faults {
		p.Faults = append(p.Faults, faultLine{x.Line, x.Col, x.Code, x.Path, sentence(x.Text().In(v.lang)), x.Warning})
	}
	p.Sure = notice != nil && !notice.Fault
	p.Notice, p.Publish = notice, v.authorise(access.ProcedurePublish, allDistricts) == nil
	p.Errors = faults.ErrorCount()
	p.Warnings = len(faults) - p.Errors
	if m != nil {
		r := v.road(m, d)
		p.Road = &r
	}
	if p.Begin, err = v.published(); err != nil {
		return err
	}
	return v.show(http.StatusOK, "editor.html", p)
}

// alone takes from the frame of a page that was sent what would lose what is on it.
func (v *visit) alone(f *frameView) {
	if v.r.Method == http.MethodPost {
		f.Other, f.Helps = "", ""
	}
}

// published are the procedures that can be copied.
func (v *visit) published() (list []view.Choice, err error) {
	all, err := v.Catalogue(v.ctx())
	for i := range all {
		if i+1 == len(all) || all[i+1].Name != all[i].Name { // its last version
			list = append(list, view.Choice{Value: all[i].Name, Title: all[i].Title.In(v.lang)})
		}
	}
	slices.SortFunc(list, func(a, b view.Choice) int { return compareTitles(a.Title, b.Title) })
	return list, err
}

// untouched are the places where a file still says what a new one does. The linter lets them
// be, as a file is tried long before it is whole; no district should find them.
func untouched(f engine.File) (left []source.Fault) {
	d, at, _ := source.Parse(f.Name, f.Text)
	fresh, _, _ := source.Parse("", procedures.Skeleton(blank, i18n.VI))
	add := func(path string, same bool) {
		if same {
			left = append(left, source.Fault{File: f.Name, Line: at.At(path).Line, Col: at.At(path).Col, Fault: procedure.Fault{Path: path},
				Message: text("chỗ này còn như trong mẫu; hãy điền trước khi công bố", "this is still as in the template; fill it in before you publish")})
		}
	}
	add("procedure", d.Name == fresh.Name)
	add("title", d.Title == fresh.Title)
	add("legal.basis", slices.Equal(d.Legal.Basis, fresh.Legal.Basis))
	for _, k := range d.Clocks {
		add("clocks."+k.Name+".basis", slices.Equal(k.Basis, fresh.Legal.Basis))
	}
	return left
}

// publish puts the file into the catalogue of all districts, once whoever wants it has
// confirmed it. None of them runs it before its own file names the version.
func (v *visit) publish() error {
	f, err := v.file()
	if err == nil {
		err = v.authorise(access.ProcedurePublish, allDistricts)
	}
	if err != nil {
		return err
	}
	m, _, _, err := v.Lint(v.ctx(), f)
	if err != nil {
		return err
	}
	if m == nil {
		return v.edit(f, nil) // the linter says why
	}
	if left := untouched(f); len(left) > 0 {
		return v.edit(f, nil, left...)
	}
	if !v.r.PostForm.Has("sure") {
		return v.edit(f, &noticeView{Words: v.say("Công bố “%s”, bản %d, cho mọi địa phương? Bản đã công bố không sửa, không gỡ được nữa. Mỗi nơi chỉ áp dụng khi tệp của nơi ấy nêu bản này.",
			"Publish “%s”, version %d, to every district? What is published can be neither changed nor withdrawn. A district runs it only once its own file names this version.", m.Title.In(v.lang), m.Version)})
	}
	all, err := v.PublishCatalogue(v.ctx(), f)
	var faulty *source.Error
	var said *engine.Error
	switch {
	case errors.As(err, &faulty):
		return v.edit(f, nil, faulty.Faults...)
	case errors.Is(err, engine.ErrInvalid) && errors.As(err, &said):
		return v.edit(f, &noticeView{Fault: true, Words: sentence(said.Message.In(v.lang))})
	case err != nil:
		return err
	}
	return v.redirect("/procedures/" + all[0].Name + "?version=" + strconv.Itoa(all[0].Version))
}

// download sends the file back, to be kept.
func (v *visit) download() error {
	f, err := v.file()
	if err != nil {
		return err
	}
	v.w.Header().Set("Content-Type", "application/yaml; charset=utf-8")
	v.w.Header().Set("Content-Disposition", "attachment; filename*=UTF-8''"+url.PathEscape(f.Name))
	_, _ = v.w.Write(f.Text) // who does not listen gets nothing
	return nil
}
