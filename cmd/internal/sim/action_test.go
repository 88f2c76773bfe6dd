package sim

import (
	"slices"
)

// action is a kind of step in a simulation script, such as opening a case or restarting the server.
type action struct {
	name string
	// weight says how often it is drawn, compared with the other actions of a run.
	weight int
	// draw chooses random arguments for a step that makes sense in the current state. It must not modify the world. It
	// returns false if no such step exists.
	draw func(w *world, d dice, s step) (step, bool)
	// play carries a step out. It must tolerate a step that no longer makes sense.
	play func(w *world, s step)
}

// actions are all that a script can contain. testdata/operations.txt says which operations each of them stands for.
var actions []action

func init() { // set here to avoid an initialisation cycle: a paired run plays actions
	actions = []action{
		// case_actions_test.go
		{"open", 6, drawOpening, (*world).open},
		{"transition", 16, drawCommand(isTransition), (*world).command},
		{"route", 4, drawCommand(among(routingEvents)), (*world).command},
		{"lead", 5, drawCommand(among(leadingEvents)), (*world).command},
		{"correct", 6, drawCommand(isCorrection), (*world).command},
		{"money", 10, drawMoney, (*world).command},
		{"try", 2, drawImpossibleCommand, (*world).command},
		{"erase", 2, drawErasure, (*world).erase},
		{"draft", 1, drawCommand(isTransition), (*world).saveDraft},
		{"supply", 2, drawSupply, (*world).supply},
		{"answer", 6, drawAnswer, (*world).answer},
		{"each", 2, drawBatch, (*world).sendBatch},
		{"reassign", 1, drawReassignment, (*world).reassign},
		// mistake_actions_test.go
		{"misstep", 3, drawMisstep, (*world).misstep},
		{"misentry", 1, drawMisentry, (*world).misentry},
		{"double", 2, drawDouble, (*world).enterTwice},
		// paper_actions_test.go
		{"paper", 3, drawPaper, (*world).finishOnPaper},
		// round_actions_test.go
		{"round", 60, drawRound, (*world).command},
		// office_actions_test.go
		{"office", 60, drawOfficeWork, (*world).command},
		{"request", 5, drawCommand(among(requestEvents)), (*world).command},
		{"extension", 4, drawExtension, (*world).command},
		// delivery_actions_test.go
		{"delay", 10, drawDelay, (*world).delay},
		{"redeliver", 2, drawRedelivery, (*world).redeliver},
		{"transfer", 4, drawTransfer, (*world).delay},
		// program_actions_test.go
		{"embed", 4, drawEmbedded, (*world).command},
		// request_test.go
		{"send", 6, drawHeld, (*world).sendHeld},
		{"repeat", 2, drawRepeat, (*world).repeat},
		// district_actions_test.go
		{"edit", 7, drawEdit, (*world).edit},
		{"cancel", 2, drawCancellation, (*world).cancelPlan},
		{"forget", 2, drawForgetting, (*world).forget},
		{"publish", 1, drawPublication, (*world).publish},
		{"adopt", 3, drawAdoption, (*world).adopt},
		{"migrate", 2, drawMigration, (*world).migrate},
		{"trial", 1, always, (*world).trial},
		// access_actions_test.go
		{"token", 1, drawToken, (*world).manageToken},
		{"invite", 1, drawOfficer, (*world).invite},
		{"choose", 1, drawOfficer, (*world).chooseNotifications},
		{"audit", 1, drawAudit, (*world).requestAudit},
		// peer_actions_test.go
		{"webhook", 4, drawWebhook, (*world).manageWebhook},
		{"receiver", 2, drawMode(up, down, busy, busy, rejecting), (*world).setReceiver},
		{"mail", 2, drawMode(up, down), (*world).setMailServer},
		{"worker", 1, drawMode(up, down), (*world).setWorker},
		{"lease", 2, drawLease, (*world).leaseTask},
		{"witness", 1, always, (*world).takeCheckpoints},
		// operator_actions_test.go
		{"wait", 8, drawWait, (*world).wait},
		{"restart", 2, drawRestart, (*world).restart},
		{"backup", 3, drawBackup, (*world).backUp},
		{"restore", 2, drawRestore, (*world).restore},
		{"lose", 1, drawLoss, (*world).loseDatabase},
		{"snapshot", 1, always, (*world).takeSnapshot},
		{"rollback", 1, drawRollback, (*world).rollBack},
		{"approve", 4, drawApproval, (*world).approve},
		{"copy", 1, drawRestore, (*world).serveCopy},
		// probe_test.go
		{"look", 3, drawLook, (*world).look},
		// These are never drawn.
		{"recover", 0, nil, (*world).recoverPeers},
		{string(skip), 0, nil, func(*world, step) {}},
	}
}

func findAction(name string) *action {
	if i := slices.IndexFunc(actions, func(a action) bool { return a.name == name }); i >= 0 {
		return &actions[i]
	}
	return nil
}

// always draws a step without arguments.
func always(_ *world, _ dice, s step) (step, bool) { return s, true }

// swarm is the random subset of features that one run exercises (swarm testing). Leaving the other features out makes
// the chosen ones interact more often.
type swarm struct {
	actions    []*action // each as often as its weight says
	procedures []string
	edits      []string
}

// drawSwarm chooses the features of a run. It enables each action with the same probability, which differs between
// runs, and gives some actions more weight. Every run opens cases, makes transitions and lets time pass.
func drawSwarm(d dice) (s swarm) {
	chance := pick(d, 2, 3, 5)
	for i, a := range actions {
		if d.oneIn(chance) || slices.Contains([]string{"open", "transition", "round", "office", "wait", "answer", "send", "approve"}, a.name) {
			s.actions = append(s.actions, slices.Repeat([]*action{&actions[i]}, a.weight*pick(d, 1, 1, 2, 4))...)
		}
	}
	s.procedures = shuffled(d, []string{"permit", "permit", "survey", "consent", "project", "certificate", "certificate", "complaint"})[:pick(d, 1, 1, 2)]
	s.edits = shuffled(d, sortedKeys(edits))[:1+d.IntN(4)]
	return s
}

// drawStep returns a step of an enabled action.
func (w *world) drawStep(d dice) step {
	for {
		a := pick(d, w.swarm.actions...)
		if s, ok := a.draw(w, d, step(a.name)); ok {
			return s
		}
	}
}
