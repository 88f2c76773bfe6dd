package view

import (
	"fmt"
	"strings"

	"rsc.io/qr"

	"github.com/motcua/motcua/engine/procedure"
)

// SlipKind identifies a printed form of the one-stop offices. A slip that a move issues has
// the name of its [procedure.IssuedDocument].
type SlipKind string

// The slips that have a prescribed form.
const (
	SlipReceipt    = SlipKind(procedure.Receipt)
	SlipSupplement = SlipKind(procedure.SupplementRequest)
	SlipRefusal    = SlipKind(procedure.Refusal)
	SlipApology    = SlipKind(procedure.Apology)
	SlipStop       = SlipKind("stop_notice")
	SlipControl    = SlipKind("control_sheet")
	SlipRegister   = SlipKind("register")
)

// SlipForm is a prescribed form. Source is the circular that prescribes it, and Title is its
// heading. HeadSigns means that the head of the office signs, rather than the author.
type SlipForm struct {
	Kind          SlipKind
	Number        string
	Source, Title string
	HeadSigns     bool
}

// Slip is a form, filled in. The form is prescribed, so its text is always Vietnamese. Unknown
// values are "".
type Slip struct {
	SlipForm
	Case         string // the case number
	Ward, Office string // the issuer
	Day          string // the date of issue
	Applicant    string
	Address      string
	Phone        string
	ResultBy     string // how the applicant wants to get the result
	Procedure    string
	Papers       []string // handed in so far, or asked for by a supplement request
	Values       []Value  // what else was entered when the case was opened
	Desk         Desk     // whom the applicant may call
	Reason       string
	Limit        string // the time that the procedure allows
	Received     string
	Due          string // when the result is promised, or the papers are due
	Before       string // the date promised before an apology
	Signer       string
	Handovers    []SlipHandover
	Cases        []SlipCase
	// Corrected is the day of the last correction since the slip was issued, or "". The slip has
	// the corrected values.
	Corrected string
	// Code is printed on a receipt: eight letters with which anyone may look the case up.
	Code string
	// Next is the cursor of the register's next page, or "" on the last.
	Next string
}

// SlipHandover is a row of the control sheet: one unit hands the case to another.
type SlipHandover struct {
	From, To     string
	Giver, Taker string // officers; "" if unknown
	At           string
	Result       string // whether the giver was early, on time or late
	Note         string
}

// SlipCase is a row of the register.
type SlipCase struct {
	Number, Procedure string
	Applicant         string
	Contact           string // address and telephone
	ResultBy          string
	Received          string
	Due, Ended        string
	Note              string // the final state
}

// QRCode encodes text as a QR code in SVG, with the margin that scanners need.
func QRCode(text string) (string, error) {
	code, err := qr.Encode(text, qr.M)
	if err != nil {
		return "", err
	}
	const margin = 4
	var b strings.Builder
	fmt.Fprintf(&b, `<svg viewBox="0 0 %d %[1]d" role="img" aria-label="QR"><path fill="#fff" d="M0 0h%[1]dv%[1]dH0z"/><path d="`, code.Size+2*margin)
	for y := range code.Size {
		for x := range code.Size {
			if code.Black(x, y) {
				fmt.Fprintf(&b, "M%d %dh1v1h-1z", x+margin, y+margin)
			}
		}
	}
	b.WriteString(`"/></svg>`)
	return b.String(), nil
}
