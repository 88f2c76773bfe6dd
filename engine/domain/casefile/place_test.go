package casefile

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// A correction that moves the land to the district hill waits for confirmation. The confirmation names no place itself.
func TestConfirmationConcernsThePlaceOfThePendingCorrection(t *testing.T) {
	m := procedure.Machine{Fields: []procedure.Field{{Name: procedure.Place, Type: procedure.District}}}
	toHill := &PendingCorrection{Data: []journal.FieldValue{
		{Name: procedure.Place, Value: procedure.Value{Text: "hill"}},
	}}
	for _, tt := range []struct {
		name        string
		pending     *PendingCorrection
		event, want string
	}{
		{"the confirmation", toHill, journal.EventConfirm, "hill"},
		{"a preview of the forms", toHill, "", "hill"},
		{"another command", toHill, "sign", ""},
		{"nothing to confirm", nil, journal.EventConfirm, ""},
	} {
		if got := ForeignPlace(&m, &Case{District: "ward", Pending: tt.pending}, tt.event, ""); got != tt.want {
			t.Errorf("%s: ForeignPlace() = %q, want %q", tt.name, got, tt.want)
		}
	}
}
