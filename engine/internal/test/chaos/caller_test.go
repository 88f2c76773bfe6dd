package chaos

import (
	"context"
	"errors"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
)

// hotCases is how many of a district's oldest open cases callers choose from: few enough that
// the callers of all nodes collide.
const hotCases = 25

// pool holds the open cases that callers choose from, by district. It is filled directly from the store. A client's
// query would first compute all work that is due, and leave the callers little time to send commands.
type pool struct {
	mu   sync.Mutex
	open map[string][]string
}

// fill refreshes the pool again and again.
func (n *node) fill(ctx context.Context) {
	for ctx.Err() == nil {
		open := map[string][]string{}
		for _, d := range districts {
			rows, _ := n.store.List(ctx, store.Query{District: d, Status: store.Open, Limit: hotCases}) // none while the store fails
			for i := range rows {
				open[d] = append(open[d], rows[i].Case.String())
			}
		}
		n.pool.mu.Lock()
		n.pool.open = open
		n.pool.mu.Unlock()
		pause(ctx, 300*time.Millisecond)
	}
}

func (n *node) some(district string, r *rand.Rand) (id string, many bool) {
	n.pool.mu.Lock()
	defer n.pool.mu.Unlock()
	open := n.pool.open[district]
	if len(open) == 0 {
		return "", false
	}
	return open[r.IntN(len(open))], len(open) == hotCases
}

// call sends commands without pause.
func (n *node) call(ctx context.Context, r *rand.Rand) {
	for ctx.Err() == nil {
		if o := n.next(ctx, r); o != nil {
			n.sendUntilAnswered(ctx, o, r)
		} else {
			pause(ctx, 20*time.Millisecond)
		}
	}
}

// next returns a command that is likely to be accepted, or nil if there is none now.
func (n *node) next(ctx context.Context, r *rand.Rand) *request {
	district := districts[r.IntN(len(districts))]
	id, many := n.some(district, r)
	var o request
	if _, asker := childDistrictOf[district]; asker && (!many && r.IntN(3) == 0 || r.IntN(30) == 0) {
		o = opening(district)
	} else if id == "" {
		return nil
	} else if !n.transition(ctx, r, district, id, &o) {
		return nil
	}
	o.ID = uuid.Must(uuid.NewV7()).String()
	return &o
}

// transition sets the event of o to one that the case offers.
func (n *node) transition(ctx context.Context, r *rand.Rand, district, id string, o *request) bool {
	loaded, err := n.store.Load(ctx, []store.Key{record.CaseKey(district, id)})
	if err != nil {
		return false
	}
	folded, err := record.Fold(&loaded[0])
	if err != nil {
		return false
	}
	c := folded.Case
	rosters, err := signin.ReadOfficers(ctx, n.engine, district)
	if err != nil {
		return false
	}
	options := decider.Options(machines()[c.Procedure], rosters[district].Organisation, c, time.Now())
	if len(options) == 0 {
		return false
	}
	next := options[r.IntN(len(options))]
	o.District, o.Case = district, id
	o.Command = engine.Command{Event: next.Event, Input: map[string]any{}}
	o.Actor = map[string]string{"desk": "an", "office": "chi", "hq": "dung"}[c.Assignee.Unit]
	if r.IntN(10) == 0 {
		o.Actor = officers[r.IntN(len(officers))]
	}
	if next.Event == engine.Assign {
		o.Input[engine.KeyOfficer] = o.Actor
	}
	for _, need := range next.Needs {
		if need.Name == engine.KeyReason {
			o.Input[need.Name] = "vì vậy"
		}
	}
	return true
}

// sendUntilAnswered sends a command until it is answered. From time to time it gives up waiting early,
// or sends an accepted command once more.
func (n *node) sendUntilAnswered(ctx context.Context, o *request, r *rand.Rand) {
	report(line{What: reportTry, ID: o.ID, District: o.District, At: time.Now().UnixMicro(), Put: o})
	a, tries, err := n.send(ctx, o, r)
	switch {
	case err == nil:
		report(line{What: reportDone, ID: o.ID, District: a.District, Case: a.Case, Seq: a.Seq, At: a.At.UnixMicro()})
	case errors.Is(err, errs.ErrUnavailable): // the node is stopping, so the outcome stays unknown
		return
	case errors.Is(err, errs.ErrRefused), errors.Is(err, errs.ErrConflict) && !strings.Contains(err.Error(), "a different command"):
		report(line{What: reportRefused, ID: o.ID, Seq: int64(tries - 1), Text: err.Error()})
		return
	default:
		report(line{What: reportBad, ID: o.ID, Text: err.Error()})
		return
	}
	if r.IntN(8) > 0 {
		return
	}
	switch b, _, err := n.send(ctx, o, r); {
	case err == nil:
		report(line{What: reportAgain, ID: o.ID, District: b.District, Case: b.Case, Seq: b.Seq, At: b.At.UnixMicro()})
	case !errors.Is(err, errs.ErrUnavailable):
		report(line{What: reportBad, ID: o.ID, Text: "accepted before, and sent again: " + err.Error()})
	}
}

// send sends a command until its outcome is known or the node must stop.
func (n *node) send(ctx context.Context, o *request, r *rand.Rand) (a engine.Result, tries int, err error) {
	for {
		tries++
		a, err = n.once(o, r)
		if !errors.Is(err, errs.ErrUnavailable) || ctx.Err() != nil {
			return a, tries, err
		}
		pause(ctx, time.Duration(20+r.IntN(150))*time.Millisecond)
	}
}

func (n *node) once(o *request, r *rand.Rand) (engine.Result, error) {
	timeout := time.Minute
	if r.IntN(20) == 0 {
		timeout = time.Duration(1+r.IntN(15)) * time.Millisecond
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return o.send(ctx, n.engine)
}
