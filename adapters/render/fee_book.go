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
// The first sheet has only the period's payments, so that the sum of its amounts is the total. The subtotals, and the
// payments that count on other days, have sheets of their own.
func FeeWorkbook(out io.Writer, book *view.FeeBook, warning string, lang i18n.Lang) error {
	p := i18n.Printer{Lang: lang}
	payments := paymentSheet(p, p.Tr("Book of fees"), book.Payments)
	if warning != "" {
		payments.Rows = append(payments.Rows, TextRow{Cells: []string{warning}, Tint: TintYellow})
	}

	totals := &TextSheet{Name: p.Tr("By procedure"), Columns: []TextColumn{
		{Title: book.Period, Width: 60}, {Title: p.Tr("Amount"), Width: 16},
	}}
	addTotal := func(title string, amount view.Amount, isBold bool) {
		row := TextRow{Cells: []string{title, amount.Text}, Values: []any{1: amount.Value}, IsBold: isBold}
		totals.Rows = append(totals.Rows, row)
	}
	for _, subtotal := range book.ByProcedure {
		addTotal(subtotal.Procedure, subtotal.Amount, false)
	}
	addTotal(p.Tr("Total"), book.Total, true)

	if len(book.Elsewhere) == 0 {
		return payments.Write(out, totals)
	}
	elsewhere := paymentSheet(p, p.Tr("Counted on other days"), book.Elsewhere)
	elsewhere.Rows = append(elsewhere.Rows, TextRow{
		Cells: []string{5: p.Tr("Subtotal, which is not in the total above:") + " " + book.ElsewhereTotal.Text}, IsBold: true,
	})
	return payments.Write(out, totals, elsewhere)
}

func paymentSheet(p i18n.Printer, name string, payments []view.Payment) *TextSheet {
	sheet := &TextSheet{Name: name, Columns: []TextColumn{
		{Title: p.Tr("Day of payment"), Width: 14},
		{Title: p.Tr("Case"), Width: 28},
		{Title: p.Tr("Procedure"), Width: 44},
		{Title: p.Tr("fee::Taken by"), Width: 24},
		{Title: p.Tr("Amount"), Width: 14},
		{Title: p.Tr("Notes"), Width: 60},
	}}
	for _, paid := range payments {
		sheet.Rows = append(sheet.Rows, TextRow{
			Cells: []string{
				paid.DayText, paid.Number, paid.Procedure, paid.TakenBy, paid.Amount.Text, strings.Join(paid.Notes, " "),
			},
			Values: []any{0: paid.Day, 4: paid.Amount.Value},
		})
	}
	return sheet
}
