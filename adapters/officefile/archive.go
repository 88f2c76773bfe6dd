package officefile

import (
	"archive/zip"
	"bytes"
	"regexp"
	"slices"
	"strings"
)

// archive is an open .xlsx or .docx file. Both formats are ZIP archives of XML files, called parts.
type archive struct{ *zip.Reader }

// wordBody matches the name of the part that holds the text of a Word document.
var wordBody = regexp.MustCompile(`(?i)^word[/\\]document\d*\.xml$`)

// readArchive extracts the text of a Word document (.docx) or an Excel workbook (.xlsx).
func readArchive(content []byte) (*Book, error) {
	z, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
	if err != nil {
		return nil, ErrDamaged
	}
	// Package zip refuses a part that is longer than it declares, so this guards against ZIP bombs.
	var unpacked uint64
	for _, part := range z.File {
		unpacked += min(part.UncompressedSize64, maxUnzip+1)
	}
	if len(z.File) > maxParts || unpacked > maxUnzip {
		return nil, ErrLarge
	}

	if i := slices.IndexFunc(z.File, func(part *zip.File) bool { return wordBody.MatchString(part.Name) }); i >= 0 {
		return readDOCX(&archive{z}, z.File[i].Name)
	}
	if err := checkWorkbook(z.File); err != nil {
		return nil, err
	}
	return readXLSX(content)
}

// walkPart parses the named XML file in the archive, and calls visit for each token. File names are compared without
// regard to case or to the direction of slashes. A missing file is treated as empty, because some files are optional.
func (a *archive) walkPart(name string, visit func(*markup) error) error {
	i := slices.IndexFunc(a.File, func(f *zip.File) bool {
		return strings.EqualFold(strings.ReplaceAll(f.Name, `\`, "/"), name) || f.Name == name
	})
	if i < 0 {
		return nil
	}

	part, err := a.File[i].Open()
	if err != nil {
		return ErrDamaged
	}
	defer part.Close()
	return walk(part, visit)
}
