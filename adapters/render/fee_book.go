package render

import (
	"io"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// FeeWorkbook writes a book of fees as an Excel file in the given language. warning, unless it is "", says which cases
// may be missing.
//
// The first sheet has only the period's payments, so that the sum of its amounts is the total. The subtotals, the
// payments that count on other days and the unsettled fees have sheets of their own.
func FeeWorkbook(out io.Writer, book *view.FeeBook, warning string, lang i18n.Lang) error {
	p := i18n.Printer{Lang: lang}
	payments := paymentSheet(p, p.Tr("Book of fees"), book.Payments)
	if warning != "" {
		payments.Rows = append(payments.Rows, TextRow{Cells: []string{warning}, Tint: TintYellow})
	}

	others := []*TextSheet{subtotalSheet(p, book)}
	if len(book.Elsewhere) > 0 {
		elsewhere := paymentSheet(p, p.Tr("Counted on other days"), book.Elsewhere)
		subtotal := p.Tr("Subtotal, which is not in the total above:") + " " + book.ElsewhereTotal.Text
		elsewhere.Rows = append(elsewhere.Rows, TextRow{Cells: []string{8: subtotal}, IsBold: true})
		others = append(others, elsewhere)
	}
	if len(book.Unsettled) > 0 {
		others = append(others, unsettledSheet(p, book.Unsettled))
	}
	return payments.Write(out, others...)
}

func paymentSheet(p i18n.Printer, name string, payments []view.Payment) *TextSheet {
	sheet := &TextSheet{Name: name, Columns: []TextColumn{
		{Title: p.Tr("Day of payment"), Width: 14},
		{Title: p.Tr("fee::Time"), Width: 8},
		{Title: p.Tr("Case"), Width: 28},
		{Title: p.Tr("Procedure"), Width: 44},
		{Title: p.Tr("fee::Payer"), Width: 24},
		{Title: p.Tr("fee::Taken by"), Width: 24},
		{Title: p.Tr("Amount"), Width: 14},
		{Title: p.Tr("fee::Reference"), Width: 16},
		{Title: p.Tr("Notes"), Width: 60},
	}}
	for _, paid := range payments {
		sheet.Rows = append(sheet.Rows, TextRow{
			Cells: []string{
				paid.DayText, paid.TimeText, paid.Number, paid.Procedure, paid.Payer, paid.TakenBy, paid.Amount.Text,
				paid.Reference, strings.Join(paid.Notes, " "),
			},
			Values: []any{0: paid.Day, 6: paid.Amount.Value},
		})
	}
	return sheet
}

func subtotalSheet(p i18n.Printer, book *view.FeeBook) *TextSheet {
	sheet := &TextSheet{Name: p.Tr("fee::Subtotals"), Columns: []TextColumn{
		{Title: book.Period, Width: 60}, {Title: p.Tr("Amount"), Width: 16},
	}}
	addGroup := func(heading string, subtotals []view.FeeSubtotal) {
		sheet.Rows = append(sheet.Rows, TextRow{Cells: []string{heading}, IsBold: true})
		for _, sum := range subtotals {
			sheet.Rows = append(sheet.Rows, TextRow{Cells: []string{sum.Title, sum.Amount.Text}, Values: []any{1: sum.Amount.Value}})
		}
	}
	addGroup(p.Tr("fee::By day"), book.ByDay)
	addGroup(p.Tr("fee::By clerk"), book.ByTaker)
	addGroup(p.Tr("By procedure"), book.ByProcedure)

	total := TextRow{Cells: []string{p.Tr("Total"), book.Total.Text}, Values: []any{1: book.Total.Value}, IsBold: true}
	sheet.Rows = append(sheet.Rows, total)
	return sheet
}

func unsettledSheet(p i18n.Printer, fees []view.UnsettledFee) *TextSheet {
	sheet := &TextSheet{Name: p.Tr("Unsettled fees"), Columns: []TextColumn{
		{Title: p.Tr("Handed over"), Width: 14},
		{Title: p.Tr("Case"), Width: 28},
		{Title: p.Tr("Procedure"), Width: 44},
		{Title: p.Tr("fee::Payer"), Width: 24},
		{Title: p.Tr("fee::Handed over by"), Width: 24},
		{Title: p.Tr("fee::Due"), Width: 14},
		{Title: p.Tr("fee::Paid"), Width: 14},
		{Title: p.Tr("Notes"), Width: 44},
	}}
	for _, fee := range fees {
		sheet.Rows = append(sheet.Rows, TextRow{
			Cells:  []string{fee.DayText, fee.Number, fee.Procedure, fee.Payer, fee.By, fee.Due.Text, fee.Paid.Text, fee.Remark},
			Values: []any{5: fee.Due.Value, 6: fee.Paid.Value},
		})
	}
	return sheet
}
