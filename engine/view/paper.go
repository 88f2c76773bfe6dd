package view

import (
	"context"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
)

// CasePaper is a document of a case, by its name there. Type and size are null when it was
// erased, or its file is not here.
type CasePaper struct {
	Name   string  `json:"name"`
	Title  string  `json:"title"`
	Type   *string `json:"type"`
	Size   *int64  `json:"size"`
	Erased bool    `json:"erased"`
}

func fetchPapers(ctx context.Context, eng *engine.Engine, lang i18n.Lang, district, id string) ([]CasePaper, error) {
	found, err := eng.Documents(ctx, district, id)
	all := []CasePaper{}
	for _, d := range found {
		p := CasePaper{Name: d.Name, Title: d.Title.In(lang), Type: orNull(d.Type), Erased: d.Erased}
		if p.Type != nil {
			p.Size = &d.Size
		}
		all = append(all, p)
	}
	return all, err
}

// paperRows is a row with the documents of the case.
func (c *CaseDetail) paperRows(p *Printer) (rows [][]string) {
	var names []string
	for _, d := range c.Documents {
		state := textIf(d.Type == nil, p.Say(", không có tệp ở đây", ", its file is not here"))
		if d.Erased {
			state = p.Say(", đã xóa", ", erased")
		}
		names = append(names, d.Title+" ("+d.Name+state+")")
	}
	if len(names) > 0 {
		rows = append(rows, []string{p.Say("Giấy tờ:", "Documents:"), strings.Join(names, "; ")})
	}
	return rows
}

// ReceivedPaper is a document that was sent and not handed in yet. Document is what a command
// carries; whoever has it can hand the paper in.
type ReceivedPaper struct {
	Document string `json:"document"`
	Type     string `json:"type"`
	Size     int64  `json:"size"`
}

// Text is what a command carries.
func (r ReceivedPaper) Text(i18n.Lang) string { return r.Document + "\n" }
