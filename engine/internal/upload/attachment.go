// Package upload receives the files that commands hand in, and opens them again.
//
// A [Receiver] stores a file, binds it to its sender and charges it to their quota. The sender gets an ID to put into a
// command. [Parse] reads that ID, and [MayHandIn] checks that the file is theirs.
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

	"github.com/motcua/motcua/engine/internal/attachment"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// onPaper is engine.OnPaper.
const onPaper = "on_paper"

// Attachment mirrors engine.Attachment, which documents it.
type Attachment struct {
	ID     string
	Name   string
	Type   string
	Size   int64
	Inline bool
}

// Named returns the attachment with a clean file name, which the new ID includes.
func (a Attachment) Named(name string) Attachment {
	a.Name = cleanFileName(name)
	ending := strings.Replace(extension(a.Name), ".jpeg", ".jpg", 1)
	isMisnamed := a.Name != "" && a.isRecognised() && ending != DownloadExtension(a)
	if isMisnamed {
		a.Name = cleanFileName(a.Name + DownloadExtension(a))
	}

	a.ID, _, _ = strings.Cut(a.ID, ".") // without an earlier name
	if a.Name != "" {
		a.ID += "." + base64.RawURLEncoding.EncodeToString([]byte(a.Name))
	}

	// A name does not override the type that the content shows.
	if !a.isRecognised() {
		a.Type = cmp.Or(officeTypes[extension(a.Name)], attachment.UnknownType)
	}
	return a
}

// isRecognised reports whether the type of the attachment was read from its bytes.
func (a Attachment) isRecognised() bool {
	return a.Inline || a.Type == procedure.DOCX.MediaType() || a.Type == procedure.XLSX.MediaType()
}

// cleanFileName returns the last 200 characters of a file's name, without folders and control characters.
func cleanFileName(name string) string {
	base := name[strings.LastIndexAny(name, `/\`)+1:]
	base = norm.NFC.String(strings.TrimSpace(base))
	letters := slices.DeleteFunc([]rune(base), func(r rune) bool { return !unicode.IsGraphic(r) })
	return string(letters[max(0, len(letters)-200):])
}

// extension returns the end of a file's name, such as ".docx", or "" if it has no plain one.
func extension(name string) string {
	ext := strings.ToLower(path.Ext(name))
	if len(ext) < 2 || len(ext) > 9 || strings.Trim(ext[1:], "abcdefghijklmnopqrstuvwxyz0123456789") != "" {
		return ""
	}
	return ext
}

// officeTypes are the types of the office documents that are known only by their extension. A browser saves them.
var officeTypes = map[string]string{
	".doc": "application/msword",
	".odt": "application/vnd.oasis.opendocument.text",
	".xls": "application/vnd.ms-excel",
}

// AttachmentFile mirrors engine.AttachmentFile, which documents it.
type AttachmentFile struct {
	Attachment
	io.ReadSeekCloser
	Case   string
	SaveAs string
}

// Parse returns the files in a value of Command.Input: IDs separated by commas, or OnPaper, which has
// none. The ID of a file holds its salt and digest and, after a dot, its name if it has one. ok is false if an ID is
// malformed.
func Parse(text string) (files []record.File, ok bool) {
	if text == onPaper {
		return []record.File{}, true
	}

	encoding := base64.RawURLEncoding.Strict() // it rejects stray bits at the end, which no ID from Upload has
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
			Name:   cleanFileName(string(name)), // the caller can write any name into an ID, bypassing Named
		})
	}
	return files, true
}

// DownloadExtension returns the extension for a download: that of the detected type if there is one, and otherwise
// that of the file's own name.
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

// Open opens the file with a commitment and a name. It returns nil if the file is not here.
func Open(
	ctx context.Context, attachments store.Attachments, commitment journal.Commitment, name string,
) (*AttachmentFile, error) {
	if attachments == nil { // this engine keeps only the commitments to files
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
	file.ID = "" // Named has made one of the name alone, which no command could use
	return file, nil
}
