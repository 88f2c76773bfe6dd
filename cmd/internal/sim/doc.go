// Package sim is a randomised simulation test, which finds bugs that appear only when several features of motcua
// interact. It contains only tests, and no other package imports it.
//
// A run drives a whole server on a virtual clock, with three districts in a SQLite file. A seed determines the run. It
// enables a random subset of the actions, and generates a script: a list of steps that concern a few cases.
//
// The steps mix the work of officers and administrators with injected faults. The faults include restarts, restores,
// lost files, failing external services, and writes that are prepared early but sent late. Messages between cases can
// also fail, cross or arrive twice.
//
// After each step, the run checks a set of invariants from the outside: through the public interfaces, through the fake
// external services, and in the stored bytes. Some invariants play the script a second time with one difference, and
// compare the outcomes. The second run is called a paired run.
//
// # Running it
//
// A plain go test plays a fixed set of seeds, and MOTCUA_TEST_FULL adds the scripts in testdata/regression. ./test.sh sim
// plays new seeds for an hour. These environment variables control [TestSimulation]:
//
//	MOTCUA_SIM_TIME=10m                   plays new seeds for this long
//	MOTCUA_SIM_SEED=17                    plays only this seed, or begins with it
//	MOTCUA_SIM_INVARIANTS=mirror,totals   checks only these invariants
//	MOTCUA_SIM_QUARTERS=1                 checks the case summaries every 15 minutes of a simulated wait
//	MOTCUA_SIM_VERBOSE=1                  logs each step, refusal and warning, with go test -v
//
// A failure prints its seed, and its script reduced to the steps that matter:
//
//	# no-lost-update: units/guard/title changes from "Office 2" to "Guard", which no author meant
//	edit what=leave by=ich officer=lan day=1 hold=3
//	edit what=retitle by=oanh unit=guard
//	send held=3
//
// To turn the failure into a regression test, save those lines as a file in testdata/regression. Do not rely on the
// seed, because it generates a different script whenever the actions change.
//
// # Files
//
//   - script_test.go defines steps and reduces failing scripts. world_test.go holds the state of a run, and
//     request_test.go sends the run's requests.
//   - action_test.go lists the actions, which are implemented in *_actions_test.go.
//   - testdata/town has the districts and procedures. peer_test.go has the fake mail server and webhook receiver.
//   - invariant_test.go lists the invariants. Each invariant has a file of the same name, whose first comment states
//     it.
//   - round_test.go models the requests that a case sends to other offices. Two invariants share this model.
//     planted_test.go plants bugs to show that the invariants about other offices detect them.
//
// # The province simulation
//
// [TestProvince] is a second, smaller simulation. It tests that the wards of a province keep following the province's
// standard. It uses the same kind of script, and the same variables for time and seed.
//
// It calls the library directly, on an in-memory store, and mixes changes of the standard with new wards, mergers,
// outages and killed processes. Background work runs only as a step of the script, so a ward can lag behind.
// identical_test.go compares the wards with the model in province_model_test.go. testdata/province has the input files,
// and the scripts that once failed.
//
// # Adding a feature
//
// Every feature must take part in the simulation. For each library operation, route and command,
// testdata/operations.txt must name an action that exercises it, or give a reason why there is none. A new GET route,
// transition or built-in event is covered automatically.
//
// Write an action to do what a user would do, and never to reproduce one particular bug. If the feature gives a
// guarantee that no invariant covers, add an invariant.
//
// # Limits
//
// Nothing runs concurrently, so the simulation finds no races; engine/internal/test/chaos tests for those. The
// simulation does not use TLS or the system clock. It does not use PostgreSQL either, except that [TestChangedCells]
// copies a database there. It restores whole databases, but never relocates a single district to another database.
package sim
