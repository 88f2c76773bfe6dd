package city

import (
	"math"

	"github.com/motcua/motcua/engine"
)

// The demos have a provincial land office, which does some steps of a procedure that one ward pilots.
const (
	landOffice    = "van-phong-dat-dai"
	landWard      = "phuong-xuan-huong"
	landProcedure = "parcel-split"
)

// landTransition is one move of the case that bounces between the ward and the land office.
type landTransition struct {
	storyTransition
	// officer is the officer of the land office who makes the move in the case's request, or "" for a move of the ward.
	officer string
}

// A man applies to divide his parcel. The ward sends the file on within hours each time. The land office returns it
// three times, twice after its time is up, and has it again at the end.
var (
	landOpening     = storyTransition{9, 8, 30, "", map[string]any{"owner_name": "Lê Văn Bình"}}
	landTransitions = []landTransition{
		{storyTransition{9, 14, 0, "send", nil}, ""},
		{storyTransition{8, 10, 0, "return_case", because("Bản vẽ thiếu tọa độ các mốc ranh giới")}, "tuyet"},
		{storyTransition{8, 15, 0, "send", nil}, ""},
		{storyTransition{5, 8, 30, "appraise", nil}, "tuyet"},
		{storyTransition{5, 11, 0, "return_case", because("Phường xác nhận lại lối đi chung")}, "khoi"},
		{storyTransition{5, 15, 0, "send", nil}, ""},
		{storyTransition{2, 9, 30, "return_case", because("Bổ sung ý kiến của hộ giáp ranh")}, "tuyet"},
		{storyTransition{2, 15, 30, "send", nil}, ""},
	}
)

func because(reason string) map[string]any { return map[string]any{engine.KeyReason: reason} }

// scheduleLandCase schedules the case that bounces, unless the city has no land office or the simulation starts too
// late for it. The case has no process, because the routine cannot play another office's steps. It therefore stays at
// the land office after the last scripted move.
func (c *City) scheduleLandCase() {
	at := site{c.findDistrict(landWard), c.models[landProcedure]}
	if at.model == nil || landOpening.timeIn(at.district).Before(Start) {
		return
	}

	c.rng = newRand(c.Seed, math.MaxUint64-1) // a stream of its own, so that the other cases stay as they are
	c.schedule(landOpening.timeIn(at.district), func() {
		id := c.openLandCase(at)
		if id == "" {
			return
		}
		for _, transition := range landTransitions {
			c.schedule(transition.timeIn(at.district), func() { c.err = c.playLandTransition(at, id, transition) })
		}
	})
}

// openLandCase opens the case and returns its id. It returns "" if that is not possible, and leaves any failure in
// c.err.
func (c *City) openLandCase(at site) string {
	clerks := at.receptionists()
	if len(clerks) == 0 {
		return ""
	}

	opening := engine.Opening{Procedure: landProcedure, Applicant: landOpening.ownerName()}
	opening.Actor, opening.For = at.actorFor(clerks[0], c.now)
	opening.At = c.now
	opening.Input = landOpening.values

	result, _, err := c.send(func() (engine.Result, error) { return at.client.OpenCase(c.ctx, opening) })
	c.err = err
	return result.Case
}

// playLandTransition makes one move of the case with an id, or of its request. A move that has become impossible, as after a
// change of the ward's staff, is left out.
func (c *City) playLandTransition(ward site, id string, transition landTransition) error {
	current, err := ward.client.Case(c.ctx, id)
	if err != nil {
		return err
	}
	assignee := current.Assignee
	if assignee == nil { // the case is over, as when a visitor of the demo has ended it
		return nil
	}

	client := ward.client
	cmd := engine.Command{Event: transition.event, Actor: transition.officer, At: c.now, Input: transition.values}
	officers := ward.availableOfficers(assignee.Unit, assignee.Role)
	hasRequest := assignee.Office != nil && assignee.Office.Request != nil

	switch {
	// The land office acts in the request, which is a case of its own district.
	case transition.officer != "" && hasRequest:
		client = c.Engine.Operator().InDistrict(landOffice)
		id = *assignee.Office.Request
	// The sample ward lists the head of a unit first, and this is no work for a head, so the last officer does it.
	case transition.officer == "" && len(officers) > 0:
		cmd.Actor, cmd.For = ward.actorFor(officers[len(officers)-1], c.now)
	default: // the land office has no open request to act in, or no officer of the ward is available
		return nil
	}

	// A refusal is only counted, and the script goes on with its next move.
	_, _, err = c.send(func() (engine.Result, error) { return client.Do(c.ctx, id, cmd) })
	if err != nil {
		return err
	}
	return c.sweep() // delivers the request, or its answer
}
