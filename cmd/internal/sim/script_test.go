package sim

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"
)

// step is one line of a script: the name of an action, and its arguments as key=value. It contains all its choices, so
// playing it involves no randomness. An example is "move case=1 by=dung event=submit via=page".
type step string

// skip takes the place of a step that a paired run leaves out. It takes as long as any other.
const skip step = "skip"

func (s step) action() string {
	name, _, _ := strings.Cut(string(s), " ")
	return name
}

// get returns an argument, or "".
func (s step) get(key string) string {
	_, rest, _ := strings.Cut(string(s), " "+key+"=")
	value, _, _ := strings.Cut(rest, " ")
	return value
}

func (s step) has(key string) bool { return s.get(key) != "" }

// duration returns an argument such as "26h", or 0.
func (s step) duration(key string) time.Duration {
	d, _ := time.ParseDuration(s.get(key))
	return d
}

// number returns an argument such as "3", or 0.
func (s step) number(key string) int {
	n, _ := strconv.Atoi(s.get(key))
	return n
}

// with returns the step with one more argument, unless the value is empty.
func (s step) with(key string, value any) step {
	if text := fmt.Sprint(value); text != "" {
		return s + step(" "+key+"="+text)
	}
	return s
}

// script is the list of steps of a run. The same script always has the same effect. A step has no effect if it is
// refused or its case does not exist, so any subset of a script can be played too.
type script []step

// parseScript reads one step from each line. It ignores blank lines, and comments that begin with "#".
func parseScript(text string) (steps script) {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			steps = append(steps, step(line))
		}
	}
	return steps
}

func (steps script) String() string {
	var text strings.Builder
	for _, s := range steps {
		fmt.Fprintln(&text, s)
	}
	return text.String()
}

// shrink returns a script that still fails, and from which no single step can be removed. It removes long stretches
// first, and optional arguments last.
func shrink(steps script, fails func(script) bool) script {
	for size := max(1, len(steps)/2); size > 0; {
		before := len(steps)
		for end := len(steps); end > 0; end -= size {
			if shorter := slices.Concat(steps[:max(0, end-size)], steps[end:]); fails(shorter) {
				steps = shorter
			}
		}
		if size > 1 || len(steps) == before {
			size /= 2
		}
	}
	for i := range steps {
		for _, key := range []string{"via", "received", "key", "phone", "follows", "files", "on", "hold"} {
			simpler := slices.Clone(steps)
			simpler[i] = step(strings.Replace(string(steps[i]), " "+key+"="+steps[i].get(key), "", 1))
			if simpler[i] != steps[i] && fails(simpler) {
				return shrink(simpler, fails)
			}
		}
	}
	return steps
}

// dice makes the random choices from which a script is drawn.
type dice struct{ *rand.Rand }

// oneIn reports true once in n times.
func (d dice) oneIn(n int) bool { return d.IntN(n) == 0 }

// maybe returns a value once in n times, and otherwise "".
func (d dice) maybe(n int, value string) string {
	if d.oneIn(n) {
		return value
	}
	return ""
}

// pick returns one of the choices, or the zero value if there is none.
func pick[T any](d dice, choices ...T) (chosen T) {
	if len(choices) == 0 {
		return chosen
	}
	return choices[d.IntN(len(choices))]
}

func shuffled[T any](d dice, all []T) []T {
	all = slices.Clone(all)
	d.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}

func sortedKeys[K cmp.Ordered, V any](m map[K]V) []K { return slices.Sorted(maps.Keys(m)) }

// filter returns the elements that keep accepts, in a new slice.
func filter[T any](all []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(x T) bool { return !keep(x) })
}

func deref[T any](p *T) (value T) {
	if p == nil {
		return value
	}
	return *p
}
