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

// ScanID is a well-formed ID of an uploaded file: 64 zero bytes in base64. An engine that does not store attachments
// accepts it without an upload.
var ScanID = strings.Repeat("A", 86)

// PermitOpening returns a command with which the desk officer "an" opens a case of the procedure "permit" at the time
// [Monday]. The id parameter is the command's idempotency key, and may be empty.
func PermitOpening(id string) engine.Opening {
	return engine.Opening{Procedure: "permit", Applicant: "Trần Thị B", Command: engine.Command{
		ID: id, Actor: "an", At: Monday,
		Input: map[string]any{"name": "Trần Thị B", "size": "3", "form": ScanID},
	}}
}

// Extension returns a command with which the desk officer "an" gives more time to the named timer. The amount can be a
// new due date, such as "2026-03-11". The command is dated one hour after [Monday].
func Extension(timer, amount string) engine.Command {
	return engine.Command{
		ID: "extension", Event: engine.Extend, Actor: "an", At: Monday.Add(time.Hour),
		Input: map[string]any{"field": timer, "extend-" + timer: amount, engine.KeyReason: "bận"},
	}
}

// Erasure returns a command with which the desk officer "an" erases the personal data in a field of a case.
func Erasure(field string) engine.Command {
	return engine.Command{
		Event: engine.Erase,
		Actor: "an",
		Input: map[string]any{"field": field, engine.KeyReason: "asked to"},
	}
}

// WithInput returns a copy of cmd in which Input[key] is set to value. It does not modify cmd.Input.
func WithInput(cmd engine.Command, key string, value any) engine.Command {
	input := map[string]any{}
	maps.Copy(input, cmd.Input)
	input[key] = value
	cmd.Input = input
	return cmd
}

// Open opens a case of the procedure "permit" at the time [Monday]; see [PermitOpening]. The id parameter is the
// command's idempotency key, and may be empty.
func (c *City) Open(id string) engine.Result {
	c.T.Helper()
	a, err := c.OpenCase(c.T.Context(), PermitOpening(id))
	if err != nil {
		c.T.Fatal(err)
	}
	return a
}

// OpenNow opens a case of the procedure "permit" at the engine's current time, and returns the case's ID.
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

// OpenWithContact opens a case of the procedure "permit" at the engine's current time, and returns the case's ID. The
// contact parameter is the applicant's email address or telephone number. It is sent as the input "phone".
func (c *City) OpenWithContact(contact string) string {
	c.T.Helper()
	opening := PermitOpening("")
	opening.At = time.Time{}
	opening.Input["phone"] = contact

	opened, err := c.OpenCase(c.T.Context(), opening)
	Must(c.T, err)
	return opened.Case
}

// MustDo sends an event to the case with the given ID on behalf of actor, and fails the test on any error. The command
// is dated with the given time, or with the engine's current time if that is zero.
func (c *City) MustDo(id, event, actor string, at time.Time) engine.Result {
	c.T.Helper()
	a, err := c.Do(c.T.Context(), id, engine.Command{Event: event, Actor: actor, At: at})
	if err != nil {
		c.T.Fatalf("Do(%s) = %v, want no error", event, err)
	}
	return a
}

// Act sends an event to the case with the given ID on behalf of actor, at the engine's current time. It fails the test
// on any error. Unlike [City.MustDo], it supplies sample input for the events that need a reason or a list of missing
// documents.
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

// Consult opens a "permit" case on [Monday], and asks the police for an opinion at the given time. It runs the
// background work that opens the opinion as a child case, and returns the IDs of both cases.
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

// WorkAtRandom generates test data by opening "permit" cases and sending them the given number of random commands.
// Refused commands are ignored. The same seed gives the same commands at the same times. The city must have a virtual
// clock, which WorkAtRandom advances.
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
		// About half of the commands come one minute after the previous command. The others come up to about eight
		// hours later.
		at = at.Add(time.Duration(random.IntN(2)*random.IntN(500)+1) * time.Minute)
		Must(c.T, c.Advance(ctx, at))

		// Open a case before the first command, and another every eight commands to replace those that end.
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

		// Pick a recent case, so that some cases get far while older cases are neglected. Every second command picks
		// among the last 15 cases instead of the last 5, so that an idle case is sometimes resumed. The event is chosen
		// regardless of the case's state, so refusals are expected.
		recent := min(len(ids), 5+i%2*10)
		id := ids[len(ids)-1-random.IntN(recent)]
		if _, err := c.Do(ctx, id, cmd); err != nil && !errors.Is(err, errs.ErrRefused) {
			c.T.Fatal(err)
		}
	}
}

// Together calls do(i) for each i from 0 to n-1, in goroutines that all start at once. It returns the result and the
// error of each call.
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

// ETagAt returns the ETag that a case in the district "ward" had just after journal entry number seq.
func (c *City) ETagAt(id string, seq int64) string {
	c.T.Helper()
	then, err := c.InDistrict("ward").AtEntry(id, seq).Case(c.T.Context(), id)
	Must(c.T, err)
	return then.ETag
}
