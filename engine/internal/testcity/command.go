//i18n:keep sample

package testcity

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// Monday is Monday 2 March 2026, 09:00 in Viet Nam. Most tests open their cases then.
var Monday = time.Date(2026, 3, 2, 2, 0, 0, 0, time.UTC)

// April is 1 April 2026, a date for which tests schedule changes.
var April = calendar.DateOf(2026, 4, 1)

// ScanID is the id of an attachment for an engine that stores none, where any 64 bytes will do.
var ScanID = strings.Repeat("A", 86)

// PermitOpening returns the command with which An opens a permit on [Monday]. The command id may be empty.
func PermitOpening(id string) engine.Opening {
	return engine.Opening{Procedure: "permit", Applicant: "Trần Thị B", Command: engine.Command{
		ID: id, Actor: "an", At: Monday,
		Input: map[string]any{"name": "Trần Thị B", "size": "3", "form": ScanID},
	}}
}

// Extension returns the command with which An extends a case timer an hour after [Monday].
func Extension(timer, amount string) engine.Command {
	return engine.Command{
		ID: "extension", Event: engine.Extend, Actor: "an", At: Monday.Add(time.Hour),
		Input: map[string]any{"field": timer, "extend-" + timer: amount, engine.KeyReason: "bận"},
	}
}

// Erasure returns the command with which An erases the value of a field.
func Erasure(field string) engine.Command {
	return engine.Command{
		Event: engine.Erase,
		Actor: "an",
		Input: map[string]any{"field": field, engine.KeyReason: "asked to"},
	}
}

// WithInput returns a command with one more input. It leaves the map of the given command as it is.
func WithInput(cmd engine.Command, key string, value any) engine.Command {
	input := map[string]any{}
	maps.Copy(input, cmd.Input)
	input[key] = value
	cmd.Input = input
	return cmd
}

// Open sends [PermitOpening] with the given command id.
func (c *City) Open(id string) engine.Result {
	c.T.Helper()
	a, err := c.OpenCase(c.T.Context(), PermitOpening(id))
	if err != nil {
		c.T.Fatal(err)
	}
	return a
}

// OpenNow opens a permit at the engine's current time, and returns the id of the case.
func (c *City) OpenNow() string {
	c.T.Helper()
	opening := PermitOpening("")
	opening.At = time.Time{}

	opened, err := c.OpenCase(c.T.Context(), opening)
	if err != nil {
		c.T.Fatal(err)
	}
	return opened.Case
}

// OpenWithContact is like [City.OpenNow], for an applicant who leaves an email address or a telephone number.
func (c *City) OpenWithContact(contact string) string {
	c.T.Helper()
	opening := PermitOpening("")
	opening.At = time.Time{}
	opening.Input["phone"] = contact

	opened, err := c.OpenCase(c.T.Context(), opening)
	Must(c.T, err)
	return opened.Case
}

// MustDo sends an event to a case, which must accept it. The zero time means the engine's current time.
func (c *City) MustDo(id, event, actor string, at time.Time) engine.Result {
	c.T.Helper()
	a, err := c.Do(c.T.Context(), id, engine.Command{Event: event, Actor: actor, At: at})
	if err != nil {
		c.T.Fatalf("Do(%s) = %v, want no error", event, err)
	}
	return a
}

// Act is like [City.MustDo] at the engine's current time, and adds the reason and the missing documents
// that the event needs.
func (c *City) Act(id, event, actor string) {
	c.T.Helper()
	cmd := engine.Command{Event: event, Actor: actor}
	if slices.Contains([]string{"back", "more", "request", engine.AskExplanation}, event) {
		cmd.Input = map[string]any{engine.KeyReason: "bà Trần Thị B khai thiếu"}
	}
	if event == "request" {
		cmd.Input[engine.KeyLacks] = []string{"plan"}
		cmd.Input[engine.KeyItems] = []string{"Sổ hộ khẩu của bà Trần"}
	}

	_, err := c.Do(c.T.Context(), id, cmd)
	Must(c.T, err)
}

// Consult opens a permit and consults the police at the given time. It returns the ids of the permit and its child.
func (c *City) Consult(at time.Time) (parent, child string) {
	c.T.Helper()
	parent = c.Open("").Case
	c.MustDo(parent, "consult", "an", at)
	if err := c.RunOnce(c.T.Context()); err != nil {
		c.T.Fatal(err)
	}

	children := c.Row("ward", parent).Children
	if len(children) != 1 {
		c.T.Fatalf("children: %+v", children)
	}
	return parent, children[0].ID
}

// WorkAtRandom opens cases and sends them the given number of commands, some of which are refused.
// The same seed gives the same commands at the same times. The city must have a virtual clock.
func (c *City) WorkAtRandom(seed uint64, commands int) {
	ctx := c.T.Context()
	random := rand.New(rand.NewPCG(seed, 0))
	at, err := c.Now(ctx)
	Must(c.T, err)

	transitions := []engine.Command{
		{Event: "pass", Actor: "an"},
		{Event: "pass", Actor: "an"}, // twice as likely as the others
		{Event: "consult", Actor: "an"},
		{Event: "more", Actor: "an"},
		{Event: "back", Actor: "chi"},
		{Event: "sign", Actor: "chi"},
		{Event: "agree", Actor: "chi"},
		{Event: engine.TakeBack, Actor: "an"},
	}
	ids := c.CaseIDs(view.Query{Open: true})

	for i := range commands {
		// About half of the commands come a minute after the last one, and the others up to about eight hours.
		at = at.Add(time.Duration(random.IntN(2)*random.IntN(500)+1) * time.Minute)
		Must(c.T, c.Advance(ctx, at))

		// A new case every eight commands replaces those that end, and the first gives the commands a case to go to.
		if i%8 == 0 {
			opening := PermitOpening("")
			opening.At = at
			opening.Input["size"] = fmt.Sprint(random.IntN(10))
			opened, err := c.OpenCase(ctx, opening)
			Must(c.T, err)
			ids = append(ids, opened.Case)
		}

		cmd := transitions[random.IntN(len(transitions))]
		if cmd.Event == "more" || cmd.Event == "back" { // these need a reason
			cmd.Input = map[string]any{engine.KeyReason: "so"}
		}

		// Recent cases get the commands, so that some advance far while the older ones are left lying. Every other
		// command picks among the last 15 instead of the last 5, so a case that has lain for a while may still get one.
		// The moves are drawn without regard to the case's state, so refusals are expected.
		recent := min(len(ids), 5+i%2*10)
		id := ids[len(ids)-1-random.IntN(recent)]
		if _, err := c.Do(ctx, id, cmd); err != nil && !errors.Is(err, errs.ErrRefused) {
			c.T.Fatal(err)
		}
	}
}

// Together calls do in n goroutines that start at once, and returns the result and the error of each call.
func Together(n int, do func(i int) (engine.Result, error)) ([]engine.Result, []error) {
	results := make([]engine.Result, n)
	errs := make([]error, n)

	start := make(chan struct{})
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() {
			<-start
			results[i], errs[i] = do(i)
		})
	}

	close(start)
	all.Wait()
	return results, errs
}

// ETagAt returns the base of a case of the ward as it was after an entry.
func (c *City) ETagAt(id string, seq int64) string {
	c.T.Helper()
	then, err := c.InDistrict("ward").AtEntry(id, seq).Case(c.T.Context(), id)
	Must(c.T, err)
	return then.ETag
}
