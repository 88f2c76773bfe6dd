package view

import "github.com/motcua/motcua/engine/calendar"

// FeeBook is the book of fees: the payments that a district took in a period.
//
// FeeBook serves motcua's own pages, and may change in any release.
type FeeBook struct {
	// Period is the line under the title that says which days the book covers.
	Period string
	// Payments lists the payments of the period in the order in which they were taken, and Total is their sum.
	// ByProcedure divides that sum.
	Payments    []Payment
	Total       Amount
	ByProcedure []FeeSubtotal
	// Elsewhere lists the payments that were entered in the period, or once counted in it, but that count on a day
	// outside it. ElsewhereTotal is their sum, which is no part of Total.
	Elsewhere      []Payment
	ElsewhereTotal Amount
}

// Payment is one row of a [FeeBook].
//
// Payment serves motcua's own pages, and may change in any release.
type Payment struct {
	// Day is when the money was taken, and DayText is that day formatted for printing.
	Day     calendar.Date
	DayText string
	// Number is the case's number, Procedure is its title, and TakenBy is a name.
	Number, Procedure, TakenBy string
	// Amount is what counts. It is 0 if the payment was cancelled.
	Amount Amount
	// Notes has a sentence for each change to the payment, which says who confirmed that change.
	Notes []string
}

// FeeSubtotal is the sum of one procedure's payments in a [FeeBook].
//
// FeeSubtotal serves motcua's own pages, and may change in any release.
type FeeSubtotal struct {
	Procedure string // the procedure's title
	Amount    Amount
}

// Amount is a sum of money, as a number and formatted for printing.
//
// Amount serves motcua's own pages, and may change in any release.
type Amount struct {
	Value int64
	Text  string
}
