package node

import (
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// What is said to be done holds no message that was not delivered, and none is
// delivered twice, whoever writes the log and in whatever order a node hears of
// its own commits.
func TestAnOutboxMissesNothing(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		o := outbox{done: -1}
		var log []bool                // by position from 1: whether it holds a message
		unsaid := map[int64]stretch{} // own commits that the node has not noted yet
		var delivered []int64
		read := int64(0)
		deliver := func() {
			letters, to := o.after(read)
			for _, l := range letters {
				delivered = append(delivered, l.position)
			}
			for read = to; read < int64(len(log)); read++ { // the rest from the store
				if log[read] {
					delivered = append(delivered, read+1)
				}
			}
			o.delivered(read)
		}
		write := func(own bool) {
			first := int64(len(log)) + 1
			s := stretch{}
			for range rapid.IntRange(1, 3).Draw(r, "entries") {
				log = append(log, rapid.IntRange(0, 4).Draw(r, "letter") == 0)
				if at := int64(len(log)); log[at-1] {
					s.letters = append(s.letters, message{position: at})
				}
			}
			if s.to = int64(len(log)); own {
				unsaid[first] = s
			}
		}
		hear := func() {
			for first := range int64(len(log)) + 1 {
				if s, ok := unsaid[first]; ok && rapid.Bool().Draw(r, "heard") {
					delete(unsaid, first)
					o.wrote(first, s)
				}
			}
		}
		r.Repeat(map[string]func(*rapid.T){
			"own":     func(*rapid.T) { write(true) },
			"other":   func(*rapid.T) { write(false) },
			"hear":    func(*rapid.T) { hear() },
			"deliver": func(*rapid.T) { deliver() },
			"": func(r *rapid.T) {
				var due []int64
				for i, letter := range log {
					if at := int64(i) + 1; letter && at <= max(o.done, read) {
						due = append(due, at)
					}
				}
				if !slices.Equal(due, delivered) {
					r.Fatalf("done up to %d, read up to %d: delivered %v, there were %v", o.done, read, delivered, due)
				}
			},
		})
	})
}
