package annex

import (
	"bytes"
	"encoding/csv"

	"github.com/motcua/motcua/engine/i18n"
)

// File returns the worksheet as a file with commas between its cells.
func (w *Worksheet) File(name string, lang i18n.Lang) ([]byte, error) {
	var file bytes.Buffer
	err := csv.NewWriter(&file).WriteAll(w.Records())
	return file.Bytes(), err
}

// readWorksheet reads a file that begins with the names of a worksheet's columns. Any other file is no worksheet.
func readWorksheet(content []byte) (w *Worksheet, isWorksheet bool, err error) {
	if !bytes.HasPrefix(content, []byte("line,key,kind,")) {
		return nil, false, nil
	}

	reader := csv.NewReader(bytes.NewReader(content))
	reader.FieldsPerRecord = -1
	records, err := reader.ReadAll()
	if err != nil {
		return nil, true, errFormat
	}
	w, err = ParseWorksheet(records)
	return w, true, err
}
