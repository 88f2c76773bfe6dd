package attribution_test

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/journal"
)

// Binh's step allows 32 hours, and the chair's 16.
func TestPromptReworkIsNotChargedToWhoeverDidIt(t *testing.T) {
	const (
		returned  = "35 binh submit; 40 chair back reason; "
		forwarded = "14 binh forward unit=works reason; 14 hai claim; "
		toLand    = " hai forward unit=land reason; "
		toWorks   = " binh forward unit=works reason; "
	)
	for _, c := range []struct{ name, story, want string }{
		{"an answer in two days", returned + "56 binh submit", "examine 47/32: loop 15; sign 5/16"},
		{"an hour slower", returned + "57 binh submit", "examine 48/32: binh 16; sign 5/16"},
		{"a late first visit", "39 binh submit; 40 chair back reason; 45", "examine 40/32: binh 3, loop 5; sign 1/16"},
		{"the sender's own rereading", returned + "42 binh submit; 58", "examine 33/32: loop 1; sign 21/16: board 5"},
		{"a slow rereading", returned + "42 binh submit; 59", "examine 33/32: loop 1; sign 22/16: chair 6"},
		{
			"two empty returns", returned + "42 binh submit; 50 chair back reason; 53 binh submit; 59",
			"examine 36/32: chair 4; sign 19/16: chair 3",
		},
		{"a forward that came back", forwarded + "19" + toLand + "44", "examine 40/32: binh 3, loop 5"},
		{"a forward that came back slowly", forwarded + "34" + toLand + "39", "examine 35/32: binh 1, hai 2"},
		{"a forward that stayed", forwarded + "44", "examine 40/32: binh 8"},
		{
			"two forwards that came back", forwarded + "16" + toLand + "20" + toWorks + "21" + toLand + "43",
			"examine 39/32: binh 7",
		},
		{"a right forward is declined late", forwarded + "34" + toLand + "36" + toWorks + "38", "examine 34/32: hai 2"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, licence, wardFile)
			w.play(reachesBinh + "\n" + strings.ReplaceAll(c.story, "; ", "\n"))
			w.want("check 4/8\n" + strings.ReplaceAll(c.want, "; ", "\n"))
		})
	}
}

func TestRulingOnReworkThatItsAuthorPaysForIsOnOwnTime(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + `
		36 binh submit
		60 chair back reason
		64 binh submit`)

	a := attribution.Of(w.history())
	for hour, want := range map[int]bool{30: false, 61: true} {
		ruling := &journal.Ruling{From: instant(hour * 60), To: instant(hour*60 + 30)}
		if got := a.IsOnOwnTime("chair", ruling); got != want {
			t.Errorf("a ruling on hour %d is on the chair's own time: %t, want %t", hour, got, want)
		}
	}
}

// A post is an officer at one step of the licence, with the command that completes the step.
type post struct{ officer, unit, next string }

// A turn is the time for which an officer holds the case, and the command that ends it.
type turn struct {
	post
	hours   int
	command string
}

var (
	posts = []post{
		{"em", "desk", "pass unit=land"}, {"binh", "land", "submit"}, {"chair", "board", "sign"}, {"kim", "registry", "issue"},
	}
	colleague = post{"hai", "works", "forward unit=land reason"}

	// returning lets each step send the case back by one step. With "restart", the last two send it back by two.
	returning = edited(licence,
		"      submit:", "      back: {needs: [reason], sends_back: true, to: check}\n      submit:",
		"      refuse:", "      restart: {title: Restart, needs: [reason], sends_back: true, to: check}\n      refuse:",
		"      issue:", "      back: {needs: [reason], sends_back: true, to: sign}\n"+
			"      restart: {needs: [reason], sends_back: true, to: examine}\n      issue:")
	// soleOfficers has one officer for each step, who therefore holds the case without claiming it.
	soleOfficers = edited(wardFile,
		"dao: [desk]", "dao: []", "{an: [expert]", "{an: []", "cuc: [expert]", "cuc: []", "giang: [expert]", "giang: []")
)

// This is the last part of law 4.
func TestEmptyPassNeverCostsAPromptReceiverOrRelievesTheSendersUnit(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var turns []turn
		for _, p := range posts {
			turns = append(turns, turn{p, rapid.IntRange(1, 45).Draw(t, "hours"), p.next})
		}
		for range rapid.IntRange(0, 3).Draw(t, "earlier passes") {
			turns, _, _ = insertPass(t, turns, 40)
		}
		longer, sender, receiver := insertPass(t, turns, 16)

		before, after := chargesAfter(t, turns), chargesAfter(t, longer)
		// A case that comes back with exactly no time left gains the timer's nominal minute.
		rise := func(name string) time.Duration { return (after[name] - before[name]).Truncate(2 * time.Minute) }
		if rise(receiver.officer) > 0 || rise(receiver.unit) > 0 || rise(sender.unit) < 0 {
			t.Fatalf("a pass from %s to %s changes the charges from\n%v to\n%v\n%v\n%v",
				sender.officer, receiver.officer, before, after, turns, longer)
		}
	})
}

// insertPass interrupts a random turn with a return or a forward. The case comes back unchanged, after everybody on its
// way has held it for up to maxHours.
func insertPass(t *rapid.T, turns []turn, maxHours int) (longer []turn, sender, receiver post) {
	canSend := func(i int) bool { return slices.Index(posts, turns[i].post) > 0 }
	i := rapid.IntRange(0, len(turns)-1).Filter(canSend).Draw(t, "turn")
	sender = turns[i].post
	step := slices.Index(posts, sender)

	command, way := "back reason", posts[step-1:step]
	switch isOtherWay := rapid.Bool().Draw(t, "other way"); {
	case isOtherWay && sender.unit == "land":
		command, way = "forward unit=works reason", []post{colleague}
	case isOtherWay:
		command, way = "restart reason", posts[step-2:step]
	}

	held := rapid.IntRange(0, turns[i].hours).Draw(t, "held")
	detour := []turn{{sender, held, command}}
	for _, p := range way {
		detour = append(detour, turn{p, rapid.IntRange(1, maxHours).Draw(t, "hours"), p.next})
	}
	detour = append(detour, turn{sender, turns[i].hours - held, turns[i].command})
	return slices.Concat(turns[:i], detour, turns[i+1:]), sender, way[0]
}

// chargesAfter plays a case, and returns the charges by officer and by unit.
func chargesAfter(t tester, turns []turn) map[string]time.Duration {
	w := newWard(t, returning, soleOfficers)
	w.play("0 em open")
	hour := 0
	for _, next := range turns {
		hour += next.hours
		w.play(fmt.Sprintln(hour, next.officer, next.command))
	}

	a := attribution.Of(w.history())
	checkSums(t, a)
	charges := map[string]time.Duration{}
	for _, row := range a.Rows {
		for _, charge := range row.Charges {
			charges[charge.Party.Officer] += charge.Time
			charges[charge.Party.Unit] += charge.Time
		}
	}
	return charges
}

// copyPayers marks the minutes that are rework in a.
func (s *sheet) copyPayers(a *attribution.Breakdown) {
	for i, m := range s.minutes {
		if span := a.SpanBefore(instant(m.at).Add(time.Second)); span != nil && span.IsRework() {
			s.minutes[i].payer = cmp.Or(path.Join(span.Payer.Unit, span.Payer.Officer), string(span.Payer.Kind))
			isPayers := func(c attribution.Charge) bool { return c.Party == span.Payer }
			s.minutes[i].rank = slices.IndexFunc(a.RowOf(span).Rework, isPayers)
		}
	}
}
