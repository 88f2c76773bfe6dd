package procedure

import (
	"regexp"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// ExpiryWarning returns the warning for a case that is opened on a date after the last one of
// its procedure version, or the zero Text.
func ExpiryWarning(m *Machine, at time.Time, local calendar.Zone) i18n.Text {
	if m.Legal.To == 0 || local.DateOf(at) <= m.Legal.To {
		return i18n.Text{}
	}
	return i18n.T("Version %d of this procedure applies only to cases received until %s; ask an administrator to load the next version", m.Version, local.FormatDate(m.Legal.To))
}

// feeInDong matches the English text that a fee gets if the file gives only a number.
var feeInDong = regexp.MustCompile(`^([0-9,]+) VND$`)

// ShownFee returns a procedure's fee.
//
// A number has no unit unless the procedure is written in Vietnamese. The machine keeps the unit, because the hash of
// its texts is in journals.
func ShownFee(m *Machine, d *Definition) i18n.Text {
	match := feeInDong.FindStringSubmatch(m.Fee.EN)
	if match == nil || !m.Fee.HasVietnamese() || d == nil || d.HasVietnamese() {
		return m.Fee
	}
	//i18n:keep vocabulary
	return i18n.Text{VI: strings.TrimSuffix(m.Fee.VI, " đồng"), EN: match[1]}
}
