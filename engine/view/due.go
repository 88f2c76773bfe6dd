package view

import (
	"bytes"
	"encoding/json"
	"time"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
)

// CaseDues explains the due dates of a case, the earliest first.
type CaseDues struct {
	Case
	Dues []CaseDue `json:"dues"`  // the running limits or, for an ended case, the last run of each clock
	AsOf AsOf      `json:"as_of"` // the time and the log positions that the response reflects
}

// CaseDue is one time limit of a case, with the proof of its date.
type CaseDue struct {
	Clock
	// Expires is the first moment that is late, a microsecond after Due. It is null if that is null.
	Expires *time.Time `json:"expires"`
	// Basis lists the legal provisions that set the limit. It is empty for the limit of a step.
	Basis []string `json:"basis"`
	// Proof shows how the date was counted. It is null if nothing is counted; then Explanation or
	// Until says why.
	Proof *calendar.Proof `json:"proof"`
	// Explanation says why no date can be counted: the procedure gives the limit only in words, or
	// the calendar ends too soon. Otherwise it is null.
	Explanation *string `json:"words"`
	// Published compares the time that the procedure publishes for the step with the time that this case allows, in the
	// reader's language. It is omitted unless the limit is a share of the total.
	Published *string `json:"published,omitempty"`
	// Until is the name of the field that holds the date, or null if the date is not taken from a
	// field.
	Until *string `json:"until"`
	// District is the district's own tighter date with its proof, or null.
	District *Due `json:"district_due"`
	// Changes are the entries that moved the due date in this run, the oldest first.
	Changes []DueChange `json:"changes"`
}

// DueChange is an entry that moved a due date, made it count from an earlier time, or asks for that.
type DueChange struct {
	Entry int64                    `json:"entry"` // the sequence number of the entry
	At    time.Time                `json:"at"`    // when the entry was made
	Kind  casefile.TimerChangeKind `json:"kind"`  // what the entry did to the limit
	Why   string                   `json:"why"`   // the cause, in the reader's language
	Added *string                  `json:"added"` // the amount of an extension, in words; otherwise null
	From  *time.Time               `json:"from"`  // the due date before the entry; null if there was none
	To    *time.Time               `json:"to"`    // the due date after the entry; null if there was none
}

// DueQuestion is a request to compute a due date, as a user typed it. Omitted fields are nil.
type DueQuestion struct {
	Rule  *string // one of [calendar.Rules]
	N     *int64  // not needed for same_day
	Start *string
	// Pauses holds pairs of times. The second is nil for a pause that has not ended.
	Pauses       [][]*string
	Cutoff       *string // as in 15:00
	OnSupplement *string // resume, the default, or restart
}

// ParseDueQuestion parses a JSON object with the keys rule, n, start, pauses, cutoff and
// on_supplement. Unlike encoding/json it rejects keys that are unknown, repeated or in another
// letter case, because a misread question would get a plausible but wrong date.
func ParseDueQuestion(line []byte) (q DueQuestion, err error) {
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

// Answer computes the due date with cal. Times without an offset are local to cal. Errors describe
// the mistake in both languages.
func (q *DueQuestion) Answer(cal *calendar.Calendar) (due Due, err error) {
	var question calendar.Question
	if question.Limit, err = q.limit(); err != nil {
		return due, err
	}
	if q.Start == nil {
		return due, i18n.NewError("start is missing")
	}
	if question.Start, err = ParseInstant(*q.Start, cal.Zone()); err != nil {
		return due, err
	}
	if question.Pauses, err = q.pauses(cal.Zone()); err != nil {
		return due, err
	}
	if mode := q.OnSupplement; mode != nil && *mode != "resume" && *mode != "restart" {
		return due, i18n.NewError("unknown on_supplement %q; use resume or restart", *mode)
	}
	question.Restart = deref(q.OnSupplement) == "restart"
	proof, err := cal.Proof(question)
	return NewDue(proof), err
}

func (q *DueQuestion) limit() (calendar.Limit, error) {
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

func (q *DueQuestion) pauses(local calendar.Zone) (all []calendar.Pause, err error) {
	for _, pair := range q.Pauses {
		if len(pair) != 2 || pair[0] == nil {
			return nil, typeError("pauses")
		}
		var p calendar.Pause
		if p.From, err = ParseInstant(*pair[0], local); err != nil {
			return nil, err
		}
		if pair[1] != nil {
			if p.To, err = ParseInstant(*pair[1], local); err != nil {
				return nil, err
			}
		}
		all = append(all, p)
	}
	return all, nil
}
