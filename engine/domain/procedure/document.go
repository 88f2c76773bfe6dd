package procedure

import (
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/i18n"
)

// Document declares a document, such as an application form, that a procedure's transitions can require or issue.
type Document struct {
	// Name is how a procedure file refers to the document, under "needs" and "issues".
	Name string
	// Title is the name that people see.
	Title i18n.Text
	// Help tells an applicant what to hand in. It may be empty.
	Help i18n.Text
	// ResultOf names the procedures that issue this document as their result. The applicant can get the document from
	// any one of them. ResultOf is empty if applicants get the document elsewhere.
	ResultOf []string
	// Accept lists the file types that may be uploaded, or is nil for the default. Use [Document.FileTypes] to read it.
	Accept []FileType
	// MaxSize is the size limit for an uploaded file, or 0 for the default. Use [Document.MaxFileSize] to read it.
	MaxSize Size
}

// FileTypes returns the file types that an applicant may upload for the document, the most common first. The default is
// PDF, JPEG and PNG. A nil d stands for a document that the procedure does not declare, and gets the default.
func (d *Document) FileTypes() []FileType {
	if d == nil || len(d.Accept) == 0 {
		return []FileType{PDF, JPEG, PNG}
	}

	isRefused := func(t FileType) bool { return !slices.Contains(d.Accept, t) }
	return slices.DeleteFunc(slices.Clone(FileTypes), isRefused)
}

// MaxFileSize returns the size of the largest file that an applicant may upload for the document. The default is 20 MB.
// A nil d stands for a document that the procedure does not declare, and gets the default.
func (d *Document) MaxFileSize() Size {
	if d == nil || d.MaxSize == 0 {
		return defaultFileSize
	}
	return d.MaxSize
}

// FileType is a file format that a procedure can accept for an uploaded document.
type FileType string

// The supported file formats.
const (
	PDF  FileType = "pdf"
	JPEG FileType = "jpeg"
	PNG  FileType = "png"
	DOCX FileType = "docx"
	XLSX FileType = "xlsx"
)

// FileTypes lists every FileType, the most common first.
var FileTypes = []FileType{PDF, JPEG, PNG, DOCX, XLSX}

// MediaType returns the MIME type of the file format, such as "application/pdf". It returns "" for an unknown format.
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

// The units in which a procedure file writes a [Size].
const (
	KB Size = 1 << 10
	MB Size = 1 << 20
)

const (
	defaultFileSize = 20 * MB
	// largestFileSize is the highest allowed value of [Document.MaxSize]. It equals one applicant's whole upload quota.
	largestFileSize = 200 * MB
)

// String formats the size as in a procedure file, such as "20 MB" or "500 KB". It rounds down to a whole number of KB.
func (s Size) String() string {
	if s%MB == 0 {
		return strconv.FormatInt(int64(s/MB), 10) + " MB"
	}
	return strconv.FormatInt(int64(s/KB), 10) + " KB"
}
