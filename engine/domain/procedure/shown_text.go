package procedure

import (
	"regexp"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// ExpiryWarning returns a warning if a case is opened after the last date on which its procedure version is legally
// valid. Otherwise it returns the zero Text. Pass the case's opening time and the district's time zone.
func ExpiryWarning(m *Machine, at time.Time, local calendar.Zone) i18n.Text {
	if m.Legal.To == 0 || local.DateOf(at) <= m.Legal.To {
		return i18n.Text{}
	}
	return i18n.T("Version %d of this procedure applies only to cases received until %s; ask an administrator to load the next version", m.Version, local.FormatDate(m.Legal.To))
}

// feeInDong matches a fee such as "50,000 VND". The parser produces this text when a procedure file gives the fee as a
// plain number.
var feeInDong = regexp.MustCompile(`^([0-9,]+) VND$`)

// ShownFee returns the procedure's fee for display. The parameter d is the definition from which m was compiled. If it
// is nil, the fee is returned unchanged.
//
// The parser assumes that a plain number is an amount in Vietnamese dong, so "50" becomes "50 VND". ShownFee removes
// that currency again if the procedure has no Vietnamese text. This cannot be corrected in m.Fee itself, because
// journals record a hash of the procedure's texts.
func ShownFee(m *Machine, d *Definition) i18n.Text {
	match := feeInDong.FindStringSubmatch(m.Fee.EN)
	if match == nil || !m.Fee.HasVietnamese() || d == nil || d.HasVietnamese() {
		return m.Fee
	}
	//i18n:keep vocabulary
	return i18n.Text{VI: strings.TrimSuffix(m.Fee.VI, " đồng"), EN: match[1]}
}
