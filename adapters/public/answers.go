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
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// The name of an input is that of its field, after a prefix that says how to read it. So a retry can be read even when
// its action and form have gone.
const (
	valuePrefix  = "value."  // text or a choice
	numberPrefix = "number." // a number, as the page's language writes it
	filePrefix   = "file."   // a file that is being uploaded
	keptPrefix   = "kept."   // a file that is stored already: the id of its upload, a space and its name
)

// The button that was pressed gives the step. Any other step, or none, only shows the form again.
const (
	stepCheck = "check"
	stepSend  = "send"
)

// Limits on a posted form. Only its text and the headers of one part are held in memory.
const (
	maxTextBytes   = 256 << 10
	maxHeaderBytes = 16 << 10
	maxFormParts   = 500
	maxFormBytes   = 256 << 20 // more than an applicant may upload
)

var errFormTooLarge = errors.New("the form is too large")

// answers are the content of a form.
type answers struct {
	formID   string
	step     string
	values   url.Values        // by the name of the input
	problems map[string]string // by the name of the field; "" for the whole form
	files    map[string]int    // how many files the request has brought, by the name of the field
}

// addProblem notes what is wrong with a field. The first problem stays: a document that is missing because its file
// was refused should say why it was.
func (a *answers) addProblem(field, text string) {
	if a.problems == nil {
		a.problems = map[string]string{}
	}
	if a.problems[field] == "" {
		a.problems[field] = text
	}
}

// input returns the answers as the input of a command. Every value is a list, since a list of one counts as its
// element.
func (a *answers) input(lang i18n.Lang) map[string]any {
	input := map[string]any{}
	for name, values := range a.values {
		kind, field, _ := strings.Cut(name, ".")
		values = slices.Clone(values)
		for i, text := range values {
			switch kind + "." {
			case keptPrefix:
				values[i], _, _ = strings.Cut(text, " ")
			case numberPrefix:
				if number, ok := i18n.ParseNumber(text, lang); ok { // or else the engine judges it as it was typed
					values[i] = number
				}
			}
		}
		input[field] = values
	}
	return input
}

// readAnswers reads a posted form, and stores its files as they arrive. What cannot be read or stored becomes a
// problem, so that the rest is not lost.
func (req *request) readAnswers(task *submission) *answers {
	given := &answers{values: url.Values{}, files: map[string]int{}}
	posted := url.Values{}
	if err := req.readParts(task, posted, given); err != nil {
		given.addProblem("", req.tr("We did not receive the whole form. Please check it and send it again."))
	}

	given.formID = posted.Get("form")
	given.step = posted.Get("step")
	// An input that was left empty, or a file that was not stored, is no answer. The button that removes a kept file
	// posts that file's value as "remove". Inputs without one of the prefixes, such as "step", are no answers either.
	isDropped := func(text string) bool { return strings.TrimSpace(text) == "" || text == posted.Get("remove") }
	for name, values := range posted {
		hasPrefix := func(prefix string) bool { return strings.HasPrefix(name, prefix) }
		if !slices.ContainsFunc([]string{valuePrefix, numberPrefix, keptPrefix}, hasPrefix) {
			continue
		}
		if rest := slices.DeleteFunc(values, isDropped); len(rest) > 0 {
			given.values[name] = rest
		}
	}
	return given
}

// readParts adds the inputs of a multipart form to posted, each stored file as if it had been kept. It notes in given
// why a file was not stored.
func (req *request) readParts(task *submission, posted url.Values, given *answers) error {
	body := &io.LimitedReader{R: web.ReceiveUpload(req.w, req.r, maxFormBytes)}
	req.r.Body = io.NopCloser(body)
	parts, err := req.r.MultipartReader()
	if err != nil {
		return err
	}

	room := int64(maxTextBytes)
	for range maxFormParts {
		// Left alone, package multipart would hold 10 MB of a part's headers.
		body.N = maxHeaderBytes
		part, err := parts.NextPart()
		if body.N == 0 { // the limit looks like the end of the form
			return errFormTooLarge
		}
		if err == io.EOF { //nolint:errorlint // a wrapped EOF is a form that was cut off
			return nil
		}
		if err != nil {
			return err
		}
		body.N = math.MaxInt64 // the limit is for headers, and readPart reads the content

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

// readPart reads a part to its end, or until its text exceeds room.
func (req *request) readPart(
	task *submission, part *multipart.Part, room int64, given *answers,
) (name, value string, err error) {
	document, isFileInput := strings.CutPrefix(part.FormName(), filePrefix)
	if !isFileInput {
		text, err := io.ReadAll(io.LimitReader(part, room+1))
		return part.FormName(), string(text), err
	}

	// A file input in which nothing was chosen has no file name. Nothing is stored for a field that takes no file.
	field := task.fields.Field(document)
	if part.FileName() != "" && field != nil && field.IsDocument() {
		value = req.store(task, field, part, given)
	}
	_, err = io.Copy(io.Discard, part) // the rest of a file that was not stored
	return keptPrefix + document, value, err
}

// store uploads a file, and returns the value that keeps it in the form. If it cannot, it notes why and returns "".
func (req *request) store(task *submission, field *view.FormField, part *multipart.Part, given *answers) string {
	given.files[field.Name]++
	if given.files[field.Name] > field.MaxItems {
		tooMany := req.tr("a document can have at most %d files; join its pages into one PDF", field.MaxItems)
		given.addProblem(field.Name, sentence(tooMany))
		return ""
	}

	content := &watchedReader{Reader: http.MaxBytesReader(nil, part, field.MaxBytes)}
	upload, err := task.client.Upload(req.ctx(), part.FileName(), content)

	// The engine does not know the field, and advises a PDF or JPEG instead of a file of unknown type. Unless the field
	// takes both, that would mislead, so its own limits are named. An empty file is ErrInvalid too, but not for its
	// type, and keeps the engine's message.
	accepts := func(kind procedure.FileType) bool { return slices.Contains(field.Accept, kind.MediaType()) }
	takesAdvisedTypes := accepts(procedure.PDF) && accepts(procedure.JPEG)

	switch {
	case errors.As(content.err, new(*http.MaxBytesError)):
		limit := procedure.Size(field.MaxBytes).String()
		given.addProblem(field.Name, req.tr("The file «%s» is larger than %s.", part.FileName(), limit)+" "+
			req.tr("Scan or photograph it at a lower quality, or send each page as a file of its own."))
	case content.err != nil: // the sender has failed, and not the server
		given.addProblem(field.Name, req.tr("The file «%s» did not finish uploading.", part.FileName()))
	case errors.Is(err, errs.ErrInvalid) && content.hasContent && !takesAdvisedTypes:
		given.addProblem(field.Name, req.tr("The file «%s» is of a type that we cannot take. %s", part.FileName(), field.Limits))
	case err != nil:
		given.addProblem(field.Name, req.tr("The file «%s» was not added. %s", part.FileName(), req.explain(err)))
	default:
		return upload.ID + " " + upload.Name
	}
	return ""
}

// watchedReader remembers whether anything was read, and why reading failed.
type watchedReader struct {
	io.Reader
	hasContent bool
	err        error
}

func (r *watchedReader) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	r.hasContent = r.hasContent || n > 0
	if err != nil && err != io.EOF { // a wrapped EOF is a form that was cut off
		r.err = err
	}
	return n, err
}
