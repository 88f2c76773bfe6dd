package main

import (
	"bytes"
	"encoding/json"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// dueQuestion is a request to compute a due date, as a user typed it. Omitted fields are nil.
type dueQuestion struct {
	Rule  *string // one of [calendar.Rules]
	N     *int64  // not needed for same_day
	Start *string
	// Pauses holds pairs of times. The second is nil for a pause that has not ended.
	Pauses       [][]*string
	Cutoff       *string // as in 15:00
	OnSupplement *string // resume, the default, or restart
}

// Answer computes the due date with cal. Times without an offset are local to cal. Errors describe
// the mistake in both languages.
func (q *dueQuestion) Answer(cal *calendar.Calendar) (due view.Due, err error) {
	var question calendar.Question
	if question.Limit, err = q.limit(); err != nil {
		return due, err
	}
	if q.Start == nil {
		return due, i18n.NewError("start is missing")
	}
	if question.Start, err = view.ParseInstant(*q.Start, cal.Zone()); err != nil {
		return due, err
	}
	if question.Pauses, err = q.pauses(cal.Zone()); err != nil {
		return due, err
	}
	if mode := q.OnSupplement; mode != nil && *mode != "resume" && *mode != "restart" {
		return due, i18n.NewError("unknown on_supplement %q; use resume or restart", *mode)
	}
	question.Restart = q.OnSupplement != nil && *q.OnSupplement == "restart"
	proof, err := cal.Proof(question)
	return view.NewDue(proof), err
}

func (q *dueQuestion) limit() (calendar.Limit, error) {
	var n int64
	switch {
	case q.Rule == nil:
		return calendar.Limit{}, i18n.NewError("rule is missing")
	case q.N != nil:
		n = *q.N
	case *q.Rule == "same_day":
		n = 1
	}
	l, err := calendar.RuleLimit(*q.Rule, n)
	if err != nil || q.Cutoff == nil {
		return l, err
	}
	var ok bool
	if l.CutOff, ok = calendar.ParseCutOff(*q.Cutoff); !ok {
		return l, i18n.NewError("cannot read cut-off %q; write it like 15:00", *q.Cutoff)
	}
	return l, l.Check()
}

func (q *dueQuestion) pauses(local calendar.Zone) (all []calendar.Pause, err error) {
	for _, pair := range q.Pauses {
		if len(pair) != 2 || pair[0] == nil {
			return nil, typeError("pauses")
		}
		var p calendar.Pause
		if p.From, err = view.ParseInstant(*pair[0], local); err != nil {
			return nil, err
		}
		if pair[1] != nil {
			if p.To, err = view.ParseInstant(*pair[1], local); err != nil {
				return nil, err
			}
		}
		all = append(all, p)
	}
	return all, nil
}

// parseDueQuestion parses a JSON object with the keys rule, n, start, pauses, cutoff and
// on_supplement. Unlike encoding/json it rejects keys that are unknown, repeated or in another
// letter case, because a misread question would get a plausible but wrong date.
func parseDueQuestion(line []byte) (q dueQuestion, err error) {
	if len(bytes.TrimSpace(line)) == 0 {
		return q, i18n.NewError("the line is blank")
	}
	if !utf8.Valid(line) {
		return q, i18n.NewError("the line is not UTF-8")
	}
	line = []byte(i18n.Normalise(string(line)))
	dec := json.NewDecoder(bytes.NewReader(line))
	if t, _ := dec.Token(); t != json.Delim('{') || !json.Valid(line) {
		return q, i18n.NewError("the line is not a single JSON object")
	}
	unread := map[string]any{
		"rule": &q.Rule, "n": &q.N, "start": &q.Start, "pauses": &q.Pauses, "cutoff": &q.Cutoff, "on_supplement": &q.OnSupplement,
	}
	for dec.More() {
		t, _ := dec.Token() // a key, because the line is valid JSON
		name := t.(string)
		switch field, known := unread[name]; {
		case !known:
			return q, i18n.NewError("unknown field %q", name)
		case field == nil:
			return q, i18n.NewError("field %q is repeated", name)
		case dec.Decode(field) != nil:
			return q, typeError(name)
		}
		unread[name] = nil
	}
	return q, nil
}

func typeError(field string) error {
	switch field {
	case "n":
		return i18n.NewError("n must be a whole number within range")
	case "pauses":
		return i18n.NewError("pauses must be a list of [from, to or null]")
	}
	return i18n.NewError("%s must be a string", field)
}
