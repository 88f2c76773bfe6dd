package public

import (
	"errors"
	"io"
	"math"
	"mime/multipart"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Prefixes for the names of HTML inputs. An input's name is a prefix followed by the name of its field, such as
// "number.area". The prefix says how to parse the value, so a repeated POST can be parsed even when the form's
// definition is no longer available.
const (
	valuePrefix  = "value."  // text or a choice
	numberPrefix = "number." // a number, in the notation of the page's language
	filePrefix   = "file."   // a file that is being uploaded
	keptPrefix   = "kept."   // a file uploaded earlier; the value is the upload's id, a space and the file name
)

// Values of the form input "step", which says which button the applicant pressed. With any other value, or none, the
// form is just shown again.
const (
	stepCheck = "check"
	stepSend  = "send"
)

// Limits on a posted multipart form. Files are streamed, so only the form's text and the headers of one part are held
// in memory.
const (
	maxTextBytes   = 256 << 10
	maxHeaderBytes = 16 << 10
	maxFormParts   = 500
	bytesPerCell   = 256       // each cell that the form's lists can have adds this much text, and one part
	maxFormBytes   = 256 << 20 // the whole body; more than an applicant is allowed to upload
)

var errFormTooLarge = errors.New("the form is too large")

// answers holds what an applicant has entered in a form, and the error messages to show with it. The formID field
// identifies the form across requests, so that sending it twice has no further effect. The step field says which button
// was pressed.
type answers struct {
	formID   string
	step     string
	values   url.Values        // keyed by the name of the HTML input, including its prefix
	problems map[string]string // error messages, keyed by field name; the key "" is for the whole form
	files    map[string]int    // the number of files in this request, keyed by field name
}

// addProblem records an error message for a form field, or for the whole form if field is "". Only a field's first
// message is kept, because later ones may be mere consequences. For example, a file that is rejected as too large also
// leaves its field empty.
func (a *answers) addProblem(field, text string) {
	if a.problems == nil {
		a.problems = map[string]string{}
	}
	if a.problems[field] == "" {
		a.problems[field] = text
	}
}

// input converts an applicant's answers to the input of an engine command, keyed by field name. Every value is a
// []string, which the engine accepts even for a single answer.
//
// The name of each answer has a prefix that says how to convert it, as in "number.area". An uploaded file becomes its
// upload id. A number is parsed as it is written in the page's language, which may use a decimal comma.
func (a *answers) input(lang i18n.Lang) map[string]any {
	// If the text is not a number, leave it for the engine to validate.
	number := func(text string) string {
		if number, ok := i18n.ParseNumber(text, lang); ok {
			return number
		}
		return text
	}

	input := map[string]any{}
	for _, cell := range web.ReadLists(a.values, input, number) {
		input[cell] = nil
	}
	for name, values := range a.values {
		if web.IsListInput(name) {
			continue
		}

		kind, field, _ := strings.Cut(name, ".")
		values = slices.Clone(values)
		for i, text := range values {
			switch kind + "." {
			case keptPrefix:
				values[i], _, _ = strings.Cut(text, " ")
			case numberPrefix:
				values[i] = number(text)
			}
		}
		input[field] = values
	}
	return input
}

// readAnswers parses the form that an applicant has posted, and stores its files as they arrive. If a part cannot be
// read or stored, the result has an error message for the applicant, and keeps the other answers so that they need not
// be typed again. readAnswers fails only if the form is somebody else's; see [web.CheckSender].
func (req *request) readAnswers(task *submission) (*answers, error) {
	given := &answers{values: url.Values{}, files: map[string]int{}}
	posted := url.Values{}
	if err := req.readParts(task, posted, given); err != nil {
		given.addProblem("", req.tr("We did not receive the whole form. Please check it and send it again."))
	}
	if err := web.CheckSender(req.r, posted); err != nil {
		return nil, err
	}

	given.formID = posted.Get("form")
	given.step = posted.Get("step")
	// Keep only the answers, whose input names have a prefix such as "value.". Drop blank values, such as that of a
	// file that was not stored. If the applicant pressed a file's Remove button, the input "remove" says which file to
	// drop.
	isDropped := func(text string) bool { return strings.TrimSpace(text) == "" || text == posted.Get("remove") }
	for name, values := range posted {
		hasPrefix := func(prefix string) bool { return strings.HasPrefix(name, prefix) }
		if !slices.ContainsFunc([]string{valuePrefix, numberPrefix, keptPrefix}, hasPrefix) && !web.IsListInput(name) {
			continue
		}
		if rest := slices.DeleteFunc(values, isDropped); len(rest) > 0 {
			given.values[name] = rest
		}
	}

	for _, field := range task.fields {
		req.checkNumber(given, &field, given.values.Get(numberPrefix+field.Name))
		if !field.IsList() {
			continue
		}
		for _, row := range web.NewList(&field, given.values, req.lang).Rows {
			for _, cell := range row.Cells {
				req.checkNumber(given, &cell.FormField, cell.Value)
			}
		}
	}
	return given, nil
}

// checkNumber adds a problem to given if field is a decimal, and typed can be read as two different numbers.
func (req *request) checkNumber(given *answers, field *view.FormField, typed string) {
	if doubt := i18n.AmbiguousNumber(typed, req.lang); field.Type == view.TypeNumber && !doubt.IsZero() {
		given.addProblem(field.Name, sentence(doubt.In(req.lang)))
	}
}

// readParts streams the request's multipart form, and adds each input's value to the url.Values argument. An uploaded
// file is stored at once, and its value is a reference to the stored file. If a file cannot be stored, an error message
// is added to the applicant's answers.
//
// It returns an error if the form is malformed or too large. The values read before the error are kept.
func (req *request) readParts(task *submission, posted url.Values, given *answers) error {
	body := &io.LimitedReader{R: web.ReceiveUpload(req.w, req.r, maxFormBytes)}
	req.r.Body = io.NopCloser(body)
	parts, err := req.r.MultipartReader()
	if err != nil {
		return err
	}

	cells := 0
	for _, field := range task.fields {
		cells += field.MaxItems * len(field.Columns)
	}
	room := int64(maxTextBytes + cells*bytesPerCell)
	for range maxFormParts + cells {
		// Limit the size of the part's headers, because package multipart would otherwise buffer up to 10 MB of them.
		body.N = maxHeaderBytes
		part, err := parts.NextPart()
		if body.N == 0 { // check this first, because reaching the limit looks like EOF
			return errFormTooLarge
		}
		if err == io.EOF { //nolint:errorlint // a wrapped EOF is a form that was cut off
			return nil
		}
		if err != nil {
			return err
		}
		body.N = math.MaxInt64 // lift the limit, which applies only to the headers

		name, value, err := req.readPart(task, part, room, given)
		if err != nil {
			return err
		}
		room -= int64(len(name) + len(value))
		if room < 0 {
			return errFormTooLarge
		}
		posted.Add(name, value)
	}
	return errFormTooLarge
}

// readPart reads one part of an applicant's multipart form, and returns the input's name and value. Text is cut off
// after room+1 bytes, so that the caller can tell that the form's size limit was exceeded.
//
// If the part is a file, readPart stores it. The results are then the name and value of a hidden input that refers to
// the stored file. If the file cannot be stored, the value is "", and an error message is added to the applicant's
// answers.
func (req *request) readPart(
	task *submission, part *multipart.Part, room int64, given *answers,
) (name, value string, err error) {
	document, isFileInput := strings.CutPrefix(part.FormName(), filePrefix)
	if !isFileInput {
		text, err := io.ReadAll(io.LimitReader(part, room+1))
		return part.FormName(), string(text), err
	}

	// The file name is empty if the applicant chose no file. Also ignore a file that is sent for a field that takes
	// none.
	field := task.fields.Field(document)
	if part.FileName() != "" && field != nil && field.IsDocument() {
		value = req.store(task, field, part, given)
	}
	_, err = io.Copy(io.Discard, part) // skip whatever was not stored
	return keptPrefix + document, value, err
}

// store saves a file that the applicant has uploaded for a form field. It returns the upload's id and the file name,
// separated by a space. The form carries that value in a hidden input until it is sent.
//
// If the file is rejected or cannot be saved, store adds an error message to the applicant's answers, and returns "".
func (req *request) store(task *submission, field *view.FormField, part *multipart.Part, given *answers) string {
	given.files[field.Name]++
	if given.files[field.Name] > field.MaxItems {
		tooMany := req.tr("a document can have at most %d files; join its pages into one PDF", field.MaxItems)
		given.addProblem(field.Name, sentence(tooMany))
		return ""
	}

	content := &watchedReader{Reader: http.MaxBytesReader(nil, part, field.MaxBytes)}
	upload, err := task.client.Upload(req.ctx(), part.FileName(), content)

	// The engine rejects a file of unknown type with ErrInvalid, and advises sending a PDF or JPEG. If this field does
	// not accept both, say instead what it does accept. An empty file also gives ErrInvalid, but needs no such
	// correction.
	accepts := func(kind procedure.FileType) bool { return slices.Contains(field.Accept, kind.MediaType()) }
	takesAdvisedTypes := accepts(procedure.PDF) && accepts(procedure.JPEG)

	switch {
	case errors.As(content.err, new(*http.MaxBytesError)):
		limit := procedure.Size(field.MaxBytes).String()
		given.addProblem(field.Name, req.tr("The file “%s” is larger than %s.", part.FileName(), limit)+" "+
			req.tr("Scan or photograph it at a lower quality, or send each page as a file of its own."))
	case content.err != nil: // reading from the client failed, which is not a server error
		given.addProblem(field.Name, req.tr("The file “%s” did not finish uploading.", part.FileName()))
	case errors.Is(err, errs.ErrInvalid) && content.hasContent && !takesAdvisedTypes:
		given.addProblem(field.Name, req.tr("The file “%s” is of a type that we cannot take. %s", part.FileName(), field.Limits))
	case err != nil:
		given.addProblem(field.Name, req.tr("The file “%s” was not added. %s", part.FileName(), req.explain(err)))
	default:
		return upload.ID + " " + upload.Name
	}
	return ""
}

// watchedReader wraps a reader, and records whether it returned any data and which error, other than io.EOF, it failed
// with. After a failed upload, this distinguishes a file that was empty or cut off from a failure on the server.
type watchedReader struct {
	io.Reader
	hasContent bool
	err        error
}

func (r *watchedReader) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	r.hasContent = r.hasContent || n > 0
	if err != nil && err != io.EOF { // a wrapped EOF means that the form was cut off
		r.err = err
	}
	return n, err
}
