package officefile

import (
	"archive/zip"
	"encoding/xml"
	"image"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"
	"golang.org/x/net/html/charset"
)

// excelize limits only the unpacked size of a workbook. A file of a few kilobytes can still make it allocate billions
// of empty cells, so checkWorkbook first estimates the work. An empty cell or row that excelize adds costs 1.
const (
	maxCost     = 3_000_000 // enough for 40,000 rows of six cells
	elementCost = 3
	// slowCost is the cost of a merged range, and of a row without a number. Their time grows quadratically.
	slowCost      = 200
	maxFilledRows = 50_000
	columnCost    = 100 // of the format of a range of columns, which is searched for each cell
)

// workbookSurvey holds what checkWorkbook has seen so far.
type workbookSurvey struct {
	cost, sheets, filledRows int
	lengths                  []int64 // of the XML of each shared string
	used                     []int   // the index of the shared string in each cell that has one

	// These fields describe the current part of the archive.
	lastRow, lastColumn int
	lastFilled          int  // the last row that has a value
	isShared            bool // the current cell holds the index of a shared string
	merged              []image.Rectangle
}

// checkWorkbook returns [ErrLarge] if reading the archive with excelize would take too much time or memory. It returns
// [ErrDamaged] for overlapping ranges and missing strings, which excelize would accept.
func checkWorkbook(parts []*zip.File) error {
	var survey workbookSurvey
	for _, part := range parts {
		survey.lastRow, survey.lastFilled, survey.merged = 0, 0, nil
		if err := survey.readPart(part); err != nil {
			return err
		}
	}

	if survey.sheets == 0 { // some other ZIP archive, such as an .ods file
		return ErrFormat
	}

	var total int64
	for _, index := range survey.used {
		if index < 0 || index >= len(survey.lengths) {
			return ErrDamaged
		}
		total += survey.lengths[index]
		if total > maxUnzip {
			return ErrLarge
		}
	}
	return nil
}

// readPart surveys one file of the archive, as far as it is XML. Where it is not, excelize stops too.
func (s *workbookSurvey) readPart(part *zip.File) error {
	content, err := part.Open()
	if err != nil {
		return ErrDamaged
	}
	defer content.Close()
	limited := &io.LimitedReader{R: content}
	decoder := xml.NewDecoder(limited)
	decoder.CharsetReader = charset.NewReaderLabel // as in excelize

	var stringStart int64
	for depth := 0; s.cost <= maxCost && s.sheets <= maxSheets && s.filledRows <= maxFilledRows && depth <= maxDepth; {
		limited.N = maxToken
		token, err := decoder.RawToken()
		if limited.N == 0 {
			break
		}
		if err != nil {
			return nil //nolint:nilerr // the part has ended, or is not XML
		}

		switch token := token.(type) {
		case xml.StartElement:
			depth++
			if token.Name.Local == "si" {
				stringStart = decoder.InputOffset()
			}
			if err := s.visit(token); err != nil {
				return err
			}
		case xml.EndElement:
			depth = max(depth-1, 0)
			if token.Name.Local == "si" {
				s.lengths = append(s.lengths, decoder.InputOffset()-stringStart)
			}
		case xml.CharData:
			if index, err := strconv.Atoi(strings.TrimSpace(string(token))); err == nil && s.isShared {
				s.used = append(s.used, index)
				s.isShared = false
			}
		default: // a comment or the like
			s.cost++
		}
	}
	return ErrLarge
}

func (s *workbookSurvey) visit(element xml.StartElement) error {
	attr := func(name string) string {
		for _, a := range slices.Backward(element.Attr) {
			if a.Name.Local == name {
				return a.Value
			}
		}
		return ""
	}
	extend := func(last *int, to int) {
		s.cost += min(max(to-*last, 0), maxCost)
		*last = max(*last, to)
	}

	s.cost += elementCost + len(element.Attr)/8
	s.isShared = s.isShared && element.Name.Local == "v"
	switch element.Name.Local {
	case "row":
		row, _ := strconv.Atoi(attr("r"))
		if row <= s.lastRow {
			s.cost += slowCost
		}
		extend(&s.lastRow, max(row, 0))
		s.lastColumn = 0
	case "c":
		column, row, _ := excelize.CellNameToCoordinates(attr("r")) // -1 if the cell omits its position
		extend(&s.lastColumn, column)
		extend(&s.lastRow, row)
		s.isShared = attr("t") == "s"
	case "v", "is":
		if s.lastFilled < s.lastRow {
			s.lastFilled = s.lastRow
			s.filledRows++
		}
	case "col":
		s.cost += columnCost
	case "sheet":
		s.sheets++
	case "mergeCell":
		area := areaOf(attr("ref"))
		if slices.ContainsFunc(s.merged, area.Overlaps) {
			return ErrDamaged
		}
		s.merged = append(s.merged, area)
		s.cost += slowCost
	}
	return nil
}

// areaOf returns the cells of a range such as "A2:B5". Columns and rows count from 1.
func areaOf(ref string) image.Rectangle {
	from, _, _ := strings.Cut(ref, ":")
	left, top, _ := excelize.CellNameToCoordinates(from) // excelize itself refuses an invalid range
	right, bottom, _ := excelize.CellNameToCoordinates(ref[strings.LastIndex(ref, ":")+1:])
	area := image.Rect(left, top, right, bottom)
	area.Max = area.Max.Add(image.Pt(1, 1))
	return area
}
