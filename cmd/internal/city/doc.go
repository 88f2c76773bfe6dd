// Package city simulates districts at work, to fill a store with realistic cases. The motcua demos use it for their
// sample data. The motcua-lab command uses it for benchmarks, and to measure how well the indicators (the rules that
// detect misconduct) work.
//
// It is a discrete-event simulation. People apply, officers work, go on leave and are replaced, and offices consult
// each other. They all send commands to a real engine on a virtual clock. The same [Config] and district files always
// give the same journals, byte for byte.
//
//	files, err := city.SampleDistricts(3)
//	town, err := city.New(ctx, city.Config{Store: st, Seed: 1, Weeks: 6, Rate: 20}, files)
//	stats, err := town.Run(ctx)
//	labels := town.Labels()
//
// # Scripts and scenarios
//
// Each case is played by a process: a coroutine that runs a script and sleeps between actions. A process follows its
// case by reading the journal, and asks package decider which actions are allowed. A refused command is a normal
// outcome.
//
// Most cases run the routine script, which is honest and punctual. Some cases play a scenario instead. A scenario has
// two scripts: misconduct that an indicator should detect, and a control, which is lawful behaviour that looks similar.
// The scenarios include mistakes that are corrected, and corrections that are abused.
//
// Scenarios select transitions by their effect rather than by name, so they work with any procedure. A site is one
// procedure in one district.
//
// # Labels
//
// The simulation records misconduct and controls as labels ([City.Labels]). The labels are the ground truth with which
// motcua-lab compares the engine's findings. To stay independent of the engine, this package has its own version of the
// indicators' rules, including the division of lateness among units. Scripts read the indicators' thresholds only to
// cross them by a clear margin, and a label near a threshold is marked as ambiguous.
//
// # Special districts
//
// Patterns that span many cases are played in separate districts; see [HabitDistricts] and [DisruptedDistricts]. The
// demos use a province with wards, small communes and a land office; see [DemoDistricts] and [Demo]. Unlike the
// scenarios, these workloads and the demos' scripted cases depend on particular procedures.
package city
