package today_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/cmd/internal/today"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

func TestEvidence(t *testing.T) {
	day := calendar.DateOf(2026, time.December, 14)
	s := today.Sign{Code: "a-1", Message: i18n.Text{VI: "A và B chuyển qua lại", EN: "A and B pass it to and fro"}, Days: []calendar.Date{day, day + 1, day + 2}}
	if got := s.Evidence().VI; got != "A và B chuyển qua lại, 3 lần theo danh sách 14/12, 15/12, 16/12" {
		t.Errorf("Evidence in Vietnamese = %q, want the message with 3 handovers and their dates", got)
	}
	s.Days = append(s.Days, day+3, day+4, day+7)
	if got := s.Evidence().EN; got != "A and B pass it to and fro, 6 handovers in the lists of …, 15 Dec, 16 Dec, 17 Dec, 18 Dec, 21 Dec" {
		t.Errorf("Evidence in English = %q, want the message with 6 handovers and the last 5 dates", got)
	}
}
