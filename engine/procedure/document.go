package procedure

import (
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/i18n"
)

// Document is a document that a move may need.
type Document struct {
	// Name is what needs and issues call the document.
	Name string
	// Title is the name that people see.
	Title i18n.Text
	// Help tells an applicant what to hand in. It is zero if the file does not say.
	Help i18n.Text
	// ResultOf names the procedures that produce the document; any one of them will do.
	// It is empty if applicants get the document elsewhere.
	ResultOf []string
	// Accept is the key accept, or nil. [Document.FileTypes] applies the default.
	Accept []FileType
	// MaxSize is the key max_size, or 0. [Document.MaxFileSize] applies the default.
	MaxSize Size
}

// FileTypes returns the types of the files that an applicant may upload for the document, in the order of [FileTypes].
// By default they are PDF, JPEG and PNG. d is nil for a document that the procedure does not declare.
func (d *Document) FileTypes() []FileType {
	if d == nil || len(d.Accept) == 0 {
		return []FileType{PDF, JPEG, PNG}
	}

	isRefused := func(t FileType) bool { return !slices.Contains(d.Accept, t) }
	return slices.DeleteFunc(slices.Clone(FileTypes), isRefused)
}

// MaxFileSize returns the size of the largest file that an applicant may upload for the document, by default 20 MB.
// d is nil for a document that the procedure does not declare.
func (d *Document) MaxFileSize() Size {
	if d == nil || d.MaxSize == 0 {
		return defaultFileSize
	}
	return d.MaxSize
}

// FileType is a type of file that a document may accept.
type FileType string

// The types of files.
const (
	PDF  FileType = "pdf"
	JPEG FileType = "jpeg"
	PNG  FileType = "png"
	DOCX FileType = "docx"
	XLSX FileType = "xlsx"
)

// FileTypes lists every FileType, the most usual first.
var FileTypes = []FileType{PDF, JPEG, PNG, DOCX, XLSX}

// MediaType returns the type's media type, such as "application/pdf", or "" if t is none of the constants.
func (t FileType) MediaType() string {
	switch t {
	case PDF:
		return "application/pdf"
	case JPEG:
		return "image/jpeg"
	case PNG:
		return "image/png"
	case DOCX:
		return "application/vnd.openxmlformats-officedocument.wordprocessingml.document"
	case XLSX:
		return "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
	}
	return ""
}

// Size is the size of a file in bytes.
type Size int64

// The units in which a procedure writes a Size.
const (
	KB Size = 1 << 10
	MB Size = 1 << 20
)

const (
	defaultFileSize = 20 * MB
	// largestFileSize is the most that max_size may be. It is all that one applicant may upload.
	largestFileSize = 200 * MB
)

// String writes the size as a procedure does, such as "20 MB" or "500 KB". It drops a fraction of a KB.
func (s Size) String() string {
	if s%MB == 0 {
		return strconv.FormatInt(int64(s/MB), 10) + " MB"
	}
	return strconv.FormatInt(int64(s/KB), 10) + " KB"
}
