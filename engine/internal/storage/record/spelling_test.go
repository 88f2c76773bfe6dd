package record_test

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/internal/storage/record"
)

func TestOtherSpellingsJoinNeighbouringPartsOfName(t *testing.T) {
	for name, want := range map[string][]string{
		"H Lan Niê":     {"h lannie", "hlan nie"},
		"H’Lan Niê":     {"h lan nie", "h lannie"},
		"Y-Bih":         {"y bih"},
		"Y Bih K Sor":   {"y bih ksor", "y bihk sor", "ybih k sor", "ybih ksor"},
		"Lan":           nil,
		"Tổ 5":          nil,
		"a b c d e f g": nil,
	} {
		if got := record.OtherSpellings(name); !slices.Equal(got, want) {
			t.Errorf("OtherSpellings(%q) = %q, want %q", name, got, want)
		}
	}
}
