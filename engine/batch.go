package engine

import (
	"cmp"
	"context"
	"errors"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/view"
)

// Batch asks to send the same command to several cases.
type Batch struct {
	// Command is sent to each case. It may have an Event, an Actor, For, Unit, ChildUnits, Officer, At and the value
	// [Reason]. Any other input belongs to a single case, and so do Base and InTx.
	//
	// If it has an ID, the command to each case has that ID followed by "/" and the id of the case.
	Command Command
	// Cases get the command in this order.
	Cases []BatchCase
	// Progress, if set, is called with the number of cases that have a result so far.
	Progress func(cases int)
}

// BatchCase is one case of a [Batch].
type BatchCase struct {
	// Ref names the case, as for [Client.Do].
	Ref string
	// Base is the Command.Base for this case. It is optional.
	Base string
}

// BatchResult is what [Client.Do] returned for one case of a [Batch].
type BatchResult struct {
	Result Result
	// Err is nil if the command was accepted. Otherwise it is usually a [*RefusedError].
	Err error
}

// DoEach sends one ordinary command to each case of a batch, and returns their results in the same order. Each command
// has its own transaction, check of rights and entry, so a refusal stops no other command and undoes nothing.
//
// DoEach first looks up all the cases, and sends nothing if the batch is faulty. An unknown case is ErrNotFound. A case
// that is named twice, and input that belongs to a single case, are ErrInvalid.
//
// If the store fails or ctx ends, DoEach stops, and returns the error together with the results so far. The next case
// may or may not have changed, and the rest have not. If the command has an ID, it is safe to send the whole batch
// again, also after a crash: a case that has accepted the command returns its first result.
func (c *Client) DoEach(ctx context.Context, b Batch) ([]BatchResult, error) {
	cases, err := c.findBatch(ctx, &b)
	if err != nil {
		return nil, err
	}
	var results []BatchResult
	for i, found := range cases {
		if err := ctx.Err(); err != nil {
			return results, errmap.Wrap(err)
		}
		cmd := b.Command
		cmd.Base = b.Cases[i].Base
		if cmd.ID != "" {
			cmd.ID += "/" + found.id()
		}
		lineage := cmp.Or(c.engine.districts.ContinuedBy(ctx, found.District), found.District)
		result, err := c.Within(lineage).Do(ctx, found.id(), cmd)
		if err != nil && !concernsOneCase(err) {
			return results, err
		}
		results = append(results, BatchResult{Result: result, Err: err})
		if b.Progress != nil {
			b.Progress(len(results))
		}
	}
	return results, nil
}

// findBatch checks a batch as far as that is possible without deciding anything, and returns its cases.
func (c *Client) findBatch(ctx context.Context, b *Batch) ([]foundCase, error) {
	ctx, q, err := c.admitOutsiders().admitDesks().beginChange(ctx)
	if err != nil {
		return nil, err
	}
	if b.Command.isForOneCase() {
		return nil, errs.New(ErrInvalid, "several cases can share only a reason, an officer and a unit").
			WithHint("send any other input to each case separately")
	}
	if _, err := q.draftRequest(b.Command); err != nil { // it also hides the cases that the actor may not read
		return nil, err
	}
	if _, err := q.commandTime(ctx, b.Command.At); err != nil {
		return nil, err
	}
	var cases []foundCase
	isNamed := map[[2]string]bool{}
	for _, one := range b.Cases {
		found, err := q.findCase(ctx, one.Ref, auth.OpCaseShow)
		if err != nil {
			return nil, err
		}
		key := [2]string{found.District, found.id()}
		if isNamed[key] {
			return nil, errs.New(ErrInvalid, "case «%s» is named more than once", one.Ref)
		}
		isNamed[key] = true
		cases = append(cases, found)
	}
	return cases, nil
}

// isForOneCase reports whether a command has something that several cases cannot share.
func (c *Command) isForOneCase() bool {
	for name := range c.Values {
		if name != Reason {
			return true
		}
	}
	if len(c.Documents)+len(c.Lacks)+len(c.Items)+len(c.Amounts) > 0 {
		return true
	}
	return c.Base != "" || c.Answer != 0 || c.Finding != "" || c.Field != "" || c.InTx != nil
}

// concernsOneCase reports whether an error rejects one command for certain, and says nothing about the next case.
func concernsOneCase(err error) bool {
	for _, kind := range []error{ErrRefused, ErrConflict, ErrDenied, ErrInvalid, ErrNotFound} {
		if errors.Is(err, kind) {
			return true
		}
	}
	return false
}

// Reassignment asks to give all open cases that one officer holds to another.
type Reassignment struct {
	// From and To are officers of the client's district, by id or name.
	From, To string
	// Actor is the leader who acts. [Engine.Operator] must set it, and no other client may name
	// anybody but its own officer.
	Actor string
	// DryRun only reports which cases would be reassigned.
	DryRun bool
}

// Reassign sends [Assign] to each open case of r.From, the most urgent first. Each is decided and committed
// separately, so a refusal is listed and affects no other case. No due date changes, and the time so far
// stays charged to r.From. Cases that are hidden from the actor as confidential are skipped silently.
//
// It is safe to repeat, because a case that has moved is no longer r.From's. After an error some cases
// may have moved, and a repeat moves the rest. An unknown officer is ErrNotFound.
func (c *Client) Reassign(ctx context.Context, r Reassignment) (doc view.Reassignment, err error) {
	leader, doc, err := c.beginReassignment(ctx, &r)
	if err != nil {
		return view.Reassignment{}, err
	}
	ctx = WithRegisterCache(ctx)
	held, err := leader.Cases(ctx, Query{Officer: doc.From.ID, Open: true, Own: true, Order: view.ByUrgency, Applicants: true})
	if err != nil {
		return view.Reassignment{}, err
	}
	assign := leader.assignEach
	if r.DryRun {
		assign = leader.tryAssignEach
	}
	refusals, err := assign(ctx, held.Cases, doc.To.ID)
	if err != nil {
		return view.Reassignment{}, err
	}
	for i, one := range held.Cases {
		if refusals[i] == nil {
			doc.Moved = append(doc.Moved, one)
		} else {
			doc.Refused = append(doc.Refused, view.RefusedCase{ListedCase: one, Refusal: *refusals[i]})
		}
	}
	return doc, nil
}

// beginReassignment checks the right and the names. It returns the actor's own client, so that the operator moves
// only what the actor may see, and the response without its cases.
func (c *Client) beginReassignment(ctx context.Context, r *Reassignment) (leader *Client, doc view.Reassignment, err error) {
	begin := c.beginChange
	if r.DryRun {
		begin = c.beginRegisterQuery
	}
	ctx, q, err := begin(ctx)
	if err != nil {
		return nil, doc, err
	}
	district, err := q.DistrictFor(ctx, auth.OpCaseDo)
	if err != nil {
		return nil, doc, err
	}
	names, err := q.districts.DisplayNames(ctx, district)
	person := func(typed string) (p view.Person) {
		if err == nil && typed == "" {
			err = errs.New(ErrInvalid, "name who reassigns the cases, who holds them and who gets them")
		}
		if err == nil {
			p.ID, err = q.resolve(ctx, errs.NounOfficer, district, "", typed)
			p.Name = names.Officer(p.ID)
		}
		return p
	}
	leader = c.Within(district)
	if c.isOperator {
		leader.who.Identity = Identity{District: district, Officer: person(r.Actor).ID, Channel: c.who.Channel}
		leader.isOperator = false
	} else if r.Actor != "" && r.Actor != c.who.Officer {
		return nil, doc, errmap.ImpersonationError()
	}
	doc = view.Reassignment{From: person(r.From), To: person(r.To), DryRun: r.DryRun, Moved: []view.ListedCase{}, Refused: []view.RefusedCase{}}
	if err != nil {
		return leader, doc, err
	}
	if doc.From == doc.To {
		return leader, doc, errs.New(ErrInvalid, "the cases must go to somebody other than their holder")
	}
	return leader, doc, nil
}

// assignEach gives cases, as they were listed, to an officer. It returns the refusal of each case, or nil in its place.
func (c *Client) assignEach(ctx context.Context, cases []view.ListedCase, officer string) ([]*view.RefusalDetail, error) {
	batch := Batch{Command: Command{Event: Assign, Officer: officer}}
	for _, one := range cases {
		batch.Cases = append(batch.Cases, BatchCase{Ref: one.ID, Base: one.Base})
	}
	results, err := c.DoEach(ctx, batch)
	if err != nil {
		return nil, err
	}
	refusals := make([]*view.RefusalDetail, len(cases))
	for i, r := range results {
		if refused, ok := errors.AsType[*RefusedError](r.Err); ok {
			refusals[i] = &refused.Detail
		} else if r.Err != nil {
			return nil, r.Err
		}
	}
	return refusals, nil
}

// tryAssignEach returns what assignEach would, and changes nothing.
func (c *Client) tryAssignEach(ctx context.Context, cases []view.ListedCase, officer string) ([]*view.RefusalDetail, error) {
	refusals := make([]*view.RefusalDetail, len(cases))
	for i, one := range cases {
		doc, err := c.Options(ctx, one.ID, Opening{Command: Command{Event: Assign, Officer: officer, Base: one.Base}})
		if refused, ok := errors.AsType[*RefusedError](err); ok {
			refusals[i] = &refused.Detail
			continue
		}
		if err != nil {
			return nil, err
		}
		refusals[i] = doc.Options[0].Refusal
	}
	return refusals, nil
}
