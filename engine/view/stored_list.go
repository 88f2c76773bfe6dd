package view

import (
	"fmt"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/watch"
)

// ShortDigest is how many hex digits of a list's digest are shown, and are enough to name it.
const ShortDigest = 12

// StoredList is a list of an official system as it was loaded, without applicants.
type StoredList struct {
	District string     `json:"district"` // the id of the district that loaded it
	System   string     `json:"system"`   // the system that exported it
	Digest   string     `json:"digest"`   // its SHA-256 in hex, as the district's register records it
	List     watch.List `json:"list"`     // its date, its file's name and its rows
}

// Text prints a row for each dossier, so that two versions of a list can be compared line by line.
func (l StoredList) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	p.Line("%s, %s, %s: %s", l.System, FormatDate(l.List.Day), l.List.File, l.Digest)
	rows := [][]string{{p.Say("HỒ SƠ", "DOSSIER"), p.Say("HẠN", "DUE"), p.Say("TRẠNG THÁI", "STATUS"), p.Say("ĐƠN VỊ", "UNIT"), p.Say("CÔNG CHỨC", "OFFICER")}}
	for _, d := range l.List.Dossiers {
		due := ""
		if !d.Due.IsZero() {
			due = FormatDate(d.Due.Date) + textIf(d.Due.Clock > 0, fmt.Sprintf(" %02d:%02d", d.Due.Clock/60, d.Due.Clock%60))
		}
		rows = append(rows, []string{d.Code, due, d.Status, d.Unit, d.Officer})
	}
	p.Table("", len(rows[0]), rows...)
	return p.String()
}
