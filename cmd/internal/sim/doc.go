// Package sim tests all features of motcua together. It has only tests.
//
// A run drives a whole server, with three districts in a SQLite file, on a virtual clock. From a seed it enables a
// random subset of the actions, and draws a script of steps that concern a few cases. The steps mix the work of
// officers and administrators with restarts, restores, lost files, failing peers, writes that are prepared early
// but sent late, and messages between cases that fail, cross or arrive again. After each step, the invariants are
// checked from outside: through public interfaces, through the peers, and in the stored bytes. Some invariants play the
// script again with one difference, which is a paired run.
//
// # Running it
//
// A plain go test plays a fixed set of seeds, and -tags full adds the scripts of testdata/regression. ./test.sh sim
// plays new seeds for an hour. These variables change what [TestSimulation] does:
//
//	MOTCUA_SIM_TIME=10m                   plays new seeds for so long
//	MOTCUA_SIM_SEED=17                    plays only this seed, or begins with it
//	MOTCUA_SIM_INVARIANTS=mirror,totals   checks only these invariants
//	MOTCUA_SIM_QUARTERS=1                 checks the summaries at every quarter of an hour of every wait
//	MOTCUA_SIM_VERBOSE=1                  logs each step, refusal and warning, with go test -v
//
// A failure prints its seed, and a script that is shrunk to the steps that matter:
//
//	# no-lost-update: units/guard/title changes from "Office 2" to "Guard", which no author meant
//	edit what=leave by=ich officer=lan day=1 hold=3
//	edit what=retitle by=oanh unit=guard
//	send held=3
//
// Save those lines as a file in testdata/regression, and they are a test. A seed gives another script once the actions
// change, whereas a script keeps its meaning.
//
// # Finding your way
//
//   - script_test.go has steps and shrinking, world_test.go a run, and request_test.go its requests.
//   - action_test.go lists the actions, which are in the files *_actions_test.go. testdata/town has the districts and
//     procedures, and peer_test.go the mail server and the receiver of webhooks.
//   - invariant_test.go lists the invariants. Each has a file of its name, whose first comment states it.
//     round_test.go has the model of requests to other offices, which two of them share.
//     planted_test.go shows that those about other offices notice a fault.
//
// # The province
//
// [TestProvince] is a second, smaller simulation, with the same kind of script, shrinking, time and seed.
// It drives the library on a store in memory, and mixes changes of a province's standard with new wards, mergers,
// outages and kills. Background work is a step like any other there, so a ward can stay behind. identical_test.go
// compares the wards with province_model_test.go, and testdata/province has the files and the scripts that once failed.
//
// # Adding a feature
//
// Joining is compulsory. testdata/operations.txt must name an action, or a reason why there is none, for each
// operation of the library, each route and each command. A new GET route, move or built-in event takes part by itself.
// Write an action as a user would act, and never for one bug. If the feature gives a guarantee that no invariant
// covers, add one.
//
// # Limits
//
// Nothing runs concurrently, so the simulation finds no races; engine/internal/chaos does. It uses neither PostgreSQL,
// TLS nor the system clock. Only [TestChangedCells] copies a database to PostgreSQL. It restores whole databases, and
// transfers no single district.
package sim
