package render

import (
	"fmt"
	"strings"

	"rsc.io/qr"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// slipText returns what is filled in on the slip of a case, without the form's own wording.
func slipText(s view.Slip, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s", s.Title)
	p.Table("", 2, s.Rows(lang)...)
	p.Table("  ", 3, mapSlice(s.Handovers, func(h view.SlipHandover) []string { return []string{h.At, h.From + " → " + h.To, h.Result} })...)
	return p.String()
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
