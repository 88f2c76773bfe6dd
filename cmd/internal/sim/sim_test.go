package sim

import (
	"fmt"
	"iter"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// The environment of [TestSimulation]; the package comment describes it.
var (
	timeSetting       = os.Getenv("MOTCUA_SIM_TIME")
	seedSetting       = os.Getenv("MOTCUA_SIM_SEED")
	invariantsSetting = os.Getenv("MOTCUA_SIM_INVARIANTS")
	isQuartered       = os.Getenv("MOTCUA_SIM_QUARTERS") != ""
	isVerbose         = os.Getenv("MOTCUA_SIM_VERBOSE") != ""
)

const (
	// stepsPerRun is the length of a script that is drawn.
	stepsPerRun = 40
	// shortRuns is how many seeds are run unless a time is set.
	shortRuns = 6
	// shrinkTime is how long a script is shrunk at most.
	shrinkTime = 2 * time.Minute
	// coveringRuns is the number of runs after which a gap in the coverage is a failure.
	coveringRuns = 1500
)

// checkedInvariants returns the names of the invariants to check.
func checkedInvariants() []string {
	if invariantsSetting == "" {
		return sortedKeys(newInvariants())
	}
	return strings.Split(invariantsSetting, ",")
}

// simulate draws a script from a seed while it plays it, and returns the script with the violations.
func simulate(t *testing.T, seed uint64, c *coverage) (script, []violation) {
	return simulateWith(t, seed, checkedInvariants(), func(w *world) {
		w.coverage, w.forgery = c, &forgery{cells: 1, changed: map[string]int{}}
	})
}

// simulateWith is simulate for some invariants, in a world that prepare has set up.
func simulateWith(t *testing.T, seed uint64, invariants []string, prepare func(*world)) (script, []violation) {
	w, d := newWorld(t, invariants), dice{rand.New(rand.NewPCG(seed, 0))}
	defer w.close()
	w.swarm = drawSwarm(d)
	prepare(w)
	w.run(func() step {
		if len(w.steps) == stepsPerRun {
			return ""
		}
		return w.drawStep(d)
	})
	return w.steps[:min(len(w.steps), stepsPerRun)], w.violations
}

// replay plays a script, and returns the violations.
func replay(t *testing.T, steps script, invariants []string, c *coverage) []violation {
	w := newWorld(t, invariants)
	defer w.close()
	w.coverage = c
	w.replay(steps)
	return w.violations
}

// explain shrinks the script of a violation, and returns it in the form of a file of testdata/regression.
func explain(t *testing.T, steps script, v violation) string {
	invariants := filter([]string{v.invariant}, func(name string) bool { return name != serving })
	end := time.Now().Add(shrinkTime)
	steps = shrink(steps[:min(len(steps), v.step+1)], func(shorter script) bool {
		if time.Now().After(end) {
			return false
		}
		found := replay(t, shorter, invariants, nil)
		i := slices.IndexFunc(found, v.isLike)
		if i >= 0 {
			v = found[i]
		}
		return i >= 0
	})
	return fmt.Sprintf("# %s: %s\n%s", v.invariant, strings.ReplaceAll(v.message, "\n", "\n# "), steps)
}

// seeds yields the seeds that the environment asks for.
func seeds(t *testing.T) iter.Seq[uint64] {
	first, runs, end := uint64(1), uint64(shortRuns), time.Time{}
	if !testenv.Full() {
		runs = 1
	}
	if timeSetting != "" {
		length, err := time.ParseDuration(timeSetting)
		if err != nil {
			t.Fatal("MOTCUA_SIM_TIME: ", err)
		}
		first, runs, end = uint64(time.Now().Unix())*1000, 0, time.Now().Add(length)
	}
	if seedSetting != "" {
		var err error
		if first, err = strconv.ParseUint(seedSetting, 10, 64); err != nil {
			t.Fatal("MOTCUA_SIM_SEED: ", err)
		}
		runs = 1
	}

	return func(yield func(uint64) bool) {
		seed := first
		for ; seed < first+runs || time.Now().Before(end); seed++ {
			if !yield(seed) {
				return
			}
		}
		fmt.Printf("%d runs, from seed %d\n", seed-first, first)
	}
}

// TestSimulation plays a script for each of many seeds. It goes on after a violation, and reports each kind once. A
// long run also plays the scripts in testdata/rare, which cover situations that fewer than one seed in a hundred
// reaches.
func TestSimulation(t *testing.T) {
	var c *coverage
	if timeSetting != "" {
		c = newCoverage()
	}

	var reported []violation
	runs := 0
	for seed := range seeds(t) {
		runs++
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			steps, found := simulate(t, seed, c)
			for _, v := range found {
				if !slices.ContainsFunc(reported, v.isLike) {
					reported = append(reported, v)
					text := explain(t, steps, v)
					fmt.Printf("MOTCUA_SIM_SEED=%d fails. Save these lines in testdata/regression:\n\n%s\n", seed, text) // at once, because a run is long
					t.Fail()
				}
			}
		})
	}
	if c == nil {
		return
	}
	playFolder(t, "rare", c)
	if missing := c.missing(readOperations(t)); len(missing) > 0 {
		if fmt.Printf("never occurred: %s\n", strings.Join(missing, ", ")); runs >= coveringRuns {
			t.Error("add an action that brings these about, or an exemption in testdata/operations.txt")
		}
	}
}

// TestRegressionScriptsViolateNoInvariant plays the scripts that once failed.
func TestRegressionScriptsViolateNoInvariant(t *testing.T) {
	testenv.NeedFull(t)
	playFolder(t, "regression", nil)
}

// playFolder plays each script in a folder of testdata.
func playFolder(t *testing.T, folder string, c *coverage) {
	eachScript(t, folder, func(t *testing.T, steps script) {
		for _, v := range replay(t, steps, checkedInvariants(), c) {
			t.Errorf("%s, after step %d: %s", v.invariant, v.step+1, v.message)
		}
	})
}

// eachScript runs a subtest for each script in a folder of testdata.
func eachScript(t *testing.T, folder string, play func(*testing.T, script)) {
	files, err := filepath.Glob(filepath.Join("testdata", folder, "*.txt"))
	if err != nil || len(files) == 0 {
		t.Fatal("no scripts: ", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			play(t, parseScript(string(text)))
		})
	}
}
