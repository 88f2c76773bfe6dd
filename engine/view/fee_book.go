package view

import "github.com/motcua/motcua/engine/calendar"

// FeeBook is the book of fees: the money that a district, or one of its officers, took and gave back in a period.
//
// FeeBook serves motcua's own pages, and may change in any release.
type FeeBook struct {
	// Period is the line under the title that says which days the book covers.
	Period string
	// Taker is the name of the officer to whom the book is narrowed, or "".
	Taker string
	// Payments lists the payments and refunds of the period in the order of their times, and Total is their sum. Refunds
	// is the part of that sum that was given back, so it is negative or 0.
	Payments       []Payment
	Total, Refunds Amount
	// ByDay, ByTaker and ByProcedure each divide Total.
	ByDay, ByTaker, ByProcedure []FeeSubtotal
	// Elsewhere lists the payments that were entered in the period, or once counted in it, but that count on a day
	// outside it. ElsewhereTotal is their sum, which is no part of Total.
	Elsewhere      []Payment
	ElsewhereTotal Amount
	// Unsettled lists the results that were handed over in the period with a fee that is unpaid, paid in part, overpaid
	// or waived.
	Unsettled []UnsettledFee
}

// UnsettledFee is one row of [FeeBook.Unsettled].
//
// UnsettledFee serves motcua's own pages, and may change in any release.
type UnsettledFee struct {
	// DayText is the day of the hand-over, and By names who handed the result over.
	DayText, By string
	// Number is the case's number, Procedure is its title, and Payer is the applicant's name.
	Number, Procedure, Payer string
	Due, Paid                Amount
	// Remark says what is unsettled, as in "7,000 VND unpaid".
	Remark string
}

// Payment is one row of a [FeeBook].
//
// Payment serves motcua's own pages, and may change in any release.
type Payment struct {
	// Day is when the money moved. DayText is that day formatted for printing, and TimeText is the time of day.
	Day               calendar.Date
	DayText, TimeText string
	// Number is the case's number, Procedure is its title, and TakenBy names who handled the money.
	Number, Procedure, TakenBy string
	// Payer is the applicant's name, and Reference is the payment's. Each is "" if the caller may not read it.
	Payer, Reference string
	// Amount is what counts. It is negative for a refund, and 0 if the payment was cancelled.
	Amount Amount
	// Notes has a sentence for each change to the payment, which says who confirmed that change.
	Notes []string
}

// FeeSubtotal is the sum of the rows of one day, taker or procedure in a [FeeBook].
//
// FeeSubtotal serves motcua's own pages, and may change in any release.
type FeeSubtotal struct {
	Title   string
	Officer string // the ID of the taker, if the subtotal is that of an officer
	Amount  Amount
}

// Amount is a sum of money, as a number and formatted for printing.
//
// Amount serves motcua's own pages, and may change in any release.
type Amount struct {
	Value int64
	Text  string
}
