package chaos

import (
	"context"
	"encoding/json"
	"os"
	"sync"

	"github.com/motcua/motcua/engine"
)

// The kinds of report. A node writes each as a line of JSON on its standard output,
// before it does anything else.
const (
	reportUp      = "up"    // its engine is open
	reportTry     = "try"   // a command is about to be sent for the first time
	reportDone    = "done"  // the command was acknowledged
	reportAgain   = "again" // an acknowledged command was sent again and acknowledged
	reportRefused = "no"    // the command was refused, or overtaken
	reportBad     = "bad"   // a caller got an answer that must never occur
	reportFence   = "fence" // a change under a lease was acknowledged by the store
	reportPause   = "doze"  // the node pauses itself between a decision and its commit
)

// request is a command to a case of a district. If it names a procedure, it opens a case.
type request struct {
	District, Case string
	engine.Opening
}

// send sends the request as the operator.
func (r *request) send(ctx context.Context, e *engine.Engine) (engine.Result, error) {
	client := e.Operator().InDistrict(r.District)
	if r.Procedure != "" {
		return client.OpenCase(ctx, r.Opening)
	}
	return client.Do(ctx, r.Case, r.Command)
}

// line is one report. Which fields are set depends on What.
type line struct {
	What     string
	ID       string `json:",omitempty"` // of the command
	District string `json:",omitempty"`
	Case     string `json:",omitempty"`
	Seq      int64  `json:",omitempty"` // the entry's number, or for a refusal the number of earlier attempts
	At       int64  `json:",omitempty"` // in microseconds: when a try was first sent, or else the entry's time
	Fence    int64  `json:",omitempty"`
	Position int64  `json:",omitempty"`
	Text     string `json:",omitempty"`
	// Put is the whole command of a reportTry line, so that another node can send it again.
	Put *request `json:",omitempty"`
}

// instruction is an instruction from the storm to a node, as a line of JSON on its standard
// input. The end of the input stops the node.
type instruction struct {
	// Clock offsets the engine's clock, in microseconds. Machine also offsets the store
	// adapter's.
	Clock, Machine *int64 `json:",omitempty"`
	// Doze pauses the node before its next change under a lease.
	Doze bool `json:",omitempty"`
	// Put is a command to send until it is answered.
	Put *request `json:",omitempty"`
}

var stdoutMu sync.Mutex

func report(l line) {
	b, err := json.Marshal(l)
	if err != nil {
		panic(err)
	}
	stdoutMu.Lock()
	defer stdoutMu.Unlock()
	if _, err := os.Stdout.Write(append(b, '\n')); err != nil {
		os.Exit(1) // the storm has stopped reading
	}
}
