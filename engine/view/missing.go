package view

import (
	"fmt"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// Missing are the districts that a document lacks because they could not be read, sorted by id.
type Missing []MissingDistrict

// MissingDistrict is a district whose database did not answer in time.
type MissingDistrict struct {
	District string `json:"district"` // its id
	Title    string `json:"title"`    // its name, or its id if the name could not be read either
}

// maxMissingNamed is how many missing districts a text names.
const maxMissingNamed = 20

// Text returns one line, or "" if nothing is missing. It names twenty districts and counts the rest.
func (m Missing) Text(lang i18n.Lang) string {
	if len(m) == 0 {
		return ""
	}
	p := Printer{Lang: lang}
	var titles []string
	for _, d := range m[:min(len(m), maxMissingNamed)] {
		titles = append(titles, d.Title)
	}
	named := strings.Join(titles, ", ")
	if more := len(m) - len(titles); more > 0 {
		named += fmt.Sprintf(p.Say(" và %d nơi khác", " and %d more"), more)
	}
	p.Line(p.Say("Chưa đầy đủ: lúc này không đọc được dữ liệu của %s.", "Incomplete: the data of %s cannot be read right now."), named)
	return p.String()
}
