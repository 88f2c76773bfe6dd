// Package city is a discrete-event simulation of some districts at work: people apply, officers take cases on, go on
// leave and are replaced, and offices consult each other. It sends commands to the engine on a virtual clock, and
// follows each case by the entries in the store. It asks package casefile what is allowed, and treats a refusal as an
// ordinary answer. To label misconduct, it has its own version of the rules of the indicators, including those that
// divide lateness into shares. It does not score detectors; motcua-lab does.
//
// Each case is a process: a coroutine that runs a script and sleeps between actions. The routine script is honest and
// punctual. Some cases play a scenario instead, either a misconduct that an indicator should find, or its control,
// which is lawful behaviour that looks similar. The scripts record both as ground truth ([City.Labels]). They read the
// thresholds of the indicators only to cross them by a margin, and a label near a threshold is marked ambiguous.
// People also make mistakes and correct them, and some abuse corrections.
// Patterns across many cases have districts of their own: [HabitDistricts] and [DisruptedDistricts].
// The demos are one province, with small communes for the overview to compare and a land office; see [DemoDistricts].
// All its wards have a past, for the weekly charts and the map; see [Demo].
//
// Scripts select moves by effect, so they work with any procedure. Only habits and disruptions name procedures, those
// in world/, and so do the scripted case, the history and the communes of the demos. The same Config and files
// give the same journals, byte for byte.
//
//	files, err := city.SampleDistricts(3)
//	town, err := city.New(ctx, city.Config{Store: st, Seed: 1, Weeks: 6, Rate: 20}, files)
//	stats, err := town.Run(ctx)
//	labels := town.Labels()
package city
