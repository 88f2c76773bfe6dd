package view

import (
	"bytes"
	"encoding/json"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// DueQuestion is a request to compute a due date, as a user typed it. Omitted fields are nil.
type DueQuestion struct {
	Rule  *string // one of [calendar.Rules]
	N     *int64  // not needed for same_day
	Start *string
	// Pauses holds pairs of instants. The second is nil for a pause that has not ended.
	Pauses       [][]*string
	Cutoff       *string // as in 15:00
	OnSupplement *string // resume, the default, or restart
}

// ParseDueQuestion parses a JSON object with the keys rule, n, start, pauses, cutoff and
// on_supplement. Unlike encoding/json it rejects keys that are unknown, repeated or in another
// letter case, because a misread question would get a plausible but wrong date.
func ParseDueQuestion(line []byte) (q DueQuestion, err error) {
	if len(bytes.TrimSpace(line)) == 0 {
		return q, i18n.NewError("dòng trống", "the line is blank")
	}
	if !utf8.Valid(line) {
		return q, i18n.NewError("dòng không phải UTF-8", "the line is not UTF-8")
	}
	line = []byte(i18n.Normalise(string(line)))
	dec := json.NewDecoder(bytes.NewReader(line))
	if t, _ := dec.Token(); t != json.Delim('{') || !json.Valid(line) {
		return q, i18n.NewError("dòng không phải một đối tượng JSON", "the line is not one JSON object")
	}
	unread := map[string]any{
		"rule": &q.Rule, "n": &q.N, "start": &q.Start, "pauses": &q.Pauses, "cutoff": &q.Cutoff, "on_supplement": &q.OnSupplement,
	}
	for dec.More() {
		t, _ := dec.Token() // a key, because the line is valid JSON
		name := t.(string)
		switch field, known := unread[name]; {
		case !known:
			return q, i18n.NewError("không có trường %q", "no field %q", name)
		case field == nil:
			return q, i18n.NewError("trường %q lặp lại", "field %q is repeated", name)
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
		return i18n.NewError("n phải là số nguyên trong khoảng tính được", "n must be a whole number that can be counted")
	case "pauses":
		return i18n.NewError("pauses phải là danh sách [từ, đến hoặc null]", "pauses must be a list of [from, to or null]")
	}
	return i18n.NewError("%s phải là chuỗi", "%s must be a string", field)
}

// Answer computes the due date with cal. Instants without an offset are local to cal. Errors
// describe the mistake in both languages.
func (q *DueQuestion) Answer(cal *calendar.Calendar) (due Due, err error) {
	var question calendar.Question
	if question.Limit, err = q.limit(); err != nil {
		return due, err
	}
	if q.Start == nil {
		return due, i18n.NewError("thiếu start", "start is missing")
	}
	if question.Start, err = ParseInstant(*q.Start, cal.Offset()); err != nil {
		return due, err
	}
	if question.Pauses, err = q.pauses(cal.Offset()); err != nil {
		return due, err
	}
	if mode := q.OnSupplement; mode != nil && *mode != "resume" && *mode != "restart" {
		return due, i18n.NewError("on_supplement %q không có; dùng resume hoặc restart",
			"no on_supplement %q; use resume or restart", *mode)
	}
	question.Restart = deref(q.OnSupplement) == "restart"
	proof, err := cal.Proof(question)
	return newDue(proof), err
}

func (q *DueQuestion) limit() (calendar.Limit, error) {
	var n int64
	switch {
	case q.Rule == nil:
		return calendar.Limit{}, i18n.NewError("thiếu rule", "rule is missing")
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
		return l, i18n.NewError("giờ chốt %q không đọc được; viết như 15:00",
			"cut-off %q is not understood; write as in 15:00", *q.Cutoff)
	}
	return l, l.Check()
}

func (q *DueQuestion) pauses(local calendar.Offset) (all []calendar.Pause, err error) {
	for _, pair := range q.Pauses {
		if len(pair) != 2 || pair[0] == nil {
			return nil, typeError("pauses")
		}
		var p calendar.Pause
		if p.From, err = ParseInstant(*pair[0], local); err == nil && pair[1] != nil {
			p.To, err = ParseInstant(*pair[1], local)
		}
		if err != nil {
			return nil, err
		}
		all = append(all, p)
	}
	return all, nil
}
