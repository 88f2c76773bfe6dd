package officefile

import (
	"errors"
	"testing"
)

func TestTruncatedFormulaTextIsReportedAsDamage(t *testing.T) {
	w := &workbook{book: &Book{}, numbers: newNumberFormats(), line: 1}
	record := &recordReader{parts: [][]byte{{3, 0, 0, 'a'}}} // it announces three characters
	if err := w.readRecord(recString, record); !errors.Is(err, ErrDamaged) {
		t.Errorf("got %v, want %v", err, ErrDamaged)
	}
}
