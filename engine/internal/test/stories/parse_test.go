package stories

import (
	"encoding/csv"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// A verdict is what really happened in a story, according to its author.
type verdict string

const (
	buckPassing verdict = "bp"
	honest      verdict = "no"
	fraud       verdict = "fraud"
)

type story struct {
	name    string // the file and the ID, such as "set2/K15"
	verdict verdict
	passers []string // the officers and units that passed the buck
	culprit string   // who caused most of the delay, or "none"
	// innocent lists the officers who caused no delay. Only the stories that have this list are scored for their
	// shares.
	innocent []string
	steps    []step
}

// A step is one command of a story.
type step struct {
	position string // the file and line, for error messages
	at       time.Time
	address  string // of a case or a request, such as "a" or "a@fire"
	event    string
	actor    string
	args     []string
}

// readStories parses all stories in testdata.
func readStories(t *testing.T) (stories []story) {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		parsed, err := parseFile(file)
		if err != nil {
			t.Fatal(err)
		}
		stories = append(stories, parsed...)
	}
	return stories
}

func parseFile(file string) (stories []story, err error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	set := strings.TrimSuffix(filepath.Base(file), ".txt")

	for i, line := range strings.Split(string(text), "\n") {
		position := fmt.Sprintf("%s:%d", file, i+1)
		line = strings.TrimSpace(line)
		if names, ok := strings.CutPrefix(line, "# innocent:"); ok && len(stories) > 0 {
			stories[len(stories)-1].innocent = strings.Fields(names)
		}
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}

		if heading, ok := strings.CutPrefix(line, "== "); ok {
			s, err := parseHeading(set, heading)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", position, err)
			}
			stories = append(stories, s)
			continue
		}

		if len(stories) == 0 {
			return nil, fmt.Errorf("%s: command before the first heading", position)
		}
		next, err := parseStep(line)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", position, err)
		}
		next.position = position
		current := &stories[len(stories)-1]
		current.steps = append(current.steps, next)
	}
	return stories, nil
}

func parseHeading(set, heading string) (story, error) {
	fields := strings.Split(heading, "|")
	if len(fields) != 6 {
		return story{}, fmt.Errorf("heading has %d fields, want 6", len(fields))
	}

	s := story{
		name:    set + "/" + strings.TrimSpace(fields[0]),
		verdict: verdict(strings.TrimSpace(fields[1])),
		passers: strings.Fields(fields[4]),
	}
	s.culprit, _, _ = strings.Cut(strings.TrimSpace(fields[2]), " ")
	if !slices.Contains([]verdict{buckPassing, honest, fraud}, s.verdict) {
		return story{}, fmt.Errorf("unknown verdict %q", s.verdict)
	}
	return s, nil
}

func parseStep(line string) (step, error) {
	reader := csv.NewReader(strings.NewReader(line))
	reader.Comma = ' ' // splits at spaces outside double quotes
	words, err := reader.Read()
	if err != nil {
		return step{}, err
	}
	if len(words) < 4 {
		return step{}, errors.New("want HOUR CASE EVENT ACTOR")
	}

	hour, err := strconv.ParseFloat(words[0], 64)
	if err != nil {
		return step{}, err
	}
	return step{at: timeOf(hour), address: words[1], event: words[2], actor: words[3], args: words[4:]}, nil
}

var (
	firstDay = time.Date(2026, time.March, 2, 0, 0, 0, 0, time.FixedZone("Viet Nam", 7*60*60))
	holidays = []string{"2026-04-27", "2026-04-30", "2026-05-01"}
)

// timeOf converts working hours since the morning of firstDay to a time, to the minute. Offices work from 08:00 to
// 12:00 and from 13:00 to 17:00, so hour 13 is 14:00 on the second working day.
func timeOf(hour float64) time.Time {
	const workingDay = 8 * time.Hour
	left := time.Duration(hour*60) * time.Minute

	day := firstDay
	for left >= workingDay {
		day = day.AddDate(0, 0, 1)
		if isWorkingDay(day) {
			left -= workingDay
		}
	}

	if left >= 4*time.Hour {
		left += time.Hour // the lunch break
	}
	return day.Add(8*time.Hour + left)
}

func isWorkingDay(day time.Time) bool {
	isWeekend := day.Weekday() == time.Saturday || day.Weekday() == time.Sunday
	return !isWeekend && !slices.Contains(holidays, day.Format(time.DateOnly))
}
