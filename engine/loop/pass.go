package loop

import (
	"slices"
	"time"
)

// Pass is one act of sending a case away.
type Pass struct {
	Kind Kind
	By   Party
	// IsEmpty reports that there is nothing to show for the pass: nothing new came to the case from when the passer got
	// it until it came back to them, or until the pass if it has not.
	IsEmpty bool
	// CameBack reports that the matter has come back to the passer since.
	CameBack bool

	// Step names the work that the passer had to do. Allowed is the working time for that step, and Held is how much
	// of it they took before this pass. The three matter only if the pass is empty.
	Step          string
	Held, Allowed time.Duration
}

// Party is a unit, or one of its officers.
type Party struct{ Unit, Officer string }

// Kind is a way of sending a case away.
type Kind string

// The kinds of pass. The last three end a case, although its matter goes on in another.
const (
	Forward    Kind = "forward"    // to another unit
	Release    Kind = "release"    // to a colleague, or to the unit's queue
	Advice     Kind = "advice"     // to an office whose opinion the procedure does not require
	SendBack   Kind = "return"     // to those who sent it
	Blocked    Kind = "blocked"    // a return that the procedure refused as one too many
	Supplement Kind = "supplement" // to the applicant, for more documents
	Transfer   Kind = "transfer"   // to another authority
	Withdrawal Kind = "withdrawal" // to the applicant, who files it again
	Refusal    Kind = "refusal"    // to the applicant, whom another district refuses too
)

// Verdict says whether the buck was passed, and how. The zero Verdict means that it was not.
type Verdict string

const (
	// PassedOn is any buck-passing that is not PingPong.
	PassedOn Verdict = "passed-on"
	// PingPong means that the matter was passed more than once, and has come back to a passer.
	PingPong Verdict = "ping-pong"
)

// Judgement is what [Judge] makes of the passes of one matter.
type Judgement struct {
	Verdict Verdict
	// Evidence has the indexes of the passes that meet a condition. Passers are those who made them, each once.
	Evidence []int
	Passers  []Party
}

// Grace is the working time for which anybody may look at a case without having sat on it.
const Grace = 16 * time.Hour

// Judge applies one rule: passing the buck is sending a case away with nothing to show for it, after sitting on it or
// more than once. A token document in each round must not hide a loop, so a unit's third pass of a kind counts
// regardless.
func Judge(passes []Pass) Judgement {
	all := tallyOf(passes)

	var judgement Judgement
	var isRepeated, cameBack bool
	for i, pass := range passes {
		slow := pass.IsEmpty && all.satOn(pass)
		twice := pass.IsEmpty && all.empty[pass.Kind] >= 2
		regardless := all.made[habitOf(pass)] >= 3 || pass.Kind == Blocked
		if !slow && !twice && !regardless {
			continue
		}

		judgement.Verdict = PassedOn
		judgement.Evidence = append(judgement.Evidence, i)
		if !slices.Contains(judgement.Passers, pass.By) {
			judgement.Passers = append(judgement.Passers, pass.By)
		}
		isRepeated = isRepeated || twice || regardless
		cameBack = cameBack || pass.CameBack
	}

	if isRepeated && cameBack {
		judgement.Verdict = PingPong
	}
	return judgement
}

// tally adds up the passes of one matter.
type tally struct {
	made  map[habit]int          // all passes
	empty map[Kind]int           // the empty ones
	held  map[duty]time.Duration // the time before the empty ones
}

func tallyOf(passes []Pass) tally {
	t := tally{made: map[habit]int{}, empty: map[Kind]int{}, held: map[duty]time.Duration{}}
	for _, pass := range passes {
		t.made[habitOf(pass)]++
		if pass.IsEmpty {
			t.empty[pass.Kind]++
			t.held[dutyOf(pass)] += pass.Held
		}
	}
	return t
}

// satOn reports whether the passer took most of the step's time, in total, only to send the case away.
func (t tally) satOn(pass Pass) bool {
	held := t.held[dutyOf(pass)]
	return held > pass.Allowed/2 && held > Grace
}

// habit is one unit's use of one kind of pass.
type habit struct {
	unit string
	kind Kind
}

func habitOf(pass Pass) habit { return habit{pass.By.Unit, pass.Kind} }

// duty is one party's part in one step.
type duty struct {
	party Party
	step  string
}

func dutyOf(pass Pass) duty { return duty{pass.By, pass.Step} }
