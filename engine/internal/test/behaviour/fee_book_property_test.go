package behaviour

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// till is a ward whose clerk takes fees and corrects them at random, from Monday 2 to Friday 6 March.
type till struct {
	copyDesk
	*rand.Rand
	day   int
	now   time.Time
	cases []string
}

// monthOfFees holds the books of fees of March: that of the month, and that of each day so far, by day.
type monthOfFees struct {
	whole *view.FeeBook
	days  map[int]*view.FeeBook
}

// act makes one random move. Most corrections are confirmed at once, some are declined, and some are left pending.
func (w *till) act() {
	w.now = w.now.Add(10 * time.Minute)
	name, fee := []string{"An", "Ba"}[w.IntN(2)], 1000*(1+w.IntN(9))
	if len(w.cases) == 0 || w.IntN(4) == 0 {
		w.open(name, fee)
		return
	}

	pick := func() string { return w.cases[w.IntN(len(w.cases))] }
	id := pick()
	cmd := []engine.Command{
		because(engine.Reopen, "oanh", w.now),
		notPaid(because(engine.Reopen, "oanh", w.now)),
		because(engine.Correct, "oanh", w.now, "fee_paid", strconv.Itoa(fee)),
		because(engine.Correct, "oanh", w.now, engine.KeyStated, march(1+w.IntN(w.day-1), 16).Format(time.RFC3339)),
		because(engine.Void, "oanh", w.now),
		voidAsDuplicate(pick(), w.now),
		notPaid(voidAsDuplicate(pick(), w.now)),
		paying("signed_on_paper", fee, w.now),
		paying("give_result", fee, w.now),
	}[w.IntN(9)]
	w.try(id, cmd)
	w.answer(id)
}

func (w *till) open(name string, fee int) {
	if w.day > 2 && w.IntN(2) == 0 {
		id, request := w.enterPaperCopy(name, "oanh", fee, march(w.day-1, 9), w.now)
		w.cases = append(w.cases, id)
		w.try(id, request)
		w.answer(id)
		return
	}

	id := w.receive(name, w.now)
	w.cases = append(w.cases, id)
	if w.IntN(3) == 0 {
		w.try(w.stamp(id, w.now), paying("give_result", fee, w.now))
	} else {
		w.try(id, paying("signed_on_paper", fee, w.now))
	}
}

func (w *till) answer(id string) {
	switch w.IntN(6) {
	case 0:
		w.try(id, because(engine.Decline, "nam", w.now))
	case 1:
		w.try(id, engine.Command{Event: engine.Confirm, Actor: "oanh", At: w.now})
	default:
		w.try(id, engine.Command{Event: engine.Confirm, Actor: "nam", At: w.now})
	}
}

// try sends a command that may be refused.
func (w *till) try(id string, cmd engine.Command) {
	if _, err := w.Do(w.T.Context(), id, cmd); err != nil && RefusalCode(err) == "" {
		w.T.Fatalf("%s: %v", cmd.Event, err)
	}
}

func (w *till) books() monthOfFees {
	if w.IntN(2) == 0 {
		Must(w.T, w.RunOnce(w.T.Context()))
	}
	books := monthOfFees{feeBook(w.City, dayOfMarch(1), dayOfMarch(31)), map[int]*view.FeeBook{}}
	for day := 2; day <= w.day; day++ {
		books.days[day] = feeBook(w.City, dayOfMarch(day), dayOfMarch(day))
	}
	return books
}

// recorded adds up the field fee_paid of every case, except of those whose void says that no money was taken.
func (w *till) recorded() (sum int64) {
	for _, id := range w.cases {
		entries := w.Entries("ward", id)
		row := w.Row("ward", id)
		if !row.Voided || !entries[len(entries)-1].Correction.NotPaid {
			sum += row.Value("fee_paid").Int
		}
	}
	return sum
}

// faultOfSums says which sum in m is wrong, or returns "".
func (m monthOfFees) faultOfSums() string {
	var ofDays int64
	for day, book := range m.days {
		var ofRows, ofProcedures int64
		for _, row := range book.Payments {
			ofRows += row.Amount.Value
		}
		for _, subtotal := range book.ByProcedure {
			ofProcedures += subtotal.Amount.Value
		}
		if ofRows != book.Total.Value || ofProcedures != ofRows {
			return fmt.Sprintf("day %d has the total %d, rows of %d and subtotals of %d", day, book.Total.Value, ofRows, ofProcedures)
		}
		ofDays += book.Total.Value
	}
	if ofDays != m.whole.Total.Value {
		return fmt.Sprintf("the days add up to %d, and the month to %d", ofDays, m.whole.Total.Value)
	}
	return ""
}

// unconfirmedChange names a case whose amount on a day before today differs between earlier and m, although that day's
// book has no new line that names who confirmed it. It returns "" if there is none. changes counts the differences.
func (m monthOfFees) unconfirmedChange(earlier monthOfFees, today int) (fault string, changes int) {
	ofCase := func(book *view.FeeBook, number string) (amount int64, confirmations int) {
		for i, row := range slices.Concat(book.Payments, book.Elsewhere) {
			if row.Number != number {
				continue
			}
			confirmations += strings.Count(fmt.Sprint(row.Notes), "(nam xác nhận ngày")
			if i < len(book.Payments) {
				amount += row.Amount.Value
			}
		}
		return amount, confirmations
	}

	for day, before := range earlier.days {
		for _, row := range slices.Concat(before.Payments, m.days[day].Payments) {
			was, wasConfirmed := ofCase(before, row.Number)
			is, isConfirmed := ofCase(m.days[day], row.Number)
			if day == today || was == is {
				continue
			}
			if changes++; isConfirmed <= wasConfirmed {
				return fmt.Sprintf("%s went from %d to %d on day %d, and nobody confirmed that", row.Number, was, is, day), changes
			}
		}
	}
	return "", changes
}

func TestDaysOfFeesAddUpToMonthAndNoPastDayChangesWithoutAConfirmedLine(t *testing.T) {
	changes := 0
	for seed := range testenv.Choose[uint64](4, 12) {
		w := &till{copyDesk: newCopyDesk(t), Rand: rand.New(rand.NewPCG(seed, 0))}
		var earlier monthOfFees
		for w.day = 2; w.day <= 6; w.day++ {
			w.now = march(w.day, 9)
			for range 7 {
				w.act()
				books := w.books()
				fault, n := books.unconfirmedChange(earlier, w.day)
				if fault += books.faultOfSums(); fault != "" {
					t.Fatalf("seed %d, at %v: %s", seed, w.now, fault)
				}
				if got, want := books.whole.Total.Value, w.recorded(); got != want {
					t.Fatalf("seed %d, at %v: the month has %d, and the cases record %d", seed, w.now, got, want)
				}
				earlier = books
				changes += n
			}
		}
		w.CheckAudit()
	}
	if changes < testenv.Choose(10, 30) {
		t.Errorf("past days changed only %d times, which proves too little", changes)
	}
}

func TestChecksOfFeeBookCatchPlantedBugs(t *testing.T) {
	w := &till{copyDesk: newCopyDesk(t), Rand: rand.New(rand.NewPCG(0, 0)), day: 3}
	id := w.certify("An", march(2, 9))
	earlier := w.books()
	w.confirmed(id, notPaid(because(engine.Reopen, "oanh", march(3, 9))))

	for bug, plant := range map[string]func(m monthOfFees){
		"none":                    func(monthOfFees) {},
		"the row disappears":      func(m monthOfFees) { m.days[2].Payments = nil },
		"the row names nobody":    func(m monthOfFees) { m.days[2].Payments[0].Notes = nil },
		"the month keeps the fee": func(m monthOfFees) { m.whole.Total.Value += 10000 },
	} {
		books := w.books()
		plant(books)
		fault, _ := books.unconfirmedChange(earlier, 3)
		if fault += books.faultOfSums(); (fault == "") != (bug == "none") {
			t.Errorf("with the bug %q, the checks find %q", bug, fault)
		}
	}
}
