package behaviour

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

// shift is one clerk's day of March.
type shift struct {
	day   int
	clerk string
}

// misentry is an amount that the book has in the wrong place until a head confirms remedy.
type misentry struct {
	id     string
	excess map[shift]int // what the book has more than the till
	remedy func() engine.Command
}

// plainTill is a ward whose two clerks handle money at random, and count it themselves. It learns from the engine only
// whether a command was accepted, and the total that a form would show.
type plainTill struct {
	*till
	cash       map[shift]int
	approved   map[string]int // the refund that may be paid out, by case
	misentries []misentry
	seen       map[string]int // how often each kind of move has changed the till or the book
}

func (w *plainTill) accepts(id string, cmd engine.Command) bool {
	_, err := w.Do(w.T.Context(), id, cmd)
	if err != nil && RefusalCode(err) == "" {
		w.T.Fatalf("%s: %v", cmd.Event, err)
	}
	return err == nil
}

// isGranted sends a request, lets the head answer it, and reports whether it has taken effect.
func (w *plainTill) isGranted(id string, request engine.Command) bool {
	if !w.accepts(id, request) {
		return false
	}
	if w.Row("ward", id).Pending == nil {
		return true
	}
	if w.IntN(5) > 0 && w.accepts(id, engine.Command{Event: engine.Confirm, Actor: "nam", At: w.now}) {
		return true
	}
	expect(w.City, "", id, because(engine.Decline, "nam", w.now))
	return false
}

func (w *plainTill) shownTotal(id string) int { return int(w.Row("ward", id).TotalPaid()) }

func (w *plainTill) handle(move string, at shift, amount int) {
	w.cash[at] += amount
	w.seen[move]++
}

func (w *plainTill) act() {
	w.now = w.now.Add(10 * time.Minute)
	now, amount := shift{w.day, []string{"oanh", "em"}[w.IntN(2)]}, 1000*(1+w.IntN(9))
	if len(w.cases) == 0 || w.IntN(6) == 0 {
		w.receiveOne(now, amount)
		return
	}

	id := w.cases[len(w.cases)-1-min(w.IntN(len(w.cases)), w.IntN(len(w.cases)))]
	switch w.IntN(9) {
	case 0:
		isSlip := w.IntN(2) == 0 && w.accepts(id, engine.Command{Event: "submit", Actor: "oanh", At: w.now})
		if w.accepts(id, taking(now.clerk, amount, w.now)) {
			w.handle("payment", now, amount)
		}
		if isSlip {
			w.MustDo(id, engine.TakeBack, "oanh", w.now)
		}
	case 1:
		handOver := paying("signed_on_paper", w.shownTotal(id)+amount, w.now)
		handOver.Actor = now.clerk
		if w.accepts(id, handOver) {
			w.handle("hand-over", now, amount)
		}
	case 2, 3:
		if w.isGranted(id, refunding(now.clerk, amount/2, w.now)) {
			w.approved[id] = amount / 2
		}
	case 4:
		w.payOutAll(now)
	case 5:
		w.mistype(id, now, amount)
	case 6:
		w.mendOne()
	default:
		w.moveNoMoney(id, now.clerk)
	}
}

// receiveOne opens a case: one that was paid for on paper yesterday, one that is paid at receipt, or one that replaces
// a voided case.
func (w *plainTill) receiveOne(now shift, amount int) {
	if w.day > 2 && w.IntN(3) == 0 {
		then := shift{w.day - 1, now.clerk}
		id, request := w.enterPaperCopy("An", now.clerk, amount, march(then.day, 9), w.now)
		w.cases = append(w.cases, id)
		w.handle("paper", then, amount)
		if !w.isGranted(id, request) {
			w.misentries = append(w.misentries, misentry{id: id, excess: map[shift]int{then: -amount, now: amount}})
		}
		return
	}

	opening := copyOpening("An", w.now)
	if i := slices.IndexFunc(w.cases, func(id string) bool { return w.Row("ward", id).Voided }); i >= 0 {
		opening.Follows = w.cases[i]
	}
	opened, err := w.OpenCase(w.T.Context(), opening)
	if err != nil { // the voided case has a replacement already
		opened.Case = w.receive("An", w.now)
	}
	w.cases = append(w.cases, opened.Case)
	w.take(opened.Case, now.clerk, amount, w.now)
	w.handle("payment", now, amount)
}

func (w *plainTill) payOutAll(now shift) {
	for _, id := range w.cases {
		if w.accepts(id, payingOut(now.clerk, w.now)) {
			if w.approved[id] == 0 {
				w.T.Fatalf("at %v, a refund was paid out that no head had approved", w.now)
			}
			w.handle("refund", now, -w.approved[id])
			delete(w.approved, id)
		}
	}
}

// mistype takes amount, and enters another.
func (w *plainTill) mistype(id string, now shift, amount int) {
	excess := []int{-500, 9 * amount}[w.IntN(2)]
	paid, err := w.Do(w.T.Context(), id, taking(now.clerk, amount+excess, w.now))
	if err != nil {
		return
	}
	w.handle("payment", now, amount)
	w.misentries = append(w.misentries, misentry{id, map[shift]int{now: excess}, func() engine.Command {
		total, row := strconv.Itoa(w.shownTotal(id)-excess), strconv.FormatInt(paid.Seq, 10)
		return because(engine.Correct, "oanh", w.now, "fee_paid", total, engine.KeyPayment, row)
	}})
}

func (w *plainTill) mendOne() {
	for i, wrong := range w.misentries {
		if wrong.remedy != nil && w.isGranted(wrong.id, wrong.remedy()) {
			w.misentries = slices.Delete(w.misentries, i, i+1)
			w.seen["correction"]++
			return
		}
	}
}

// moveNoMoney does something to a case that must leave every day's total as it is.
func (w *plainTill) moveNoMoney(id, clerk string) {
	switch w.IntN(6) {
	case 0: // a hand-over and its fee are entered in the wrong case
		isEntered := w.accepts(id, paying("signed_on_paper", w.shownTotal(id)+1000, w.now))
		if isEntered && !w.isGranted(id, notPaid(because(engine.Reopen, "oanh", w.now))) {
			w.misentries = append(w.misentries, misentry{id: id, excess: map[shift]int{{w.day, "oanh"}: 1000}})
		}
	case 1:
		w.accepts(id, engine.Command{Event: "withdraw", Actor: clerk, At: w.now})
	case 2:
		w.isGranted(id, because(engine.Correct, clerk, w.now, "pages", strconv.Itoa(1+w.IntN(9))))
	case 3:
		w.isGranted(id, because(engine.Void, clerk, w.now))
	default:
		w.isGranted(id, because(engine.Reopen, clerk, w.now))
	}
}

// difference returns, for each shift, what its book has more than its till and its known misentries explain.
func (w *plainTill) difference(books monthOfFees) map[shift]int {
	difference := map[shift]int{}
	for day, book := range books.days {
		for _, subtotal := range book.ByTaker {
			difference[shift{day, subtotal.Officer}] = int(subtotal.Amount.Value)
		}
	}
	for at, amount := range w.cash {
		difference[at] -= amount
	}
	for _, wrong := range w.misentries {
		for at, amount := range wrong.excess {
			difference[at] -= amount
		}
	}
	maps.DeleteFunc(difference, func(_ shift, amount int) bool { return amount == 0 })
	return difference
}

func TestEachClerksDayEqualsTheMoneyThatSheHandled(t *testing.T) {
	seen := map[string]int{}
	for seed := range testenv.Choose[uint64](3, 20) {
		w := &plainTill{
			till: &till{copyDesk: newDeskOfTwo(t), Rand: rand.New(rand.NewPCG(seed, 1))},
			cash: map[shift]int{}, approved: map[string]int{}, seen: seen,
		}
		var earlier monthOfFees
		for w.day = 2; w.day <= 6; w.day++ {
			w.now = march(w.day, 9)
			for range 14 {
				w.act()
				books := w.books()
				if difference := w.difference(books); len(difference) > 0 {
					t.Fatalf("seed %d, at %v: the book has more than the till: %v", seed, w.now, difference)
				}
				fault, changes := books.unconfirmedChange(earlier, w.day)
				if fault += books.faultOfSums(); fault != "" {
					t.Fatalf("seed %d, at %v: %s", seed, w.now, fault)
				}
				seen["past day"] += changes
				earlier = books
			}
		}
	}
	for _, move := range []string{"payment", "hand-over", "paper", "refund", "correction", "past day"} {
		if seen[move] < 3 {
			t.Errorf("the runs had %v, which proves too little about %q", seen, move)
		}
	}
}
