// Package upload stores and opens the files that users attach to cases. The engine's client calls it to receive an
// upload, commands call it to validate the submitted files, and queries call it to serve downloads.
//
// A [Receiver] stores a file, ties it to its uploader, and charges it to the uploader's quota. The uploader gets an ID
// to put in a command. [Parse] decodes that ID, and [MayHandIn] checks that the caller may submit the file. [Open]
// opens a stored file.
package upload

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"io"
	"path"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/service/attachment"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// onPaper is the value of engine.OnPaper. A command gives it instead of a file's ID if the document was received on
// paper.
const onPaper = "on_paper"

// Attachment describes an uploaded file. It must have the same fields as engine.Attachment, which documents them.
type Attachment struct {
	ID     string
	Name   string
	Type   string
	Size   int64
	Inline bool
}

// Named returns a copy of the attachment with the given file name. The name is sanitised, and is also encoded in the
// copy's ID.
//
// If the file's type was detected from its content, Named adds a missing extension: a PDF named "scan" becomes
// "scan.pdf". Otherwise the name's extension determines the type.
func (a Attachment) Named(name string) Attachment {
	a.Name = cleanFileName(name)
	ending := strings.Replace(extension(a.Name), ".jpeg", ".jpg", 1)
	isMisnamed := a.Name != "" && a.isRecognised() && ending != DownloadExtension(a)
	if isMisnamed {
		a.Name = cleanFileName(a.Name + DownloadExtension(a))
	}

	a.ID, _, _ = strings.Cut(a.ID, ".") // drop any earlier name
	if a.Name != "" {
		a.ID += "." + base64.RawURLEncoding.EncodeToString([]byte(a.Name))
	}

	// Use the extension only if the content did not reveal the type.
	if !a.isRecognised() {
		a.Type = cmp.Or(officeTypes[extension(a.Name)], attachment.UnknownType)
	}
	return a
}

// isRecognised reports whether the attachment has a type that is detected from the file's content: an image, PDF, DOCX
// or XLSX.
func (a Attachment) isRecognised() bool {
	return a.Inline || a.Type == procedure.DOCX.MediaType() || a.Type == procedure.XLSX.MediaType()
}

// cleanFileName sanitises a file name that a user has supplied. It removes folders, surrounding spaces and unprintable
// characters, normalises the name to Unicode NFC, and keeps at most the last 200 characters.
func cleanFileName(name string) string {
	base := name[strings.LastIndexAny(name, `/\`)+1:]
	base = norm.NFC.String(strings.TrimSpace(base))
	letters := slices.DeleteFunc([]rune(base), func(r rune) bool { return !unicode.IsGraphic(r) })
	return string(letters[max(0, len(letters)-200):])
}

// extension returns the extension of a file name in lower case, such as ".docx". It returns "" unless the extension is
// a dot followed by 1 to 8 ASCII letters or digits.
func extension(name string) string {
	ext := strings.ToLower(path.Ext(name))
	if len(ext) < 2 || len(ext) > 9 || strings.Trim(ext[1:], "abcdefghijklmnopqrstuvwxyz0123456789") != "" {
		return ""
	}
	return ext
}

// officeTypes maps file extensions to media types, for the office formats that are not detected from a file's content.
// Browsers download such files instead of displaying them.
var officeTypes = map[string]string{
	".doc": "application/msword",
	".odt": "application/vnd.oasis.opendocument.text",
	".xls": "application/vnd.ms-excel",
}

// AttachmentFile is an uploaded file that is open for reading. It mirrors engine.AttachmentFile, which documents the
// fields.
type AttachmentFile struct {
	Attachment
	io.ReadSeekCloser
	Case   string
	SaveAs string
}

// Parse decodes the value that a command gives for a document: a comma-separated list of the IDs of uploaded files. The
// value "on_paper" gives an empty list. ok is false if any ID is malformed.
//
// An ID has the form SECRET or SECRET.NAME, with each part in unpadded base64url. SECRET is the file's salt followed by
// its SHA-256 digest, and NAME is the file's name.
func Parse(text string) (files []record.File, ok bool) {
	if text == onPaper {
		return []record.File{}, true
	}

	encoding := base64.RawURLEncoding.Strict() // reject non-zero trailing bits, which no genuine ID has
	for id := range strings.SplitSeq(text, ",") {
		encodedSecret, encodedName, _ := strings.Cut(strings.TrimSpace(id), ".")
		saltAndDigest, err := encoding.DecodeString(encodedSecret)
		if err != nil {
			return nil, false
		}
		if len(saltAndDigest) != 2*sha256.Size {
			return nil, false
		}
		name, err := encoding.DecodeString(encodedName)
		if err != nil {
			return nil, false
		}

		files = append(files, record.File{
			Salt:   saltAndDigest[:sha256.Size],
			Digest: saltAndDigest[sha256.Size:],
			Name:   cleanFileName(string(name)), // clean it again, because a caller can put any name in an ID
		})
	}
	return files, true
}

// DownloadExtension returns the file extension under which to download an attachment, such as ".pdf". It uses the type
// that was detected from the content. If no type was detected, it uses the extension of a.Name, which may be "".
func DownloadExtension(a Attachment) string {
	switch {
	case !a.isRecognised():
		return extension(a.Name)
	case a.Type == procedure.DOCX.MediaType():
		return ".docx"
	case a.Type == procedure.XLSX.MediaType():
		return ".xlsx"
	}

	_, subtype, _ := strings.Cut(a.Type, "/")
	return "." + strings.Replace(subtype, "jpeg", "jpg", 1)
}

// Open opens an uploaded file for reading, and detects its type. The commitment is the salted hash that identifies the
// file, and name is the file name to show to users. The caller must close the file.
//
// Open returns nil and no error if the file is not stored, or if attachments is nil.
func Open(
	ctx context.Context, attachments store.Attachments, commitment journal.Commitment, name string,
) (*AttachmentFile, error) {
	if attachments == nil { // this engine records only the hashes of files
		return nil, nil
	}

	stored, err := attachments.Open(ctx, txn.AttachmentName(commitment))
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, attachment.Wrap(err)
	}

	var detector attachment.TypeDetector
	if err := detector.Sample(stored, stored.Size); err != nil {
		return nil, errors.Join(attachment.Wrap(err), stored.Close())
	}

	file := &AttachmentFile{Attachment: Attachment{Size: stored.Size}, ReadSeekCloser: stored}
	file.Type, file.Inline = detector.ContentType()
	file.Attachment = file.Named(name)
	file.ID = "" // Named has built an ID from the name alone, which no command could use
	return file, nil
}
