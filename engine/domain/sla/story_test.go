package sla_test

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
)

// The tests of this package are tables of stories, such as:
//
//	Mon 2 10:00 start 4 working hours; Mon 2 11:00 pause; Mon 2 13:00 resume
//
// All dates are in March 2026. The office is open from Monday to Friday, 09:00 to 17:00, and has no holidays. A time
// with a plus sign, such as "12:00+", is one tick later. The empty string stands for no time, or no limit.
// A pause is written "FROM..TO", or "FROM.." while it lasts.

// counter counts on the office's calendar, for a case whose hearing is on Wednesday 4 March.
var counter = sla.Counter{Calendar: office(), Fields: fieldDates{"hearing": at("Wed 4 17:00"), "unset": {}}}

// fieldDates implements sla.Fields.
type fieldDates map[string]time.Time

var errNoSuchField = errors.New("no such field")

func (f fieldDates) FieldDue(limit sla.Limit) (time.Time, error) {
	due, ok := f[limit.Until]
	if !ok {
		return time.Time{}, errNoSuchField
	}
	return due, nil
}

// play returns the timer that results from a story. Its steps are "start LIMIT", "pause", "resume", "extend AMOUNT",
// "promise TIME", "expire" and "stop", and are numbered from 1 like the entries of a journal.
//
// As in the engine, the counter decides each change on a copy of the timer, and [sla.Timer.Apply] then applies it. The
// test fails if the two disagree.
func play(t *testing.T, story string) *sla.Timer {
	t.Helper()
	timer := &sla.Timer{Name: "legal"}
	for i, step := range strings.Split(story, "; ") {
		words := strings.Fields(step)
		now, verb, argument := at(strings.Join(words[:3], " ")), words[3], strings.Join(words[4:], " ")

		decided := *timer
		decided.Pauses = slices.Clone(timer.Pauses)
		var change sla.Change
		switch verb {
		case "start":
			change = must(counter.Start(&decided, sla.Change{Limit: limit(argument)}, sla.Terms{}, now))
		case "pause":
			change = must(counter.Pause(&decided, now))
		case "resume":
			change = must(counter.Resume(&decided, now))
		case "extend":
			change = must(counter.Extend(&decided, limit(argument).Limit, now))
		case "promise":
			timer.Apply(&sla.Change{Kind: sla.Promise, Promised: at(argument)}, now)
			continue
		case "stop":
			timer.Apply(&sla.Change{Kind: sla.Stop}, now)
			continue
		case "expire":
			timer.Expired = true
			continue
		default:
			t.Fatalf("unknown step %q", step)
		}

		if replacesLimit := verb == "extend" || (verb == "start" && timer.Run > 0); replacesLimit {
			timer.KeepLimit(&change, verb, int64(i+1), now)
		}
		timer.Apply(&change, now)

		decided.Past = timer.Past
		if change.Timer != timer.Name || !reflect.DeepEqual(*timer, decided) {
			t.Fatalf("%q: the change %+v gives\n%+v, but the counter decided\n%+v", step, change, *timer, decided)
		}
	}
	return timer
}

// at parses a time such as "Mon 2 10:00", "Mon 2 24:00", "Mon 2 10:00:30.5" or "Mon 2 10:00+".
func at(text string) time.Time {
	if text == "" {
		return time.Time{}
	}
	if exact, ok := strings.CutSuffix(text, "+"); ok {
		return at(exact).Add(calendar.Tick)
	}

	words := strings.Fields(text)
	date := must(time.Parse("2 January 2006", words[1]+" March 2026"))
	if date.Format("Mon") != words[0] {
		panic(text + " has the wrong day of the week")
	}
	clock := append(strings.Split(words[2], ":"), "0")
	return date.Add(must(time.ParseDuration(fmt.Sprintf("%sh%sm%ss", clock[0], clock[1], clock[2]))))
}

// limit parses a limit such as "3 working days" or "until hearing".
func limit(text string) sla.Limit {
	if field, ok := strings.CutPrefix(text, "until "); ok || text == "" {
		return sla.Limit{Until: field}
	}
	return sla.Limit{Limit: must(calendar.ParseLimit(text))}
}

// pauses parses a list such as "Mon 2 10:00..Mon 2 12:00, Tue 3 10:00..", whose last pause is open.
func pauses(text string) (list []calendar.Pause) {
	if text == "" {
		return nil
	}
	for pause := range strings.SplitSeq(text, ", ") {
		from, to, _ := strings.Cut(pause, "..")
		list = append(list, calendar.Pause{From: at(from), To: at(to)})
	}
	return list
}

func checkTime(t *testing.T, what string, got time.Time, want string) {
	t.Helper()
	if !got.Equal(at(want)) {
		t.Errorf("%s = %s, want %q", what, got.Format("Mon 2 Jan 2006 15:04:05.999999"), want)
	}
}

func checkPauses(t *testing.T, what string, got []calendar.Pause, want string) {
	t.Helper()
	if !slices.Equal(got, pauses(want)) {
		t.Errorf("%s = %v, want %q", what, got, want)
	}
}

func checkEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s =\n%+v, want\n%+v", what, got, want)
	}
}
