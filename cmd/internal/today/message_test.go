package today_test

import (
	"fmt"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/motcua/motcua/cmd/internal/today"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

func TestDailyReportMessage(t *testing.T) {
	friday := calendar.DateOf(2026, time.December, 18)
	m := readList(t, friday, 8, "UBND XÃ ĐỒNG GIÓ",
		today.Case{Code: "H99.31-261201-0001", Unit: "Văn phòng", Due: on(friday - 1)},
		today.Case{Code: "H99.31-261201-0002", Unit: "Văn phòng", Officer: "Lê An", Due: on(friday - 7)},
		today.Case{Code: "H99.31-261201-0003", Unit: "Văn phòng", Officer: "Lê An", Due: on(friday)},
		today.Case{Code: "H99.31-261201-0004", Unit: "Tổ Thẩm định", Due: on(friday + 3)},
		today.Case{Code: "H99.31-261201-0005", Unit: "Tổ Thẩm định", Due: on(friday + 9)},
	)
	for l, want := range map[i18n.Lang]string{
		i18n.VI: `Xã Đồng Gió, thứ sáu 18/12/2026
2 hồ sơ quá hạn, 1 phải xong hôm nay, 1 hạn thứ hai.

Quá hạn:
- Lê An: H99.31-261201-0002 (quá hạn 32 giờ)
- Văn phòng: H99.31-261201-0001 (quá hạn từ 17/12)

Hôm nay:
- Lê An: H99.31-261201-0003

Thứ hai:
- Tổ Thẩm định: H99.31-261201-0004
`,
		i18n.EN: `Xã Đồng Gió, Friday 18 Dec 2026
2 cases overdue, 1 due today, 1 due Monday.

Overdue:
- Lê An: H99.31-261201-0002 (overdue by 32 h)
- Văn phòng: H99.31-261201-0001 (overdue since 17 Dec)

Today:
- Lê An: H99.31-261201-0003

Monday:
- Tổ Thẩm định: H99.31-261201-0004
`} {
		if got := m.ChatMessage(l); got != want {
			t.Errorf("%s:\n%s\nwant\n%s", l, got, want)
		}
	}
}

// The message fits into a chat, however many cases are late.
func TestALongMessageCounts(t *testing.T) {
	day := calendar.DateOf(2026, time.December, 18)
	for n, want := range map[int]string{
		20:  "- Lan: A-261201-0000 (quá hạn từ 17/12), A-261201-0001 (quá hạn từ 17/12), ",
		100: "A-261201-0009 (quá hạn từ 17/12) và 90 khác\n",
	} {
		var all []today.Case
		for i := range n {
			all = append(all, today.Case{Code: fmt.Sprintf("A-261201-%04d", i), Officer: "Lan", Due: on(day - 1)})
		}
		text := readList(t, day, 8, "", all...).ChatMessage(i18n.VI)
		if !strings.Contains(text, want) || utf8.RuneCountInString(text) > 2000 {
			t.Errorf("ChatMessage of %d cases = %q, want %q within 2000 characters", n, text, want)
		}
	}
}

func TestAMessageWithoutAPlaceBeginsWithTheDate(t *testing.T) {
	day := calendar.DateOf(2026, time.December, 17)
	m := readList(t, day, 16, "", today.Case{Code: "H99.31-261201-0001", Due: today.Moment{Date: day, Clock: 14 * 60}})
	if text := m.ChatMessage(i18n.VI); !strings.HasPrefix(text, "Thứ năm 17/12/2026\n1 hồ sơ quá hạn, hôm nay không hồ sơ nào đến hạn.\n") {
		t.Errorf("without a place it begins %q", text)
	}
}
